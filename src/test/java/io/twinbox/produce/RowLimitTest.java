package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RowLimitTest extends ProduceFixture {

  @Test
  void aLimitThatIsAddedWhileProduceRunsFailsTheRunAndItsAdviceWorks() {
    rows(15);
    query(QUERY.formatted(table) + " ORDER BY updated_at DESC LIMIT 10");
    assertThatThrownBy(ProduceFixture::run).hasStackTraceContaining("use QUALIFY ROW_NUMBER()");
    assertThat(queued()).isEmpty();

    query(
        QUERY.formatted(table)
            + " QUALIFY ROW_NUMBER() OVER (ORDER BY updated_at DESC) <= 10 -- on purpose");
    run();
    assertThat(queued()).hasSize(10).doesNotContain("4");
  }
}

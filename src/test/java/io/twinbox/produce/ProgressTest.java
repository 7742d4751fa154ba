package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressTest {

  @Test
  void onlyASlowReadReportsItsProgress() {
    List<String> reports = new ArrayList<>();
    Progress slow = new Progress(reports::add, "rows read", Duration.ofNanos(-1));
    slow.add(2_000, 5_000);
    slow.add(2_000, 5_000);
    new Progress(reports::add).add(1, 1);
    assertThat(reports).containsExactly("2,000 of 5,000 rows read", "4,000 of 5,000 rows read");
  }
}

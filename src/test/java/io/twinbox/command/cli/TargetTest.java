package io.twinbox.command.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.operate.SqlFile;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;

class TargetTest {

  @Test
  void everyBuiltInOperationDefinesWhichDatabaseItRunsAgainst() {
    MockEnvironment settings =
        new MockEnvironment()
            .withProperty("topic.name", "orders")
            .withProperty("twinbox.consumer", "ledger");

    assertThat(SqlFile.readAll("operation", settings))
        .extracting(file -> Target.of(file.name(), Map.of("name", "orders/shop"), null, settings))
        .as("Add the new operation to traits.txt, or it is treated as a user's own")
        .isNotEmpty()
        .noneMatch(target -> target.side() == Target.Side.inbox && target.name().isEmpty());
  }
}

package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a handler which reads before it writes has the same effect in a backlog as alone. */
@Tag("slow")
class ReadThenWriteTest extends TwinboxTest {
  private static final long SEED = Long.getLong("seed", 149);

  @BeforeEach
  void createAccounts() throws IOException {
    jdbc.execute(
        """
        CREATE TABLE account AS SELECT id, 100 AS balance FROM generate_series(0, 2) AS id;
        CREATE TABLE entry (n int, account int, amount int, balance int, level text DEFAULT current_setting('transaction_isolation'), position serial)
        """);
    createTopicAndSubscription(true);
  }

  /** The handler adds an amount to an account, unless that would overdraw it. */
  private void handle(String lock) throws IOException {
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:SELECT CASE WHEN balance + :#amount < 0 THEN balance ELSE balance + :#amount END FROM account WHERE id = :#account %s?outputType=SelectOne&outputHeader=new
              - to: sql:UPDATE account SET balance = :#new WHERE id = :#account
              - to: sql:INSERT INTO entry VALUES (:#n, :#account, :#amount, :#new)
        """
            .formatted(lock));
  }

  private static PubsubMessage event(int n, int account, int amount) {
    return message(
        "{}",
        Map.of("outbox_id", "id-" + n, "n", "" + n, "account", "" + account, "amount", "" + amount),
        "key-" + n % 10);
  }

  @Test
  void twoProcessesGiveTheResultOfSomeOrderOfSingleMessagesAndUseUpNoAttempt() throws Exception {
    handle("");
    Random random = new Random(SEED);
    int events = 100;
    try (Connection blocker = jdbc.getDataSource().getConnection();
        TwinboxProcess one = pod("1");
        TwinboxProcess other = pod("20")) {
      one.ready();
      other.ready();
      // Handlers can read while this lock is held, and so several read the same balance.
      blocker.createStatement().execute("BEGIN; LOCK account IN SHARE MODE");
      pubSub.addBacklog(
          TOPIC_PATH,
          IntStream.range(0, events)
              .mapToObj(n -> event(n, random.nextInt(3), random.nextInt(-60, 60)))
              .toList());
      awaitWaitingHandlers();
      blocker.createStatement().execute("COMMIT");

      Patience.whileAProcessStarts()
          .until(() -> count("entry") + count("inbox_dead") >= events && backlog() == 0);
      assertThat(one.output()).contains("The handler of ledger reads a table without a lock");
    }

    assertThat(count("inbox_message")).isZero();
    List<Map<String, Object>> entries = jdbc.queryForList("SELECT * FROM entry ORDER BY position");
    Integer[] balances = {100, 100, 100};
    for (Map<String, Object> entry : entries) {
      int account = (int) entry.get("account");
      int sum = balances[account] + (int) entry.get("amount");
      balances[account] = sum < 0 ? balances[account] : sum;
      assertThat(entry).as("seed %d", SEED).containsEntry("balance", balances[account]);
    }
    assertThat(jdbc.queryForList("SELECT balance FROM account ORDER BY id", Integer.class))
        .containsExactly(balances);
    assertThat(entries).hasSize(events);
    assertThat(
            entries.stream()
                .map(entry -> (int) entry.get("n"))
                .collect(Collectors.groupingBy(n -> n % 10))
                .values())
        .allSatisfy(ofKey -> assertThat(ofKey).isSorted());
  }

  @Test
  void aConflictRepeatsNoCall() throws Exception {
    handle("");
    try (LocalProvider provider = new LocalProvider(0);
        Connection blocker = jdbc.getDataSource().getConnection()) {
      topicFile(
          "call.camel.yaml",
          "- from: {uri: 'direct:call', steps: [to: '%s/charges']}".formatted(provider.url()));
      start("consume", "twinbox.consume.max-attempts=1");
      blocker.createStatement().execute("BEGIN; LOCK account IN SHARE MODE");
      pubSub.addBacklog(TOPIC_PATH, IntStream.range(0, 8).mapToObj(n -> event(n, 1, 10)).toList());
      awaitWaitingHandlers();
      blocker.createStatement().execute("COMMIT");

      eventually().until(() -> count("entry") == 8);
      assertThat(count("account WHERE balance = 180")).isOne();
      assertThat(provider.requests()).hasSize(8);
    }
  }

  private void awaitWaitingHandlers() {
    eventually()
        .until(() -> count("pg_locks WHERE NOT granted AND relation = to_regclass('account')") > 1);
  }

  private TwinboxProcess pod(String batchSize) {
    return configure(TwinboxProcess.classes("reader-" + batchSize), "consume")
        .with("TWINBOX_CONSUME_MAX_ATTEMPTS", "1", "TWINBOX_CONSUME_BATCH_SIZE", batchSize)
        .start();
  }

  @ParameterizedTest
  @CsvSource({
    "FOR UPDATE, ''",
    "'',         spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED"
  })
  void aHandlerThatTakesALockOrNamesALevelKeepsItsLevel(String lock, String setting)
      throws IOException {
    handle(lock);
    topicFile("topic.properties", setting);
    start("consume");

    publish(List.of(event(1, 1, 1)));

    eventually().until(() -> count("entry") == 1);
    assertThat(count("entry WHERE level = 'read committed'")).isOne();
  }
}

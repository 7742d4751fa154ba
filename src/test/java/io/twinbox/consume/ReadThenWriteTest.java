package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests that a handler which reads before it writes has the same effect in a backlog as alone. */
@Tag("slow")
public class ReadThenWriteTest extends TwinboxTest {
  private static final int EVENTS = 100;

  private static final String READ =
      "- to: sql:SELECT next_balance(balance, :#amount) FROM %s?outputType=SelectOne&outputHeader=new\n";
  private static final String UPDATE =
      "- to: sql:UPDATE account SET balance = :#new WHERE id = :#account\n";
  private static final String INSERT =
      "- to: sql:INSERT INTO entry VALUES (:#n, :#account, :#amount, :#new)\n";

  private static final String BEANS =
      "- beans: [{name: books, type: '%s', properties: {database: '#bean:dataSource'}}]"
          .formatted(Books.class.getName());

  /** Each handler adds an amount to an account, unless that would overdraw it. */
  enum Handler {
    NO_LOCK(reading("")),
    FOR_UPDATE(reading("FOR UPDATE")),
    FOR_KEY_SHARE(reading("FOR KEY SHARE")),
    ANOTHER_LOCK("- to: sql:SELECT pg_advisory_xact_lock(:#n)\n" + reading("")),
    NEWEST_ENTRY(
        READ.formatted("entry WHERE account = :#account ORDER BY position DESC LIMIT 1 FOR UPDATE")
            + UPDATE
            + INSERT),
    FUNCTION(
        "- to: sql:SELECT book(:#account, :#amount)?outputType=SelectOne&outputHeader=new\n"
            + INSERT),
    TRIGGER("- to: sql:INSERT INTO entry VALUES (:#n, :#account, :#amount)\n"),
    BEAN(
        "- to: bean:books?method=book(${header.account}, ${header.amount})\n"
            + INSERT.replace(":#new", ":#${body}"));

    final String steps;

    Handler(String steps) {
      this.steps = steps;
    }

    private static String reading(String lock) {
      return READ.formatted("account WHERE id = :#account " + lock) + UPDATE + INSERT;
    }
  }

  public static class Books {
    private JdbcTemplate jdbc;

    public void setDatabase(DataSource database) {
      jdbc = new JdbcTemplate(database);
    }

    public int book(int account, int amount) {
      return jdbc.queryForObject("SELECT book(?, ?)", Integer.class, account, amount);
    }
  }

  @BeforeEach
  void createAccounts() throws IOException {
    jdbc.execute(
        """
        CREATE TABLE account AS SELECT id, 100 AS balance FROM generate_series(0, 2) AS id;
        CREATE TABLE entry (n int, account int, amount int, balance int, level text DEFAULT current_setting('transaction_isolation'), position serial);
        CREATE FUNCTION next_balance(old int, amount int) RETURNS int RETURN CASE WHEN old + amount < 0 THEN old ELSE old + amount END;
        CREATE FUNCTION book(which int, amount int) RETURNS int LANGUAGE plpgsql AS $$
        DECLARE
          result int := (SELECT next_balance(balance, amount) FROM account WHERE id = which);
        BEGIN
          UPDATE account SET balance = result WHERE id = which;
          RETURN result;
        END $$;
        CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.balance := book(NEW.account, NEW.amount); RETURN NEW; END'
        """);
    createTopicAndSubscription(true);
  }

  private void handle(Handler handler) throws IOException {
    topicFile(
        "handle.camel.yaml",
        """
        %s
        - from:
            uri: direct:handle
            steps:
        %s
        """
            .formatted(handler == Handler.BEAN ? BEANS : "", handler.steps.indent(6)));
    if (handler == Handler.TRIGGER) {
      addTrigger();
    } else if (handler == Handler.NEWEST_ENTRY) {
      jdbc.execute("INSERT INTO entry SELECT NULL, id, 0, balance FROM account");
    }
  }

  private void addTrigger() {
    jdbc.execute("CREATE TRIGGER fill BEFORE INSERT ON entry FOR EACH ROW EXECUTE FUNCTION fill()");
  }

  private static PubsubMessage event(int n, int account, int amount) {
    return message(
        "{}",
        Map.of("outbox_id", "id-" + n, "n", "" + n, "account", "" + account, "amount", "" + amount),
        "key-" + n % 10);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("io.twinbox.testing.Seeds#chosen")
  void twoProcessesGiveTheResultOfSomeOrderOfSingleMessagesAndUseUpNoAttempt(long seed)
      throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    // A process does not have the bean's class.
    List<Handler> handlers = List.copyOf(EnumSet.complementOf(EnumSet.of(Handler.BEAN)));
    handle(handlers.get(random.nextInt(handlers.size())));
    try (TwinboxProcess one = pod("1");
        TwinboxProcess other = pod("20")) {
      one.ready();
      other.ready();
      applyBacklog(random);
      assertThat(one.output()).contains("The handler of ledger runs ");
    }
    assertSomeOrderOfSingleMessages();
  }

  @ParameterizedTest
  @EnumSource
  void whateverReadsGivesTheResultOfSomeOrderOfSingleMessages(Handler handler) throws Exception {
    handle(handler);
    start("consume", "twinbox.consume.max-attempts=1");
    start("consume", "twinbox.consume.max-attempts=1", "twinbox.consume.batch-size=20");

    applyBacklog(new SplittableRandom(163));

    assertSomeOrderOfSingleMessages();
  }

  @Test
  void aTriggerThatIsAddedWhileTheConsumerRunsCountsToo() throws Exception {
    topicFile(
        "handle.camel.yaml",
        "- from:\n    uri: direct:handle\n    steps:\n" + Handler.TRIGGER.steps.indent(6));
    HandlerIsolation isolation = start("consume").getBean(HandlerIsolation.class);
    assertThat(isolation.current().mode()).isEqualTo(Mode.READ_COMMITTED);

    addTrigger();

    eventually().until(() -> isolation.current().mode() == Mode.ONE_AT_A_TIME);
    applyBacklog(new SplittableRandom(163));
    assertSomeOrderOfSingleMessages();
  }

  @Test
  void aReferenceThatIsLookedUpForUpdateIsInsertedOnce() throws Exception {
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:SELECT n FROM entry WHERE account = :#account FOR UPDATE
              - filter:
                  simple: ${body.size} == 0
                  steps:
                    - to: sql:UPDATE account SET balance = 0 WHERE id = :#account
                    - to: sql:INSERT INTO entry VALUES (:#n, :#account)
        """);
    start("consume");

    applyBacklog(new SplittableRandom(163));

    assertThat(count("entry")).isEqualTo(3);
  }

  private void applyBacklog(SplittableRandom random) throws SQLException {
    try (Connection blocker = jdbc.getDataSource().getConnection()) {
      // Handlers can read while this lock is held, and so several would read the same balance.
      blocker.createStatement().execute("BEGIN; LOCK account IN SHARE MODE");
      pubSub.addBacklog(
          TOPIC_PATH,
          IntStream.range(0, EVENTS)
              .mapToObj(n -> event(n, random.nextInt(3), random.nextInt(-60, 60)))
              .toList());
      // A handler is stored once it has waited for some time, beside any others that have begun.
      Patience.whileAProcessStarts().until(() -> count("inbox_message") > 0);
      blocker.createStatement().execute("COMMIT");
    }
    Patience.whileAProcessStarts()
        .until(
            () -> count("transactional_inbox") + count("inbox_dead") >= EVENTS && backlog() == 0);
  }

  private void assertSomeOrderOfSingleMessages() {
    assertThat(count("inbox_message")).isZero();
    List<Map<String, Object>> entries =
        jdbc.queryForList("SELECT * FROM entry WHERE n >= 0 ORDER BY position");
    Integer[] balances = {100, 100, 100};
    for (Map<String, Object> entry : entries) {
      int account = (int) entry.get("account");
      int sum = balances[account] + (int) entry.get("amount");
      balances[account] = sum < 0 ? balances[account] : sum;
      assertThat(entry).containsEntry("balance", balances[account]);
    }
    assertThat(jdbc.queryForList("SELECT balance FROM account ORDER BY id", Integer.class))
        .containsExactly(balances);
    assertThat(entries).hasSize(EVENTS);
    assertThat(
            entries.stream()
                .map(entry -> (int) entry.get("n"))
                .collect(Collectors.groupingBy(n -> n % 10))
                .values())
        .allSatisfy(ofKey -> assertThat(ofKey).isSorted());
  }

  @Test
  void aConflictRepeatsNoCall() throws Exception {
    handle(Handler.NO_LOCK);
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
    "FOR_UPDATE, ''",
    "NO_LOCK,    spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED"
  })
  void aHandlerThatTakesALockOrNamesALevelKeepsItsLevel(Handler handler, String setting)
      throws IOException {
    handle(handler);
    topicFile("topic.properties", setting);
    start("consume");

    publish(List.of(event(1, 1, 1)));

    eventually().until(() -> count("entry") == 1);
    assertThat(count("entry WHERE level = 'read committed'")).isOne();
  }
}

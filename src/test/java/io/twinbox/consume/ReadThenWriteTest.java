package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.ImmutableList;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import io.twinbox.testing.Patience;
import io.twinbox.testing.Releases;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  private static final String APPEND = "SELECT lock_and_append(-1, %d, %d)";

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
    LOCKING_FUNCTION(
        "- to: sql:SELECT id FROM account WHERE id = :#account\n"
            + "- to: sql:SELECT lock_and_append(:#n, :#account, :#amount)\n"),
    TRIGGER_AFTER_INSERT(TRIGGER.steps),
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

  /** Who else books on the same accounts, and the handlers that have to be right beside it. */
  enum Neighbour {
    // A process does not have the bean's class.
    NOBODY(null, EnumSet.complementOf(EnumSet.of(Handler.BEAN))),
    LOCKS_THE_PARENT_ROW(APPEND, EnumSet.of(Handler.TRIGGER_AFTER_INSERT)),
    CALLS_THE_SAME_FUNCTION(APPEND, EnumSet.of(Handler.LOCKING_FUNCTION)),
    CHANGES_THE_SAME_ROW(
        "WITH new AS (UPDATE account SET balance = next_balance(balance, %2$d) WHERE id = %1$d RETURNING balance) INSERT INTO entry SELECT -1, %1$d, %2$d, balance FROM new",
        EnumSet.of(Handler.FUNCTION, Handler.NO_LOCK, Handler.FOR_UPDATE)),
    SECOND_CONSUMER(null, EnumSet.of(Handler.FUNCTION, Handler.TRIGGER));

    /** An application's statement, which takes the account and the amount. */
    final String sql;

    final ImmutableList<Handler> handlers;

    Neighbour(String sql, Set<Handler> handlers) {
      this.sql = sql;
      this.handlers = ImmutableList.copyOf(handlers);
    }
  }

  private Handler handler = Handler.TRIGGER;
  private Neighbour neighbour = Neighbour.NOBODY;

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
        CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.balance := book(NEW.account, NEW.amount); RETURN NEW; END';
        CREATE FUNCTION last_balance(which int) RETURNS int STABLE
        RETURN coalesce((SELECT balance FROM entry WHERE account = which AND balance >= 0 ORDER BY position DESC LIMIT 1), 100);
        CREATE FUNCTION lock_and_append(n int, which int, amount int) RETURNS void LANGUAGE plpgsql AS $$
        BEGIN
          PERFORM FROM account WHERE id = which FOR UPDATE;
          INSERT INTO entry VALUES (n, which, amount, next_balance(last_balance(which), amount));
        END $$;
        CREATE FUNCTION add_up() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN
          UPDATE entry SET balance = next_balance(last_balance(account), amount), position = DEFAULT WHERE n = NEW.n;
          RETURN NULL;
        END $$
        """);
    createTopicAndSubscription(true);
  }

  private void handle(Handler chosen) throws IOException {
    handler = chosen;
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
    switch (handler) {
      case TRIGGER -> addTrigger();
      case TRIGGER_AFTER_INSERT ->
          jdbc.execute(
              """
              ALTER TABLE account ADD PRIMARY KEY (id);
              ALTER TABLE entry ADD FOREIGN KEY (account) REFERENCES account;
              CREATE TRIGGER add_up AFTER INSERT ON entry FOR EACH ROW WHEN (NEW.balance IS NULL) EXECUTE FUNCTION add_up()
              """);
      case NEWEST_ENTRY ->
          jdbc.execute("INSERT INTO entry SELECT NULL, id, 0, balance FROM account");
      default -> {}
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
    neighbour = Neighbour.values()[random.nextInt(Neighbour.values().length)];
    handle(neighbour.handlers.get(random.nextInt(neighbour.handlers.size())));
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
  void whateverReadsGivesTheResultOfSomeOrderOfSingleMessages(Handler any) throws Exception {
    handle(any);
    start("consume", "twinbox.consume.max-attempts=1");
    start("consume", "twinbox.consume.max-attempts=1", "twinbox.consume.batch-size=20");

    applyBacklog(new SplittableRandom(163));

    assertSomeOrderOfSingleMessages();
  }

  @ParameterizedTest
  @EnumSource(names = "NOBODY", mode = EnumSource.Mode.EXCLUDE)
  void thatAlsoHoldsBesideSomebodyElse(Neighbour other) throws Exception {
    neighbour = other;
    handle(other.handlers.getFirst());
    start("consume", "twinbox.consume.max-attempts=1");

    applyBacklog(new SplittableRandom(178));

    assertSomeOrderOfSingleMessages();
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCKING_FUNCTION", "TRIGGER_AFTER_INSERT"})
  void anAccountWith100DoesNotPayBoth80And70(Handler waiting) throws Exception {
    handle(waiting);
    start("consume");
    try (Connection application = jdbc.getDataSource().getConnection()) {
      application.createStatement().execute("BEGIN;" + APPEND.formatted(1, -80));
      publish(List.of(event(1, 1, -70)));
      eventually()
          .pollInterval(Duration.ofMillis(5))
          .until(() -> count("pg_locks WHERE NOT granted") > 0);
      application.createStatement().execute("COMMIT");
    }

    eventually().until(() -> count("entry") == 2);
    assertThat(jdbc.queryForList("SELECT balance FROM entry", Integer.class))
        .containsExactly(20, 20);
  }

  @Test
  @Tag("long")
  void theLastReleaseAndThisVersionAddUpOneBacklogSideBySide() throws Exception {
    jdbc.execute(
        """
        CREATE FUNCTION append(n int, which int, amount int) RETURNS void LANGUAGE sql
        AS 'INSERT INTO entry VALUES ($1, $2, $3, next_balance(last_balance($2), $3))'
        """);
    handler = Handler.LOCKING_FUNCTION;
    topicFile(
        "handle.camel.yaml",
        "- from: {uri: 'direct:handle', steps: [to: 'sql:SELECT append(:#n, :#account, :#amount)']}");
    TwinboxProcess.Launch old = TwinboxProcess.java("old", "-jar", Releases.lastJar().toString());
    try (TwinboxProcess one = configure(old, "consume").start();
        TwinboxProcess other = pod("1")) {
      one.ready();
      other.ready();
      applyBacklog(new SplittableRandom(178));
    }

    assertSomeOrderOfSingleMessages();
    assertThat(jdbc.queryForList("SELECT DISTINCT level FROM entry", String.class)).hasSize(2);
  }

  @Test
  void messagesWaitIfANewTriggerLeavesNoSafeLevel() throws Exception {
    handle(Handler.NO_LOCK);
    HandlerIsolation isolation = start("consume").getBean(HandlerIsolation.class);

    jdbc.execute(
        """
        CREATE FUNCTION guard() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END';
        CREATE TRIGGER guard BEFORE INSERT ON entry FOR EACH ROW EXECUTE FUNCTION guard()
        """);

    eventually().until(() -> catchThrowable(isolation::current) != null);
    publish(List.of(event(1, 1, 1)));
    eventually()
        .until(() ->
            count("transactional_inbox_dead_letter WHERE reason ~ 'no safe isolation level'") == 1);
    jdbc.execute("DROP TRIGGER guard ON entry");
    eventually().until(() -> count("entry") == 1);
  }

  @Test
  void aTriggerThatIsAddedWhileTheConsumerRunsCountsToo() throws Exception {
    topicFile(
        "handle.camel.yaml",
        "- from:\n    uri: direct:handle\n    steps:\n" + Handler.TRIGGER.steps.indent(6));
    HandlerIsolation isolation = start("consume").getBean(HandlerIsolation.class);
    assertThat(isolation.current().mode()).isEqualTo(Mode.READ_COMMITTED);

    addTrigger();

    eventually().until(() -> isolation.current().mode() == Mode.SERIALIZABLE);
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

  private int consumers() {
    return neighbour == Neighbour.SECOND_CONSUMER ? 2 : 1;
  }

  private void applyBacklog(SplittableRandom random) throws SQLException {
    if (consumers() == 2) {
      pubSub.createSubscription(
          Subscription.newBuilder()
              .setName(SUBSCRIPTION_PATH + "-2")
              .setTopic(TOPIC_PATH)
              .setEnableMessageOrdering(true)
              .build());
      start("consume", "twinbox.consumer=second", "subscription.name=" + SUBSCRIPTION + "-2");
    }
    try (Connection application = jdbc.getDataSource().getConnection();
        Statement statement = application.createStatement()) {
      // Handlers can read while this lock is held, and so several would read the same balance.
      statement.execute("BEGIN; LOCK account, entry IN SHARE MODE");
      pubSub.addBacklog(
          TOPIC_PATH,
          IntStream.range(0, EVENTS)
              .mapToObj(n -> event(n, random.nextInt(3), random.nextInt(-60, 60)))
              .toList());
      // A handler is stored once it has waited for some time, beside any others that have begun.
      Patience.whileAProcessStarts().until(() -> count("inbox_message") > 0);
      statement.execute("COMMIT");
      Patience.whileAProcessStarts()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> {
            if (neighbour.sql != null) {
              String booking = neighbour.sql.formatted(random.nextInt(3), random.nextInt(-60, 60));
              statement.execute("BEGIN; %s; SELECT pg_sleep(0.02); COMMIT".formatted(booking));
            }
            return count("transactional_inbox") + count("inbox_dead") >= (long) EVENTS * consumers()
                && backlog() == 0;
          });
    }
  }

  private void assertSomeOrderOfSingleMessages() {
    assertThat(count("inbox_message")).isZero();
    List<Map<String, Object>> entries =
        jdbc.queryForList("SELECT * FROM entry WHERE n IS NOT NULL ORDER BY position");
    Integer[] balances = {100, 100, 100};
    for (Map<String, Object> entry : entries) {
      int account = (int) entry.get("account");
      int sum = balances[account] + (int) entry.get("amount");
      balances[account] = sum < 0 ? balances[account] : sum;
      assertThat(entry)
          .as("%s beside %s", handler, neighbour)
          .containsEntry("balance", balances[account]);
    }
    if (handler != Handler.LOCKING_FUNCTION && handler != Handler.TRIGGER_AFTER_INSERT) {
      assertThat(jdbc.queryForList("SELECT balance FROM account ORDER BY id", Integer.class))
          .containsExactly(balances);
    }
    List<Integer> events =
        entries.stream().map(it -> (int) it.get("n")).filter(n -> n >= 0).toList();
    assertThat(events).hasSize(EVENTS * consumers());
    assertThat(events.stream().distinct().collect(Collectors.groupingBy(n -> n % 10)).values())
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
  void aHandlerThatTakesALockOrNamesALevelKeepsItsLevel(Handler given, String setting)
      throws IOException {
    handle(given);
    topicFile("topic.properties", setting);
    start("consume");

    publish(List.of(event(1, 1, 1)));

    eventually().until(() -> count("entry") == 1);
    assertThat(count("entry WHERE level = 'read committed'")).isOne();
  }
}

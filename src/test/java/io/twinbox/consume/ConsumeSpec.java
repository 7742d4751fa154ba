package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.twinbox.database.Pause;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.test.util.ReflectionTestUtils;

/** What consume guarantees, with two pods that read one subscription during all tests. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
abstract class ConsumeSpec extends TwinboxTest {

  /** Posts a message's text to {@code effect}, then does what {@code script} says for it. */
  private static final String HANDLER =
      """
      - route:
          from:
            uri: direct:handle
            steps:
              - to: sql:SELECT handle(convert_from(:#${body}, 'UTF8'))?noop=true
              - to: sql:INSERT INTO effect (what) SELECT * FROM CAST(:#${variable.response} AS text) AS r WHERE r IS NOT NULL?noop=true&allowNoRows=true
              - filter:
                  simple: ${bodyAs(String)} startsWith 'leaves'
                  steps:
                    - setHeader: {name: CamelSqlQuery, constant: "INSERT INTO effect (what) VALUES ('leftover')"}
                    - filter:
                        simple: ${bodyAs(String)} endsWith 'property'
                        steps:
                          - setProperty: {name: CamelExceptionHandled, constant: true}
                    - throwException: {exceptionType: java.lang.IllegalStateException, message: fails on purpose}
              - filter:
                  simple: ${header.CamelGooglePubsubPublishTime.seconds} == 0
                  steps:
                    - throwException:
                        exceptionType: java.lang.IllegalStateException
                        message: The message lost its publish time
              - filter:
                  simple: ${bodyAs(String)} startsWith 'ordered' && ${header.CamelGooglePubsubOrderingKey} != 'C'
                  steps:
                    - throwException:
                        exceptionType: java.lang.IllegalStateException
                        message: The message lost its ordering key
              - filter:
                  simple: ${bodyAs(String)} == 'refused'
                  steps:
                    - stop: {}
              - filter:
                  simple: ${bodyAs(String)} regex '[A-Za-z]+(Error|Exception)'
                  steps:
                    - to: class:io.twinbox.consume.ConsumeSpec$Errors
              - filter:
                  simple: ${bodyAs(String)} == 'swallows'
                  steps:
                    - doTry:
                        steps:
                          - to: sql:SELECT 1 / 0?noop=true
                        doCatch:
                          - exception: [java.lang.Exception]
                            steps:
                              - log: swallowed
      """;

  private static final String SCHEMA =
      """
      ALTER TABLE effect ADD seq bigint GENERATED ALWAYS AS IDENTITY, ADD tx bigint DEFAULT txid_current();
      CREATE TABLE customer AS SELECT 0 AS events;
      CREATE TABLE script (what text PRIMARY KEY, failures int NOT NULL, state text NOT NULL);
      CREATE FUNCTION handle(its_text text) RETURNS void LANGUAGE plpgsql AS $$
      DECLARE
        todo script;
      BEGIN
        INSERT INTO effect (what) VALUES (its_text);
        -- Whoever holds the gate makes the handler wait.
        IF its_text LIKE 'gated%' THEN PASS_GATE END IF;
        BEGIN
          UPDATE customer SET events = events + 1 WHERE its_text LIKE 'customer%';
        EXCEPTION WHEN OTHERS THEN
          NULL;
        END;
        SELECT * INTO todo FROM script WHERE what = its_text;
        -- A sequence counts the calls, because a rollback does not take it back.
        IF FOUND AND nextval(quote_ident(its_text)) <= todo.failures THEN
          PERFORM pg_terminate_backend(pg_backend_pid()) WHERE todo.state = 'ended';
          SET LOCAL lock_timeout = '1ms';
          PERFORM pg_advisory_xact_lock(2) WHERE todo.state = 'locked';
          RAISE EXCEPTION 'fails on purpose' USING ERRCODE = todo.state;
        END IF;
      END $$;
      """;

  private static final String COMMIT_TRIGGER =
      """
      CREATE FUNCTION refuse_commit() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN
        RAISE EXCEPTION 'refused at commit';
      END $$;
      CREATE CONSTRAINT TRIGGER refuse_commit AFTER INSERT ON effect
        DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN (new.what = 'refused') EXECUTE FUNCTION refuse_commit();
      """;

  /** Throws the error that a message names. */
  public static class Errors {

    public void fail(String name) throws Throwable {
      throw (Throwable) Class.forName("java.lang." + name).getDeclaredConstructor().newInstance();
    }
  }

  private final List<String> settings =
      new ArrayList<>(
          List.of(
              "twinbox.consume.max-attempts=3",
              "twinbox.consume.concurrency=4",
              "twinbox.consume.lock-timeout=1s",
              // The handler has Java code, and would otherwise run one message at a time.
              "spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED",
              // The function `handle` swallows errors on purpose, which that check would refuse.
              "twinbox.consume.check-statements=false"));

  ConsumeSpec(String... settings) {
    this.settings.addAll(List.of(settings));
  }

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    topicFile("handle.camel.yaml", HANDLER);
    jdbc.execute(SCHEMA.replace("PASS_GATE", PASS_GATE) + COMMIT_TRIGGER);
    createTopicAndSubscription(true);
    for (int pod = 0; pod < 2; pod++) {
      start("consume", settings.toArray(String[]::new));
    }
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    super.stopEverything();
  }

  /** An attempt that the last test has left running must not take effect during this one. */
  @BeforeEach
  void empty() {
    waitForConnections(Patience.LIMIT);
    awaitBacklog();
    jdbc.execute("SELECT twinbox_pause('consume', 'ledger', 'between tests')");
    eventually()
        .until(() -> refreshPause() && count("twinbox_pause_status WHERE confirmed = 2") == 1);
    jdbc.execute(
        "DELETE FROM transactional_inbox_dead_letter; DELETE FROM transactional_inbox_call;"
            + " DELETE FROM transactional_inbox; DELETE FROM script; DELETE FROM effect");
    jdbc.execute("SELECT twinbox_resume('consume', 'ledger', 'between tests')");
    eventually().until(this::refreshPause);
  }

  /** Only tests of an outage shorten this. In others, a stall must not look like one. */
  void waitForConnections(Duration limit) {
    for (ConfigurableApplicationContext pod : running()) {
      HikariDataSource pool = pod.getBean(HikariDataSource.class);
      pool.setConnectionTimeout(limit.toMillis());
      // Otherwise, the running pool would take up to 30 seconds to notice.
      ReflectionTestUtils.setField(
          pool.getHikariPoolMXBean(), "connectionTimeout", limit.toMillis());
    }
  }

  /** Returns false if a pod could not read it, as just after an outage. */
  private boolean refreshPause() {
    try {
      running().forEach(pod -> pod.getBean("consumePause", Pause.class).refresh());
      return true;
    } catch (DataAccessException e) {
      return false;
    }
  }

  static Map<String, String> key(String key) {
    return Map.of("outbox_id", key);
  }

  /** Makes the handler of a message fail its first calls. */
  void failing(String what, String sqlState, int times) {
    jdbc.execute("CREATE SEQUENCE \"" + what + "\"");
    jdbc.update("INSERT INTO script VALUES (?, ?, ?)", what, times, sqlState);
  }

  long calls(String what) {
    return jdbc.queryForObject("SELECT last_value FROM \"" + what + "\"", Long.class);
  }

  void awaitBacklog() {
    eventually().until(() -> backlog() == 0);
  }

  /** Keeps handlers of messages whose text begins with "gated" from going on. */
  Connection closedGate() throws SQLException {
    Connection holder = dataSource(databaseUrl).getConnection();
    try (Statement statement = holder.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(1)");
    }
    return holder;
  }

  /** Runs last, because duplicates may still be on their way when it ends. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aMessageTakesEffectOnceHoweverOftenItIsDelivered() {
    pubSub.faults().redeliverAcknowledged(0.5, 7);
    pubSub.faults().deliverTwice(0.5, 11);
    long before = pubSub.stats().deliveries();
    for (int copy = 0; copy < 3; copy++) {
      publish(
          IntStream.range(0, 50)
              .mapToObj(i -> message("event %02d".formatted(i), key("id-" + i), ""))
              .toList());
    }

    eventually().until(() -> count("effect") >= 50 && backlog() == 0);
    assertThat(effects())
        .containsExactlyElementsOf(
            IntStream.range(0, 50).mapToObj("event %02d"::formatted).toList());
    assertThat(count("transactional_inbox")).isEqualTo(50);
    assertThat(pubSub.stats().deliveries() - before).isGreaterThan(150);
    MeterRegistry metrics = running().get(0).getBean(MeterRegistry.class);
    assertThat(metrics.get("twinbox.event.age").timer().count()).isGreaterThanOrEqualTo(50);
  }

  @Test
  void aDuplicateWaitsForTheFirstDeliveryAndThenDoesNothing() throws Exception {
    try (Connection gate = closedGate()) {
      publish("gated", key("twin"));
      awaitSessionsAtGate(1);
      publish("gated", key("twin"));
      awaitBlockedSessions(1);
    }

    eventually().until(() -> backlog() == 0 && count("transactional_inbox_dead_letter") == 0);
    assertThat(effects()).containsExactly("gated");
  }

  /** The handler would swallow a lock timeout, and skip its update. */
  @Test
  void messagesThatWaitForALockHoldUpNoOthersAndAreNotBlamed() throws Exception {
    try (Connection other = dataSource(databaseUrl).getConnection();
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("UPDATE customer SET events = 0");
      publish(
          IntStream.range(0, 180)
              .mapToObj(i -> message((i < 80 ? "customer " : "other ") + i, key("id-" + i), ""))
              .toList());

      eventually().until(() -> count("effect WHERE what LIKE 'other%'") == 100 && backlog() == 0);
      // On a busy machine, an attempt may have ended for want of a connection instead.
      eventually()
          .untilAsserted(() ->
              assertThat(jdbc.queryForList("SELECT last_error FROM inbox_failing", String.class))
                  .hasSize(80)
                  .allMatch(error -> error.contains("Waiting for a lock")));
      assertThat(count("inbox_message WHERE attempts > 1")).as("1 while it is tried").isZero();
      // A retry that has had the whole lock-timeout
      String longest =
          "SELECT max(query_start) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query_start < now() - interval '800 ms' AND datname = current_database()";
      Timestamp began =
          eventually().until(() -> jdbc.queryForObject(longest, Timestamp.class), Objects::nonNull);
      eventually().until(() -> count("pg_stat_activity WHERE query_start = '" + began + "'") == 0);
      other.commit();
    }

    eventually()
        .until(() -> {
          jdbc.execute(
              "UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE attempts = 0");
          return count("transactional_inbox_dead_letter") == 0;
        });
    assertThat(count("effect")).isEqualTo(180);
    assertThat(count("customer WHERE events = 80")).isOne();
  }

  @Test
  void aStoredMessageKeepsItsOrderingKey() {
    failing("ordered 1", "P0001", 1);
    publishInOrder("C", "ordered 1", "ordered 2");

    eventually().until(() -> count("effect") == 2);
  }

  @Test
  void messagesOfAnOrderingKeyTakeEffectInTheirOrder() {
    for (int orderingKey = 0; orderingKey < 5; orderingKey++) {
      List<PubsubMessage> messages = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        String text = "%d/%02d".formatted(orderingKey, i);
        messages.add(message(text, key(text), "order " + orderingKey));
      }
      publish(messages);
    }

    eventually().until(() -> count("effect") == 100 && backlog() == 0);
    assertThat(
            jdbc.queryForList(
                "SELECT string_agg(right(what, 2), ' ' ORDER BY seq) FROM effect GROUP BY"
                    + " left(what, 1)",
                String.class))
        .hasSize(5)
        .containsOnly(
            IntStream.range(0, 20).mapToObj("%02d"::formatted).collect(Collectors.joining(" ")));
  }

  private void publishInOrder(String orderingKey, String... texts) {
    publish(Stream.of(texts).map(text -> message(text, key(text), orderingKey)).toList());
  }

  private List<String> effectsInOrder() {
    return jdbc.queryForList("SELECT what FROM effect ORDER BY seq", String.class);
  }

  private void repairDeadLetters(String operation) {
    jdbc.queryForList("SELECT " + operation + "(array_agg(id), 'test') FROM inbox_dead");
  }

  @Test
  void laterMessagesOfAnOrderingKeyWaitForOneThatFails() {
    failing("issued", "P0001", 2);
    failing("busy", "ended", 1);
    jdbc.execute(
        """
        CREATE FUNCTION postpone() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN
          new.due_at := now() + interval '1 hour';
          RETURN new;
        END $$;
        CREATE TRIGGER postpone BEFORE INSERT ON transactional_inbox_dead_letter
          FOR EACH ROW WHEN (new.idempotency_key = 'issued') EXECUTE FUNCTION postpone();
        """);
    publishInOrder("C", "issued", "paid", "busy", "closed");
    eventually().until(() -> count("inbox_failing WHERE key = 'issued'") == 1);
    publishInOrder("D", "other key");
    publishInOrder("", "no key");
    eventually().until(() -> count("effect") >= 2 && backlog() == 0);
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE idempotency_key = 'issued'");

    eventually().until(() -> count("effect") == 6 && backlog() == 0);
    assertThat(effectsInOrder())
        .containsSubsequence("issued", "paid", "busy", "closed")
        .containsSubsequence("other key", "paid")
        .containsSubsequence("no key", "paid");
    assertThat(calls("issued")).isEqualTo(3);
    assertThat(count("transactional_inbox_dead_letter")).isZero();
  }

  /**
   * If Pub/Sub had to deliver them again, another pod could get them while this one has the rest.
   */
  @Test
  void manyMessagesOfAnOrderingKeyKeepTheirOrderIfTheFirstFails() throws Exception {
    try (Connection gate = closedGate()) {
      for (int orderingKey = 0; orderingKey < 4; orderingKey++) {
        String prefix = "gated %d/".formatted(orderingKey);
        failing(prefix + 100, "P0001", 1);
        publishInOrder(
            prefix, IntStream.range(100, 200).mapToObj(i -> prefix + i).toArray(String[]::new));
      }
      awaitSessionsAtGate(2);
    }

    eventually().until(() -> count("effect") == 400 && backlog() == 0);
    assertThat(
            jdbc.queryForList("SELECT what FROM effect ORDER BY left(what, 7), seq", String.class))
        .isEqualTo(effects());
  }

  @Test
  void aDeadLetterHoldsBackLaterMessagesOfItsOrderingKeyUntilItIsReplayed() {
    failing("dead", "P0001", 1_000);
    publishInOrder("C", "first", "dead", "second");
    eventually().until(() -> count("inbox_dead") == 1);
    // Redeliveries of a message that took effect, of the dead one and of one that waits.
    publishInOrder("C", "first", "dead", "second", "third");
    awaitBacklog();
    assertThat(count("inbox_dead WHERE holds_back = 2 AND attempts = 3")).isOne();

    repairDeadLetters("inbox_replay");
    eventually().until(() -> count("inbox_dead WHERE holds_back = 2 AND attempts = 4") == 1);
    assertThat(effectsInOrder()).containsExactly("first");

    jdbc.execute("DELETE FROM script");
    repairDeadLetters("inbox_replay");
    eventually().until(() -> count("transactional_inbox_dead_letter") == 0);
    publishInOrder("C", "fourth");
    eventually().until(() -> count("effect") == 5);
    assertThat(effectsInOrder()).containsExactly("first", "dead", "second", "third", "fourth");
  }

  @Test
  void laterMessagesTakeEffectInTheirOrderWhenADeadLetterIsDiscarded() {
    failing("discarded", "P0001", 1_000);
    publishInOrder("C", "discarded", "second", "third");
    eventually().until(() -> count("inbox_dead WHERE holds_back = 2") == 1);

    repairDeadLetters("inbox_discard");

    eventually().until(() -> count("effect") == 2);
    publishInOrder("C", "discarded", "fourth");
    eventually().until(() -> count("effect") == 3 && backlog() == 0);
    assertThat(effectsInOrder()).containsExactly("second", "third", "fourth");
  }

  @Test
  void aFailedHandlerLeavesNeitherKeyNorEffect() {
    failing("fails twice", "P0001", 2);
    publish("fails twice", key("k"));

    eventually().until(() -> count("effect") == 1 && backlog() == 0);
    assertThat(calls("fails twice")).isEqualTo(3);
    assertThat(count("transactional_inbox")).isEqualTo(1);
    assertThat(count("transactional_inbox_dead_letter")).as("forgotten on success").isZero();
  }

  @Test
  void aMessageThatNeverSucceedsIsKeptWholeAndCanBeReplayed() {
    failing("päyload", "P0001", 3);
    publish("päyload", Map.of("outbox_id", "hopeless", "type", "issued"));

    eventually().until(() -> count("inbox_dead") == 1 && backlog() == 0);
    assertThat(calls("päyload")).as("attempts of both pods").isEqualTo(3);
    assertThat(
            jdbc.queryForMap(
                """
                SELECT idempotency_key, convert_from(payload, 'UTF8') AS payload, attributes ->> 'type' AS type, attempts,
                       reason LIKE '%handle.camel.yaml:5: %fails on purpose%' AS reason, published_at <= now() AS published_at
                FROM transactional_inbox_dead_letter
                """))
        .isEqualTo(
            Map.of(
                "idempotency_key",
                "hopeless",
                "payload",
                "päyload",
                "type",
                "issued",
                "attempts",
                3,
                "reason",
                true,
                "published_at",
                true));
    assertThat(count("transactional_inbox") + count("effect")).isZero();

    jdbc.queryForList("SELECT inbox_replay(array_agg(id), 'fixed') FROM inbox_dead");

    eventually().until(() -> count("transactional_inbox_dead_letter") == 0);
    assertThat(effects()).containsExactly("päyload");
  }

  @Test
  void aMessageWhoseCommitIsRefusedBecomesADeadLetter() {
    publish("refused", key("k"));

    eventually().until(() -> count("inbox_dead WHERE attempts = 3") == 1);
    assertThat(count("transactional_inbox") + count("effect")).isZero();
  }

  @Test
  void aReplayThatFailsKeepsTheDeadLetter() {
    failing("hopeless", "P0001", 1_000);
    publish("hopeless", key("k"));
    eventually().until(() -> count("inbox_dead") == 1);

    jdbc.queryForList("SELECT inbox_replay(array_agg(id), 'try again') FROM inbox_dead");

    eventually().until(() -> count("inbox_dead WHERE NOT replay AND attempts = 4") == 1);
    assertThat(count("effect")).isZero();
  }

  @Test
  void messagesWithoutAUsableKeyAreKept() {
    publish("none", Map.of("attempts", "abc"));
    publish("blank", key(" "));
    publish("nul", key("a\0b"));
    publish("long", key("x".repeat(513)));
    publish("longest", key("x".repeat(512)));

    eventually().until(() -> count("transactional_inbox_dead_letter") == 4 && backlog() == 0);
    assertThat(effects()).containsExactly("longest");
    assertThat(
            jdbc.queryForList("SELECT reason FROM transactional_inbox_dead_letter", String.class))
        .allMatch(r -> r.contains("attribute 'outbox_id' must contain its message key"));

    jdbc.queryForList("SELECT inbox_assign_key(min(id), 'assigned', 'test') FROM inbox_dead");
    jdbc.queryForList("SELECT inbox_replay(array_agg(id), 'test') FROM inbox_dead");
    eventually().until(() -> count("transactional_inbox_dead_letter") == 3);
    assertThat(count("transactional_inbox WHERE idempotency_key = 'assigned'")).isOne();
    assertThat(effects()).hasSize(2);
  }

  @Test
  void failuresOfTheDatabaseAreNotCountedAgainstAMessage() throws Exception {
    failing("ended", "ended", 4);
    failing("locked", "locked", 4);
    try (Connection other = dataSource(databaseUrl).getConnection();
        Statement statement = other.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(2)");
      // One at a time: in a batch, the failure of one would repeat the call of the other.
      for (String text : List.of("ended", "locked")) {
        publish(text, key(text));
        eventually()
            .until(() -> {
              jdbc.execute(
                  "UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE due_at BETWEEN"
                      + " now() + interval '1 s' AND now() + interval '50 s'");
              return effects().contains(text);
            });
      }
    }
    assertThat(count("effect")).isEqualTo(2);
    assertThat(calls("ended")).isEqualTo(5);
    assertThat(calls("locked")).isEqualTo(5);
  }

  /** The pool closes connections for some of these codes, and retries would help with others. */
  @Test
  void whatAFunctionRaisesCountsAgainstItsMessageAndHoldsUpNoOther() {
    List<String> states =
        List.of("0A000", "08006", "57P01", "57014", "53100", "25006", "40001", "XX000", "28000");
    states.forEach(state -> failing("raises " + state, state, 1_000));
    List<String> texts =
        new ArrayList<>(List.of("OutOfMemoryError", "StackOverflowError", "InterruptedException"));
    states.forEach(state -> texts.add("raises " + state));
    IntStream.range(0, 100).forEach(i -> texts.add("good " + i));
    publish(texts.stream().map(text -> message(text, key(text), "")).toList());

    eventually().until(() -> count("effect") == 100 && count("inbox_dead") == 12);
    awaitBacklog();
    assertThat(count("inbox_dead WHERE attempts = 3")).isEqualTo(12);
    assertThat(count("inbox_dead WHERE last_error LIKE '%fails on purpose%'")).isEqualTo(9);
  }

  @Test
  void messagesWaitWhileTheDatabaseIsAway() throws Exception {
    waitForConnections(Duration.ofSeconds(1));
    long nacks = pubSub.stats().nacks();
    String database = databaseUrl.substring(databaseUrl.lastIndexOf('/') + 1);
    try (Connection admin = dataSource(databaseUrl.replace(database, "postgres")).getConnection();
        Statement statement = admin.createStatement()) {
      statement.execute("ALTER DATABASE " + database + " ALLOW_CONNECTIONS false");
      statement.execute(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '%s'"
              .formatted(database));
      publish(
          IntStream.range(0, 20).mapToObj(i -> message("event " + i, key("id-" + i), "")).toList());
      eventually().until(() -> running().stream().anyMatch(ConsumeSpec::awaitsConnection));
      statement.execute("ALTER DATABASE " + database + " ALLOW_CONNECTIONS true");
    }

    eventually().until(() -> count("effect") == 20 && backlog() == 0);
    assertThat(count("transactional_inbox_dead_letter")).isZero();
    assertThat(pubSub.stats().nacks()).isEqualTo(nacks);
  }

  @Test
  void nothingThatAHandlerLeavesInItsExchangeReachesTheStepsThatStoreIt() {
    publish("leaves a header", key("header"));
    publish("leaves a property", key("property"));

    eventually().until(() -> count("inbox_dead WHERE attempts = 3") == 2 && backlog() == 0);
    assertThat(effects()).isEmpty();
  }

  @Test
  void aCallCountsAfterItsRouteHasBeenRemoved() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls, answer)
        VALUES ('ledger', 'answered', 1, 'charged'), ('ledger', 'unknown', 1, NULL), ('ledger', 'declined', 0, NULL)
        """);
    publish(
        Stream.of("answered", "unknown", "declined")
            .map(text -> message(text, key(text), ""))
            .toList());

    eventually().until(() -> count("inbox_dead WHERE key = 'unknown'") == 1 && backlog() == 0);
    eventually().until(() -> count("effect") >= 3);
    assertThat(effects()).containsExactly("answered", "charged", "declined");
    assertThat(count("transactional_inbox_call")).isOne();
  }

  private static boolean awaitsConnection(ConfigurableApplicationContext pod) {
    HikariDataSource pool = pod.getBean(HikariDataSource.class);
    return pool.getHikariPoolMXBean().getThreadsAwaitingConnection() > 0;
  }

  @Test
  void attributesNeverBecomeControlHeaders() {
    Map<String, String> attributes = new HashMap<>(key("k"));
    for (String name : List.of("CamelSqlQuery", "CAMELSqlQuery", "camelsqlquery")) {
      attributes.put(name, "INSERT INTO effect (what) VALUES ('stolen')");
    }
    publish("event", attributes);

    eventually().until(() -> count("effect") >= 1 && backlog() == 0);
    assertThat(effects()).containsExactly("event");
  }

  @Test
  void aMessageWhoseSqlErrorWasSwallowedIsNotAcknowledgedAsDone() {
    publish("swallows", key("k"));

    eventually().until(() -> count("transactional_inbox_dead_letter") == 1 && backlog() == 0);
    assertThat(
            jdbc.queryForObject("SELECT reason FROM transactional_inbox_dead_letter", String.class))
        .contains("division by zero");
    assertThat(count("effect") + count("transactional_inbox")).isZero();
  }
}

package io.twinbox.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.command.Commands;
import io.twinbox.errors.StartupException;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.jdbc.core.JdbcTemplate;

/** Upgrades database dumps that released versions wrote. The dumps have rows in every state. */
@Tag("slow")
class ReleasedDatabasesTest extends TwinboxTest {

  private static final String[] INVOICES = {
    // The dumps get older every day, so use a retention that never deletes their payloads.
    "twinbox.maintain.payload-retention=36500d",
    "twinbox.topic-dir=topics/invoices",
    "topic.name=invoices",
    "subscription.name=invoices-ledger",
    "twinbox.source=billing-invoices",
    "twinbox.consumer=ledger",
    "twinbox.consume.max-attempts=1",
    "twinbox.produce.interval=1h"
  };

  private final AtomicBoolean upgraded = new AtomicBoolean();

  @AfterEach
  void stopServices() {
    upgraded.set(true);
  }

  private void restore(String version) throws IOException, SQLException {
    String name = "released_" + UUID.randomUUID().toString().replace("-", "");
    jdbc.execute("CREATE DATABASE " + name + " TEMPLATE template0");
    databaseUrl = databaseUrl.replaceFirst("/[^/]+$", "/" + name);
    jdbc = new JdbcTemplate(dataSource(databaseUrl));
    try (Connection connection = jdbc.getDataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(
          Files.readString(Path.of("src/test/resources/released/%s.sql".formatted(version))));
    }
    // The dump records each consumer's Pub/Sub subscription, which is in another Google project.
    // Delete these records, so that the consumers can use this test's subscriptions.
    if (count("pg_tables WHERE tablename = 'transactional_inbox_consumer'") > 0) {
      jdbc.execute("TRUNCATE transactional_inbox_consumer");
    }
    // Clear the database's recorded identity, or Twinbox would detect a restore and stop working.
    if (count("pg_tables WHERE tablename = 'twinbox_database'") > 0) {
      jdbc.execute("TRUNCATE twinbox_database");
    }
  }

  private void migrate() {
    var job = start("", "twinbox.migrations=only");
    assertThat(SpringApplication.exit(job)).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "24832b8, SELECT id FROM inbox_dead(), 2",
    "aaee968, SELECT id FROM inbox_dead, 2",
    "0571087, SELECT id FROM inbox_dead, 1",
    "f522c4a, SELECT id FROM inbox_dead, 2",
    "55a1fdc, SELECT id FROM inbox_dead, 3",
    "727d1fb, SELECT id FROM inbox_dead, 4",
    "09c7eec, SELECT id FROM inbox_dead, 5",
    "847d666, SELECT id FROM inbox_dead, 6",
    "5847cd9, SELECT id FROM inbox_dead, 7",
    "cee96e9, SELECT id FROM inbox_dead, 8",
    "dd58a41, SELECT id FROM inbox_dead, 9",
    "81dbe11, SELECT id FROM inbox_dead, 10",
    "deced16, SELECT id FROM inbox_dead, 11"
  })
  void afterAnUpgradeNoEventIsLostPublishedAgainOrAppliedAgain(
      String version, String deadLetters, int behindDead) throws Exception {
    restore(version);
    Map<String, String> events = events();
    List<Map<String, Object>> known =
        jdbc.queryForList(
            "SELECT consumer, idempotency_key FROM transactional_inbox ORDER BY 1, 2");
    List<Long> dead = jdbc.queryForList(deadLetters + " ORDER BY 1", Long.class);
    long repairs = count("twinbox_audit");
    long ledger = count("ledger_entry");

    migrate();

    assertThat(events()).isEqualTo(events);
    assertThat(
            jdbc.queryForList(
                "SELECT consumer, idempotency_key FROM transactional_inbox ORDER BY 1, 2"))
        .isEqualTo(known);
    assertThat(jdbc.queryForList("SELECT id FROM inbox_dead ORDER BY 1", Long.class))
        .isEqualTo(dead);
    assertThat(count("twinbox_audit")).isEqualTo(repairs);
    // Each old database records a BigQuery row that changed after it was emitted. Such an old
    // change must not raise an alert after the upgrade.
    assertThat(
            jdbc.queryForList(
                "SELECT accepted_hash = payload_hash FROM produce_changed", Boolean.class))
        .containsOnly(true);

    // Fill BigQuery with the rows that the released version has already read, and one new row.
    pubSub.createTopic(PROJECT, "invoices");
    pubSub.createSubscription(PROJECT, "invoices-ledger", "invoices");
    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      bigQuery.createTable("billing", "invoices", Files.readString(InvoicesSample.SCHEMA));
      List<String> rows =
          jdbc.queryForList(
              "SELECT convert_from(payload, 'UTF8') FROM pubsub_outbox WHERE source ="
                  + " 'billing-invoices' ORDER BY seq",
              String.class);
      bigQuery.append("billing", "invoices", rows);
      bigQuery.append(
          "billing",
          "invoices",
          List.of(rows.get(0).replace("BQ-1", "BQ-new").replace("2026-01-01T", "2026-01-08T")));
      start(
          "produce,dispatch,consume,maintain",
          IntStream.range(0, INVOICES.length + 1)
              .mapToObj(i ->
                  i < INVOICES.length ? INVOICES[i] : "bigquery.emulator.host=" + bigQuery.url())
              .toArray(String[]::new));
      eventually()
          .untilAsserted(() -> assertThat(count("ledger_entry WHERE event_id = 'BQ-new'")).isOne());
    }

    // All events must get published, except those behind a dead event with the same ordering key.
    List<String> queued =
        events.entrySet().stream()
            .filter(event -> event.getValue().equals("queued"))
            .map(Map.Entry::getKey)
            .toList();
    eventually()
        .untilAsserted(() ->
            assertThat(events())
                .extractingFromEntries(Map.Entry::getValue)
                .filteredOn("queued"::equals)
                .hasSize(behindDead));
    assertThat(publishedIds())
        .hasSize(queued.size() - behindDead + 1)
        .doesNotHaveDuplicates()
        .allMatch(id -> queued.contains(id) || !events.containsKey(id));

    // Republish all events, and check that none is applied twice.
    eventually()
        .until(() -> pubSub.backlog("projects/promises/subscriptions/invoices-ledger") == 0);
    // The dump's replayed messages are applied at their own pace.
    eventually()
        .until(() ->
            count(
                    "inbox_message WHERE consumer = 'ledger' AND state <> 'discarded' AND (replay OR state = 'due')")
                == 0);
    long applied = count("ledger_entry");
    assertThat(applied).isGreaterThan(ledger);
    int published = publishedIds().size();
    long again =
        jdbc.queryForObject(
            "SELECT outbox_republish(array_agg(id), 'test') FROM pubsub_outbox_status WHERE state ="
                + " 'published' AND topic_name = 'invoices'",
            Long.class);
    eventually().until(() -> publishedIds().size() >= published + again);
    eventually()
        .until(() -> pubSub.backlog("projects/promises/subscriptions/invoices-ledger") == 0);
    assertThat(count("ledger_entry")).isEqualTo(applied);
  }

  /** The comment at the top of the dump 0571087.sql describes the messages that this test uses. */
  @Test
  void anUpgradeDoesNotRepeatExternalCallsThatTheOldVersionMade() throws Exception {
    restore("0571087");
    jdbc.execute(
        """
        UPDATE transactional_inbox_call SET called_at = called_at + (now() - '2026-12-25 14:00Z');
        ALTER TABLE charge DROP CONSTRAINT IF EXISTS closed, ALTER charge_id DROP NOT NULL;
        """);
    List<String> toBeMade =
        jdbc.queryForList(
            "SELECT idempotency_key || CASE id WHEN 7 THEN '/2' ELSE '' END FROM transactional_inbox_dead_letter WHERE id IN (7, 15)",
            String.class);
    createTopicAndSubscription(true);
    try (LocalProvider provider = new LocalProvider(0)) {
      start(
          "consume",
          "twinbox.topic-dir=src/test/resources/released/0571087-charges",
          "twinbox.consumer=charges",
          "twinbox.consume.repeat-call=23h",
          providerVariable() + "=" + provider.url(),
          "provider.key=secret");
      jdbc.execute("SELECT inbox_replay('{10,13}', 'test')");

      eventually()
          .untilAsserted(() ->
              assertThat(
                      jdbc.queryForList(
                          "SELECT concat_ws(', ', id, state, call_state) FROM inbox_message WHERE consumer = 'charges' AND NOT replay ORDER BY id",
                          String.class))
                  .containsExactly(
                      "6, dead, not carried out",
                      "8, discarded, carried out",
                      "9, held back",
                      "11, held back",
                      "13, dead, unknown",
                      "16, dead, unknown"));
      assertThat(provider.requests())
          .extracting(LocalProvider.Request::key)
          .containsExactlyInAnyOrderElementsOf(toBeMade);
    }
    assertThat(count("charge")).isEqualTo(7);
    assertThat(count("charge WHERE charge_id IN ('ch_7', 'ch_found')")).isEqualTo(2);
  }

  /** The comment at the top of the dump f522c4a.sql describes the messages that this test uses. */
  @Test
  void afterAnUpgradeACallWithUnknownOutcomeWaitsForAnOperator() throws Exception {
    restore("f522c4a");
    jdbc.execute(
        """
        UPDATE transactional_inbox_call SET called_at = now() - interval '1 hour' WHERE consumer = 'billing';
        UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE id = 19
        """);
    createTopicAndSubscription(true);
    try (LocalProvider provider = new LocalProvider(0)) {
      start(
          "consume",
          "twinbox.topic-dir=src/test/resources/released/0571087-charges",
          "twinbox.consumer=billing",
          "twinbox.consume.key=payload.event_id",
          "twinbox.consume.repeat-call=23h",
          providerVariable() + "=" + provider.url(),
          "provider.key=secret");
      jdbc.execute("SELECT inbox_discard('{20}', 'test')");

      eventually().until(() -> count("charge WHERE invoice_id = 'held-back'") == 1);
      eventually()
          .until(() -> count("inbox_dead WHERE id = 19 AND last_error LIKE '%has changed%'") == 1);
      assertThat(provider.requests())
          .extracting(LocalProvider.Request::key)
          .containsExactly("held-back");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "09c7eec, dues",
    "847d666, royalties",
    "5847cd9, tolls",
    "cee96e9, rents",
    "dd58a41, levies"
  })
  void anOperatorCanResolveCallsWithUnknownOutcomesFromBeforeAnUpgrade(String version, String topic)
      throws Exception {
    restore(version);
    String consumer = topic + "-billing";
    String calls = "inbox_call WHERE consumer = '%s'".formatted(consumer);
    createTopicAndSubscription(true);
    topicFile(
        "export.csv",
        "refused-first/2,{\"id\": \"ch_made\"}\nsilent-unknown,{\"id\": \"ch_made\"}");
    try (LocalProvider provider = new LocalProvider(0)) {
      var pod =
          start(
              "consume",
              "topic.name=" + topic,
              "twinbox.topic-dir=src/test/resources/released/0571087-charges",
              "twinbox.consumer=" + consumer,
              "twinbox.consume.key=payload.event_id",
              "twinbox.consume.repeat-call=23h",
              providerVariable() + "=" + provider.url(),
              "provider.key=secret");
      List<Long> left = new ArrayList<>();
      for (String options :
          List.of(
              "--others=make", "--others=make --complete-since=2026-12-30", "--others=make-all")) {
        Commands.line(pod.getEnvironment(), arguments -> {}, null)
            .execute("inbox-replay", "--reason=test", "--yes");
        Commands.line(pod.getEnvironment(), arguments -> {}, null)
            .execute(
                "call-settle --reason=test --yes %s --count=2 --made=%s"
                    .formatted(options, topicDir.resolve("export.csv"))
                    .split(" "));
        left.add(count(calls + " AND is_in_doubt"));
      }

      assertThat(left).containsExactly(3L, 1L, 0L);
      eventually().until(() -> count(calls) == 0);
      assertThat(provider.requests())
          .extracting(LocalProvider.Request::key)
          .containsExactlyInAnyOrder("refused-dead", "held-back", "due");
    }
    assertThat(count("charge WHERE charge_id = 'ch_made'")).isEqualTo(2);
  }

  @Test
  void callsThatAnEarlierVersionMarkedAsSkippedAreStillSkippedAfterAnUpgrade() throws Exception {
    restore("55a1fdc");
    createTopicAndSubscription(true);
    topicFile(
        "call.camel.yaml", "- from: {uri: 'direct:call', steps: [to: '{{provider.url}}/charges']}");
    jdbc.execute("CREATE TABLE effect (what text)");
    try (LocalProvider provider = new LocalProvider(0)) {
      start(
          "consume",
          "topic.name=fees",
          "twinbox.consumer=fees-audit",
          "twinbox.consume.key=payload.event_id",
          "twinbox.consume.repeat-call=23h",
          providerVariable() + "=" + provider.url());

      eventually().until(() -> count("effect") == 6);
      assertThat(provider.requests()).isEmpty();
    }
  }

  @Test
  void anUpgradeRemovesQueueEntriesLeftBehindByTruncatingTheOutboxTable() throws Exception {
    restore("55a1fdc");
    jdbc.execute("TRUNCATE pubsub_outbox CASCADE");
    assertThat(count("pubsub_outbox_queue")).isPositive();

    migrate();

    assertThat(count("pubsub_outbox_queue")).isZero();
  }

  @Test
  void aUsersViewOnARemovedFunctionStopsTheUpgradeUntilTheUserHasChangedIt() throws Exception {
    restore("dd58a41");
    jdbc.execute("CREATE VIEW our_dead_letters AS SELECT id FROM inbox_dead('ledger')");
    long dead = count("our_dead_letters");

    assertThatThrownBy(this::migrate)
        .hasStackTraceContaining("view our_dead_letters depends on function inbox_dead(")
        .hasStackTraceContaining("Change these objects");
    assertThat(count("our_dead_letters")).isEqualTo(dead);

    jdbc.execute(
        "CREATE OR REPLACE VIEW our_dead_letters AS SELECT id FROM inbox_dead WHERE consumer = 'ledger'");
    migrate();

    assertThat(count("our_dead_letters")).isEqualTo(dead).isPositive();
  }

  @Test
  void anUpgradeThatHasFailedAtV50KeepsTheCallsStatesAndGoesOnAtTheNextStart() throws Exception {
    restore("847d666");
    String states = "SELECT id, call_state FROM inbox_message WHERE call_state <> '' ORDER BY id";
    List<Map<String, Object>> before = jdbc.queryForList(states);
    jdbc.execute("ALTER TABLE twinbox_audit ADD operation text");

    assertThatThrownBy(this::migrate).hasStackTraceContaining("V50__");
    assertThat(jdbc.queryForList(states)).isNotEmpty().isEqualTo(before);

    jdbc.execute("ALTER TABLE twinbox_audit DROP operation");
    migrate();
    assertThat(jdbc.queryForList(states)).isEqualTo(before);
  }

  private Map<String, String> events() {
    Map<String, String> events = new TreeMap<>();
    jdbc.query(
        "SELECT CAST(id AS text) AS id, CASE WHEN state IN ('due', 'waiting', 'claimed') THEN"
            + " 'queued' ELSE state END AS state FROM pubsub_outbox_status",
        row -> {
          events.put(row.getString("id"), row.getString("state"));
        });
    return events;
  }

  private List<String> publishedIds() {
    return pubSub.stats().publishedMessages("projects/promises/topics/invoices").stream()
        .map(message -> message.getAttributesOrThrow("outbox_id"))
        .toList();
  }

  @Test
  void startupFailsOnADatabaseFromTheFirstReleaseUntilItHasBeenMigrated() throws Exception {
    restore("24832b8");

    for (String migrations : List.of("run", "wait")) {
      assertThatThrownBy(() ->
              start("dispatch", "twinbox.migrations=" + migrations, "twinbox.migrations-wait=1s"))
          .hasRootCauseInstanceOf(StartupException.class)
          .hasStackTraceContaining("Run the migration job");
    }
    CompletableFuture<?> waiting =
        CompletableFuture.supplyAsync(() -> start("dispatch", "twinbox.migrations=wait"));
    eventually()
        .until(() ->
            count(
                    "pg_stat_activity WHERE datname = current_database() AND application_name = 'twinbox'")
                > 0);
    migrate();

    waiting.join();
  }

  @ParameterizedTest
  @ValueSource(strings = {"f522c4a", "81dbe11"})
  void eventsCanBeEmittedWhileAMigrationWaitsForALongTransaction(String version) throws Exception {
    restore(version);
    try (Connection report = jdbc.getDataSource().getConnection();
        Statement statement = report.createStatement()) {
      report.setAutoCommit(false);
      statement.execute("SELECT outbox_put('invoices', 'slow', event_key => 'slow')");
      CompletableFuture<Void> upgrade = CompletableFuture.runAsync(this::migrate);
      eventually()
          .until(() ->
              count(
                      "pg_locks JOIN pg_class ON oid = relation WHERE NOT granted AND relname ^@ 'pubsub_outbox'")
                  > 0);
      jdbc.execute(
          "BEGIN; SET LOCAL lock_timeout TO '5s'; SELECT outbox_put('invoices', 'quick', event_key => 'quick'); COMMIT");
      assertThat(upgrade).isNotDone();
      report.commit();
      upgrade.join();
    }
  }

  /**
   * Services lock the outbox table before the queue table, and dispatch locks them in the opposite
   * order, so a migration that needs both locks could deadlock.
   */
  @ParameterizedTest
  @ValueSource(strings = {"f522c4a", "81dbe11"})
  void theMigrationsGetTheirLocksWhileServicesAndDispatchAreBusy(String version) throws Exception {
    restore(version);
    long before = count("pubsub_outbox");
    List<CompletableFuture<?>> busy = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      int service = i;
      busy.add(CompletableFuture.supplyAsync(() -> emit(service, "")));
      busy.add(CompletableFuture.runAsync(this::lockAsDispatchDoes));
    }
    eventually().until(() -> count("pubsub_outbox") > before + 100);

    migrate();
    upgraded.set(true);

    assertThat(busy).allSatisfy(work -> assertThat(work).succeedsWithin(Patience.LIMIT));
  }

  private void lockAsDispatchDoes() {
    try (Connection connection = jdbc.getDataSource().getConnection();
        Statement statement = connection.createStatement()) {
      while (!upgraded.get()) {
        statement.execute(
            """
            SELECT FROM pubsub_outbox_queue LIMIT 1 FOR UPDATE SKIP LOCKED;
            SELECT FROM pubsub_outbox LIMIT 1;
            SELECT pg_sleep(0.05 * random())
            """);
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void servicesAndOldPodsKeepWorkingDuringTheUpgradeFromTheFirstVersion() throws Exception {
    upgradeTheFirstVersion(3, "; SELECT pg_sleep(0.02)");
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void servicesEmittingAtFullSpeedKeepWorkingDuringTheUpgradeFromTheFirstVersion()
      throws Exception {
    upgradeTheFirstVersion(6, "");
  }

  private void upgradeTheFirstVersion(int writers, String otherWork) throws Exception {
    restore("24832b8");
    long before = count("pubsub_outbox");
    List<CompletableFuture<Integer>> services =
        IntStream.range(0, writers)
            .mapToObj(service -> CompletableFuture.supplyAsync(() -> emit(service, otherWork)))
            .toList();
    eventually().until(() -> count("pubsub_outbox") > before + 100);

    try (Connection pod = jdbc.getDataSource().getConnection();
        Statement statement = pod.createStatement()) {
      pod.setAutoCommit(false);
      statement.execute("SELECT count(*) FROM pubsub_outbox_due");
      CompletableFuture<Void> upgrade = CompletableFuture.runAsync(this::migrate);
      eventually()
          .until(() ->
              count("pg_locks WHERE NOT granted AND relation = to_regclass('pubsub_outbox_due')")
                  > 0);
      // Provoke a deadlock: the upgrade has locked pubsub_outbox, and waits for pubsub_outbox_due.
      statement.execute("SELECT count(*) FROM pubsub_outbox");
      pod.commit();
      upgrade.join();
    }

    long during = count("pubsub_outbox");
    eventually().until(() -> count("pubsub_outbox") > during + 100);
    upgraded.set(true);
    long emitted = services.stream().mapToLong(CompletableFuture::join).sum();
    assertThat(count("pubsub_outbox")).isEqualTo(before + emitted);
    assertThat(count("pubsub_outbox_status WHERE state = 'due' AND source LIKE 'during %'"))
        .isEqualTo(emitted);
  }

  /** Emits events on one connection until the upgrade ends. Any error fails the test. */
  private int emit(int service, String otherWork) {
    String sql =
        switch (service % 3) {
          case 0 -> "SELECT outbox_put('invoices', ?, source => 'during 0')";
          case 1 ->
              "SELECT outbox_put('invoices', ?, '{\"a\": \"b\"}', 'key', gen_random_uuid()::text,"
                  + " 'during 1')";
          default ->
              "INSERT INTO pubsub_outbox (topic_name, payload, source) VALUES ('invoices',"
                  + " convert_to(?, 'UTF8'), 'during 2')";
        };
    int emitted = 0;
    try (Connection connection = jdbc.getDataSource().getConnection();
        var statement = connection.prepareStatement(sql + otherWork)) {
      while (!upgraded.get()) {
        statement.setString(1, "x");
        statement.execute();
        emitted++;
      }
      return emitted;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void upgradingTheFirstVersionGivesTheSameTablesAsAFreshInstall() throws Exception {
    List<String> tables = tables();
    restore("24832b8");

    migrate();

    assertThat(tables()).containsAll(tables);
  }

  private List<String> tables() throws IOException {
    return jdbc.queryForList(
        new String(
            getClass().getResourceAsStream("/released/describe.sql").readAllBytes(),
            StandardCharsets.UTF_8),
        String.class);
  }
}

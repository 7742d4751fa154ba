package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.TwinboxApplication;
import io.twinbox.local.FreePort;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.TwinboxTest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.StringUtils;
import picocli.CommandLine;

@Tag("slow")
class ReconcileCommandTest extends TwinboxTest {

  private static final String FROM = "2026-01-01T00:00:00Z";

  /** Returns e1 to e1000, e1 again, an event without a key, and one that has just appeared. */
  private static final String QUERY =
      """
      SELECT CONCAT('e', CAST(n AS STRING)) AS event_key, '' AS payload, TIMESTAMP_ADD(@since, INTERVAL n SECOND) AS watermark
      FROM UNNEST(GENERATE_ARRAY(1, 1000)) AS n
      UNION ALL
      SELECT event_key, '', @since
      FROM UNNEST(['e1', NULL]) AS event_key
      UNION ALL
      SELECT 'new', '', @until;
      """;

  private static final String REPORT =
      """
               990  applied
                 1  discarded or cancelled
                 1  unread
                    The next run of produce will read these rows.
                 1  unpublished
                    These events are in the outbox, waiting to be published.
                 1  not received
                    These events count as lost 15 minutes after they were published, unless the consumer is paused, down or
                    behind.
                 1  failing
                    The handler or the call has failed. These messages will be tried again.
                 1  missing
                    These rows are in BigQuery, but not in the outbox.
                    e2
                    To repair them, run:
                    java -jar twinbox.jar backfill --from=2026-01-01T00:00:00.000000Z --until=2026-01-02T00:00:00.000000Z
                 1  duplicated
                    BigQuery has several rows with the same event_key. Only one was emitted. Give each row its own key.
                    e1
                 2  rejected
                    These rows cannot become events. Correct them in BigQuery; produce-rejects shows the reasons.
                    (no event_key), e3
                 1  dead event
                    Pub/Sub has rejected these events too often.
                    e4
                    To repair them, run:
                    java -jar twinbox.jar outbox-replay --reason=reconcile --ids=%s
                 1  lost
                    These events were published more than 15 minutes ago, but not applied. Look at the subscription's backlog
                    first. After a restore, follow docs/restore.md instead.
                    e10
                    To repair them, run:
                    java -jar twinbox.jar outbox-republish --reason=reconcile --ids=%s
                 1  dead letter
                    These messages have failed too often.
                    e9
                    To repair them, run:
                    java -jar twinbox.jar inbox-replay --reason=reconcile --ids=stored:1
      This result is not final: 4 of the events are not applied yet, and may turn out to be lost. Run reconcile again later.

      Result: Some of the events above need repair.
      """;

  private final StringWriter output = new StringWriter();

  @Test
  void reportsEveryProblemWithItsRepair() throws Exception {
    topicFile("query.sql", QUERY);
    seedOutbox(1000);
    String inboxUrl = databaseUrl + "_inbox";
    jdbc.execute("CREATE DATABASE " + inboxUrl.replaceAll(".*/", ""));
    seedInbox(new JdbcTemplate(dataSource(inboxUrl)), 1000);
    String report = REPORT.formatted(id("e4"), id("e10"));

    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      MockEnvironment settings = settings().withProperty("bigquery.emulator.host", bigQuery.url());
      settings.setProperty("twinbox.reconcile.inbox.url", inboxUrl);
      assertThat(reconcile(settings)).isEqualTo(1);
      assertThat(output).hasToString(report);

      settings.setProperty("twinbox.reconcile.inbox.url", "");
      seedInbox(jdbc, 1000);
      assertThat(reconcile(settings, "--json")).isEqualTo(1);
      assertThat(new ObjectMapper().readTree(output.toString()).findValuesAsText("events"))
          .isEqualTo(
              report
                  .lines()
                  .map(String::strip)
                  .filter(l -> l.matches("\\d+ .*"))
                  .map(l -> l.split(" ")[0])
                  .toList());

      settings.setProperty("twinbox.produce.max-bytes-billed", "-1");
      assertThat(reconcile(settings)).isNotZero();
      assertThat(output).hasToString("");
    }
  }

  @Test
  void aQueryThatIsBilledRunsWithinTheLimitOfProduce() {
    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      InvoicesSample.addTo(bigQuery, 20);

      reconcile(
          settings()
              .withProperty("bigquery.emulator.host", bigQuery.url())
              .withProperty("twinbox.topic-dir", "topics/invoices")
              .withProperty("twinbox.produce.max-bytes-billed", "100000000"),
          "--json");
    }

    assertThat(output.toString()).startsWith("[");
  }

  @Test
  void aTopicWithoutAQueryIsFollowedFromTheOutboxOn() {
    put("from a service");

    assertThat(reconcile(settings())).isZero();

    assertThat(output.toString()).contains("1  unpublished", "This result is not final");
    assertThat(reconcile(settings(), "--final", "--json")).isEqualTo(4);
    assertThat(output.toString())
        .contains("\"pending\" : true")
        .endsWith("]" + System.lineSeparator());
  }

  @Test
  void aQueryThatReturnsNoRowWhileTheTopicHasEventsHasNoVerdict() throws Exception {
    topicFile(
        "query.sql",
        "SELECT CAST(id AS STRING) AS event_key, '' AS payload, TIMESTAMP_MICROS(id) AS watermark FROM UNNEST([1, 2]) AS id WHERE id >= UNIX_MICROS(@since) AND id < UNIX_MICROS(@until)");
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", put("1").toString());

    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      assertThat(reconcile(settings().withProperty("bigquery.emulator.host", bigQuery.url())))
          .isEqualTo(4);
    }
  }

  @Test
  void anUnreachableInboxIsNotSomethingToRepair() {
    String nowhere = "jdbc:postgresql://127.0.0.1:%d/inbox".formatted(FreePort.next());
    MockEnvironment settings = settings().withProperty("twinbox.reconcile.inbox.url", nowhere);
    CommandLine line = Commands.line(settings, TwinboxApplication::run, null);
    line.setErr(new PrintWriter(output));

    assertThat(line.execute("reconcile", "--from=" + FROM)).isEqualTo(3);
    assertThat(output.toString())
        .contains("TWINBOX_RECONCILE_INBOX_URL")
        .doesNotContain("SPRING_DATASOURCE");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsWhatOnlyTheConsumerKnows(boolean sameDatabase) {
    String inboxUrl = sameDatabase ? databaseUrl : createDatabase();
    MockEnvironment settings =
        settings().withProperty("twinbox.reconcile.inbox.url", sameDatabase ? "" : inboxUrl);
    JdbcTemplate inbox = new JdbcTemplate(dataSource(inboxUrl));
    inbox.update(
        "INSERT INTO transactional_inbox VALUES ('ledger', ?), ('ledger', 'evt_of_another_publisher'), ('charges', ?)",
        put("known").toString(),
        id("of another consumer"));
    assertThat(reconcile(settings, "--final")).isZero();
    assertThat(output.toString().strip()).isEqualTo("1  applied");

    inbox.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", id("applied"));
    inbox.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES ('ledger', ?, 'm', '', '{}', 'no account', 10)
        """,
        id("stored"));

    assertThat(reconcile(settings)).isEqualTo(1);
    assertThat(output.toString()).contains("2  not in the outbox", id("applied"), id("stored"));
  }

  @Test
  void aChangedPayloadThatWasNotSentIsAFaultUntilItIsAccepted() {
    String emit = "SELECT outbox_put('orders', ?, event_key => 'INV-1')";
    UUID event = jdbc.queryForObject(emit, UUID.class, "100");
    jdbc.queryForList(emit, "175");
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", event.toString());

    assertThat(reconcile(settings())).isEqualTo(1);
    assertThat(output.toString())
        .contains("1  changed", "INV-1", "accept-changed --reason=reconcile --ids=" + event)
        .containsIgnoringWhitespaces("charged in addition", "only the difference");

    jdbc.queryForList("SELECT produce_accept_changed(ARRAY[?], 'corrected')", event);
    assertThat(reconcile(settings())).isZero();
  }

  @Test
  void anInboxWithOtherKeysIsNotComparedWithTheOutbox() {
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", id("a CloudEvent"));
    MockEnvironment settings =
        settings()
            .withProperty("twinbox.consume.key", "attributes.ce-id")
            .withProperty("twinbox.subscription.receives-all", "false");
    assertThat(reconcile(settings)).isNotZero();
    assertThat(output).hasToString("");
    assertThat(reconcile(settings.withProperty("twinbox.consumer", ""))).isZero();
  }

  @Test
  void aLostEventIsReportedAfterItsPayloadWasDeleted() {
    jdbc.execute(
        """
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        VALUES (gen_random_uuid(), 'orders', 'service', '', 'm', now() - interval '8 days')
        """);

    assertThat(reconcile(settings())).isEqualTo(1);

    assertThat(output.toString())
        .contains("1  lost and deleted")
        .doesNotContain("outbox-republish");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theBacklogOfAPausedConsumerIsNotLost(boolean sameDatabase) {
    String inboxUrl = sameDatabase ? databaseUrl : createDatabase();
    jdbc.execute(
        """
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT gen_random_uuid(), 'orders', 'service', '', 'm', now() - hours * interval '1 hour' FROM unnest(ARRAY[1, 3, 7 * 24 + 1]) AS hours
        """);
    new JdbcTemplate(dataSource(inboxUrl))
        .execute(
            "INSERT INTO twinbox_pause (part, name, reason, paused_at) VALUES ('consume', 'ledger', 'INC-7', now() - interval '2 hours')");

    reconcile(settings().withProperty("twinbox.reconcile.inbox.url", sameDatabase ? "" : inboxUrl));

    assertThat(output.toString()).contains("2  paused", "1  lost");
  }

  @Test
  void moreEventsThanFitIntoMemoryAreFollowedWithoutTemporaryFiles() {
    jdbc.execute(
        """
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT CAST(lpad(to_hex(n), 32, '0') AS uuid), 'orders', 'service', '', 'm', now() - interval '8 days' FROM generate_series(1, 700000) AS n;
        INSERT INTO transactional_inbox SELECT 'ledger', id, done_at FROM pubsub_outbox_done OFFSET 3;
        ANALYZE
        """);

    reconcile(
        settings()
            .withProperty("spring.datasource.url", databaseUrl + "?options=-ctemp_file_limit=0"));

    assertThat(output.toString()).contains("699,997  applied", "3  lost and deleted");
  }

  @Test
  void everyRepairIsAValidCommand() {
    String program = "java -jar twinbox.jar ";
    CommandLine commands = Commands.line(settings(), TwinboxApplication::run, null);

    assertThat(REPORT.lines().map(String::strip).filter(line -> line.startsWith(program)))
        .hasSize(4)
        .allSatisfy(line -> commands.parseArgs(line.substring(program.length()).split(" ")));
  }

  /**
   * e2 was not read, and e3 was rejected. e4 is dead, e5 queued, e6 discarded, and e7 has just been
   * published. The others were published an hour ago.
   */
  private void seedOutbox(int events) {
    jdbc.execute(
        """
        INSERT INTO produce_watermark (topic_name, source, watermark)
        VALUES ('orders', 'orders-source', now());
        INSERT INTO produce_reject (id, topic_name, source, event_key, reason)
        VALUES (gen_random_uuid(), 'orders', 'orders-source', 'e3', 'too large');
        INSERT INTO pubsub_outbox (id, topic_name, source, payload)
        SELECT outbox_event_id('orders', 'orders-source', 'e' || n), 'orders', 'orders-source', ''
        FROM generate_series(1, %d) AS n
        WHERE n NOT IN (2, 3);
        DELETE FROM pubsub_outbox_queue WHERE seq NOT IN (2, 3);
        UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE seq = 2;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, done_at, message_id, discard_reason)
        SELECT id, topic_name, source, payload_hash, now() - CASE seq WHEN 5 THEN interval '0' ELSE interval '1 hour' END,
               CASE WHEN seq <> 4 THEN 'm' END, CASE WHEN seq = 4 THEN 'test' END
        FROM pubsub_outbox
        WHERE seq NOT IN (2, 3)
        """
            .formatted(events));
  }

  /** e8 has just failed, e9 is a dead letter, and e10 failed before it got lost. */
  private static void seedInbox(JdbcTemplate database, int events) {
    database.execute(
        """
        INSERT INTO transactional_inbox (consumer, idempotency_key, created_at)
        SELECT 'ledger', CAST(outbox_event_id('orders', 'orders-source', 'e' || n) AS text), now() - interval '1 hour'
        FROM generate_series(1, %d) AS n
        WHERE n NOT BETWEEN 2 AND 10;
        INSERT INTO transactional_inbox_failure (consumer, idempotency_key, last_error, last_failed_at)
        VALUES ('ledger', CAST(outbox_event_id('orders', 'orders-source', 'e8') AS text), 'no account', now()),
               ('ledger', CAST(outbox_event_id('orders', 'orders-source', 'e10') AS text), 'no account', now() - interval '1 hour');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, last_dead_at)
        VALUES ('ledger', CAST(outbox_event_id('orders', 'orders-source', 'e9') AS text), 'm', '', '{}', 'no account', 10, now() - interval '30 minutes');
        INSERT INTO transactional_inbox_consumer (consumer, subscription, seen_at) VALUES ('ledger', 's', now() + interval '1 hour')
        """
            .formatted(events));
  }

  private String id(String key) {
    return jdbc.queryForObject(
        "SELECT CAST(outbox_event_id('orders', 'orders-source', ?) AS text)", String.class, key);
  }

  private int reconcile(MockEnvironment settings, String... options) {
    output.getBuffer().setLength(0);
    CommandLine line = new CommandLine(new ReconcileCommand(settings, null));
    line.setOut(new PrintWriter(output));
    line.setErr(new PrintWriter(new StringWriter()));
    return line.execute(StringUtils.addStringToArray(options, "--from=" + FROM));
  }

  private MockEnvironment settings() {
    return new MockEnvironment()
        .withProperty("google.cloud.project", PROJECT)
        .withProperty("bigquery.emulator.host", "")
        .withProperty("topic.name", TOPIC)
        .withProperty("twinbox.topic-dir", topicDir.toString())
        .withProperty("twinbox.source", "orders-source")
        .withProperty("twinbox.consumer", "ledger")
        .withProperty("twinbox.produce.lookback", "1h")
        .withProperty("twinbox.produce.max-bytes-billed", "1000000")
        .withProperty("twinbox.produce.max-bytes-billed-per-day", "1000000000")
        .withProperty("spring.datasource.url", databaseUrl)
        .withProperty("spring.datasource.username", LocalPostgres.USER)
        .withProperty("spring.datasource.password", LocalPostgres.PASSWORD)
        .withProperty("twinbox.reconcile.inbox.username", LocalPostgres.USER)
        .withProperty("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);
  }
}

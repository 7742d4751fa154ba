package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The results of the SQL statements of dispatch and retention, and how many rows they read. */
class DispatchStatementsTest extends OutboxTestBase {

  private static final Pattern PARAMETER = Pattern.compile(":#(\\$\\{[^}]*}|\\w+)");

  private Connection connection;
  private JdbcTemplate dispatcher;

  @BeforeEach
  void connect() throws SQLException {
    connection = dataSource(databaseUrl).getConnection();
    connection.setAutoCommit(false);
    dispatcher = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
  }

  @AfterEach
  void rollBack() throws SQLException {
    connection.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"before", "during", "between", "after"})
  @Tag("slow")
  void aClaimReadsFewRowsEvenWithStaleStatistics(String vacuum) throws SQLException {
    jdbc.execute("ALTER TABLE pubsub_outbox SET (autovacuum_enabled = off)");
    jdbc.execute("ALTER TABLE pubsub_outbox_queue SET (autovacuum_enabled = off)");
    Consumer<String> moment =
        now ->
            jdbc.execute(
                now.equals(vacuum) ? "VACUUM ANALYZE pubsub_outbox, pubsub_outbox_queue" : "");
    moment.accept("before");
    dispatcher.execute(
        "INSERT INTO pubsub_outbox (topic_name, payload) SELECT 'orders', 'x' FROM generate_series(1, 20000)");
    moment.accept("during");
    connection.commit();
    moment.accept("between");
    insertForKeys(20_000, 2_000);
    moment.accept("after");

    for (String plan : List.of("force_custom_plan", "force_generic_plan")) {
      dispatcher.execute("SET plan_cache_mode = " + plan);
      assertThat(rowsReadByAClaim())
          .as(plan)
          .allSatisfy((file, rows) -> assertThat(rows).isLessThanOrEqualTo(2_000));
      connection.rollback();
    }
  }

  @Test
  @Tag("slow")
  void aClaimDoesNotReadTheEventsBehindADeadOne() {
    insert(50_000, "a dead key");
    jdbc.execute(
        "UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE seq IN (SELECT min(seq) FROM"
            + " pubsub_outbox)");
    insertForKeys(100, 100);

    assertThat(rowsReadByAClaim()).allSatisfy((file, rows) -> assertThat(rows).isLessThan(500));
    assertThat(run("sql/dispatch/claim-ordered.sql", Map.of()).split(",")).hasSize(100);
  }

  /**
   * Keys whose oldest event is dead or waits for a retry, with and without others behind it. A
   * claim looks at 1,000 of them, and at the newest events.
   */
  @Test
  @Tag("slow")
  void aClaimFindsAnEventAmongThousandsOfKeysThatCannotBePublished() {
    insertForKeys(10_000, 5_000);
    jdbc.execute(
        """
        UPDATE pubsub_outbox_queue
        SET due_at = CASE WHEN seq % 2 = 0 THEN 'infinity' ELSE now() + interval '5 minutes' END
        WHERE seq IN (SELECT min(seq) FROM pubsub_outbox GROUP BY ordering_key)
           OR ordering_key LIKE '%0'
        """);
    insert(20_000, "a long dead key");
    jdbc.execute(
        "UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE seq IN (SELECT min(seq) FROM"
            + " pubsub_outbox WHERE ordering_key = 'a long dead key')");
    insert(1, "z");

    assertThat(rowsReadByAClaim()).allSatisfy((file, rows) -> assertThat(rows).isLessThan(2_001));
    assertThat(run("sql/dispatch/claim-ordered.sql", Map.of()))
        .isEqualTo(
            jdbc.queryForObject("SELECT '{' || max(seq) || '}' FROM pubsub_outbox", String.class));
  }

  @Test
  void eventsBehindADeadOneStayAlthoughOneBeforeItIsRepublished() {
    insert(3, "a key");
    jdbc.execute(
        "UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE seq = (SELECT min(seq) + 1 FROM"
            + " pubsub_outbox)");

    assertThat(run("sql/dispatch/claim-ordered.sql", Map.of()).split(",")).hasSize(1);
  }

  @Test
  void anEventThatAnOperatorHasLockedDelaysOnlyItsOrderingKey() throws Exception {
    insert(2, "a");
    insert(2, "b");
    try (Connection operator = dataSource(databaseUrl).getConnection();
        Statement statement = operator.createStatement()) {
      operator.setAutoCommit(false);
      statement.execute(
          "SELECT FROM pubsub_outbox_queue WHERE seq = (SELECT min(seq) + 1 FROM pubsub_outbox) FOR"
              + " UPDATE");

      assertThat(run("sql/dispatch/claim-ordered.sql", Map.of()).split(",")).hasSize(3);
    }
  }

  @Test
  void theClaimTimeoutCanHaveAnyUnit() {
    run("sql/dispatch/settings.sql", Map.of("${properties:twinbox.dispatch.claim-timeout}", "1m"));

    assertThat(dispatcher.queryForObject("SHOW idle_in_transaction_session_timeout", String.class))
        .isEqualTo("1min");
  }

  @Test
  void aClaimFitsIntoOnePublishCall() {
    jdbc.execute(
        "INSERT INTO pubsub_outbox (topic_name, payload) SELECT 'orders', convert_to(repeat('x',"
            + " 2000000), 'UTF8') FROM generate_series(1, 6)");
    String claimed = run("sql/dispatch/claim.sql", Map.of());
    assertThat(claimed.split(",")).hasSize(6);

    assertThat(rows("sql/dispatch/read-events.sql", Map.of("${body[events]}", claimed))).hasSize(4);
  }

  @Test
  void aRejectedEventIsRetriedWithinTenMinutes() {
    insert(100, null);
    jdbc.execute("UPDATE pubsub_outbox_queue SET attempts = 50");
    String events = run("sql/dispatch/claim.sql", Map.of());

    dispatcher.update(
        prepare(
            "sql/dispatch/settle.sql",
            Map.of(
                "refused", events,
                "errors", events,
                "${properties:twinbox.dispatch.max-attempts}", "100")));

    assertThat(
            dispatcher.queryForObject(
                "SELECT count(*) FROM pubsub_outbox_queue WHERE attempts = 51"
                    + " AND due_at < clock_timestamp() + interval '10 minutes'",
                Long.class))
        .isEqualTo(100);
  }

  @Test
  void aGroupsIdDoesNotSelectAnOlderEventThatDiedAfterItsListing() {
    insert(3, null);
    List<Long> events = jdbc.queryForList("SELECT seq FROM pubsub_outbox ORDER BY seq", Long.class);
    reject(events.get(1));
    reject(events.get(2));
    String listed =
        dispatcher.queryForObject(
            "SELECT concat_ws('-', group_id, count(*), to_hex(max(mark))) FROM twinbox_failure GROUP BY group_id",
            String.class);
    dispatcher.update("DELETE FROM pubsub_outbox_queue WHERE seq = ?", events.get(1));
    reject(events.get(0));

    assertThat(dispatcher.queryForList("SELECT place FROM twinbox_group(?)", Long.class, listed))
        .containsExactly(events.get(2));
  }

  private void reject(long event) {
    dispatcher.update(
        prepare(
            "sql/dispatch/settle.sql",
            Map.of(
                "refused", "{" + event + "}",
                "errors", "{no}",
                "${properties:twinbox.dispatch.max-attempts}", "1")));
  }

  @Test
  void retentionDeletesPayloadsOfOldPublishedEventsOnly() {
    for (String payload : List.of("old", "published lately", "young", "queued again", "dead")) {
      put(payload);
    }
    jdbc.execute(
        """
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT id, topic_name, source, payload_hash, 'm',
               CASE WHEN payload = 'published lately' THEN now() ELSE now() - interval '40 days' END
        FROM pubsub_outbox
        WHERE payload <> 'dead';
        DELETE FROM pubsub_outbox_queue AS q
        USING pubsub_outbox AS o
        WHERE o.seq = q.seq AND o.payload NOT IN ('queued again', 'dead');
        UPDATE pubsub_outbox SET created_at = now() - interval '40 days' WHERE payload <> 'young'
        """);

    dispatcher.update(prepare("sql/maintain/delete-payloads.sql", Map.of()));
    dispatcher.execute("COMMIT");

    assertThat(
            jdbc.queryForList(
                "SELECT convert_from(payload, 'UTF8') FROM pubsub_outbox ORDER BY seq",
                String.class))
        .containsExactly("published lately", "young", "queued again", "dead");
    assertThat(count("pubsub_outbox_done")).isEqualTo(4);
  }

  private void insertForKeys(int events, int keys) {
    jdbc.update(
        "INSERT INTO pubsub_outbox (topic_name, payload, ordering_key)"
            + " SELECT 'orders', 'x', 'key ' || i % ? FROM generate_series(1, ?) AS i",
        keys, events);
  }

  /**
   * Runs the claims of both routes. Returns the most rows that each statement read from a table.
   */
  private Map<String, Long> rowsReadByAClaim() {
    Map<String, Long> read = new java.util.TreeMap<>();
    run("sql/dispatch/settings.sql", Map.of());
    String claimed = run("sql/dispatch/claim.sql", Map.of());
    Map<String, String> parameters =
        Map.of(
            "${body[events]}", claimed == null ? "{}" : claimed,
            "published", claimed == null ? "{}" : claimed,
            "messageIds", claimed == null ? "{}" : claimed);
    for (String file : List.of("claim", "claim-ordered", "read-events", "settle")) {
      String plan =
          dispatcher.queryForObject(
              "EXPLAIN (ANALYZE, FORMAT JSON) "
                  + prepare("sql/dispatch/%s.sql".formatted(file), parameters),
              String.class);
      read.put(file, mostRows(json(plan).get(0).get("Plan")));
    }
    return read;
  }

  /** Returns the first column of the first row. */
  private String run(String file, Map<String, String> parameters) {
    Object value = rows(file, parameters).get(0).values().iterator().next();
    return value == null ? null : value.toString();
  }

  private List<Map<String, Object>> rows(String file, Map<String, String> parameters) {
    return dispatcher.queryForList(prepare(file, parameters));
  }

  /** Prepares a statement as the driver does, and returns the SQL that executes it. */
  private String prepare(String file, Map<String, String> parameters) {
    Map<String, String> defaults =
        Map.of(
            "${properties:topic.name}", TOPIC,
            "${properties:twinbox.dispatch.claim-timeout}", "30s",
            "${properties:twinbox.dispatch.max-attempts}", "20",
            "${properties:twinbox.maintain.payload-retention}", "31d",
            "${bean:claimSize.next}", "2000",
            "refused", "{}",
            "errors", "{}");
    List<String> arguments = new ArrayList<>();
    String sql =
        PARAMETER
            .matcher(read(file))
            .replaceAll(match -> {
              String value = parameters.getOrDefault(match.group(1), defaults.get(match.group(1)));
              arguments.add(value == null ? "NULL" : "'" + value + "'");
              return Matcher.quoteReplacement("$" + arguments.size());
            });
    dispatcher.execute("DEALLOCATE ALL");
    dispatcher.execute("PREPARE statement AS " + sql);
    return "EXECUTE statement"
        + (arguments.isEmpty() ? "" : "(" + String.join(", ", arguments) + ")");
  }

  private static String read(String file) {
    try {
      return Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static JsonNode json(String text) {
    try {
      return new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long mostRows(JsonNode node) {
    long rows =
        node.has("Relation Name")
            ? (node.get("Actual Rows").asLong() + node.path("Rows Removed by Filter").asLong())
                * node.get("Actual Loops").asLong()
            : 0;
    for (JsonNode child : node.path("Plans")) {
      rows = Math.max(rows, mostRows(child));
    }
    return rows;
  }
}

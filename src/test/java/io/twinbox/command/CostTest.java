package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.cli.Databases;
import io.twinbox.database.SqlResources;
import io.twinbox.operate.SqlOperations;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;

/** Tests that listings and repairs read no more pages than their job needs. */
@Tag("slow")
class CostTest extends CommandTestBase {
  private static final String STORED = "transactional_inbox_dead_letter";

  @BeforeEach
  void selectConsumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  /** Stores the dead letters INV-1, INV-2 and so on, under the ids 1, 2 and so on. */
  private void deadLetters(int count, int sources) {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        SELECT 'ledger', id, n, '', json_build_object('outbox_id', id), 10, 'no account'
        FROM generate_series(1, %d) AS n, outbox_put('orders', 'x', event_key => 'INV-' || n, source => 'shop-' || n %% %d) AS id;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id) SELECT id, topic_name, source, payload_hash, seq FROM pubsub_outbox;
        INSERT INTO pubsub_outbox_source SELECT DISTINCT topic_name, source FROM pubsub_outbox;
        DELETE FROM pubsub_outbox_queue;
        ANALYZE
        """
            .formatted(count, sources));
  }

  /** Commits a statement, and returns the pages that it has read of the matching relations. */
  private long pages(String relations, String sql, Map<String, ?> arguments) throws SQLException {
    try (Connection session = dataSource(databaseUrl).getConnection()) {
      session.setAutoCommit(false);
      JdbcOperations database = Databases.jdbc(session).getJdbcOperations();
      database.execute("SET max_parallel_workers_per_gather = 0; SET jit = off");
      MapSqlParameterSource parameters = SqlOperations.settings(environment()).addValues(arguments);
      Databases.jdbc(session).queryForList(sql, parameters);
      database.execute("SET CONSTRAINTS ALL IMMEDIATE");
      long pages =
          database.queryForObject(
              "SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class WHERE relnamespace = CAST('public' AS regnamespace) AND relname ~ ?",
              Long.class,
              relations);
      session.commit();
      return pages;
    }
  }

  private long pages(String relations, String sql) throws SQLException {
    return pages(relations, sql, Map.of());
  }

  private static String file(String name) {
    return SqlResources.read("sql/%s.sql".formatted(name));
  }

  @Test
  void discardingHeldBackMessagesReadsAFewPagesForEachAndWakesWhatIsLeft() throws SQLException {
    deadLetters(4000, 1);
    jdbc.execute(
        "UPDATE %s SET ordering_key = id %% 2, due_at = NULL, attempts = 0".formatted(STORED));

    long pages =
        pages(
            STORED,
            "SELECT inbox_discard(array_agg(n ORDER BY md5('' || n)), 'why') FROM generate_series(1, 3998) AS n WHERE n <> 10");

    assertThat(pages).isLessThan(40 * 4000);
    assertThat(
            jdbc.queryForList(
                "SELECT id FROM inbox_message WHERE state = 'due' ORDER BY id", Integer.class))
        .containsExactly(10, 3999, 4000);
  }

  @Test
  void spellingTheKeysOfAListingDoesNotLookUpEachKeyInEachSourceForEachConsumer()
      throws SQLException {
    deadLetters(1000, 100);

    long pages =
        pages(
            "",
            """
            SELECT twinbox_spell_keys('orders', '', 'ledger', 'attributes.outbox_id', array_agg('' || n), array_agg('INV-' || n))
            FROM generate_series(1, 100) AS n
            """);

    // Before version 17, PostgreSQL descends the index once for each key and source.
    assertThat(pages).isLessThan(3 * 100 * 100);
  }

  @Test
  void aKeyThatTwoListedEventsHaveIsShownAsTheirIds() {
    jdbc.execute(
        """
        SELECT outbox_put('orders', 'x', event_key => 'R-3', source => name) FROM unnest(ARRAY['refunds', 'credits']) AS name;
        UPDATE pubsub_outbox_queue SET due_at = 'infinity'
        """);

    assertThat(run("outbox-dead")).isZero();

    assertThat(out.toString()).contains("orders").doesNotContain("R-3");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2500, 5000})
  void waitingForALargeRepairWatchesOnePageOfItAtATime(int pending) throws IOException {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        SELECT 'ledger', n, n, '', '{}', 10, 'no account' FROM generate_series(1, 5000) AS n;
        CREATE SEQUENCE followed;
        CREATE FUNCTION apply() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN DELETE FROM transactional_inbox_dead_letter WHERE id <> %d; RETURN NULL; END';
        CREATE TRIGGER apply AFTER INSERT ON twinbox_audit EXECUTE FUNCTION apply()
        """
            .formatted(pending));
    topicFile(
        "outcome.operation.sql",
        file("operations/outcome")
            .replace("FROM followed", "FROM followed WHERE nextval('followed') > 0"));

    int exitCode = commit("inbox-replay --wait=" + (pending == 0 ? 600 : 2));

    assertThat(exitCode).as("%s%s", out, err).isEqualTo(pending == 0 ? 0 : 4);
    assertThat(out.toString()).containsPattern(pending == 0 ? "applied +5000" : "applied +4999");
    // Each id is read at most twice, and the pending page at most five times in two seconds.
    assertThat(jdbc.queryForObject("SELECT last_value FROM followed", Long.class))
        .isBetween(5000L, 15_000L);
  }

  @Test
  void aRepairDoesNotReadTheWholeAuditTrail() throws SQLException {
    deadLetters(1, 1);
    jdbc.execute(
        """
        INSERT INTO twinbox_audit (at, action, reason, ids)
        SELECT now() - n * interval '1 hour', 'produce_allow', 'INC-' || n, ARRAY[repeat('x', 1000)] FROM generate_series(1, 5000) AS n;
        ANALYZE twinbox_audit
        """);

    for (String sql :
        new String[] {
          file("commands/shared/repaired"),
          file("commands/shared/found"),
          "SELECT call_repeat('{1}', true, 'INC-7')",
          "SELECT produce_allow('orders', 'shop', 10, 'INC-7')"
        }) {
      assertThat(pages("audit", sql, Map.of("asked", "{INV-1}", "side", "inbox", "limit", 20)))
          .as(sql)
          .isLessThan(50);
    }
  }

  private void rejectRows() {
    jdbc.execute(
        """
        INSERT INTO produce_reject (id, topic_name, source, event_key, reason)
        SELECT gen_random_uuid(), 'orders', 'shop-0', 'BAD-' || n, repeat('x', 1000) FROM generate_series(1, 1400) AS n;
        ANALYZE produce_reject
        """);
  }

  @Test
  void erasingDoesNotReadAllRejectedRowsForEachEvent() throws SQLException {
    deadLetters(100, 1);
    rejectRows();

    String erase =
        """
        SELECT twinbox_erase('orders', '', 'ledger', 'attributes.outbox_id', array_agg('INV-' || n), 'why')
        FROM generate_series(1, 100) AS n
        """;

    assertThat(pages("reject", erase)).isLessThan(2000);
    assertThat(count("pubsub_outbox")).isZero();
  }

  @Test
  void theMetricsDoNotReadAllRejectedRowsForEachSource() throws SQLException {
    rejectRows();
    jdbc.execute(
        "INSERT INTO produce_watermark (topic_name, source, watermark) SELECT 'orders', 'shop-' || n, now() FROM generate_series(0, 49) AS n");

    // The table has 200 pages. PostgreSQL 19 also counts a visit to the visibility map for each.
    assertThat(pages("reject", file("metrics/produce"))).isLessThan(600);
    assertThat(metric("produce", "source", "rejected_rows")).contains("shop-0 1400", "shop-1 0");
  }

  @Test
  void theInboxIsAskedAtMostOnceAboutEachStoredMessage() throws SQLException {
    deadLetters(1000, 1);
    jdbc.execute(
        """
        INSERT INTO transactional_inbox SELECT 'ledger', n FROM generate_series(1, 30000) AS n;
        ANALYZE transactional_inbox;
        DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET work_mem = 64', current_database()); END $$
        """);
    String inbox = "^transactional_inbox(_pkey)?$";
    long once = pages(inbox, "SELECT state FROM inbox_message");

    assertThat(pages(inbox, file("metrics/inbox"))).isLessThan(once * 3 / 2);
    assertThat(pages(inbox, file("operations/status"))).isLessThan(once * 3 / 2);
    assertThat(pages(inbox, file("operations/inbox-discarded"), Map.of("limit", 100))).isZero();
    assertThat(pages(inbox, file("operations/doubts"))).isLessThan(once / 10);
  }
}

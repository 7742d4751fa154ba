package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.reconcile.Settlement;
import io.twinbox.database.SqlResources;
import io.twinbox.operate.SqlOperations;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcOperations;

/**
 * Tests that commands do not slow down as old events accumulate, by counting the database pages
 * that they read. {@code -Devents} sets the initial number of old events.
 */
@Tag("slow")
class LongHistoryTest extends CommandTestBase {

  private static final int EVENTS = Integer.getInteger("events", 30_000);

  @Test
  void databaseReadsForSearchingAndReconcilingBarelyGrowWithTheNumberOfOldEvents()
      throws SQLException {
    settings.put("twinbox.consumer", "ledger");
    Map<String, Long> few = pagesWith(EVENTS);
    Map<String, Long> many = pagesWith(10 * EVENTS);

    System.out.printf(
        "Pages with %,d old events: %s. With ten times as many: %s%n", EVENTS, few, many);
    few.forEach((work, pages) -> assertThat(many.get(work)).as(work).isBetween(1L, pages * 3 / 2));
  }

  /**
   * Creates 10,000 events from today, and the given number of older events. Only a tenth of the
   * older events still have their payloads.
   */
  private void createHistory(int old) {
    jdbc.execute(
        """
        TRUNCATE pubsub_outbox, pubsub_outbox_queue, pubsub_outbox_done, transactional_inbox, transactional_inbox_consumer, reconcile_result;
        INSERT INTO transactional_inbox_consumer (consumer, subscription, began_at) VALUES ('ledger', 's', 'epoch');
        INSERT INTO reconcile_result (topic_name, consumer, name, scheduled, checked_at, since, until, result, groups, differing, totals, examples, bytes_billed, may_be_open)
        SELECT 'orders', 'other', n %% 3, true, now() - n * interval '1 hour', now(), now(), (ARRAY['balanced', 'different', 'not final'])[1 + n %% 3], 0, 0, '[]', '[]', 0, n = 1
        FROM generate_series(1, %1$d / 10) AS n;
        ALTER TABLE pubsub_outbox_done DROP CONSTRAINT pubsub_outbox_done_pkey;
        ALTER TABLE transactional_inbox DROP CONSTRAINT transactional_inbox_pkey;
        CREATE TEMPORARY VIEW event AS
        SELECT n, key, outbox_event_id('orders', 'service', key) AS id,
               CASE WHEN n > 0 THEN now() - interval '23 hours' + n * interval '8 seconds' ELSE now() - interval '2 days' + interval '300 days' / %1$d * n END AS at
        FROM generate_series(-%1$d, 10000) AS n, concat('INV-', n, '/issued') AS key;
        INSERT INTO pubsub_outbox_done SELECT id, 'orders', 'service', CAST('sixteen bytes...' AS bytea), at, n FROM event;
        INSERT INTO transactional_inbox SELECT 'ledger', id, done_at FROM pubsub_outbox_done;
        SET session_replication_role = replica;
        INSERT INTO pubsub_outbox (id, topic_name, event_key, payload, created_at) SELECT id, 'orders', key, 'x', at FROM event WHERE n > -%1$d / 10;
        ALTER TABLE pubsub_outbox_done ADD PRIMARY KEY (id);
        ALTER TABLE transactional_inbox ADD PRIMARY KEY (consumer, idempotency_key)
        """
            .formatted(old));
    jdbc.execute(
        "VACUUM ANALYZE pubsub_outbox, pubsub_outbox_done, transactional_inbox, reconcile_result");
  }

  private Map<String, Long> pagesWith(int old) throws SQLException {
    createHistory(old);
    Environment environment = environment();
    Map<String, Long> pages = new TreeMap<>();
    for (String key : List.of("INV-77", "INV-77/issued")) {
      pages.put(
          "search " + key,
          pages(session ->
              assertThat(
                      Databases.jdbc(session)
                          .queryForList(
                              SqlResources.read("sql/operations/search.sql"),
                              SqlOperations.settings(environment)
                                  .addValue("for", key)
                                  .addValue("limit", 100)))
                  .hasSize(1)));
    }
    for (String look :
        List.of("operations/overview", "operations/reconcile-status", "commands/shared/topics")) {
      String sql = SqlResources.read("sql/" + look + ".sql");
      pages.put(
          look,
          pages(session ->
              Databases.jdbc(session).queryForList(sql, SqlOperations.settings(environment))));
    }
    pages.put(
        "reconcile",
        pages(session -> {
          Instant now = Instant.now();
          Settlement settled =
              Settlement.begin(environment, session, session, now.minus(Duration.ofDays(1)), now);
          settled.settle(session, session, false, true, Map.of());
          settled.facts().addValue("follows_own_key", false);
          assertThat(new Reconciliation(session, session).run(settled.facts(), now, 10, "twinbox"))
              .extracting(state -> state.events() + " " + state.state())
              .containsExactly("10000 applied");
        }));
    jdbc.execute("SELECT outbox_put('orders', 'x', event_key => 'R-3', source => 'refunds')");
    String find = "SELECT id FROM outbox_find('orders', '', 'R-3') WHERE id IS NOT NULL";
    pages.put(
        "a key of a further source",
        pages(session ->
            assertThat(Databases.jdbc(session).queryForList(find, Map.of())).hasSize(1)));
    String spell =
        """
        SELECT spelled
        FROM twinbox_spell_keys('orders', '', 'ledger', 'attributes.outbox_id', ARRAY[CAST(outbox_event_id('orders', 'refunds', 'R-3') AS text)], '{R-3}')
        """;
    pages.put(
        "the keys of a listing",
        pages(session ->
            assertThat(Databases.jdbc(session).queryForList(spell, Map.of(), String.class))
                .containsExactly("R-3")));
    return pages;
  }

  private long pages(Consumer<Connection> work) throws SQLException {
    try (Connection session = dataSource(databaseUrl).getConnection()) {
      session.setAutoCommit(false);
      JdbcOperations database = Databases.jdbc(session).getJdbcOperations();
      // Turn off parallel workers, because the pages that they read would not be counted.
      database.execute("SET max_parallel_workers_per_gather = 0; SET jit = off");
      work.accept(session);
      return database.queryForObject(
          "SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class WHERE relnamespace = CAST('public' AS regnamespace)",
          Long.class);
    }
  }
}

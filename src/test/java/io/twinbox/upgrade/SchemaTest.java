package io.twinbox.upgrade;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.command.test.Tables;
import io.twinbox.database.SqlResources;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

class SchemaTest extends TwinboxTest {

  /** Users have applied the released migrations, so add a new one instead of editing them. */
  @Test
  void releasedMigrationsNeverChange() {
    Map<String, Integer> checksums =
        Arrays.stream(
                Flyway.configure()
                    .dataSource(dataSource(databaseUrl))
                    .locations("classpath:sql/schema")
                    .table("twinbox_schema_history")
                    .load()
                    .info()
                    .all())
            .filter(migration -> migration.getVersion() != null)
            .collect(Collectors.toMap(MigrationInfo::getScript, MigrationInfo::getChecksum));

    assertThat(checksums)
        .contains(
            entry("V1__outbox.sql", -730880924),
            entry("V2__inbox.sql", 1491208923),
            entry("V3__produce.sql", -299969551),
            entry("V4__operations.sql", 1881876515),
            entry("V5__compatibility.sql", 383353773),
            entry("V6__waiting_messages.sql", -1138353219),
            entry("V7__calls.sql", -2054547685),
            entry("V8__newest_keys.sql", 1446422031),
            entry("V9__message_states.sql", 181730937),
            entry("V10__erasure_and_retention.sql", -1085227894),
            entry("V11__restore.sql", 928307393),
            entry("V12__attributes.sql", 1086821004),
            entry("V13__message_keys.sql", 1916698307),
            entry("V14__ordering_key_statistics.sql", -923866602),
            entry("V15__calls_in_flight.sql", -90188517),
            entry("V16__inbox_statistics.sql", -2110246208),
            entry("V17__emit_in_bulk_loads.sql", 1733232881),
            entry("V18__names.sql", 475064035),
            entry("V19__call_lookups.sql", -135678040),
            entry("V20__failures_and_ids.sql", 1950928778),
            entry("V21__search_by_ordering_key.sql", 648175114),
            entry("V22__queue_without_foreign_key.sql", 1398394134),
            entry("V23__clock.sql", 1670047986),
            entry("V24__history.sql", 1836438986),
            entry("V25__checked_events.sql", 1506210403),
            entry("V26__kept_rows.sql", 362164513),
            entry("V27__renamed_topics.sql", 2119130857),
            entry("V28__ids.sql", 2118149738),
            entry("V29__erasure.sql", -188313128),
            entry("V30__history_calls.sql", 1306279379),
            entry("V31__truncated_outbox.sql", 2136042460),
            entry("V32__reconcile_results.sql", -1333183357),
            entry("V33__open_faults.sql", -1004705754),
            entry("V34__calls_at_most_once.sql", -408283544),
            entry("V35__files_of_calls.sql", -176715332),
            entry("V36__pauses.sql", -1789271868),
            entry("V37__parts_of_statements.sql", -299235827),
            entry("V38__safe_repairs.sql", -1041732963),
            entry("V39__tables_of_queries.sql", -1370824619),
            entry("V40__open_differences.sql", -658751549),
            entry("V41__holds_and_doubt.sql", 801321800),
            entry("V42__decisions_about_calls.sql", -1356678050),
            entry("V43__proof_after_a_restore.sql", -1715062468),
            entry("V44__large_groups_of_failures.sql", -1737688559),
            entry("V45__errors_that_a_restore_quotes.sql", -232678474),
            entry("V46__advice_about_pauses.sql", 1771334432),
            entry("V47__previews_and_scheduled_events.sql", -1396743999),
            entry("V48__rehearse_scheduled_events.sql", 1031819445),
            entry("V49__renames_and_due_times.sql", -1983335841),
            entry("V50__settings_of_calls_and_end_of_doubt.sql", 1832379984),
            entry("V51__advice_about_paused_hosts.sql", 1697757404),
            entry("V52__schedules.sql", 107161076),
            entry("V53__event_keys.sql", 2003577939),
            entry("V54__cancel_and_search.sql", 1520470908),
            entry("V55__readable_functions.sql", 1171323234),
            entry("V56__sets_of_settings_and_advice.sql", -1984012018),
            entry("V57__faults_and_retirement.sql", 1602718826),
            entry("V58__requests.sql", 1375598981),
            entry("V59__refusals.sql", 692321609),
            entry("V60__empty_totals_by_hand.sql", -2027013449),
            entry("V61__removed_queries.sql", -1538478903),
            entry("V62__safe_repairs.sql", 1228436939),
            entry("V63__drop_unused_functions.sql", 943847442),
            entry("V64__vanished_hosts.sql", -86685022),
            entry("V65__deployed_totals.sql", 630207343),
            entry("V66__safe_without_a_setting.sql", -1489815770),
            entry("V67__repairs_name_their_events.sql", 1088812491),
            entry("V68__unknown_keys_with_commas.sql", 1149834383),
            entry("V69__limits_and_cost.sql", -252889271),
            entry("V70__advice_and_links.sql", -713015870),
            entry("V71__mark_doubt_once.sql", 437100232),
            entry("V72__drop_unused_views.sql", 1160708727),
            entry("V73__proof_and_amounts.sql", 1523394701),
            entry("V74__repairs_as_shown.sql", 1338398218),
            entry("V75__lost_attempts_and_names.sql", -190948052),
            entry("V76__short_pause_names.sql", 801539010),
            entry("V77__webhooks.sql", 1548368107),
            entry("V78__cheaper_calls.sql", 2043361162),
            entry("V79__group_marks.sql", -1141498035),
            entry("V80__rejected_at.sql", -1890782525));
  }

  /** Only a server with the fix for CVE-2026-6460 can fail this, such as those of .ci/patches. */
  @Test
  void aMigrationCanAddAColumnWithADefaultToEveryTable() {
    List<String> tables =
        jdbc.queryForList(
            "SELECT tablename FROM pg_tables WHERE schemaname = 'public'", String.class);

    assertThat(tables)
        .contains("transactional_inbox_call")
        .allSatisfy(table ->
            assertThatNoException()
                .isThrownBy(
                    () -> jdbc.execute("ALTER TABLE %s ADD added int DEFAULT 0".formatted(table))));
  }

  @Test
  void checkAndTestGetTheSameTablesAndFunctionsAsProduction() throws IOException {
    JdbcTemplate withoutFlyway = new JdbcTemplate(dataSource(createEmptyDatabase()));
    withoutFlyway.execute("CREATE TABLE twinbox_schema_history ()");

    Tables.migrations().forEach(withoutFlyway::execute);
    withoutFlyway.execute(SqlResources.read("sql/schema/R__roles.sql"));

    String describe = Files.readString(Path.of("src/test/resources/released/describe.sql"));
    assertThat(withoutFlyway.queryForList(describe, String.class))
        .containsExactlyInAnyOrderElementsOf(jdbc.queryForList(describe, String.class));
  }

  /** Logical replication copies rows but not sequences, so a moved database has stale sequences. */
  @Test
  void theMigrationJobAdvancesASequenceThatIsBehindItsTablesRows() {
    put("x");
    put("x");
    jdbc.execute("ALTER TABLE pubsub_outbox ALTER seq RESTART");
    assertThatThrownBy(() -> put("x")).hasMessageContaining("pubsub_outbox_pkey");

    start("", "twinbox.migrations=only");

    put("x");
    assertThat(jdbc.queryForList("SELECT seq FROM pubsub_outbox ORDER BY seq", Long.class))
        .containsExactly(1L, 2L, 3L);
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void theMigrationJobPrintsTheStatementsForTheIndexesThatALargeOutboxLacks(CapturedOutput log) {
    String indexes = "SELECT indexdef FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1";
    List<String> complete = jdbc.queryForList(indexes, String.class);
    jdbc.execute(
        """
        DROP INDEX pubsub_outbox_by_topic, pubsub_outbox_by_ordering_key, pubsub_outbox_by_event_key,
          pubsub_outbox_scheduled_by_event_key\
        """);

    start("", "twinbox.migrations=only");
    Pattern.compile("CREATE INDEX CONCURRENTLY .*;")
        .matcher(log.getAll())
        .results()
        .forEach(statement -> jdbc.execute(statement.group()));

    assertThat(jdbc.queryForList(indexes, String.class)).isEqualTo(complete);
  }

  @Test
  @Tag("slow")
  void theTablesCanBeInASchemaOfAnyName() {
    jdbc.execute("CREATE DATABASE department TEMPLATE template0");
    databaseUrl = databaseUrl.replaceFirst("/[^/]+$", "/department");
    new JdbcTemplate(dataSource(databaseUrl)).execute("CREATE SCHEMA \"Billing & Co's\"");
    databaseUrl += "?currentSchema=%22Billing%20%26%20Co's%22";
    jdbc = new JdbcTemplate(dataSource(databaseUrl));
    jdbc.execute("CREATE TABLE effect (what text NOT NULL)");
    createTopicAndSubscription(true);

    start("dispatch,consume,maintain");
    put("x", "{\"type\": \"a\"}", "key");

    eventually().untilAsserted(() -> assertThat(effects()).containsExactly("x"));
  }

  @Test
  void theMigrationJobResetsThePermissionsAndSearchPathsOfSqlFunctions() {
    jdbc.execute(
        "GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA public TO PUBLIC; ALTER SCHEMA public RENAME TO moved");
    databaseUrl += "?currentSchema=moved";
    jdbc = new JdbcTemplate(dataSource(databaseUrl));

    start("", "twinbox.migrations=only");

    put("x");
    assertThat(
            count(
                "pg_proc WHERE prosecdef AND has_function_privilege('pg_monitor', oid, 'EXECUTE')"))
        .as("functions that anybody may call with the owner's rights")
        .isZero();
    assertThat(
            jdbc.queryForList(
                "SELECT proname FROM pg_proc WHERE CAST(proconfig AS text) ~ 'search_path' AND CAST(proconfig AS text) !~ 'moved'"))
        .isEmpty();
  }

  @Test
  void outboxPutQueuesAnEventEvenIfTheSessionReplicationRoleIsReplica() {
    jdbc.execute(
        """
        SET session_replication_role = replica;
        INSERT INTO pubsub_outbox (topic_name, payload) VALUES ('copied', '');
        SELECT outbox_put('emitted', 'x');
        RESET session_replication_role;
        SELECT outbox_put('afterwards', 'x')
        """);

    assertThat(jdbc.queryForList("SELECT topic_name FROM pubsub_outbox_queue", String.class))
        .containsExactlyInAnyOrder("emitted", "afterwards");

    // Run the documented upgrade step for events that 0.4.0 did not add to the outbox queue.
    jdbc.execute(
        "SELECT outbox_republish(array_agg(id), 'never queued') FROM pubsub_outbox_status WHERE state IS NULL");
    assertThat(count("pubsub_outbox_queue")).isEqualTo(3);
  }
}

package io.twinbox.local.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.twinbox.command.test.TopicTests;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests --dev-server. Every test must leave the shared PostgreSQL server unchanged. */
@Tag("slow")
class DevServerTest extends ProjectWithSchema {

  private static final String STATE =
      """
      SELECT CAST(r AS text) FROM pg_authid AS r
      UNION ALL SELECT concat(datname, datdba, datacl, datconnlimit) FROM pg_database
      UNION ALL SELECT CAST(m AS text) FROM pg_auth_members AS m
      UNION ALL SELECT CAST(s AS text) FROM pg_db_role_setting AS s
      UNION ALL SELECT description FROM pg_shdescription
      UNION ALL SELECT pg_read_file('postgresql.auto.conf')
      ORDER BY 1
      """;

  private static LocalPostgres postgres;
  private static JdbcTemplate admin;

  private final List<Object> remarks = new ArrayList<>();
  private List<String> before;

  @BeforeAll
  static void startServer() {
    postgres = LocalPostgres.start();
    admin = new JdbcTemplate(postgres.dataSource());
    admin.execute(
        "CREATE ROLE colleague; CREATE ROLE readers; CREATE ROLE developer LOGIN CREATEDB CREATEROLE");
    admin.execute("CREATE DATABASE shop");
  }

  @AfterAll
  static void stopServer() {
    postgres.close();
  }

  @BeforeEach
  void noteState() {
    before = admin.queryForList(STATE, String.class);
  }

  @AfterEach
  void theServerIsAsItWas() {
    assertThat(admin.queryForList(STATE, String.class)).isEqualTo(before);
  }

  private ThrowawayDatabase load(ThrowawayServer server) {
    return new ThrowawayDatabase(server, project.resolve("lines"), remarks::add, remarks::add);
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "developer"})
  void loadingADumpLeavesNoRolesOrDatabasesBehindOnTheServer(String user) throws Exception {
    tables(
        """
        CREATE DATABASE shop;
        ALTER DATABASE shop SET work_mem = '5MB';
        CREATE ROLE App LOGIN;
        CREATE ROLE colleague;
        DO $$ BEGIN IF to_regrole('audit') IS NULL THEN CREATE ROLE audit; END IF; END $$;
        BEGIN;
        CREATE TABLE line (item text);
        ALTER TABLE line OWNER TO app;
        COMMIT;
        CREATE INDEX CONCURRENTLY ON line (item);
        GRANT SELECT ON line TO colleague, stranger;
        ALTER DEFAULT PRIVILEGES FOR ROLE postgres GRANT SELECT ON TABLES TO stranger;
        """);
    file("business-grants.sql", "GRANT app TO :\"consumer\"");
    String url = "postgresql://%s@127.0.0.1:%d".formatted(user, postgres.port());
    try (ThrowawayServer server = new ThrowawayServer(url, true)) {
      assertThat(TopicTests.run(project.resolve("lines"), () -> load(server), Map.of()))
          .singleElement()
          .returns(List.of(), result -> result.mistakes());
    }
    assertThat(remarks).isEmpty();
  }

  @Test
  void statementsThatChangeTheServerAreRefused() throws IOException {
    try (ThrowawayServer server = new ThrowawayServer(postgres.psqlUrl(), true)) {
      for (String statement :
          List.of(
              "ALTER SYSTEM SET work_mem = '5MB'",
              "DROP DATABASE shop",
              "DROP ROLE colleague",
              "ALTER ROLE colleague PASSWORD 'new'",
              "ALTER ROLE colleague SET search_path = app",
              "GRANT readers TO colleague",
              "COMMENT ON ROLE colleague IS 'new'",
              "BEGIN; ALTER ROLE colleague LOGIN; COMMIT",
              "DO $$ BEGIN EXECUTE format('CREATE ROLE %I', 'computed'); END $$",
              "DO $$ BEGIN ALTER DATABASE shop CONNECTION LIMIT 1; END $$",
              "DO $$ BEGIN COMMIT; DROP ROLE colleague; END $$",
              "SELECT pg_create_physical_replication_slot('standby')")) {
        tables("CREATE TABLE line (item text);\n" + statement);
        assertThatThrownBy(() -> load(server), "%s", statement)
            .hasMessageContaining(
                "business-tables.sql:2: this statement may change the whole server");
      }
    }
  }

  @Test
  void databaseRolesSharedByTwoLocalRunsAreDroppedOnlyWhenBothHaveEnded() throws IOException {
    tables("CREATE TABLE line (item text); GRANT SELECT ON line TO stranger");
    try (ThrowawayServer last = new ThrowawayServer(postgres.psqlUrl(), true)) {
      ThrowawayDatabase inUse;
      try (ThrowawayServer first = new ThrowawayServer(postgres.psqlUrl(), true)) {
        load(first);
        inUse = load(last);
      }
      new JdbcTemplate(inUse.dataSource()).execute("SET ROLE stranger; TABLE line");
      awaitRuns(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void temporaryDatabasesAreDroppedOnCtrlCOrByTheNextRunAfterAKill(boolean isKilled)
      throws Exception {
    tables(
        "CREATE TABLE line (item text); GRANT SELECT ON line TO stranger; COMMIT; SELECT pg_sleep(100)");
    Process test = twinbox("test", "--dev-server=" + postgres.psqlUrl());
    String sleeping = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    try {
      await()
          .atMost(Patience.LIMIT)
          .until(() -> !admin.queryForList("SELECT " + sleeping).isEmpty());
    } finally {
      (isKilled ? test.destroyForcibly() : stop(test)).waitFor();
    }
    if (isKilled) {
      admin.queryForList("SELECT pg_terminate_backend(pid) " + sleeping);
      awaitRuns(0);
      new ThrowawayServer(postgres.psqlUrl(), true).close();
    }
  }

  @Test
  void aLocalRunOnADevServerAcceptsCommandsAndCleansUpWhenStopped() throws Exception {
    tables("CREATE TABLE line (item text); ALTER TABLE line OWNER TO stranger");
    Process run = twinbox("run", "--dev-server=" + postgres.psqlUrl(), "--server.port=0");
    try {
      Path log = project.resolve("run.log");
      await()
          .atMost(Patience.LIMIT)
          .failFast(() -> assertThat(run.isAlive()).as(Files.readString(log)).isTrue())
          .untilAsserted(() -> assertThat(log).content().contains("Console"));
      assertThat(twinbox("sql", "SELECT current_database(), count(*) FROM line").waitFor())
          .isZero();
      assertThat(project.resolve("sql.log")).content().contains("twinbox_throwaway_");
    } finally {
      stop(run).waitFor();
    }
  }

  private Process twinbox(String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.twinbox.dev.TwinboxDev"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .directory(project.toFile())
        .redirectErrorStream(true)
        .redirectOutput(project.resolve(arguments[0] + ".log").toFile())
        .start();
  }

  private static Process stop(Process process) {
    process.destroy();
    return process;
  }

  private static void awaitRuns(int count) {
    String runs = "SELECT FROM pg_stat_activity WHERE application_name LIKE 'twinbox_throwaway%'";
    Patience.eventually().until(() -> admin.queryForList(runs).size() == count);
  }

  @Test
  void aServerThatCannotBeReachedIsReportedWithoutItsPassword() {
    assertThatThrownBy(() ->
            new ThrowawayServer("postgresql://nobody:secret@127.0.0.1:" + postgres.port(), true))
        .hasMessageContaining("Cannot connect to the --dev-server")
        .hasMessageNotContaining("secret");
  }
}

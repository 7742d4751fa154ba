package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class StopDuringStartTest extends TwinboxTest {

  @Test
  void aProcessStopsWhileItWaitsForTheMigrationJob() {
    jdbc.execute("DELETE FROM twinbox_schema_history WHERE script = 'R__roles.sql'");

    try (TwinboxProcess process = process().with("TWINBOX_MIGRATIONS", "wait").start()) {
      eventually().until(() -> process.output().contains("Waiting for the migration job"));
      assertStops(process);
    }
  }

  @Test
  void aProcessStopsWhileAnotherOneHoldsTheLockOfTheMigrations() throws Exception {
    topicFile("V99__slow.sql", "SELECT pg_advisory_xact_lock(1)");
    Flyway other =
        Flyway.configure()
            .dataSource(dataSource(databaseUrl))
            .locations("classpath:sql/schema", "filesystem:" + topicDir)
            .table("twinbox_schema_history")
            .load();
    CompletableFuture<?> migrated;
    try (Connection gate = dataSource(databaseUrl).getConnection();
        Statement statement = gate.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(1)");
      migrated = CompletableFuture.runAsync(other::migrate);
      awaitBlockedSessions(1);

      try (TwinboxProcess process = process().start()) {
        String asking =
            "pg_stat_activity WHERE datname = current_database() AND application_name = 'twinbox'"
                + " AND query LIKE '%pg_try_advisory_lock%'";
        eventually().until(() -> count(asking) > 0);
        assertStops(process);
      }
    }
    migrated.join();
  }

  @Test
  void aProcessStopsWhileTheDatabaseDoesNotRespond() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      silent.setSoTimeout(180_000);
      String url = "jdbc:postgresql://127.0.0.1:%d/twinbox".formatted(silent.getLocalPort());
      try (TwinboxProcess process =
              process()
                  .with("SPRING_DATASOURCE_URL", url)
                  .with("SPRING_DATASOURCE_HIKARI_INITIALIZATIONFAILTIMEOUT", "600000")
                  .start();
          Socket connection = silent.accept()) {
        assertThat(connection.getInputStream().read()).isNotNegative();
        assertStops(process);
      }
    }
  }

  private TwinboxProcess.Launch process() {
    return configure(TwinboxProcess.classes("stop-during-start"), "maintain");
  }

  private static void assertStops(TwinboxProcess process) {
    process.sigterm();
    assertThat(process.exitCode(Duration.ofSeconds(30))).isEqualTo(143);
    assertThat(process.output()).doesNotContain("Started Twinbox", "Exception", "FAILED");
  }
}

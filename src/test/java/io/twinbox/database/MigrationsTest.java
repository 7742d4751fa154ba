package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.errors.StartupException;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

class MigrationsTest extends TwinboxTest {

  @Test
  @Tag("slow")
  void processesCanStartTogetherOnAnEmptyDatabase() {
    jdbc.execute("CREATE DATABASE empty TEMPLATE template0");
    String empty =
        "spring.datasource.url=" + databaseUrl.replaceFirst("/[^/?]+(\\?|$)", "/empty$1");

    List<CompletableFuture<ConfigurableApplicationContext>> starts =
        Stream.of("wait", "run", "only")
            .map(migrations ->
                CompletableFuture.supplyAsync(
                    () -> start("dispatch", empty, "twinbox.migrations=" + migrations)))
            .toList();

    List<ConfigurableApplicationContext> started =
        starts.stream().map(CompletableFuture::join).toList();
    assertThat(started.get(2).getBean(CamelContext.class).getRoutes()).isEmpty();
    assertThat(SpringApplication.exit(started.get(2))).isZero();
  }

  @Test
  @Tag("slow")
  void processOfAnotherVersionDoesNotWaitForItsOwnRoles() {
    jdbc.execute("UPDATE twinbox_schema_history SET checksum = 1 WHERE script = 'R__roles.sql'");

    assertThat(
            start("dispatch", "twinbox.migrations=wait", "twinbox.migrations-wait=1s").isRunning())
        .isTrue();
  }

  @Test
  void aSchemaThatFlywayCannotReadIsExplained() {
    jdbc.execute("CREATE SCHEMA \"100%\"");
    jdbc.execute("CREATE TABLE \"100%\".invoice (id int)");
    assertThatThrownBy(() -> migrate("%22100%25%22"))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("`?currentSchema=twinbox,%22NAME%22`");
    jdbc.execute("CREATE SCHEMA twinbox");
    migrate("twinbox,%22100%25%22");
    assertThat(count("twinbox.pubsub_outbox")).isZero();
  }

  @Test
  void aNewSchemaThatIsNamedAfterTheUserDoesNotGetASecondInstallation() {
    jdbc.execute("CREATE SCHEMA postgres");

    assertThatThrownBy(() -> start("maintain", "spring.flyway.enabled=true"))
        .rootCause()
        .hasMessageContainingAll(
            "in the schema public", "in the schema postgres", "?currentSchema=public,postgres");

    assertThat(count("pg_tables WHERE schemaname = 'postgres'")).isZero();
    Migrations.refuseSecondInstallation(flyway("?currentSchema=public,postgres"), true);
    assertThatThrownBy(
            () -> Migrations.refuseSecondInstallation(flyway("?currentSchema=postgres"), true))
        .hasMessageContaining("not named after a database user");
    jdbc.execute("CREATE SCHEMA second");
    Migrations.refuseSecondInstallation(flyway("?currentSchema=second"), true);
  }

  @Test
  void aUserWhoDoesNotSeeTheInstallationDoesNotCreateAnotherInTheDefaultSchema() {
    jdbc.execute("ALTER SCHEMA public RENAME TO twinbox; CREATE SCHEMA public");

    assertThatThrownBy(() -> Migrations.refuseSecondInstallation(flyway(""), true))
        .hasMessageContaining("?currentSchema=twinbox,public");

    Migrations.refuseSecondInstallation(flyway("?currentSchema=public"), true);
  }

  @Test
  void aUserWhoMayNotUseTheSchemaYetCanWaitButNotMigrate() {
    jdbc.execute(
        "ALTER SCHEMA public RENAME TO events; REVOKE ALL ON SCHEMA events FROM PUBLIC; CREATE SCHEMA public; GRANT ALL ON SCHEMA public TO PUBLIC; CREATE ROLE newcomer");
    Flyway flyway = flyway("?currentSchema=events,public&options=-crole%3Dnewcomer");

    Migrations.refuseSecondInstallation(flyway, false);
    assertThatThrownBy(() -> Migrations.refuseSecondInstallation(flyway, true))
        .hasMessageContaining("this user may not use the schema");
  }

  @Test
  @Tag("slow")
  void aProcessThatOnlyMigratesNeedsNoPortAndPrintsTwoLines() {
    try (TwinboxProcess job =
        configure(TwinboxProcess.classes("migrate"), "")
            .with("SPRING_DATASOURCE_URL", createEmptyDatabase())
            .with("TWINBOX_MIGRATIONS", "only", "SERVER_PORT", pubSub.endpoint().split(":", 2)[1])
            .start()) {
      assertThat(job.exitCode()).isZero();
      assertThat(job.output().lines().filter(line -> line.contains(" INFO ")))
          .satisfiesExactly(
              line -> assertThat(line).containsPattern("Migrations to run: \\d\\d"),
              line -> assertThat(line).endsWith("whose tables are now up to date"));
    }
  }

  @Test
  void aDumpWithoutRowsIsNamedAsTheCause() {
    jdbc.execute("DELETE FROM twinbox_schema_history");

    assertThatThrownBy(() -> migrate("public"))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("a dump without rows");
  }

  @Test
  @Tag("slow")
  void aServerThatAcceptsNoWritesIsNamedAsTheCause() {
    // The driver takes such a server for a replica.
    jdbc.execute(
        "ALTER DATABASE %s SET default_transaction_read_only = on"
            .formatted(jdbc.queryForObject("SELECT current_database()", String.class)));

    try (TwinboxProcess twinbox =
        configure(TwinboxProcess.classes("replica"), "dispatch").start()) {
      assertThat(twinbox.exitCode()).isOne();
      assertThat(twinbox.output()).contains("read replica").doesNotContain("PASSWORD");
    }
  }

  private void migrate(String schemas) {
    Migrations.migrate(flyway("?currentSchema=" + schemas));
  }

  private Flyway flyway(String parameters) {
    return Flyway.configure()
        .dataSource(dataSource(databaseUrl + parameters))
        .locations("classpath:sql/schema")
        .table("twinbox_schema_history")
        .baselineOnMigrate(true)
        .load();
  }
}

package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.TwinboxProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Adds the role twinbox_reconcile to an older installation, and runs the nightly job with it. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReconcileRoleTest {

  private static final String RECON = "invoices-recon@my-project.iam";
  private static final String MAINTAIN = "invoices-maintain@my-project.iam";

  /** This test has its own PostgreSQL server, because it changes roles, which are server-wide. */
  private final LocalPostgres postgres = LocalPostgres.start();

  private final JdbcTemplate admin = new JdbcTemplate(postgres.dataSource());

  @BeforeAll
  void installAndThenAddTheRole() throws IOException {
    admin.execute(read("sql/roles/create-roles.sql"));
    admin.execute("DROP ROLE twinbox_reconcile");
    admin.execute(read("topics/invoices/business-tables.sql"));
    grantAndMigrate();

    admin.execute(read("sql/roles/create-roles.sql"));
    admin.execute("CREATE ROLE \"%s\" LOGIN IN ROLE twinbox_reconcile".formatted(RECON));
    admin.execute("CREATE ROLE \"%s\" LOGIN IN ROLE twinbox_maintain".formatted(MAINTAIN));
    grantAndMigrate();
  }

  private void grantAndMigrate() throws IOException {
    admin.execute(
        read("topics/invoices/business-grants.sql").replace(":\"consumer\"", "twinbox_consume"));
    try (TwinboxProcess migrate =
        TwinboxProcess.classes("migrate")
            .with("TWINBOX_MIGRATIONS", "only", "SPRING_DATASOURCE_URL", postgres.url())
            .with("SPRING_DATASOURCE_USERNAME", LocalPostgres.USER, "SERVER_ADDRESS", "127.0.0.1")
            .with("PUBSUB_EMULATOR_HOST", "127.0.0.1:1", "BIGQUERY_EMULATOR_HOST", "127.0.0.1:1")
            .start()) {
      assertThat(migrate.exitCode()).as(migrate::output).isZero();
    }
  }

  @AfterAll
  void stop() {
    postgres.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"invoices-reconcile", "invoices-maintain"})
  void theReconcileCommandWorksWithTheDatabasePermissionsOfItsDeployedPod(
      String workload, @TempDir Path folder) throws IOException {
    admin.execute(
        """
        TRUNCATE reconcile_result, ledger_entry, pubsub_outbox, transactional_inbox_dead_letter;
        INSERT INTO ledger_entry VALUES (DEFAULT, 'e', 'i', 'ann', 'issued', 10.01, 10.01, now() - interval '5 days');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES ('ledger', outbox_put('invoices', '{}'), 'm', '', '{}', 'no account', 10);
        """);
    Rendered rendered = Rendered.from(Path.of("k8s/topics/invoices"));
    JsonNode pod = rendered.pods().get(workload);
    Path mount = mount(rendered.files(pod), folder.resolve("mount"));
    List<String> arguments = new ArrayList<>();
    arguments.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", classPath()));
    arguments.add("io.twinbox.TwinboxApplication");
    for (JsonNode argument : rendered.pods().get("invoices-reconcile").at("/containers/0/args")) {
      arguments.add(argument.asText().replace("/etc/twinbox/topic", mount.toString()));
    }

    try (TestBigQuery bigQuery = TestBigQuery.start("my-project")) {
      InvoicesSample.addTo(bigQuery, 3);
      try (TwinboxProcess job =
          TwinboxProcess.java(workload, arguments.toArray(String[]::new))
              .with(rendered.environment(pod))
              .with("TWINBOX_TOPIC_DIR", mount.toString(), "SPRING_DATASOURCE_URL", postgres.url())
              .with("BIGQUERY_EMULATOR_HOST", bigQuery.url())
              .start()) {
        assertThat(job.exitCode()).as(job::output).isEqualTo(1);
        assertThat(job.output()).contains("10.01", "inbox-replay").doesNotContain("denied");
      }
    }

    assertThat(admin.queryForList("SELECT result, scheduled FROM reconcile_result ORDER BY name"))
        .containsExactly(
            Map.of("result", "failed", "scheduled", true),
            Map.of("result", "different", "scheduled", true));
  }

  @Test
  void theReconcileDatabaseRoleCannotWriteToAnyTable() {
    assertThat(
            admin.queryForList(
                """
                SELECT relname
                FROM pg_class
                WHERE relnamespace = CAST('public' AS regnamespace) AND relkind IN ('r', 'v')
                  AND (has_any_column_privilege('twinbox_reconcile', oid, 'INSERT, UPDATE')
                       OR has_table_privilege('twinbox_reconcile', oid, 'DELETE, TRUNCATE, TRIGGER'))
                """))
        .isEmpty();
  }

  @Test
  void theReconcileRoleCanExecuteOnlyTheExpectedSecurityDefinerFunctions() {
    assertThat(
            admin.queryForList(
                """
                SELECT proname
                FROM pg_proc
                WHERE prosecdef AND has_function_privilege('twinbox_reconcile', oid, 'EXECUTE')
                """,
                String.class))
        .containsExactlyInAnyOrder(
            "reconcile_record",
            "produce_record_preview",
            "produce_refuse_copies",
            "produce_refuse_early_start",
            "produce_try_names",
            "produce_known_attributes",
            "reconcile_unapplied",
            "reconcile_arrival",
            "reconcile_not_received",
            "reconcile_is_quiet",
            "inbox_spell");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT payload FROM pubsub_outbox",
        "SELECT attributes FROM pubsub_outbox",
        "SELECT payload FROM transactional_inbox_dead_letter",
        "SELECT attributes FROM transactional_inbox_dead_letter",
        "SELECT payload FROM produce_reject",
        "SELECT payload FROM pubsub_outbox_scheduled",
        "SELECT answer FROM transactional_inbox_call",
        "SELECT last_error FROM inbox_message",
        "SELECT last_error FROM transactional_inbox_failure",
        "SELECT last_error FROM pubsub_outbox_queue",
        "SELECT outbox_put('invoices', '{}')",
        "UPDATE customer_balance SET balance = 0",
        "DELETE FROM reconcile_result",
        "CREATE TABLE mine ()"
      })
  void theReconcileUserCannotReadPayloadsOrChangeData(String statement) {
    JdbcTemplate recon = new JdbcTemplate(new DriverManagerDataSource(postgres.url(), RECON, ""));

    assertThatThrownBy(() -> recon.execute(statement))
        .rootCause()
        .hasMessageContaining("permission denied");
  }

  /** Writes the files as Kubernetes mounts a ConfigMap: as symbolic links into a hidden folder. */
  private static Path mount(Map<String, String> files, Path mount) throws IOException {
    Path data = Files.createDirectories(mount.resolve("..data"));
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path target = Files.writeString(data.resolve(file.getKey()), file.getValue());
      Files.createSymbolicLink(mount.resolve(file.getKey()), target);
    }
    return mount;
  }

  private static String classPath() throws IOException {
    return "target/classes:" + read("target/runtime-classpath.txt").strip();
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of(file));
  }
}

package io.twinbox.deploy;

import static io.twinbox.testing.ManagedPostgres.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.local.FreePort;
import io.twinbox.testing.ManagedPostgres;
import io.twinbox.testing.Manual;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

/** Tests the command {@code grant} with an administrator who is no superuser, as in Cloud SQL. */
@Tag("slow")
class GrantTest {

  private static final String GRANT = "grant URL --deploy=DIR/deploy";
  private static final String CREATE = GRANT + " --create-tables";
  private static final String TABLES = "topics/orders/ledger/business-tables.sql";
  private static final String REMIND =
      "CREATE FUNCTION remind(id text) RETURNS void LANGUAGE sql AS $$ SELECT outbox_schedule('orders', '{}', event_key => id, due_at => now()) $$";

  private static ManagedPostgres postgres;
  private static JdbcTemplate server;

  @TempDir private Path project;
  private JdbcTemplate admin;

  @BeforeAll
  static void startServer() {
    postgres = new ManagedPostgres();
    server = postgres.superuser("postgres");
    server.execute("CREATE ROLE owner ROLE admin");
    createUsers("orders", "migrate", "dispatch", "maintain");
    createUsers("orders-ledger", "consume", "maintain", "recon");
  }

  @AfterAll
  static void stopServer() {
    postgres.close();
  }

  @BeforeEach
  void createProjectAndDatabase() {
    server.execute("ALTER USER admin RESET ALL");
    server.execute("DROP DATABASE IF EXISTS twinbox WITH (FORCE)");
    server.execute("CREATE DATABASE twinbox OWNER owner");
    postgres.superuser("twinbox").execute("ALTER SCHEMA public OWNER TO owner");
    admin = as("admin");
    run(0, "init DIR --google-project=shop-1");
  }

  @Test
  void theGrantCommandGivesConsumersAndTheNightlyJobTheirDatabasePermissions() throws IOException {
    write("topics/business-tables.sql", "CREATE TABLE customer (id text PRIMARY KEY)");
    write("topics/sample-rows.sql", "INSERT INTO customer VALUES ('sample')");
    ShopCopy.edit(
        project.resolve("topics/orders/ledger/business-grants.sql"),
        "DO $$",
        "CREATE POLICY everything ON ledger_orders USING (true);\nDO $$");
    assertThat(run(1, GRANT)).contains("business-grants.sql:2: ", "--create-tables");
    assertThat(run(0, CREATE)).containsSubsequence("Ran topics/business-tables", "Ran " + TABLES);
    migrate("orders");
    as(user("orders-ledger-consume")).execute("INSERT INTO ledger_orders VALUES ('A-1', 1)");
    admin.execute("SELECT outbox_put('orders', '{}')");
    assertThat(run(0, CREATE)).contains("Skipped " + TABLES).doesNotContain("Job migrate");

    run(0, "add orders billing --project=DIR");
    assertThat(run(1, CREATE)).contains("lacks these users: orders-billing-consume@shop-1.iam, ");
    createUsers("orders-billing", "consume", "maintain");
    run(0, CREATE);
    as(user("orders-billing-consume")).execute("INSERT INTO billing_orders VALUES ('A-1', 1)");

    ShopCopy.edit(
        project.resolve("topics/orders/ledger/kustomization.yaml"),
        "components:\n",
        "components:\n  - ../../../deploy/twinbox/k8s/components/reconcile\n");
    run(0, GRANT);
    JdbcTemplate nightly = as(user("orders-ledger-recon"));
    assertThat(nightly.queryForList("TABLE ledger_orders")).hasSize(1);
    assertThat(nightly.queryForList("SELECT id FROM pubsub_outbox")).hasSize(1);
    assertThat(admin.queryForList("TABLE customer")).isEmpty();
  }

  @Test
  void theGrantCommandFinishesAFirstInstallationThatHasFailed() {
    admin.execute("CREATE VIEW twinbox_part AS SELECT");
    assertThat(run(1, CREATE)).contains("twinbox_part");
    assertThat(as(user("orders-migrate")).queryForList("TABLE pubsub_outbox")).isEmpty();
    admin.execute("DROP VIEW twinbox_part");

    assertThat(run(0, CREATE)).contains("Created Twinbox's tables");

    admin.execute("SELECT outbox_put('orders', '{}')");
    assertThat(run(0, CREATE)).doesNotContain("Created Twinbox's tables");
  }

  @Test
  void theGrantCommandWorksBeforeAndAfterACloudRunProjectAddsKubernetes() {
    project = project.resolve("served");
    run(0, "init DIR --cloud-run --topic=sales --google-project=shop-1");
    assertThat(run(1, CREATE)).contains("lacks these users: sales-migrate@shop-1.iam.");
    createUsers("sales", "migrate");
    run(0, CREATE);
    migrate("sales");
    as(user("sales-migrate")).execute("INSERT INTO ledger_sales VALUES ('A-1', 1)");
    assertThat(as(user("sales-migrate")).queryForList("TABLE ledger_sales")).hasSize(1);
    admin.execute("SELECT outbox_put('sales', '{}')");

    run(0, "init DIR --kubernetes");
    createUsers("sales", "dispatch", "maintain");
    createUsers("sales-ledger", "consume", "maintain");
    run(0, GRANT);
    as(user("sales-ledger-consume")).execute("INSERT INTO ledger_sales VALUES ('A-2', 1)");
    assertThat(as(user("sales-dispatch")).queryForList("TABLE pubsub_outbox")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"cloud-run, cards, cards-receive", "kubernetes, debits, payments-receive"})
  void theUserThatReceivesWebhooksGetsOnlyThatRole(String platform, String topic, String account)
      throws IOException {
    project = project.resolve(topic);
    run(0, "init DIR --no-deploy --topic=" + topic);
    Files.createDirectory(project.resolve("topics/payments"));
    write("topics/payments/topic.properties", ReceiveDeploymentTest.PAYMENTS);
    run(0, "init DIR --google-project=shop-1 --" + platform);
    createUsers(topic, "migrate", "receive");
    if (platform.equals("kubernetes")) {
      createUsers(topic, "dispatch", "maintain");
      createUsers(topic + "-ledger", "consume", "maintain");
      createUsers("payments", "receive", "dispatch", "maintain");
    }

    run(0, CREATE);

    assertThat(
            server.queryForList(
                "SELECT pg_get_userbyid(roleid) FROM pg_auth_members WHERE pg_get_userbyid(member) = ?",
                String.class,
                user(account)))
        .containsExactly("twinbox_receive");
  }

  @Test
  void twinboxsTablesAreCreatedBeforeTheTeamsAndBelongToTheUserForMigrations() throws IOException {
    write("topics/business-tables.sql", REMIND);

    run(0, CREATE);

    admin.execute("SELECT remind('INV-7')");
    String owner = user("orders-migrate");
    assertThat(
            admin.queryForList(
                "SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname = 'public' AND tablename <> 'ledger_orders'",
                String.class))
        .containsExactly(owner);
    assertThat(admin.queryForObject("SELECT pg_has_role(?, 'USAGE')", Boolean.class, owner))
        .isFalse();
    migrate("orders");
    assertThat(as(user("orders-dispatch")).queryForList("TABLE pubsub_outbox")).isEmpty();
  }

  @Test
  void anAdministratorWhoCannotActAsTheOwnerLeavesTwinboxsTablesToTheJob() {
    project = project.resolve("fees");
    run(0, "init DIR --cloud-run --topic=fees --google-project=shop-1");
    // In every version of PostgreSQL, only a superuser may grant a superuser's role.
    server.execute("CREATE USER \"%s\" SUPERUSER".formatted(user("fees-migrate")));

    run(0, CREATE);

    assertThat(postgres.objectsIn("twinbox", "public")).containsExactly("ledger_fees");
  }

  @Test
  void aDeploymentWithItsOwnSchemaNeedsNoPermissionOnPublic() throws IOException {
    deployToItsOwnSchema("stock");

    assertThat(postgres.objectsIn("twinbox", "public")).containsExactly("ledger_stock");
    assertThat(as(user("stock-dispatch")).queryForList("TABLE events.pubsub_outbox")).hasSize(1);
    assertThat(
            admin.queryForList(
                "SELECT nspname FROM pg_namespace WHERE CAST(nspacl AS text) LIKE '%stock-migrate%'",
                String.class))
        .containsExactly("events");
  }

  @Test
  void theAdministratorRestoresADumpOfADeploymentWithItsOwnSchema() throws IOException {
    postgres.assumePgDump();
    deployToItsOwnSchema("parcels");

    shell("parcels", Manual.blockWith("restore-special-cases", "pg_dump $ADMIN_URL"));
    createDatabaseAsAdministrator();
    shell("parcels", Manual.blockWith("restore-special-cases", "pg_restore --dbname"));
    run(0, GRANT);

    admin.execute("SELECT outbox_put('parcels', '{}')");
    assertThat(as(user("parcels-dispatch")).queryForList("TABLE events.pubsub_outbox")).hasSize(2);
  }

  /** Follows "Another schema" in docs/deploy-variants.md, and emits one event. */
  private void deployToItsOwnSchema(String topic) throws IOException {
    postgres.assumePsql();
    createDatabaseAsAdministrator();
    project = project.resolve(topic);
    run(0, "init DIR --google-project=shop-1 --topic=" + topic);
    createUsers(topic, "migrate", "dispatch", "maintain");
    createUsers(topic + "-ledger", "consume", "maintain");

    shell(topic, Manual.blockWith("deploy-variants", "CREATE SCHEMA"));
    ShopCopy.edit(
        project.resolve("deploy/environment.properties"),
        "5432/twinbox",
        "5432/twinbox?currentSchema=events,public");
    run(0, CREATE);
    postgres.migrate(user(topic + "-migrate"), "twinbox?currentSchema=events,public");
    admin.execute("SELECT outbox_put('%s', '{}')".formatted(topic));
  }

  /** On PostgreSQL 14, the schema public then belongs to the superuser, unlike in Cloud SQL. */
  private void createDatabaseAsAdministrator() {
    server.execute("DROP DATABASE twinbox WITH (FORCE)");
    postgres.as("admin", "postgres").execute("CREATE DATABASE twinbox");
  }

  /** Runs the manual's commands as a member of the topic's user for migrations. */
  private void shell(String topic, String commands) {
    String actAsOwner =
        Manual.blockWith("restore-special-cases", "OWNER=").replace("orders", topic);
    assertThat(
            postgres.shell(project, "PROJECT=shop-1 ADMIN_URL=twinbox\n" + actAsOwner + commands))
        .doesNotContainIgnoringCase("error");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DROP TABLE IF EXISTS ledger_orders; CREATE TABLE ledger_orders (id text); COMMIT",
        "CREATE TABLE IF NOT EXISTS ledger_orders (id text); SELECT setval('number', 1)",
        "CREATE TABLE other (); TRUNCATE ledger_orders"
      })
  void createTablesSkipsAScriptWhoseTablesAlreadyExist(String sql) throws IOException {
    admin.execute(
        "CREATE TABLE ledger_orders AS SELECT 'A-1' AS id; CREATE SEQUENCE number START 7");
    write(TABLES, sql);

    assertThat(run(0, CREATE)).contains("Skipped " + TABLES);

    assertThat(admin.queryForList("SELECT nextval('number') FROM ledger_orders", Integer.class))
        .containsExactly(7);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "INSERT INTO ledger_orders VALUES (1) | Move sample rows to sample-rows.sql",
        "CREATE SCHEMA old CREATE TABLE pubsub_outbox () | Leave those to the Job migrate",
        "GRANT SELECT ON ALL TABLES IN SCHEMA public TO PUBLIC | name your own tables instead",
        "ROLLBACK; CREATE TABLE ledger_orders () | Run this file with psql",
        "COMMIT; CREATE TABLE other (a txt) | type \"txt\" does not exist"
      })
  void aFailedGrantCommandRollsBackTheTablesItCreated(String sql, String error) throws IOException {
    write(TABLES, "CREATE TABLE ledger_orders (id int); " + sql);

    assertThat(run(1, CREATE)).contains(error);

    assertThat(admin.queryForList("SELECT FROM pg_tables WHERE tableowner = 'admin'")).isEmpty();
  }

  @Test
  void theGrantCommandFailsIfPostgresSkipsAGrantWithOnlyAWarning() {
    postgres
        .superuser("twinbox")
        .execute("CREATE TABLE ledger_orders (); GRANT SELECT ON ledger_orders TO admin");

    assertThat(run(1, GRANT)).contains("business-grants.sql:2: ", "a member of the owner");
  }

  @Test
  void aWrongUrlIsRejectedWithoutPrintingItsPassword() {
    String url = url();
    for (String wrong :
        Stream.of("/postgres", "/gone", "x/twinbox")
            .map(end -> url.replace("/twinbox", end))
            .toList()) {
      assertThat(run(wrong.endsWith("/postgres") ? 2 : 1, GRANT.replace("URL", wrong)))
          .containsAnyOf("use the database twinbox, not postgres", "Cannot connect");
    }
    assertThat(run(2, GRANT.replace("URL", url.replace(PASSWORD, PASSWORD + "/"))))
        .contains("a URL");
  }

  @Test
  void theGrantCommandExitsWithCode3IfTheDatabaseIsUnreachable() {
    String down = "postgresql://admin:%s@127.0.0.1:%d/twinbox".formatted(PASSWORD, FreePort.next());
    for (String url : List.of(down, url() + "?user=nobody")) {
      assertThat(run(3, GRANT.replace("URL", url)))
          .contains("Cannot connect", "PGPASSWORD")
          .doesNotContain("SPRING_DATASOURCE");
    }
  }

  private void migrate(String topic) {
    postgres.migrate(user(topic + "-migrate"), "twinbox");
  }

  private static void createUsers(String prefix, String... processes) {
    for (String process : processes) {
      postgres
          .as("admin", "postgres")
          .execute(
              "CREATE USER \"%s\" PASSWORD '%s'".formatted(user(prefix + "-" + process), PASSWORD));
    }
  }

  private static String user(String account) {
    return account + "@shop-1.iam";
  }

  private static JdbcTemplate as(String user) {
    return postgres.as(user, "twinbox");
  }

  private static String url() {
    return "postgresql://admin:%s@%s/twinbox".formatted(PASSWORD, postgres.address());
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(project.resolve(file), text);
  }

  private String run(int exitCode, String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int actual =
        Commands.line(new MockEnvironment(), TwinboxApplication::run, new TwinboxDev())
            .setOut(out)
            .setErr(out)
            .execute(command.replace("URL", url()).replace("DIR", project.toString()).split(" "));
    assertThat(actual).as("%s", text).isEqualTo(exitCode);
    assertThat(text.toString()).doesNotContain(PASSWORD);
    return text.toString().replace(project + "/", "");
  }
}

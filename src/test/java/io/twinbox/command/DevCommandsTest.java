package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.cli.LocalBackends;
import io.twinbox.command.test.TestDatabase;
import io.twinbox.deploy.Plan;
import io.twinbox.deploy.Rendered;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.project.Project;
import io.twinbox.route.CopyEdits;
import io.twinbox.route.EditableRoute;
import io.twinbox.testing.Tutorial;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.Environment;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.FileSystemUtils;

@Tag("slow")
class DevCommandsTest implements LocalBackends {

  private static final TwinboxDev POSTGRES = new TwinboxDev();

  private final TestBigQuery bigQuery = TestBigQuery.start("local");

  @TempDir private Path project;
  private boolean hasBigQuery = true;

  @AfterEach
  void stopBigQuery() {
    bigQuery.close();
  }

  @Override
  public TestDatabase database(
      Path folder, String server, Consumer<Object> warnings, Consumer<Object> notes) {
    return POSTGRES.database(folder, server, warnings, notes);
  }

  @Override
  public Map<String, Object> bigQuery() {
    return hasBigQuery
        ? Map.of("google.cloud.project", "local", "bigquery.emulator.host", bigQuery.url())
        : Map.of();
  }

  @Override
  public Map<String, Object> bigQueryOfRun(DataSource database) {
    return Map.of();
  }

  @Override
  public void withRows(Path folder, Consumer<String> notes, Consumer<Map<String, Object>> work) {
    new TwinboxDev().withRows(folder, notes, work);
  }

  @Override
  public List<Finding> checkDeployment(Project project, Path folder, Consumer<Finding> warnings) {
    return new TwinboxDev().checkDeployment(project, folder, warnings);
  }

  @Override
  public List<Object> commands(Environment settings) {
    return new TwinboxDev().commands(settings);
  }

  @Override
  public String databaseOfRun(Path folder) {
    return new TwinboxDev().databaseOfRun(folder);
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.of();
  }

  private String run(int exitCode, String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int actual =
        Commands.line(new MockEnvironment(), TwinboxApplication::run, this)
            .setOut(out)
            .setErr(out)
            .execute(
                Stream.of(command.split(" "))
                    .map(word -> word.replace("DIR", project.toString()))
                    .toArray(String[]::new));
    assertThat(actual).as("%s", text).isEqualTo(exitCode);
    return text.toString().replace(project + "/topics/", "");
  }

  private void initWithQuery() throws IOException {
    run(0, "init DIR --query");
    edit(
        "orders/topic.properties",
        "#twinbox.produce.from=",
        "twinbox.produce.from=2026-01-01T00:00:00Z");
    edit("orders/query.sql", LocalDate.now(ZoneOffset.UTC).toString(), "2026-01-01");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2025-12-01T00", "2026-01-01T08"})
  void theGeneratedQueryHasToStartAtTheBeginningOfItsStartDate(String hour) throws IOException {
    initWithQuery();
    edit("orders/topic.properties", "from=2026-01-01T00", "from=" + hour);

    assertThat(run(1, "check DIR")).contains("query.sql has the start date 2026-01-01");
  }

  @Test
  void aProjectWithAFirstDayAndTotalsPassesTheStrictCheck() {
    assertThat(run(2, "init DIR --from=2026-01-01")).contains("Add --query");
    assertThat(run(0, "init DIR --query --from=2026-01-01 --no-deploy"))
        .contains("orders.totals.bigquery.sql");

    run(0, "check DIR --strict");
  }

  private void edit(String name, String correct, String mistaken) throws IOException {
    Path file = project.resolve("topics").resolve(name);
    Files.writeString(file, Files.readString(file).replace(correct, mistaken));
  }

  @Test
  void theProjectOfTheTutorialsPassesItsCheckAndItsTests() throws IOException {
    Tutorial.writeProject(Tutorial.FIRST + Tutorial.SECOND, project);

    run(0, "check --strict DIR");
    assertThat(run(0, "test --strict DIR")).endsWith("\n5 passed\n");
  }

  @Test
  void theCheckCommandFindsAndCanRemoveADeploymentEntryForADeletedFolder() throws IOException {
    run(0, "init DIR");
    String deployed = Files.readString(project.resolve("deploy/kustomization.yaml"));
    run(0, "add stock --project DIR");
    Files.delete(project.resolve("topics/stock/topic.properties"));
    Files.delete(project.resolve("topics/stock/kustomization.yaml"));

    assertThat(run(0, "check DIR")).containsPattern("warning: .*topics/stock does not exist");
    assertThat(run(1, "check DIR --strict")).contains("--strict allows no warnings");
    assertThat(run(0, "check DIR --fix --strict")).contains("removed ../topics/stock");
    assertThat(project.resolve("deploy/kustomization.yaml")).hasContent(deployed);
  }

  @Test
  void warningsFailOnlyInStrictModeAndNotesNeverFail() throws IOException {
    initWithQuery();
    Files.writeString(
        project.resolve("topics/orders/ledger/unused.camel.yaml"),
        "- from: {uri: 'direct:unused', steps: [log: a]}");
    assertThat(run(0, "check DIR")).contains("warning: ");
    assertThat(run(1, "check DIR --strict")).contains("--strict allows no warnings");
    Files.delete(project.resolve("topics/orders/ledger/unused.camel.yaml"));

    Files.delete(project.resolve("topics/orders/shop.orders.schema.json"));
    assertThat(run(0, "check DIR --strict")).contains("note: ");
  }

  @Test
  void initWritesEachProjectsCiWorkflowAtTheRepositoryRoot() throws IOException {
    Files.createDirectory(project.resolve(".git"));
    for (String name : List.of("billing", "shop")) {
      run(0, "init DIR/services/" + name);
      assertThat(project.resolve(".github/workflows/twinbox-services-%s.yaml".formatted(name)))
          .content()
          .contains("working-directory: './services/%s'".formatted(name));
      assertThat(project.resolve("services/" + name + "/.github")).doesNotExist();
    }
  }

  @Test
  void generatedAndSampleProjectsPassTheGeneratedCiWorkflow() throws IOException {
    initWithQuery();
    run(0, "add --topic stock --consumer audit --project DIR");
    assertThat(project.resolve(".github/workflows/twinbox.yaml"))
        .content()
        .contains("check topics --strict", "test topics --strict");
    for (String file : List.of(".vscode/settings.json", "topics/stock/audit/handle.camel.yaml")) {
      assertThat(project.resolve(file))
          .content()
          .containsPattern("/camel-\\d[\\d.]+/.*/camelYamlDsl.json");
    }

    for (String folder : List.of("DIR/topics", "topics", "examples/shop", "examples/billing")) {
      run(0, "check --strict " + folder);
      run(0, "test --strict " + folder);
    }
  }

  @Test
  void specialCharactersInTheProjectPathAndEmacsLockFilesAreTolerated() throws IOException {
    project = project.resolve("50% feature%2Fx a+b#c?d&e=f;g,h*[i]{j}");
    initWithQuery();
    for (String open : List.of("shop.orders.schema.json", "ledger/a.operation.sql")) {
      Path file = project.resolve("topics/orders/" + open);
      Files.createSymbolicLink(
          file.resolveSibling(".#" + file.getFileName()), Path.of("me@host.1"));
    }
    edit("orders/ledger/kustomization.yaml", "      - store.sql\n", "");

    assertThat(run(0, "check DIR --fix --strict")).contains("added store.sql");
    assertThat(run(0, "test DIR")).endsWith("\n3 passed\n");
    edit("orders/ledger/store.sql", "(id,", "(di,");
    assertThat(run(1, "check DIR")).contains("\norders/ledger/store.sql:2: column");
  }

  @Test
  void theTestCommandNamesAnInvalidFileAndStillTestsTheOtherFolders() throws IOException {
    String deep = "- " + "[".repeat(20_000) + "]".repeat(20_000);
    Map<String, String> mistakes =
        Map.of(
            "bean/handle.camel.yaml",
            "- beans: [{name: a, type: com.example.Gone}]",
            "deep-route/handle.camel.yaml",
            deep,
            "deep-test/a.test.yaml",
            deep,
            "aliases/a.test.yaml",
            "- &a [1]\n" + "- *a\n".repeat(51),
            "number/a.test.yaml",
            "- {1: a}",
            "large/store.sql",
            "");
    run(0, "init DIR --consumer working");
    for (Map.Entry<String, String> file : mistakes.entrySet()) {
      run(0, "add --project DIR orders " + file.getKey().split("/")[0]);
      Files.writeString(project.resolve("topics/orders/" + file.getKey()), file.getValue());
    }
    try (RandomAccessFile large =
        new RandomAccessFile(project + "/topics/orders/large/store.sql", "rw")) {
      large.setLength(3_000_000_000L);
    }

    assertThat(run(1, "test DIR"))
        .contains(
            "orders/bean/handle.camel.yaml:1: the class com.example.Gone was not found",
            "orders/deep-route/handle.camel.yaml:1: this file has more than 1000 levels",
            "orders/deep-test/a.test.yaml:1: this file has more than 1000 levels",
            "orders/aliases/a.test.yaml:52: this file has more than 50 aliases",
            "orders/number/a.test.yaml:1: the key `1` must be in quotes",
            "orders/large/store.sql:1: this file is larger than 100 MB")
        .endsWith("\n6 failed, 2 passed\n");
    assertThat(run(1, "check DIR")).endsWith("orders/working: no mistakes found\n");
  }

  @Test
  void aCopiedRouteIsDeployedTestedAndCheckedForPermissions() throws IOException {
    Path consumer = project.resolve("topics/orders/ledger");
    run(0, "init DIR");
    assertThat(run(2, "edit-route publish DIR/topics/orders/ledger"))
        .contains("the topic's own folder");
    assertThat(run(0, "edit-route publish DIR/topics/orders")).contains("kustomization.yaml");
    run(0, "edit-route apply DIR/topics/orders/ledger");
    CopyEdits.asInManual(EditableRoute.APPLY, consumer);
    assertThat(run(2, "edit-route apply DIR/topics/orders/ledger")).contains("exists already");
    Files.writeString(
        consumer.resolve("business-tables.sql"),
        "CREATE TABLE event_audit (outbox_id text CONSTRAINT never CHECK (false));",
        StandardOpenOption.APPEND);

    assertThat(run(0, "check DIR --fix")).containsPattern("GRANT INSERT ON .*event_audit");
    assertThat(consumer.resolve("kustomization.yaml"))
        .content()
        .contains("apply.camel.yaml", "audit.sql");
    assertThat(run(1, "test DIR")).contains("audit.sql", "never");

    Files.move(
        project.resolve("topics/orders/publish.camel.yaml"),
        consumer.resolve("publish.camel.yaml"));
    Files.move(consumer.resolve("apply.camel.yaml"), consumer.resolve("apply.yaml"));
    assertThat(run(1, "check DIR"))
        .contains("does not run the route publish", "Name it apply.camel.yaml");
  }

  @Test
  void aProjectWorksWithoutDeploymentFilesAndGetsThemLater() throws IOException {
    assertThat(run(2, "init DIR --no-deploy --cloud-run")).contains("writes no deployment");
    assertThat(run(0, "init DIR --no-deploy") + run(0, "add stock buyer --project DIR"))
        .doesNotContain("deploy", "kustomization", "grants");
    assertThat(run(0, "check DIR --strict --fix").lines())
        .allMatch(line ->
            line.endsWith("no mistakes found") || line.contains("handler runs concurrently"));
    run(0, "test DIR --strict");
    assertThat(run(0, "update DIR")).contains("nothing to update");
    assertThat(run(2, "add-environment staging --project DIR")).contains("init --kubernetes");

    assertThat(run(0, "init DIR --kubernetes")).doesNotContain("\nIn ");

    assertThat(run(0, "check DIR --fix"))
        .contains("GRANT INSERT ON", "ledger_orders", "buyer_stock");
    assertThat(Rendered.from(project.resolve("deploy")).pods())
        .containsKeys("orders-migrate", "stock-dispatch", "stock-buyer-consume");
  }

  @Test
  void theGeneratedDeploymentIncludesEveryAddedTopicAndConsumer() throws IOException {
    Files.createDirectories(project.resolve("deploy/of-a-service"));
    Path deploy = project.resolve("deploy-twinbox");
    run(0, "init DIR");
    run(0, "add orders customer-messages --project DIR");
    run(0, "add stock --project DIR");
    assertThat(run(0, "add stock --query --project DIR")).contains("Changed stock/kustomization");
    Path outdated = Files.createFile(deploy.resolve("twinbox/deploy/terraform/outdated.tf"));
    run(0, "update DIR");

    assertThat(outdated).doesNotExist();
    assertThat(Rendered.from(deploy).pods().values())
        .map(pod -> pod.get("serviceAccountName").asText())
        .containsExactlyInAnyOrderElementsOf(
            Plan.of(deploy).resources("google_service_account", "account_id"))
        .hasSize(11)
        .contains("orders-migrate", "orders-ledger-consume", "stock-produce", "stock-recon");
  }

  @Test
  void withTheNewClusterOptionProductionAndStagingEachGetAClusterAndADatabase() throws IOException {
    run(0, "init DIR --new-cluster --google-project=shop-1 --region=us-east1");
    run(0, "add-environment staging --project DIR");

    assertThat(project.resolve("deploy/environment.properties"))
        .content()
        .contains("PROJECT=shop-1\n", "INSTANCE=shop-1:us-east1:twinbox\n");
    for (String folder : List.of("deploy", "deploy-staging")) {
      Path deploy = project.resolve(folder);
      assertThat(Rendered.from(deploy).toString())
          .contains(
              "\"kind\":\"Namespace\"",
              "us-east1-docker.pkg.dev/",
              "\"name\":\"%s\"".formatted(folder.replace("deploy", "twinbox")));
      Plan plan = Plan.of(deploy);
      assertThat(plan.resources("google_container_cluster", "name")).containsExactly("twinbox");
      assertThat(plan.resources("google_artifact_registry_repository", "location"))
          .containsExactly("us-east1");
      assertThat(plan.resources("google_sql_database_instance", "name")).containsExactly("twinbox");
    }
  }

  @Test
  void theDeploymentOfAConsumerWithItsOwnDatabaseContainsOnlyThatConsumersResources()
      throws IOException {
    run(0, "init DIR --consumer=billing --own-database");

    run(0, "check DIR --strict");
    run(0, "test DIR --strict");
    Path deploy = project.resolve("deploy");
    Rendered rendered = Rendered.from(deploy);
    Plan plan = Plan.of(deploy);
    assertThat(rendered.pods().keySet())
        .containsExactlyInAnyOrderElementsOf(plan.resources("google_service_account", "account_id"))
        .containsOnly(
            "orders-billing-migrate", "orders-billing-consume", "orders-billing-maintain");
    assertThat(rendered.toString()).contains("my-project:europe-west1:orders-billing");
    assertThat(plan.resources("google_sql_user", "instance")).containsOnly("orders-billing");
    assertThat(plan.resources("google_service_account_iam_member", "member"))
        .allMatch(member -> member.contains("[orders-billing/"));
    assertThat(plan.resources("google_pubsub_topic", "name")).containsOnly("orders-billing-dead");
  }

  @Test
  void theCheckCommandReportsAQueriedDatasetThatIsMissingFromTerraform() throws IOException {
    run(0, "init DIR --query");
    assertThat(datasetsToAdd("orders")).isEmpty();
    Files.writeString(
        project.resolve("topics/orders/query.sql"),
        """
        WITH sale AS (SELECT * FROM market.sales JOIN `my-project.shop.orders` USING (id))
        SELECT * FROM sale, sale.items, other.shop.rates, {{prices}}.list, bigquery-public-data.geo.zip -- FROM old.sales
        """);
    edit("../deploy/environment.properties", "CLOUD_SQL", "PRICES=prices_eu\nCLOUD_SQL");
    assertThat(datasetsToAdd("orders")).containsOnly("market", "other.shop", "prices_eu");

    edit("../deploy/main.tf", "\"shop\"", "\"shop\", \"my-project.market\",\n\"other.shop\"");
    assertThat(datasetsToAdd("orders")).containsOnly("prices_eu");
    edit("../deploy/main.tf", "\"shop\"", "var.dataset");
    assertThat(datasetsToAdd("orders")).isEmpty();

    edit("orders/ledger/kustomization.yaml", "components/monitoring", "components/reconcile");
    edit("../deploy/main.tf", "subscription =", "reconcile_datasets = [\"shop\"]\nsubscription =");
    Files.writeString(
        project.resolve("topics/orders/ledger/a.totals.bigquery.sql"), "FROM shop.a, market.b");
    assertThat(datasetsToAdd("orders/ledger")).containsOnly("market");
  }

  private List<String> datasetsToAdd(String folder) {
    List<Finding> findings = new ArrayList<>();
    checkDeployment(
        Project.in(List.of(project.resolve("topics").resolve(folder))),
        project.resolve("topics").resolve(folder),
        findings::add);
    return findings.stream()
        .filter(finding -> finding.problem().contains("reads the dataset"))
        .map(f -> f.remedy().split("\"", -1)[1])
        .toList();
  }

  @Test
  void checkReportsTotalsQueriesThatAreInvalidOrDoNotMatchEachOther() throws IOException {
    FileSystemUtils.copyRecursively(Path.of("topics/invoices"), project);
    Path inPostgres = project.resolve("ledger.totals.postgres.sql");
    String valid = Files.readString(inPostgres);

    Files.writeString(inPostgres, valid.replace("AS total_entries", "AS total_rows"));
    assertThat(run(1, "check DIR")).contains("total_rows", "Give them the same names");
    Files.writeString(inPostgres, valid.replace("occurred_at >=", "booked_at >="));
    assertThat(run(1, "check DIR")).contains("postgres.sql: column \"booked_at\" does not exist");
    Files.delete(inPostgres);
    Files.delete(project.resolve("kustomization.yaml"));
    Files.writeString(project.resolve("tax.total.postgres.sql"), valid);

    assertThat(run(1, "check DIR"))
        .contains(
            "Add ledger.totals.postgres.sql",
            "tax.total.postgres.sql:1: totals in a file of this name are not compared");
  }

  @Test
  void mismatchesBetweenATopicsFilesAndItsKubernetesOrTerraformFilesAreReported()
      throws IOException {
    initWithQuery();
    run(0, "add stock audit --project DIR");
    edit("../deploy/kustomization.yaml", "  - ../topics/stock\n", "");
    edit("../deploy/main.tf", "[\"shop\"]", "[]");
    edit("orders/ledger/kustomization.yaml", "monitoring", "scale-consume");
    edit("orders/ledger/topic.properties", "name=orders-ledger", "name= orders-ledger-2");
    edit("stock/audit/kustomization.yaml", "stock-audit-", "audit-");
    edit("stock/audit/kustomization.yaml", "processes/consume", "processes/dispatch");
    List<Finding> findings = new ArrayList<>();

    for (Path folder : Folders.in(List.of(project))) {
      findings.addAll(checkDeployment(Project.in(List.of(folder)), folder, findings::add));
    }

    assertThat(findings)
        .extracting(Finding::problem)
        .containsExactlyInAnyOrder(
            "This file seems to lack the datasets that the query of orders reads",
            "This file seems to lack subscription = \"orders-ledger-2\" for orders-ledger",
            "kustomize would give KEDA a wrong topic.name or subscription.name",
            "This folder is not deployed",
            "No process here runs handle.camel.yaml",
            "This file seems to lack a topic or consumer with the key audit");
  }

  private void givenTest(String test) throws IOException {
    initWithQuery();
    Files.writeString(project.resolve("topics/orders/ledger/given.test.yaml"), test);
  }

  @Test
  void aFunctionThatTheLocalBigQueryLacksCausesANoteAndSkipsTheQueryTests() throws IOException {
    givenTest(
        """
        - name: Needs BigQuery
          given: {shop.orders: [{id: A, type: created, amount: 1.50, happened_on: 2036-01-15}]}
          expect: {ledger_orders: []}
        - name: Needs it several times
          runs: [{at: 2026-01-01}]
          expect: {ledger_orders: []}
        """);
    edit("orders/query.sql", "event.type AS", "tools.clean(event.type) AS");

    assertThat(run(0, "check --strict DIR"))
        .containsPattern("note: orders/query.sql:8:.*lacks the function tools.clean, so the query");
    assertThat(run(0, "test --junit DIR/report.xml DIR"))
        .contains("SKIP    Needs BigQuery", "twinbox.jar test --bigquery orders/ledger")
        .endsWith("\n2 passed, 3 skipped\n");
    assertThat(run(1, "test --strict DIR")).contains("--strict allows no warnings");
    assertThat(project.resolve("report.xml"))
        .content()
        .contains("skipped=\"", "\"Needs BigQuery\"><skipped message=");
  }

  @Test
  void queryTestsAreSkippedByDefaultIfNoLocalBigQueryIsAvailable() throws IOException {
    initWithQuery();
    // Skip the test if a Google Cloud project is set, so that it never uses the real BigQuery.
    assumeThat(System.getenv("GOOGLE_CLOUD_PROJECT")).isNull();

    assertThat(run(1, "test --bigquery DIR")).contains("Set GOOGLE_CLOUD_PROJECT");
    hasBigQuery = false;
    assertThat(run(0, "test DIR")).endsWith("\n2 passed, 1 skipped\n");
    Files.writeString(
        project.resolve("topics/orders/ledger/only.test.yaml"),
        "[{name: a, given: {shop.orders: []}, expect: {ledger_orders: []}}]");
    Files.delete(project.resolve("topics/orders/ledger/ledger.test.yaml"));
    assertThat(run(1, "test --strict DIR")).contains("--strict allows no warnings", "Rosetta");
  }

  @Test
  void aTotalsQueryMayUseAnyBigQueryFeatureButMustBeASingleSelect() throws IOException {
    FileSystemUtils.copyRecursively(Path.of("topics/invoices"), project);
    Path totals = project.resolve("ledger.totals.bigquery.sql");
    String valid = Files.readString(totals);

    Files.writeString(totals, valid.replaceFirst("WHERE", "WHERE _PARTITIONTIME >= @since AND"));
    assertThat(run(0, "check DIR")).doesNotContain("totals.bigquery.sql");
    Files.writeString(totals, valid.replaceFirst("WHERE", "WHERE tools.is_billed(1) AND"));
    assertThat(run(0, "check DIR")).containsPattern("note: .*so these totals are not checked");
    Files.writeString(totals, "DECLARE n INT64;\n" + valid);
    Files.writeString(project.resolve("query.sql"), "SELECT 1;\nSELECT @since, @until");
    assertThat(run(1, "check DIR"))
        .contains(
            "totals.bigquery.sql:1: the query must be a single SELECT, but begins with DECLARE",
            "query.sql:2: the query must be a single SELECT, but has a second statement");
  }

  @Test
  void aTableWithoutASchemaFileFailsTheCheckOnlyIfItsNameSeemsMisspelled() throws IOException {
    initWithQuery();

    edit("orders/query.sql", "FROM shop.orders", "FROM shop.rates, shop.orders");
    assertThat(run(0, "check --strict DIR")).contains("note: ", "no shop.rates.schema.json");
    edit("orders/query.sql", "shop.rates, shop.orders", "shop.ordres");
    assertThat(run(1, "check DIR")).contains("Not found: Table shop.ordres. Correct the name");
  }

  @Test
  void testInputRowsThatProductionWouldNotReadGetAWarning() throws IOException {
    givenTest(
        """
        - name: Too early
          given: {shop.orders: [{id: A, type: created, amount: 1, happened_on: 2036-01-15, updated_at: 2026-05-31}]}
          expect: {ledger_orders: [{id: A}]}
        - name: Without a time
          given: {shop.orders: [{id: A, type: created, amount: 1, happened_on: 2036-01-15}], shop.rates: [{}]}
          expect: {ledger_orders: [{id: A}]}
        """);
    Path orders = project.resolve("topics/orders");
    Files.delete(orders.resolve("ledger/query.test.yaml"));
    Files.copy(orders.resolve("shop.orders.schema.json"), orders.resolve("shop.rates.schema.json"));
    edit("orders/topic.properties", "from=2026-01", "from=2026-06");
    edit("orders/query.sql", "The start date is the day of", "The start date differs from");

    assertThat(run(0, "test DIR").lines().filter(line -> line.startsWith("warning")))
        .satisfiesExactly(
            early -> assertThat(early).contains("given.test.yaml:1: ", "twinbox.produce.from"),
            other -> assertThat(other).contains("given.test.yaml:4: ", "does not read shop.rates"));
  }

  @Test
  void aNewProjectPassesItsTestsAndTheCheckCommandFindsMisspelledColumns() throws IOException {
    Files.writeString(project.resolve("README.md"), "A service");
    initWithQuery();
    run(0, "add stock-moves ledger --project DIR");
    assertThat(run(2, "init DIR")).contains("has topics already");
    assertThat(run(2, "add orders ledger --project DIR")).contains("exists already");
    assertThat(run(2, "add ../x --project DIR")).contains("cannot be a name");
    assertThat(project.resolve("README.md")).hasContent("A service");
    Files.writeString(
        project.resolve("topics/orders/ledger/given.test.yaml"),
        """
        - name: The query is that of the topic above
          given: {shop.orders: [{id: A, type: created, amount: 1.50, happened_on: 2036-01-15}]}
          expect: {ledger_orders: [{id: A, amount: 1.50}]}
        """);

    assertThat(run(0, "test DIR")).doesNotContain("warning").endsWith("\n6 passed\n");

    edit("orders/query.sql", "event.type AS", "event.typ AS");
    edit("stock-moves/ledger/store.sql", "(id,", "(di,");
    assertThat(run(1, "check DIR").lines())
        .satisfiesExactly(
            query -> assertThat(query).startsWith("orders/query.sql:8:").contains("typ"),
            note ->
                assertThat(note).startsWith("note: orders/ledger: the handler runs concurrently"),
            ledger -> assertThat(ledger).isEqualTo("orders/ledger: no mistakes found"),
            topic -> assertThat(topic).isEqualTo("stock-moves: no mistakes found"),
            sql -> assertThat(sql).startsWith("stock-moves/ledger/store.sql:2: column \"di\""));

    edit("orders/query.sql", "event.typ AS", "event.type AS");
    edit("orders/shop.orders.csv", "B-2,", ",");
    Files.move(project.resolve("topics/orders/ledger"), project.resolve("elsewhere"));
    edit("../deploy/kustomization.yaml", "  - ../topics/orders/ledger\n", "");
    assertThat(run(1, "check DIR/topics/orders"))
        .startsWith("orders/shop.orders.csv:3: id is required");
  }
}

package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

/** Tests deploying one project to both staging and production. */
@Tag("slow")
class EnvironmentsTest {

  private static final TwinboxDev DEV = new TwinboxDev();
  private final String start =
      "twinbox.produce.from=%sT00:00:00Z\n".formatted(LocalDate.now(ZoneOffset.UTC));
  private static final String LEDGER = "topics/orders/ledger/";

  @TempDir private Path project;

  @BeforeEach
  void createProduction() throws IOException {
    run(0, "init DIR --query");
    edit("deploy/environment.properties", "my-project", "acme-live");
    edit("deploy/main.tf", "[\"shop\"]", "[\"data-live.shop_live\"]");
    append("deploy/main.tf", backend("live"));
    edit("topics/orders/query.sql", "FROM shop.", "FROM {{source.dataset}}.");
    append("topics/orders/topic.properties", "source.dataset=shop\n" + start);
    append(LEDGER + "topic.properties", "provider.url=${PAY_URL:https://provider.invalid}\n");
  }

  private void addStaging() throws IOException {
    run(0, "add-environment staging --project DIR");
    append(
        "deploy/settings.properties",
        "PAY_URL=https://pay-live.example.com\nSOURCE_DATASET=data-live.shop_live\n");
    edit("deploy-staging/settings.properties", "_URL=", "_URL=https://pay-staging.example.com");
    edit("deploy-staging/settings.properties", "_DATASET=", "_DATASET=shop_staging");
    edit("deploy-staging/main.tf", "my-staging-project.shop_live", "shop_staging");
    append("deploy-staging/main.tf", backend("staging"));
  }

  @Test
  void nothingOfOneEnvironmentAppearsInTheOther() throws IOException {
    addStaging();
    run(0, "add stock purchasing --project DIR");
    run(0, "update DIR");
    String components = "components:\n  - ../../%sdeploy/twinbox/k8s/components/%s\n";
    edit(LEDGER + "kustomization.yaml", "components:\n", components.formatted("../", "reconcile"));
    edit(
        LEDGER + "kustomization.yaml",
        "components:\n",
        components.formatted("../", "scale-consume"));
    edit(
        "topics/orders/kustomization.yaml",
        "components:\n",
        components.formatted("", "scale-dispatch"));

    Rendered production = Rendered.from(project.resolve("deploy"));
    Rendered staging = Rendered.from(project.resolve("deploy-staging"));

    assertThat(production.toString()).contains("@acme-live.iam").doesNotContain("staging");
    assertThat(staging.toString())
        .contains("projects/my-staging-project/", "pkg.dev/my-staging-project/")
        .doesNotContain("-live", "_live", "\"namespace\":\"twinbox\"");
    assertThat(staging.pods().keySet())
        .isEqualTo(production.pods().keySet())
        .contains("orders-produce", "orders-ledger-reconcile", "stock-purchasing-consume");
    assertThat(staging.pods().values())
        .allSatisfy(pod ->
            assertThat(staging.environment(pod))
                .containsEntry("PAY_URL", "https://pay-staging.example.com")
                .containsEntry("SOURCE_DATASET", "shop_staging"));

    edit("deploy-staging/main.tf", backend("staging"), "");
    Plan plan = Plan.of(project.resolve("deploy-staging"));
    assertThat(plan.plan().toString())
        .contains("shop_staging", "[twinbox-staging/stock-purchasing-consume]")
        .doesNotContain("-live", "_live", "[twinbox/");
  }

  @Test
  void addingAnEnvironmentChangesNoneOfProductionsManifests() throws IOException {
    Rendered before = Rendered.from(project.resolve("deploy"));

    run(0, "add-environment staging --project DIR");

    assertThat(Rendered.from(project.resolve("deploy"))).isEqualTo(before);
  }

  @Test
  void theCheckAndTestCommandsSupportAProjectWithTwoEnvironments() throws IOException {
    addStaging();
    run(0, "add stock purchasing --query --project DIR");
    append("topics/stock/topic.properties", start);

    run(0, "check --strict DIR");
    run(0, "test --strict DIR/topics/orders");

    edit("deploy-staging/settings.properties", "\nPAY_URL", "\n#");
    assertThat(run(1, "check DIR")).contains("deploy-staging does not set PAY_URL");
    edit("topics/orders/query.sql", "AS event\n", "AS event, UNNEST(nothing)\n");
    assertThat(run(1, "check DIR/topics/orders")).contains("query.sql:10:49: Unrecognized name");
    edit("topics/orders/topic.properties", "source.dataset", "#");
    assertThat(run(1, "check DIR/topics/orders"))
        .contains("comes from a variable that is not set here")
        .doesNotContain("missing");
  }

  @Test
  void aNewEnvironmentStartsWithEmptyUrlAndDatasetVariables() throws IOException {
    edit("deploy/kustomization.yaml", "merge,", "merge, literals: [MAIL_URL=https://live],");

    run(0, "add-environment staging --project DIR");

    assertThat(project.resolve("deploy-staging/settings.properties"))
        .content()
        .endsWith("start.\nMAIL_URL=\nPAY_URL=\nSOURCE_DATASET=\n");
    assertThat(project.resolve("deploy-staging/main.tf"))
        .content()
        .doesNotContain("backend", "-live");
    assertThat(findings())
        .contains(
            "deploy-staging/settings.properties:4: PAY_URL is empty in deploy-staging",
            "MAIL_URL is empty",
            "deploy does not set SOURCE_DATASET");
    assertThat(run(2, "add-environment staging --project DIR")).contains("exists already");
    assertThat(run(2, "add-environment ../x --project DIR")).contains("cannot be a name");
  }

  @Test
  void aStagingOverlayThatInheritsProductionsGoogleAccountsIsReported() throws IOException {
    assertThat(findings()).isEmpty();
    Files.createDirectories(project.resolve("overlays/staging"));
    append("overlays/staging/kustomization.yaml", "resources: [../../deploy]\n");
    assertThat(findings()).isEmpty();

    append(
        "overlays/staging/kustomization.yaml",
        "configMapGenerator:\n  - {name: environment, behavior: merge, envs: [staging.env]}\n");
    append("overlays/staging/staging.env", "GOOGLE_CLOUD_PROJECT=acme-staging\n");

    assertThat(findings())
        .contains("overlays/staging/kustomization.yaml:1: This overlay keeps the Google accounts");
  }

  @Test
  void resourcesThatTwoEnvironmentsShareAreReported() throws IOException {
    addStaging();
    assertThat(findings()).isEmpty();

    append("deploy-staging/terraform.tfvars", "region = \"x\"\nproject = \"acme-live\"\n");
    edit("deploy-staging/main.tf", backend("staging"), backend("live/"));
    edit("deploy-staging/main.tf", "shop_staging", "data-live.shop_live");
    edit("deploy-staging/settings.properties", "pay-staging", "pay-live");
    assertThat(findings())
        .contains(
            "terraform.tfvars:2: deploy-staging uses acme-live, the Google project of deploy",
            "deploy-staging has the same Terraform state as deploy",
            "share \"data-live.shop_live\"",
            "share PAY_URL");

    edit("deploy-staging/terraform.tfvars", "project =", "# Shared on purpose\nproject =");
    assertThat(findings()).doesNotContain("uses acme-live");

    edit("deploy-staging/environment.properties", "my-staging-project", "acme-live");
    assertThat(findings())
        .contains("the same GOOGLE_CLOUD_PROJECT", "the same CLOUD_SQL_INSTANCE")
        .doesNotContain("SPRING_DATASOURCE_URL");
  }

  @Test
  void hardCodedUrlsAndDatasetsAreReported() throws IOException {
    addStaging();
    append(LEDGER + "call.camel.yaml", "- to: https://pay.example.com/charges\n");
    append(LEDGER + "all.totals.bigquery.sql", "SELECT 1\nFROM `data-live.shop.orders`");
    append(
        "deploy-staging/produce-job.yaml",
        "apiVersion: run.googleapis.com/v1\nmetadata: {name: orders-produce}\n");

    assertThat(findings())
        .contains(
            "call.camel.yaml:1: Every environment calls this address",
            "all.totals.bigquery.sql:2: Every environment reads data-live.shop.orders",
            "produce-job.yaml:1: This job does not set SOURCE_DATASET");
  }

  @Test
  void anEnvironmentVariableThatOverridesTheUrlOfSeveralConsumersIsReported() throws IOException {
    run(0, "add orders mail --project DIR");
    append("topics/orders/mail/topic.properties", "provider.url=https://provider.invalid\n");
    assertThat(findings()).isEmpty();

    edit("deploy/kustomization.yaml", "merge,", "merge, literals: [PROVIDER_URL=https://pay],");
    assertThat(run(1, "check DIR"))
        .contains(
            "PROVIDER_URL in deploy replaces this value",
            "provider.url=${ORDERS_LEDGER_PROVIDER_URL:",
            "provider.url=${ORDERS_MAIL_PROVIDER_URL:");
  }

  @Test
  void aNewEnvironmentUsesTheImageRegistryLocationOfItsCluster() throws IOException {
    Files.writeString(
        project.resolve("deploy/cluster.tf"),
        """
        module "cluster" {
          source            = "./twinbox/deploy/terraform/cluster"
          registry_location = "us"
        }
        """);
    edit("deploy/kustomization.yaml", "europe-docker", "us-docker");

    run(0, "add-environment staging --project DIR");

    assertThat(project.resolve("deploy-staging/cluster.tf"))
        .content()
        .contains("registry_location = \"us\"");
    assertThat(project.resolve("deploy-staging/kustomization.yaml"))
        .content()
        .contains("newName: us-docker.pkg.dev/PROJECT/");
  }

  @Test
  void theCheckCommandSuggestsOneEnvironmentVariableForEachConsumersProviderUrl()
      throws IOException {
    run(0, "add orders mail --project DIR");
    append("topics/orders/mail/topic.properties", "provider.url=https://provider.invalid\n");
    run(0, "add-environment staging --project DIR");

    assertThat(findings())
        .contains("ORDERS_MAIL_PROVIDER_URL")
        .doesNotContain("does not set PROVIDER_URL", "PROVIDER_URL is empty");
  }

  @Test
  void aConsumerMissingFromOneEnvironmentsKustomizationIsReported() throws IOException {
    addStaging();
    edit(
        "deploy-staging/kustomization.yaml",
        "- ../topics/orders/ledger",
        "# - ../topics/orders/ledger");
    assertThat(findings()).isEmpty();

    edit("deploy-staging/kustomization.yaml", "# - ../topics/orders/ledger", "");

    assertThat(findings())
        .contains("deploy deploys ../topics/orders/ledger, but deploy-staging does not");
  }

  private static String backend(String prefix) {
    return "terraform {\n  backend \"gcs\" {\n    bucket = \"state\"\n    prefix = \"%s\"\n  }\n}\n"
        .formatted(prefix);
  }

  private String findings() {
    List<String> findings = new ArrayList<>();
    DEV.checkEnvironments(
            List.of(project), w -> findings.add(w.toString()), n -> findings.add(n.toString()))
        .forEach(mistake -> findings.add(mistake.toString()));
    return String.join("\n", findings);
  }

  private String run(int exitCode, String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int actual =
        Commands.line(new MockEnvironment(), TwinboxApplication::run, DEV)
            .setOut(out)
            .setErr(out)
            .execute(command.replace("DIR", project.toString()).split(" "));
    assertThat(actual).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }

  private void edit(String name, String before, String after) throws IOException {
    String text = Files.readString(project.resolve(name));
    assertThat(text).contains(before);
    Files.writeString(project.resolve(name), text.replace(before, after));
  }

  private void append(String name, String text) throws IOException {
    Files.writeString(
        project.resolve(name), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}

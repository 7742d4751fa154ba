package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.dev.TwinboxDev;
import io.twinbox.errors.Finding;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.project.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code check} reports when a consumer's nightly reconcile job is partly set up. */
class ReconcileOptInTest {

  private Path deploy;
  private Path billing;

  @BeforeEach
  void copyTheShop(@TempDir Path folder) throws IOException {
    deploy = ShopCopy.in(folder);
    billing = deploy.resolveSibling("topics/orders/billing");
  }

  @Test
  void theCheckCommandWarnsIfTheReconcileJobLacksPermissionsOrAServiceAccount() throws IOException {
    Files.writeString(billing.resolve("business-grants.sql"), "");
    ShopCopy.edit(deploy.resolve("main.tf"), "reconcile = true", "reconcile = false");
    assertThat(check())
        .containsExactly(
            "The nightly reconcile has no permission to read the consumer's tables",
            "This file seems to lack reconcile = true for orders-billing");

    ShopCopy.edit(deploy.resolve("main.tf"), "reconcile = false", "reconcile = true");
    ShopCopy.addReconcileDatasets(deploy);
    Files.writeString(billing.resolve("paid.totals.bigquery.sql"), "WHERE paid_at >= @since");
    Files.createFile(billing.resolve("paid.totals.postgres.sql"));
    Files.writeString(
        billing.resolve("business-grants.sql"),
        "GRANT SELECT ON payment TO twinbox_maintain, twinbox_reconcile;",
        StandardOpenOption.APPEND);
    assertThat(check()).isEmpty();
    assertThat(MisnamedFiles.in(billing)).as("Totals are no misnamed query.sql").isEmpty();
  }

  @Test
  void theCheckCommandAcceptsAReconcileJobThatComparesNoAmounts() throws IOException {
    Files.delete(billing.resolve("charges.totals.expected.sql"));
    Files.delete(billing.resolve("charges.totals.postgres.sql"));
    Files.writeString(billing.resolve("business-grants.sql"), "");
    assertThat(check()).isEmpty();
  }

  @Test
  void datasetsAreRequiredOnlyIfATotalsQueryReadsBigQuery() throws IOException {
    assertThat(check()).isEmpty();

    Files.createFile(billing.resolve("paid.totals.bigquery.sql"));
    assertThat(check()).singleElement().asString().contains("lack reconcile_datasets");
  }

  @Test
  void terraformAndTopicPropertiesMustAgreeOnTheSubscriptionRetention() throws IOException {
    ShopCopy.edit(
        deploy.resolve("main.tf"),
        "orders-billing   = {",
        "orders-billing = { /* retention_days = 7 */ region = \"${var.region}\", retention_days = 31,");
    assertThat(check()).singleElement().asString().contains("is 7d", "for 31 days");

    Files.writeString(
        billing.resolve("topic.properties"),
        "twinbox.subscription.retention=31d\n",
        StandardOpenOption.APPEND);
    assertThat(check()).isEmpty();
  }

  @Test
  void theCheckCommandWarnsIfReconcilingIsConfiguredButNoJobRunsIt() throws IOException {
    ShopCopy.edit(billing.resolve("kustomization.yaml"), "components/reconcile", "components/keda");
    assertThat(check()).contains("This consumer has totals, but no job compares them");

    Files.writeString(
        billing.resolve("topic.properties"),
        "twinbox.reconcile.scheduled=true\n",
        StandardOpenOption.APPEND);

    assertThat(check()).singleElement().asString().startsWith("No job here runs reconcile");
  }

  @Test
  void aMissingSubscriptionNameIsNotBlamedOnTerraform() throws IOException {
    ShopCopy.edit(billing.resolve("topic.properties"), "subscription.name=", "# ");

    assertThat(check()).isEmpty();
  }

  private List<String> check() {
    List<Finding> findings = new ArrayList<>();
    findings.addAll(
        new TwinboxDev().checkDeployment(Project.in(List.of(billing)), billing, findings::add));
    return findings.stream().map(Finding::problem).toList();
  }
}

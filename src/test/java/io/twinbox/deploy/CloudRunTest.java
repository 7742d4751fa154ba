package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.FileSystemUtils;

@Tag("slow")
class CloudRunTest {

  private static final TwinboxDev DEV = new TwinboxDev();

  @TempDir private Path project;

  @Test
  void commandsNeitherWriteNorRequireKubernetesManifestsInACloudRunProject() {
    String output =
        run(0, "init DIR --cloud-run --google-project=shop-1")
            + run(0, "add-environment staging --project=DIR")
            + run(0, "add stock purchasing-and-more --query --project=DIR")
            + run(0, "update DIR");

    assertThat(output).contains("set TWINBOX in ").doesNotContain("kustomization", "\nIn ");
    assertThat(project.resolve("README.md")).content().contains("docs/cloud-run.md");
    assertThat(findings()).isEmpty();
  }

  @Test
  void addingKubernetesToACloudRunProjectRemovesNoTerraformResource() throws IOException {
    run(0, "init DIR --cloud-run --query");
    ShopCopy.edit(project.resolve("deploy/cloud-run.tf"), "null", "\"1\"");
    ShopCopy.edit(project.resolve("deploy/cloud-run.tf"), "emails = []", "emails = [\"a@b.c\"]");
    Plan before = Plan.of(project.resolve("deploy"));
    assertThat(before.resources("google_service_account", "account_id")).hasSize(1);
    assertThat(before.resources("google_cloud_run_v2_service", "name")).hasSize(1);

    assertThat(run(0, "init DIR --kubernetes --new-cluster")).doesNotContain("\nIn ");

    assertThat(addresses(Plan.of(project.resolve("deploy")))).containsAll(addresses(before));
    assertThat(Rendered.from(project.resolve("deploy")).pods())
        .hasSize(7)
        .containsKeys(
            "orders-migrate", "orders-produce", "orders-reconcile", "orders-ledger-consume");
    assertThat(findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "init DIR --query",
        "init DIR --topic=stock; add orders --query --project=DIR",
        "init DIR; add orders --query --project=DIR",
        "init DIR --cloud-run --query; init DIR --kubernetes"
      })
  void eachQueryInKubernetesHasANightlyReconcile(String commands) throws IOException {
    for (String command : commands.split("; ", -1)) {
      run(0, command);
    }

    assertThat(Rendered.from(project.resolve("deploy")).pods().keySet())
        .filteredOn(name -> name.endsWith("-reconcile"))
        .containsExactly("orders-reconcile");
    assertThat(findings()).isEmpty();
    assertThat(
            Plan.of(project.resolve("deploy"))
                .resources("google_bigquery_dataset_access", "dataset_id", "user_by_email"))
        .contains("shop orders-recon@my-project.iam.gserviceaccount.com");
  }

  @Test
  void addingCloudRunToAProjectLeavesItsKubernetesManifestsUnchanged() throws IOException {
    run(0, "init DIR");
    Rendered before = Rendered.from(project.resolve("deploy"));

    run(0, "init DIR --cloud-run");

    assertThat(Rendered.from(project.resolve("deploy"))).isEqualTo(before);
    assertThat(run(2, "init DIR --cloud-run")).contains("has this deployment already");
    ShopCopy.edit(project.resolve("deploy/kustomization.yaml"), "- ../topics/orders/ledger", "");
    assertThat(findings()).isEmpty();
  }

  @Test
  void aGeneratedCloudRunDeploymentLacksOnlyTheNamesOfItsBigQueryDatasets() throws IOException {
    FileSystemUtils.copyRecursively(Path.of("examples/billing"), project);

    run(0, "init DIR --cloud-run");

    assertThat(findings())
        .map(Object::toString)
        .satisfiesExactly(
            query -> assertThat(query).contains("the datasets that the query of invoices reads"),
            totals -> assertThat(totals).contains("reconcile_datasets for invoices-ledger"));
  }

  private static List<JsonNode> addresses(Plan plan) {
    return plan.plan().get("resource_changes").valueStream().map(r -> r.get("address")).toList();
  }

  private List<Object> findings() {
    List<Object> findings = new ArrayList<>();
    List<Path> folders = Folders.in(List.of(project));
    folders.forEach(folder ->
        findings.addAll(DEV.checkDeployment(Project.in(List.of(folder)), folder, findings::add)));
    DEV.checkEnvironments(folders, findings::add, findings::add);
    return findings;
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
}

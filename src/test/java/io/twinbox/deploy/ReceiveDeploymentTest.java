package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.errors.Finding;
import io.twinbox.project.Project;
import io.twinbox.serve.Connections;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

/** Tests the deployment files of a project whose topic payments receives webhooks. */
@Tag("slow")
class ReceiveDeploymentTest {

  static final String PAYMENTS =
      """
      topic.name=payments
      twinbox.receive.signature=stripe
      twinbox.receive.source=stripe
      twinbox.receive.key=payload.id
      """;

  @TempDir private Path project;
  private Path payments;

  @BeforeEach
  void createProject() throws IOException {
    run("init DIR --no-deploy");
    payments = Files.createDirectory(project.resolve("topics/payments"));
    Files.writeString(payments.resolve("topic.properties"), PAYMENTS);
  }

  @Test
  void aServiceLeadsOnlyToTheWebhookPortOfTheTopicsOwnPods() throws IOException {
    run("init DIR --kubernetes");
    run("add-environment staging --project=DIR");

    Rendered staging = Rendered.from(project.resolve("deploy-staging"));

    JsonNode service = staging.get("Service", "payments-receive").get("spec");
    JsonNode template = staging.get("Deployment", "payments-receive").at("/spec/template");
    assertThat(service.get("selector")).isEqualTo(template.at("/metadata/labels"));
    assertThat(service.findValuesAsText("targetPort")).containsExactly("webhooks");
    JsonNode container = template.at("/spec/containers/0");
    assertThat(container.get("ports").toString()).contains("8081,\"name\":\"webhooks\"");
    assertThat(container.at("/envFrom/2/secretRef/name").asText()).isEqualTo("payments-receive");
    assertThat(staging.environment(template.get("spec")))
        .containsEntry("TWINBOX_ROUTES", "receive")
        .containsEntry("SERVICE_ACCOUNT", "payments-receive");
    assertThat(check()).isEmpty();
  }

  @Test
  void thePodsAreScrapedOnlyIfTheFolderIsMonitored() throws IOException {
    run("init DIR --kubernetes");
    Rendered monitored = Rendered.from(project.resolve("deploy"));
    JsonNode own = monitored.get("PodMonitoring", "payments-receive-twinbox").get("spec");
    assertThat(own.get("selector"))
        .isEqualTo(monitored.get("Deployment", "payments-receive").at("/spec/selector"));
    assertThat(own.get("endpoints"))
        .isEqualTo(monitored.get("PodMonitoring", "payments-twinbox").at("/spec/endpoints"));

    ShopCopy.edit(payments.resolve("kustomization.yaml"), "components:\n", "#");

    assertThat(Rendered.from(project.resolve("deploy")).ofKind("PodMonitoring"))
        .noneMatch(monitor -> monitor.toString().contains("payments"));
  }

  @Test
  void aNewEnvironmentOnCloudRunHasThePublicService() throws IOException {
    run("init DIR --cloud-run");
    run("add-environment staging --project=DIR");
    Path staging = project.resolve("deploy-staging");
    Path service = staging.resolve("cloud-run.tf");
    ShopCopy.edit(staging.resolve("environment.properties"), "my-staging-project", "my-project");
    ShopCopy.edit(service, "null", "\"1\"");
    ShopCopy.edit(service, "emails = []", "emails = [\"a@b.c\"]");
    ShopCopy.edit(
        service, "{}", "{ PAYMENTS_TWINBOX_RECEIVE_SECRET = { secret = \"a\", version = 1 } }");

    assertThat(Plan.of(staging).resources("google_cloud_run_v2_service", "name"))
        .containsExactly("twinbox", "twinbox-receive");
    List<String> others = List.of("produce", "dispatch", "consume", "maintain", "reconcile");
    assertThat(Connections.needed(project, others)).as("The module allows 3").isEqualTo(3);
    assertThat(check()).isEmpty();
  }

  @Test
  void checkReportsWebhooksThatNoPodReceives() throws IOException {
    run("init DIR --kubernetes");
    ShopCopy.edit(project.resolve("deploy/main.tf"), "receive  = true", "");
    assertThat(check()).containsExactly("This file seems to lack receive = true for payments");

    ShopCopy.edit(payments.resolve("kustomization.yaml"), "processes/receive", "processes/other");
    assertThat(check()).containsExactly("No process here runs receive");
  }

  @Test
  void checkReportsWebhooksThatCloudRunDoesNotReceive() throws IOException {
    run("init DIR --cloud-run");
    ShopCopy.edit(project.resolve("deploy/main.tf"), "receive  = true", "");
    ShopCopy.edit(project.resolve("deploy/cloud-run.tf"), "  webhooks ", "# webhooks ");

    assertThat(check())
        .containsExactlyInAnyOrder(
            "This file seems to lack receive = true for payments",
            "This file seems to lack webhooks = module.twinbox.cloud_run_webhooks");
  }

  @Test
  void checkReportsAReceiverForATopicWithoutWebhooks() throws IOException {
    run("init DIR --kubernetes");
    Files.writeString(payments.resolve("topic.properties"), "topic.name=payments\n");

    assertThat(check())
        .containsExactlyInAnyOrder(
            "This file has processes/receive, but %s receives no webhooks".formatted(payments),
            "This file has receive = true, but %s receives no webhooks".formatted(payments));
  }

  private List<String> check() {
    List<Finding> findings = new ArrayList<>();
    findings.addAll(
        new TwinboxDev().checkDeployment(Project.in(List.of(payments)), payments, findings::add));
    return findings.stream().map(Finding::problem).toList();
  }

  private void run(String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int exitCode =
        Commands.line(new MockEnvironment(), TwinboxApplication::run, new TwinboxDev())
            .setOut(out)
            .setErr(out)
            .execute(command.replace("DIR", project.toString()).split(" "));
    assertThat(exitCode).as("%s", text).isZero();
  }
}

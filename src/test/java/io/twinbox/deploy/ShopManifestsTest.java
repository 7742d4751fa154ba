package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.PropertyPlaceholderHelper;

/** Tests the kustomize overlays and the Terraform configuration of examples/shop. */
@Tag("slow")
class ShopManifestsTest {

  private static Rendered shop;

  @BeforeAll
  static void render() throws IOException {
    shop = Rendered.from(Path.of("examples/shop/deploy"));
  }

  @Test
  void eachConsumerHasItsOwnWorkloadsAndFiles() {
    assertThat(String.join(" ", shop.pods().keySet()))
        .isEqualTo(
            """
            orders-billing-consume orders-billing-maintain orders-dispatch orders-maintain \
            orders-warehouse-consume orders-warehouse-maintain payments-dispatch \
            payments-ledger-consume payments-ledger-maintain payments-maintain payments-receive \
            stock-dispatch stock-maintain \
            stock-purchasing-consume stock-purchasing-maintain orders-billing-reconcile orders-migrate\
            """);
    assertThat(shop.ofKind("Deployment|PodMonitoring"))
        .extracting(m -> m.get("kind") + " " + m.at("/spec/selector"))
        .doesNotHaveDuplicates();
    JsonNode billing = shop.pods().get("orders-billing-consume");
    assertThat(shop.files(billing)).containsKey("call.camel.yaml").doesNotContainKey("reserve.sql");
    assertThat(billing.at("/containers/0/envFrom").toString()).contains("orders-billing-consume");
    assertThat(shop.toString()).doesNotContainPattern("NAME-|(?<!_)PROJECT|TOPIC|SUBSCRIPTION");
  }

  @Test
  void theShopAndANewProjectHaveTheSameSmallCpuRequests() throws IOException {
    assertThat(shop.ofKind("Deployment"))
        .extracting(
            pods -> pods.at("/spec/template/spec/containers/0/resources/requests/cpu").asText())
        .containsOnly("70m");
    String overlay = Files.readString(Path.of("examples/shop/deploy/kustomization.yaml"));
    assertThat(Path.of("src/dev/resources/io/twinbox/dev/templates/project.kustomization.yaml"))
        .content()
        .contains(overlay.substring(overlay.indexOf("patches:")));
  }

  @Test
  void kedaScalesOnTheTopicAndSubscriptionFromTopicProperties() {
    assertThat(shop.get("ScaledObject", "orders-dispatch").toString())
        .contains("topic_name = 'orders'");
    assertThat(shop.get("ScaledObject", "orders-warehouse-consume").toString())
        .contains("subscription_id=\\\"orders-warehouse\\\"");
    assertThat(shop.ofKind("ScaledObject"))
        .allSatisfy(scaled -> {
          JsonNode target = shop.get("Deployment", scaled.at("/spec/scaleTargetRef/name").asText());
          assertThat(target.get("spec").has("replicas")).isFalse();
          shop.get(
              "TriggerAuthentication",
              scaled.at("/spec/triggers/0/authenticationRef/name").asText());
        });
  }

  @Test
  void theKustomizeTransformerForStoppingConsumersScalesThemAllToZero(@TempDir Path folder)
      throws IOException {
    assertThat(stoppedBy(folder, "consume"))
        .containsExactly(
            "Deployment orders-billing-consume",
            "Deployment orders-warehouse-consume",
            "Deployment payments-ledger-consume",
            "Deployment stock-purchasing-consume",
            "ScaledObject orders-warehouse-consume");
  }

  @Test
  void stoppingConsumersAndPublishersLeavesOnlyReceiveMaintenanceAndReconcileWorkloadsRunning(
      @TempDir Path folder) throws IOException {
    assertThat(stoppedBy(folder, "consume", "dispatch"))
        .containsExactlyInAnyOrderElementsOf(
            shop.ofKind("Deployment|ScaledObject|CronJob")
                .map(ShopManifestsTest::kindAndName)
                .filter(name -> !name.matches(".*-(receive|maintain|reconcile)"))
                .toList());
  }

  private static List<String> stoppedBy(Path folder, String... stops) throws IOException {
    Path overlay = ShopCopy.in(folder);
    Path file = overlay.resolve("kustomization.yaml");
    for (String stop : stops) {
      String line = "  - ../../../k8s/stop/" + stop + "\n";
      Files.writeString(
          file, Files.readString(file).replace("transformers:\n", "transformers:\n" + line));
    }
    return Rendered.from(overlay)
        .ofKind("Deployment|ScaledObject|CronJob")
        .filter(m ->
            m.toString().matches(".*(\"replicas\":0|paused-replicas\":\"0|\"suspend\":true).*"))
        .map(ShopManifestsTest::kindAndName)
        .toList();
  }

  private static String kindAndName(JsonNode manifest) {
    return manifest.get("kind").asText() + " " + manifest.at("/metadata/name").asText();
  }

  @Test
  void terraformCreatesExactlyTheResourcesAndPermissionsThatThePodsNeed(@TempDir Path folder)
      throws IOException {
    Path deploy = ShopCopy.in(folder);
    ShopCopy.addReconcileDatasets(deploy);
    Plan plan = Plan.of(deploy);
    Rendered shop = Rendered.from(deploy);
    assertThat(deploy.resolve("environment.properties")).hasContent(plan.output("environment"));

    List<String> accounts = new ArrayList<>();
    List<String> identities = new ArrayList<>();
    List<String> users = new ArrayList<>();
    List<String> grants = new ArrayList<>();
    List<String> subscriptions = new ArrayList<>();
    List<String> rights = new ArrayList<>();
    for (JsonNode pod : shop.pods().values()) {
      String name = pod.get("serviceAccountName").asText();
      JsonNode account = shop.get("ServiceAccount", name).get("metadata");
      String email = account.get("annotations").get("iam.gke.io/gcp-service-account").asText();
      accounts.add(email.replace("@my-project.iam.gserviceaccount.com", " my-project"));
      identities.add(
          "projects/my-project/serviceAccounts/%s roles/iam.workloadIdentityUser serviceAccount:my-project.svc.id.goog[%s/%s]"
              .formatted(email, account.get("namespace").asText(), name));

      Map<String, String> variables = shop.environment(pod);
      String user =
          new PropertyPlaceholderHelper("${", "}")
              .replacePlaceholders(variables.get("SPRING_DATASOURCE_USERNAME"), variables::get);
      assertThat(email)
          .as("The proxy logs in with this name")
          .isEqualTo(user + ".gserviceaccount.com");
      users.add(user);
      String routes = variables.getOrDefault("TWINBOX_ROUTES", "");
      String role = routes.equals("recon") ? "twinbox_reconcile" : "twinbox_" + routes;
      grants.add(
          "GRANT %s TO \"%s\";".formatted(routes.isEmpty() ? "ALL ON SCHEMA public" : role, user));

      Properties settings = new Properties();
      settings.load(new StringReader(shop.files(pod).get("topic.properties")));
      String topic = settings.getProperty("topic.name");
      String subscription = settings.getProperty("subscription.name");
      String member = " serviceAccount:" + email;
      rights.add("my-project roles/cloudsql.client" + member);
      rights.add("my-project roles/cloudsql.instanceUser" + member);
      if (routes.equals("dispatch")) {
        rights.add(topic + " roles/pubsub.publisher" + member);
        rights.add(topic + " roles/pubsub.viewer" + member);
      } else if (routes.equals("consume")) {
        rights.add(subscription + " roles/pubsub.subscriber" + member);
        subscriptions.add(subscription + " " + topic);
      } else if (routes.equals("recon") || variables.containsKey("TWINBOX_RECONCILE_SCHEDULED")) {
        rights.add("my-project roles/bigquery.jobUser" + member);
      }
    }

    assertThat(plan.resources("google_service_account", "account_id", "project"))
        .containsExactlyInAnyOrderElementsOf(accounts);
    assertThat(
            plan.resources(
                "google_service_account_iam_member", "service_account_id", "role", "member"))
        .containsExactlyInAnyOrderElementsOf(identities);
    assertThat(plan.resources("google_sql_user", "name"))
        .containsExactlyInAnyOrderElementsOf(users);
    assertThat(plan.output("grants").lines()).containsExactlyInAnyOrderElementsOf(grants);
    assertThat(plan.resources("google_pubsub_subscription", "name", "topic"))
        .filteredOn(subscription -> !subscription.endsWith("-dead"))
        .containsExactlyInAnyOrderElementsOf(subscriptions);
    assertThat(rightsOfAccounts(plan)).containsExactlyInAnyOrderElementsOf(rights);
  }

  private static List<String> rightsOfAccounts(Plan plan) {
    List<String> rights = new ArrayList<>();
    Map.of("project", "project", "pubsub_topic", "topic", "pubsub_subscription", "subscription")
        .forEach((type, target) ->
            rights.addAll(
                plan.resources("google_" + type + "_iam_member", target, "role", "member")));
    return rights.stream().filter(right -> right.contains("@my-project.iam")).toList();
  }
}

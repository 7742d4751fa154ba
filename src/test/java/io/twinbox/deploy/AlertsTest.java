package io.twinbox.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.yaml.snakeyaml.Yaml;

@Tag("slow")
class AlertsTest extends TwinboxTest {

  private static final Path RULES = Path.of("k8s/alerts/rules.yaml");
  private static final Path PLAIN_RULES = Path.of("k8s/alerts/prometheus.rules.yaml");
  private static final String REGENERATE =
      "mvn test -Dtest=AlertsTest -DexcludedGroups= -Dregenerate";
  private static final Path DASHBOARD = Path.of("k8s/dashboards/twinbox.json");
  private static final Pattern METRIC =
      Pattern.compile("\\b(twinbox|camel|hikaricp)_[a-z_]+(?=[{)\\[])");

  @BeforeAll
  static void regenerate() throws IOException {
    if (System.getProperty("regenerate") != null) {
      Files.writeString(PLAIN_RULES, plainRules());
    }
  }

  private static String plainRules() throws IOException {
    return """
    # Alerts for all topics, for rule_files in prometheus.yml (docs/runbook.md#alert-with-prometheus).
    # Generated from rules.yaml by: %s
    """
            .formatted(REGENERATE)
        + Files.readString(RULES).split("\nspec:\n", 2)[1].indent(-2);
  }

  @Test
  void thePlainFileHasTheRulesOfTheKubernetesResource() throws IOException {
    assertThat(PLAIN_RULES).as("Out of date. Run: " + REGENERATE).hasContent(plainRules());
  }

  @Test
  void prometheusLoadsThePlainRulesAndEachAlertFiresWhenItShould() throws Exception {
    assumeTrue(Programs.isInstalled("promtool"), "promtool is not installed");

    promtool("check", PLAIN_RULES);
    promtool("test", PLAIN_RULES.resolveSibling("rules.test.yaml"));
  }

  private static void promtool(String command, Path file) throws Exception {
    Process promtool =
        new ProcessBuilder("promtool", command, "rules", file.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
    assertThat(promtool.waitFor()).as(output).isZero();
  }

  @Test
  void eachAlertHasATestAndARunbookEntry() throws IOException {
    String tests = Files.readString(Path.of("k8s/alerts/rules.test.yaml"));
    String runbook = Files.readString(Path.of("docs/runbook.md"));
    assertThat(find(Pattern.compile("(?<=alert: )\\w+"), Files.readString(RULES)))
        .isNotEmpty()
        .allSatisfy(alert -> {
          assertThat(tests).contains("\"" + alert + "\"");
          assertThat(runbook).contains("### " + alert + "\n");
        });
  }

  @Test
  void eachAlertNamesItsSectionOfTheRunbook() throws IOException {
    Map<String, Map<String, List<Map<String, List<Map<String, Object>>>>>> resource =
        new Yaml().load(Files.readString(RULES));
    for (var group : resource.get("spec").get("groups")) {
      for (Map<String, Object> rule : group.get("rules")) {
        String alert = (String) rule.get("alert");
        assertThat(rule.get("annotations"))
            .as(alert)
            .asInstanceOf(InstanceOfAssertFactories.MAP)
            .containsKey("summary")
            .containsEntry("runbook", "docs/runbook.md#" + alert.toLowerCase(Locale.ROOT));
      }
    }
  }

  @Test
  void allMetricsOfTheAlertsAndTheDashboardExist() throws Exception {
    createTopicAndSubscription();
    jdbc.execute(
        """
        INSERT INTO produce_watermark (topic_name, source, watermark)
        VALUES ('orders', 'orders-source', now());
        INSERT INTO produce_run (topic_name, source, backfill, watermark, since, until, max_bytes_billed, finished_at)
        VALUES ('orders', 'orders-source', '', now(), now(), now(), 1, now());
        INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'by-hand', 'on-demand');
        INSERT INTO twinbox_receive_status (topic_name, source, secrets) VALUES ('orders', 'stripe', '{}');
        SELECT twinbox_pause('produce', 'orders', 'a test')
        """);
    ConfigurableApplicationContext twinbox =
        start(
            "dispatch,consume,maintain",
            "twinbox.reconcile.scheduled=true",
            "server.port=0",
            "server.address=127.0.0.1",
            "twinbox.operate.login-required=false",
            "twinbox.operate.sample-interval=1s");
    Set<String> needed = find(METRIC, Files.readString(RULES) + Files.readString(DASHBOARD));

    String backlogForKeda =
        find(
                Pattern.compile("SELECT .*"),
                Files.readString(Path.of("k8s/topics/invoices/kustomization.yaml")))
            .iterator()
            .next();
    assertThat(jdbc.queryForObject(backlogForKeda, Long.class)).isZero();

    eventually()
        .untilAsserted(
            () -> assertThat(find(METRIC, scrape(twinbox))).isNotEmpty().containsAll(needed));
  }

  private static Set<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
  }

  private static String scrape(ConfigurableApplicationContext twinbox)
      throws IOException, InterruptedException {
    String port = twinbox.getEnvironment().getProperty("local.server.port");
    URI address = URI.create("http://127.0.0.1:%s/actuator/prometheus".formatted(port));
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
        .body();
  }
}

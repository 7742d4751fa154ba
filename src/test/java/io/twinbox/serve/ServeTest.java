package io.twinbox.serve;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.local.FreePort;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code serve} in this JVM on the sample project, except its topic that needs BigQuery. */
@Tag("slow")
class ServeTest {

  private static final MBeanServer JMX = ManagementFactory.getPlatformMBeanServer();

  private final SampleServices services = new SampleServices(TwinboxTest.createDatabase());
  private final int port = FreePort.next();
  @TempDir private Path root;
  private SampleProject project;
  private ProjectService service;

  @BeforeEach
  void prepare() throws IOException {
    project = SampleProject.writeTo(root);
    service =
        new ProjectService(
            root,
            List.of("topics/invoices"),
            services.variables,
            Map.of(
                "server.port",
                "" + port,
                "twinbox.consume.max-attempts",
                "1",
                "logging.level.root",
                "WARN"));
  }

  @AfterEach
  void stop() {
    service.close();
    services.close();
  }

  private void start() {
    service.load(45);
    service.start((settings, pool) -> {});
  }

  private int status(String health) throws Exception {
    return SampleServices.get(port, "health/" + health, false).statusCode();
  }

  @Test
  void consumersInOneProcessShareAMetricsPortButNotTheirApiKeys() throws Exception {
    services.order(1, 1);
    start();
    eventually().until(() -> services.count("applied") == 3);

    assertThat(services.provider.requests())
        .extracting(request -> request.path() + " " + request.headers().get("authorization"))
        .containsExactlyInAnyOrder("/payments Bearer key-of-PAYMENTS", "/mail Bearer key-of-MAIL");
    assertThat(status("readiness")).isEqualTo(200);
    assertThat(SampleServices.get(port, "prometheus", false).statusCode()).isEqualTo(401);
    String metrics = SampleServices.get(port, "prometheus", true).body();
    assertThat(metrics)
        .containsOnlyOnce("# TYPE twinbox_pubsub_up ")
        .containsOnlyOnce("\njvm_threads_live_threads")
        .doesNotContain("logback_events")
        .containsPattern("twinbox_call_seconds_count\\{.*stock/mail.*topic=\"stock\"} 1");
    assertThat(metrics.lines().filter(line -> line.startsWith("twinbox_pubsub_up"))).hasSize(5);
  }

  @Test
  void eachTopicAndConsumerHasAnMBeanWithTheNumbersOfItsMetrics() throws Exception {
    for (String folder : List.of("orders", "orders/payments", "stock", "stock/mail")) {
      project.set(folder, "twinbox.operate.sample-interval=500ms");
    }
    project.write(
        "orders/payments/fx.metric.sql",
        "-- Sums by currency.\nSELECT 'orders' AS topic, * FROM (VALUES ('EUR', NULL, 10), (NULL, 'EUR', 20)) AS fx (bought, sold, owed)");
    services.jdbc.execute("ALTER TABLE applied ADD CHECK (consumer <> 'mail')");
    start();
    services.order(1, 2);
    eventually().until(() -> services.count("inbox_message WHERE state = 'dead'") == 2);
    services.jdbc.execute(
        """
        SELECT twinbox_pause('dispatch', 'stock', 'INC-7'), outbox_schedule('stock', 'later', event_key => 'later', due_at => now() + interval '1 day');
        INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', 'shop', to_timestamp(60))
        """);

    eventually()
        .untilAsserted(() -> {
          assertThat(numbers("Consumer,name=mail"))
              .containsEntry("inbox_dead_letters", 2.0)
              .containsEntry("pause_age_seconds.consume", 0.0)
              .doesNotContainKeys("throughput_published", "scheduled_events");
          assertThat(numbers("Consumer,name=payments"))
              .containsEntry("inbox_dead_letters", 0.0)
              .containsEntry("fx_owed.orders.EUR.", 10.0)
              .containsEntry("fx_owed.orders..EUR", 20.0)
              .containsKeys("throughput_applied", "reconcile_failed");
          assertThat(numbers("Topic,name=orders"))
              .containsEntry("outbox_events.dead", 0.0)
              .containsEntry("scheduled_events", 0.0)
              .containsEntry("produce_watermark_timestamp_seconds.shop", 60.0)
              .containsEntry("pause_age_seconds.dispatch", 0.0)
              .doesNotContainKeys("throughput_applied", "inbox_dead_letters");
          assertThat(numbers("Topic,name=stock"))
              .containsEntry("scheduled_events", 1.0)
              .hasEntrySatisfying(
                  "pause_age_seconds.dispatch", age -> assertThat(age).isPositive());
          assertThat(SampleServices.get(port, "prometheus", true).body())
              .containsPattern("twinbox_inbox_dead_letters\\{consumer=\"mail\".*stock/mail.* 2.0")
              .containsPattern("twinbox_scheduled_events\\{.*topic=\"stock\"} 1.0");
        });
    assertThat(names("io.twinbox:*"))
        .contains(
            "type=Operations,folder=topics/orders", "type=Operations,folder=topics/stock/mail")
        .doesNotContain("type=Operations", "type=Console")
        .noneMatch(name -> name.contains("identity="));
    assertThat(names("com.zaxxer.hikari:*"))
        .hasSize(5)
        .noneMatch(name -> name.contains("identity="));

    service.close();
    assertThat(names("io.twinbox:*")).isEmpty();
  }

  @Test
  void eachNumberHasOneSeriesUnderItsOwnTopic() throws Exception {
    for (String folder :
        List.of("orders", "orders/payments", "orders/warehouse", "stock", "stock/mail")) {
      project.set(folder, "twinbox.operate.sample-interval=500ms");
    }
    services.jdbc.execute("ALTER TABLE applied ADD CHECK (consumer <> 'mail')");
    start();
    services.order(1, 10);
    eventually().until(() -> services.count("inbox_message WHERE state = 'dead'") == 10);
    // This service has no folder for the topic invoices or its consumer ledger.
    services.jdbc.execute(
        """
        INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'invoices');
        INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('stock', 'shop', now());
        SELECT outbox_put('invoices', '{}');
        SELECT twinbox_pause('consume', 'mail', 'INC-7'), twinbox_pause('dispatch', 'stock', 'INC-7')
        """);

    eventually()
        .untilAsserted(() -> {
          String metrics = SampleServices.get(port, "prometheus", true).body();
          assertThat(series(metrics, "inbox_dead_letters"))
              .containsExactlyInAnyOrder(
                  "mail stock/mail stock 10.0",
                  "payments orders/payments orders 0.0",
                  "warehouse orders/warehouse orders 0.0");
          assertThat(series(metrics, "parts_not_running"))
              .contains("orders ledger consume invoices 1.0", "stock stock/shop produce stock 0.0");
          assertThat(series(metrics, "outbox_events")).contains("orders due invoices 1.0");
          assertThat(series(metrics, "pause_age_seconds"))
              .map(series -> series.replaceAll(" \\S+$", ""))
              .containsExactlyInAnyOrder(
                  "stock/mail mail consume stock", "stock stock dispatch stock");
          for (String ofDatabase : List.of("hold_age_seconds", "server_timeline")) {
            assertThat(series(metrics, ofDatabase)).hasSize(1);
          }
          // These describe the work of one folder.
          String ofFolder = "twinbox_(metrics_up|pubsub_up|call|event_age).*";
          assertThat(metrics.lines())
              .filteredOn(line -> line.startsWith("twinbox_") && !line.matches(ofFolder))
              .map(line -> line.replaceAll("folder=\"[^\"]*\"| \\S+$", ""))
              .doesNotHaveDuplicates();
        });
  }

  /** Returns each series as the values of its labels, sorted by their names, and its number. */
  private static List<String> series(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith("twinbox_" + name + "{"))
        .map(line -> line.replaceAll("^\\w+\\{|\\w+=\"(topics/)?|[\"}]", "").replace(',', ' '))
        .toList();
  }

  private static List<String> names(String pattern) throws JMException {
    return JMX.queryNames(new ObjectName(pattern), null).stream()
        .map(ObjectName::getKeyPropertyListString)
        .toList();
  }

  private static Map<String, Double> numbers(String typeAndName) throws JMException {
    ObjectName bean = new ObjectName("io.twinbox:type=" + typeAndName);
    Map<String, Double> numbers = new HashMap<>();
    for (MBeanAttributeInfo attribute : JMX.getMBeanInfo(bean).getAttributes()) {
      numbers.put(attribute.getName(), (Double) JMX.getAttribute(bean, attribute.getName()));
    }
    return numbers;
  }

  @Test
  void theHealthEndpointReportsLongPausesAndDeadLettersButShowsDetailsOnlyAfterLogin()
      throws Exception {
    start();
    services.jdbc.queryForList("SELECT twinbox_pause('consume', 'payments', 'INC-7')");
    service.sample();
    assertThat(status("attention")).isEqualTo(200);

    services.jdbc.update("UPDATE twinbox_pause SET paused_at = now() - interval '31 minutes'");
    services.jdbc.execute("ALTER TABLE applied ADD CHECK (consumer <> 'mail')");
    services.order(1, 1);
    eventually().until(() -> services.count("inbox_message WHERE state = 'dead'") == 1);
    service.sample();

    assertThat(status("attention")).isEqualTo(503);
    assertThat(status("liveness")).isEqualTo(200);
    assertThat(status("readiness")).isEqualTo(200);
    assertThat(SampleServices.get(port, "health/attention", false).body())
        .isEqualTo("{\"status\":\"DOWN\"}");
    assertThat(SampleServices.get(port, "health/attention", true).body())
        .contains("\"inbox mail\":\"dead letter\"", "\"inbox payments\":\"paused\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders/payments", "stock/mail"})
  void anInvalidRouteInOneFolderAbortsStartupBeforeAnyEventIsProcessed(String folder)
      throws Exception {
    project.write(folder + "/handle.camel.yaml", "- from: [");
    services.order(1, 1);
    services.pubSub.addBacklog(
        "projects/promises/topics/orders",
        List.of(PubsubMessage.newBuilder().putAttributes("outbox_id", "1").build()));

    assertThatThrownBy(this::start).hasMessageEndingWith(folder + " did not start.");
    assertThat(status("readiness")).isEqualTo(503);
    service.close();

    assertThat(services.pubSub.stats().deliveries()).isZero();
    assertThat(services.count("pubsub_outbox_done")).isZero();
  }

  @Test
  void oneConsumersMissingTableFailsTheReadinessProbeButDoesNotStopOtherConsumers()
      throws Exception {
    project.write("stock/mail/apply.sql", "INSERT INTO sent VALUES (1)");
    services.order(1, 1);
    start();
    eventually().until(() -> services.count("applied") == 2);
    assertThat(status("readiness")).isEqualTo(503);

    services.jdbc.execute("CREATE TABLE sent (n int)");

    eventually().until(() -> services.count("sent") == 1);
    assertThat(status("readiness")).isEqualTo(200);
  }
}

package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.pubsub.v1.Subscription;
import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.local.FreePort;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.pubsub.TestPubSub;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;

/**
 * Runs a process for each Kubernetes workload of examples/shop, with the variables and files of its
 * manifest, and with only the database permissions that docs/deploy.md grants.
 */
@Tag("long")
class DeployedShopTest {

  private static final Path SHOP = Path.of("examples/shop");
  private static final String SECRET = "whsec_test";

  private final LocalPostgres postgres = LocalPostgres.start();
  private final TestPubSub pubSub = TestPubSub.start();
  private final LocalProvider provider = new LocalProvider(0);
  private final String webhookPort = String.valueOf(FreePort.next());
  private final Map<String, TwinboxProcess> processes = new LinkedHashMap<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    processes.values().forEach(TwinboxProcess::close);
    provider.close();
    pubSub.close();
    postgres.close();
  }

  @Test
  void theDeployedExampleShopProcessesAllItsOrders() throws IOException {
    JdbcTemplate admin = deploy(ShopCopy.in(folder));
    provider.webhooks.sendTo(
        "http://127.0.0.1:" + webhookPort + "/webhooks/payments", SECRET, System.out::println);
    admin.execute(Files.readString(SHOP.resolve("place-orders.sql")));

    String compare = Files.readString(SHOP.resolve("compare.sql"));
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() ->
            assertThat(admin.queryForList(compare))
                .hasSize(9)
                .allSatisfy(row -> assertThat(row.get("consumer")).isEqualTo(row.get("shop"))));
    assertThat(provider.charges()).hasSize(191);
    assertThat(processes.values())
        .allSatisfy(process -> assertThat(process.output()).doesNotContain("denied", "ERROR"));
  }

  @Test
  void aNewProjectAppliesItsFirstEvent() throws IOException {
    Path project = folder.resolve("new");
    Commands.line(new MockEnvironment(), settings -> {}, new TwinboxDev())
        .execute("init", project.toString(), "--topic=orders", "--consumer=warehouse");
    JdbcTemplate admin = deploy(project.resolve("deploy"));

    admin.execute(
        """
        SELECT outbox_put('orders', '{"id": "A-1", "amount": "12.50"}', attributes => '{"type": "created"}')
        """);

    String effect = "SELECT id || ' ' || amount FROM warehouse_orders";
    await()
        .atMost(Patience.LIMIT)
        .untilAsserted(() ->
            assertThat(admin.queryForList(effect, String.class)).containsExactly("A-1 12.50"));
  }

  private JdbcTemplate deploy(Path deploy) throws IOException {
    Plan plan = Plan.of(deploy);
    createWhatIsPlanned(plan);
    JdbcTemplate admin =
        new JdbcTemplate(new DriverManagerDataSource(postgres.url("twinbox"), "admin", ""));
    grant(deploy);

    Rendered shop = Rendered.from(deploy);
    start(shop, "orders-migrate");
    TwinboxProcess migrate = processes.remove("orders-migrate");
    assertThat(migrate.exitCode()).as(migrate::output).isZero();
    for (String workload : shop.pods().keySet()) {
      if (!workload.matches(".*-(migrate|reconcile)")) {
        start(shop, workload).ready();
      }
    }
    return admin;
  }

  /** Imitates the OpenTofu plan locally. As in Cloud SQL, the database admin is no superuser. */
  private void createWhatIsPlanned(Plan plan) {
    JdbcTemplate server = new JdbcTemplate(postgres.dataSource());
    server.execute("CREATE ROLE admin LOGIN CREATEROLE");
    server.execute("CREATE DATABASE twinbox OWNER admin");
    new JdbcTemplate(new DriverManagerDataSource(postgres.url("twinbox"), LocalPostgres.USER, ""))
        .execute("ALTER SCHEMA public OWNER TO admin");
    plan.resources("google_sql_user", "name")
        .forEach(user -> server.execute("CREATE ROLE \"" + user + "\" LOGIN"));
    plan.resources("google_pubsub_topic", "name")
        .forEach(topic -> pubSub.createTopic("my-project", topic));
    for (String planned :
        plan.resources("google_pubsub_subscription", "name", "topic", "enable_message_ordering")) {
      List<String> values = List.of(planned.split(" ", -1));
      pubSub.createSubscription(
          Subscription.newBuilder()
              .setName("projects/my-project/subscriptions/" + values.get(0))
              .setTopic("projects/my-project/topics/" + values.get(1))
              .setEnableMessageOrdering(Boolean.parseBoolean(values.get(2)))
              .build());
    }
  }

  private void grant(Path deploy) {
    String url = postgres.url("twinbox") + "?user=admin";
    assertThat(
            Commands.line(new MockEnvironment(), TwinboxApplication::run, new TwinboxDev())
                .execute("grant", url, "--deploy=" + deploy, "--create-tables"))
        .isZero();
  }

  private TwinboxProcess start(Rendered shop, String workload) throws IOException {
    JsonNode pod = shop.pods().get(workload);
    Path topicDir = Files.createDirectory(folder.resolve(workload));
    for (Map.Entry<String, String> file : shop.files(pod).entrySet()) {
      Files.writeString(topicDir.resolve(file.getKey()), file.getValue());
    }
    TwinboxProcess process =
        TwinboxProcess.classes(workload)
            .with(shop.environment(pod))
            .with("TWINBOX_TOPIC_DIR", topicDir.toString())
            .with("SPRING_DATASOURCE_URL", postgres.url("twinbox"))
            .with("PUBSUB_EMULATOR_HOST", pubSub.endpoint())
            .with("ORDERS_BILLING_PROVIDER_URL", provider.url(), "PROVIDER_KEY", "sk_test")
            .with("TWINBOX_RECEIVE_PORT", webhookPort, "TWINBOX_RECEIVE_SECRET", SECRET)
            .with("SPRING_SECURITY_USER_PASSWORD", "secret", "SERVER_ADDRESS", "127.0.0.1")
            .start();
    processes.put(workload, process);
    return process;
  }
}

package io.twinbox.bench;

import com.google.pubsub.v1.Subscription;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Measures the CPU time per minute of the example shop's pods at 10 orders per second. As in the
 * manifests, dispatch and consume have two pods each. The argument is the duration in minutes.
 */
public final class ShopBenchmark extends TwinboxTest {

  private static final Path TOPICS = Path.of("examples/shop/topics");
  private static final String ORDER =
      """
      SELECT outbox_put('orders',
                        jsonb_build_object('order_id', id, 'customer_id', 'cus_1', 'total', 9.99, 'payment_method', 'pm_card_visa',
                                           'lines', CAST('[{"sku": "lamp", "quantity": 1}]' AS jsonb)),
                        '{"type": "order.placed"}', id)
      FROM CAST(? AS text) AS id
      """;

  private final LocalProvider provider = new LocalProvider(0);
  private final Map<String, TwinboxProcess> pods = new LinkedHashMap<>();

  public static void main(String[] arguments) throws Exception {
    ShopBenchmark benchmark = new ShopBenchmark();
    try {
      benchmark.startShop();
      benchmark.run(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 5);
    } finally {
      benchmark.pods.values().forEach(TwinboxProcess::close);
      benchmark.stopEverything();
    }
    System.exit(0);
  }

  private void startShop() throws IOException {
    freshServices();
    List.of("orders", "stock").forEach(topic -> pubSub.createTopic(PROJECT, topic));
    jdbc.execute(Files.readString(TOPICS.resolve("business-tables.sql")));
    for (String folder : List.of("orders/billing", "orders/warehouse", "stock/purchasing")) {
      jdbc.execute(Files.readString(TOPICS.resolve(folder).resolve("business-tables.sql")));
      pubSub.createSubscription(
          Subscription.newBuilder()
              .setName("projects/%s/subscriptions/%s".formatted(PROJECT, folder.replace('/', '-')))
              .setTopic("projects/%s/topics/%s".formatted(PROJECT, folder.split("/")[0]))
              .setEnableMessageOrdering(true)
              .build());
      startPods("consume", folder, 2);
    }
    jdbc.execute("INSERT INTO stock (sku, on_hand) VALUES ('lamp', 1000000)");
    startPods("dispatch", "orders", 2);
    startPods("dispatch", "stock", 2);
    startPods("maintain", "orders/billing", 1);
    pods.values().forEach(TwinboxProcess::ready);
  }

  private void startPods(String routes, String folder, int replicas) {
    String[] names = folder.split("/");
    TwinboxProcess.Launch pod =
        configure(Pod.twinbox(routes), routes)
            .with("TWINBOX_TOPIC_DIR", TOPICS.resolve(folder).toString(), "TOPIC_NAME", names[0])
            .with("TWINBOX_CONSUMER", names[names.length - 1])
            .with("SUBSCRIPTION_NAME", folder.replace('/', '-'))
            .with("ORDERS_BILLING_PROVIDER_URL", provider.url(), "PROVIDER_KEY", "local");
    for (int i = 1; i <= replicas; i++) {
      pods.put("%s %d of %s".formatted(routes, i, folder), pod.start());
    }
  }

  private void run(int minutes) {
    JdbcTemplate shop =
        new JdbcTemplate(new SingleConnectionDataSource(databaseUrl, "postgres", "postgres", true));
    for (int minute = 1; minute <= minutes; minute++) {
      Map<String, Double> before = new LinkedHashMap<>();
      pods.forEach((name, pod) -> before.put(name, Pod.processorSeconds(pod.pid())));
      long start = System.nanoTime();
      for (int i = 1; i <= 600; i++) {
        shop.queryForList(ORDER, minute + "-" + i);
        LockSupport.parkNanos(start + i * 100_000_000L - System.nanoTime());
      }
      System.out.printf(
          "Minute %d, after %,d effects and %,d stored messages:%n",
          minute, count("transactional_inbox"), count("transactional_inbox_dead_letter"));
      pods.forEach((name, pod) ->
          System.out.printf(
              "  %-30s %3.0fm, at most %d MiB%n",
              name,
              (Pod.processorSeconds(pod.pid()) - before.get(name)) / 60 * 1_000,
              Pod.peakMemory(pod.pid())));
    }
  }
}

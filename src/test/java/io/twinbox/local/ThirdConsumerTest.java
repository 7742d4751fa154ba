package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.pubsub.v1.Subscription;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Adds a second warehouse consumer with its own database to the shop, while orders arrive. */
@Tag("long")
class ThirdConsumerTest {

  private static final Path SHOP = Path.of("examples/shop");
  private static final Path WAREHOUSE = SHOP.resolve("topics/orders/warehouse");
  private static final Duration LONG = Duration.ofMinutes(10);

  private final ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger later = new AtomicInteger();
  private final String thirdUrl = TwinboxTest.createDatabase();
  private final JdbcTemplate third = new JdbcTemplate(TwinboxTest.dataSource(thirdUrl));
  private final Map<String, String> variables = new HashMap<>();
  private final ProjectRun run =
      new ProjectRun(
          List.of(SHOP.resolve("topics/orders")),
          Map.of(
              "spring.main.web-application-type", "none",
              "spring.jmx.enabled", "false",
              "twinbox.routes", "dispatch,consume"),
          0,
          (backends, console) -> true,
          new PrintWriter(new StringWriter()));

  @AfterEach
  void stop() {
    customers.shutdownNow();
    run.close();
  }

  @Test
  void aConsumerAddedLaterEndsWithTheSameRowsAsTheOriginalConsumer() throws Exception {
    assertThat(run.start(true)).isTrue();
    Backends backends = run.backends();
    JdbcTemplate shop = backends.jdbc;
    shop.execute(Files.readString(SHOP.resolve("place-orders.sql")).replace("200)", "8000)"));
    String published = "SELECT count(*) FROM pubsub_outbox_done WHERE topic_name = 'orders'";
    await().atMost(LONG).until(() -> shop.queryForObject(published, Long.class) > 10_000);
    var orders = customers.scheduleWithFixedDelay(() -> order(shop), 0, 50, TimeUnit.MILLISECONDS);

    createConsumer(backends);
    assertThat(command("inbox-history", "--reason=third", "--yes")).contains("stored.");
    try (TwinboxProcess consume =
        TwinboxProcess.classes("third")
            .with(variables)
            .with("TWINBOX_ROUTES", "consume", "SPRING_DATASOURCE_URL", thirdUrl)
            .start()) {
      int atStart = later.get();
      consume.ready();
      await().atMost(LONG).until(() -> later.get() > atStart + 300);
      assertThat(orders.isDone()).isFalse();
      customers.shutdown();
      assertThat(customers.awaitTermination(1, TimeUnit.MINUTES)).isTrue();

      String events = "SELECT count(*) FROM pubsub_outbox WHERE topic_name = 'orders'";
      long emitted = shop.queryForObject(events, Long.class);
      String applied = "SELECT count(*) FROM transactional_inbox WHERE consumer = ?";
      await()
          .atMost(LONG)
          .pollInterval(Duration.ofSeconds(1))
          .until(() ->
              third.queryForObject(applied, Long.class, "third") == emitted
                  && shop.queryForObject(applied, Long.class, "warehouse") == emitted);
      System.out.printf("%,d events, %,d of them meanwhile%n", emitted, 2 * later.get());
    }

    for (String table : List.of("shop_order", "order_line", "stock")) {
      String rows = "SELECT CAST(t AS text) FROM %s AS t ORDER BY 1".formatted(table);
      assertThat(third.queryForList(rows, String.class))
          .isEqualTo(shop.queryForList(rows, String.class));
    }
    assertThat(command("reconcile", "--from=2020-01-01T00:00:00Z", "--final")).contains("applied");
  }

  /** Places an order and cancels an old one, which fails if events are applied out of order. */
  private void order(JdbcTemplate shop) {
    int n = later.incrementAndGet();
    shop.queryForList(
        """
        SELECT outbox_put('orders', jsonb_build_object('order_id', id, 'customer_id', 'cus_1', 'total', 1, 'payment_method', 'pm_card_visa',
                                                       'lines', '[{"sku": "rug", "quantity": 1}]'::jsonb), '{"type": "order.placed"}', id),
               outbox_put('orders', jsonb_build_object('order_id', old), '{"type": "order.cancelled"}', old)
        FROM (VALUES (?, ?)) AS given (id, old)
        """,
        "L-" + n,
        // Skip every tenth order, because it has already been cancelled.
        "O-" + (n + (n - 1) / 9));
  }

  private void createConsumer(Backends backends) throws IOException {
    third.execute(Files.readString(WAREHOUSE.resolve("business-tables.sql")));
    third.execute(
        "INSERT INTO stock (sku, on_hand) SELECT unnest(ARRAY['chair', 'desk', 'lamp', 'rug', 'shelf']), 1000");
    backends.pubSub.createSubscription(
        Subscription.newBuilder()
            .setName("projects/local/subscriptions/orders-third")
            .setTopic("projects/local/topics/orders")
            .setEnableMessageOrdering(true)
            .build());
    backends
        .settings()
        .forEach(
            (name, value) -> variables.put(name.replace('.', '_').toUpperCase(Locale.ROOT), value));
    variables.putAll(
        Map.of(
            "TWINBOX_TOPIC_DIR",
            WAREHOUSE.toString(),
            "TWINBOX_CONSUMER",
            "third",
            "SUBSCRIPTION_NAME",
            "orders-third",
            "TWINBOX_RECONCILE_INBOX_URL",
            thirdUrl,
            "TWINBOX_RECONCILE_INBOX_USERNAME",
            LocalPostgres.USER,
            "TWINBOX_RECONCILE_INBOX_PASSWORD",
            LocalPostgres.PASSWORD));
  }

  private String command(String... arguments) {
    List<String> program =
        new ArrayList<>(
            List.of("-cp", System.getProperty("java.class.path"), "io.twinbox.TwinboxApplication"));
    program.addAll(List.of(arguments));
    try (TwinboxProcess process =
        TwinboxProcess.java(arguments[0], program.toArray(String[]::new)).with(variables).start()) {
      assertThat(process.exitCode(LONG)).as(process::output).isZero();
      return process.output();
    }
  }
}

package io.twinbox.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.api.gax.batching.FlowControlSettings;
import com.google.api.gax.core.InstantiatingExecutorProvider;
import com.google.api.gax.core.NoCredentialsProvider;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriptionAdminSettings;
import com.google.pubsub.v1.PubsubMessage;
import com.zaxxer.hikari.HikariDataSource;
import io.grpc.ManagedChannelBuilder;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * Compares how many messages per second consume applies with two baselines: {@link StockCamel}, and
 * a consumer as teams write it by hand. All run the statements of topics/invoices. They take turns,
 * and each keeps running in between: it takes some 200,000 messages until the JVM has compiled
 * everything. Arguments: messages per turn, rounds.
 */
public class ConsumeBenchmark extends TwinboxTest {

  /** The default of twinbox.consume.concurrency. */
  private static final int THREADS = 8;

  private static final int WARM_UP_ROUNDS = 12;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Random random = new Random(1);
  private final HikariDataSource pool = new HikariDataSource();

  /** Has the rights of a deployed consumer. */
  private final String user = "consume_" + UUID.randomUUID().toString().substring(0, 8);

  /** Processor seconds of Java, which includes the local Pub/Sub, and of PostgreSQL. */
  private final double[] used = new double[2];

  private String name = "Twinbox";

  private ConsumeBenchmark() throws IOException {
    freshServices();
    createTopicAndSubscription(true);
    FileSystemUtils.copyRecursively(Path.of("topics/invoices"), topicDir);
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    jdbc.execute("ALTER TABLE ledger_entry ADD at timestamptz DEFAULT clock_timestamp()");
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute(
        "CREATE ROLE %s LOGIN PASSWORD '%s' IN ROLE twinbox_consume"
            .formatted(user, LocalPostgres.PASSWORD));
    jdbc.execute(
        Files.readString(topicDir.resolve("business-grants.sql")).replace(":\"consumer\"", user));
  }

  private record Load(int customers, boolean ordered) {}

  public static void main(String[] arguments) throws Exception {
    int messages = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 8_000;
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
    Load usual = new Load(5_000, false);
    ConsumeBenchmark byHand = new ConsumeBenchmark().startByHand(false);
    ConsumeBenchmark stock = new ConsumeBenchmark().startStockCamel(false);
    ConsumeBenchmark twinbox = new ConsumeBenchmark().startTwinbox(false, 1);
    System.out.print("Ratios to stock Camel during the warm-up:");
    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      byHand.rate(usual, 4_000);
      double camel = stock.rate(usual, 10_000);
      System.out.printf(" %.2f", twinbox.rate(usual, 10_000) / camel);
      awaitCompiler();
    }
    System.out.println();
    compare(
        "Default settings, loopback",
        List.of(twinbox, stock, byHand),
        usual,
        messages,
        2 * rounds - 1);

    ConsumeBenchmark farByHand = new ConsumeBenchmark().startByHand(true);
    ConsumeBenchmark farStock = new ConsumeBenchmark().startStockCamel(true);
    ConsumeBenchmark far = new ConsumeBenchmark().startTwinbox(true, 1);
    ConsumeBenchmark shared = new ConsumeBenchmark().startTwinbox(true, 100);
    for (ConsumeBenchmark consumer : List.of(farByHand, farStock, far, shared)) {
      consumer.rate(usual, 8_000);
    }
    awaitCompiler();
    compare(
        "Default settings, 1 ms", List.of(far, farStock, farByHand), usual, messages / 2, rounds);
    compare(
        "batch-size=100, ordering keys, 1 ms",
        List.of(shared, farStock, farByHand),
        new Load(5_000, true),
        messages / 2,
        rounds);
    for (ConsumeBenchmark consumer : List.of(twinbox, far, shared)) {
      consumer.stopEverything();
    }
    System.exit(0);
  }

  /** Under full load, the optimizing compiler gets too little of two processors to catch up. */
  private static void awaitCompiler() {
    long[] millis = {0};
    eventually()
        .pollInterval(1, TimeUnit.SECONDS)
        .until(() -> {
          long before = millis[0];
          millis[0] = ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
          return millis[0] - before < 100;
        });
  }

  /** Prints the rate of the first consumer relative to each of them. */
  private static void compare(
      String title, List<ConsumeBenchmark> consumers, Load load, int messages, int rounds) {
    double[][] rates = new double[rounds][];
    consumers.forEach(consumer -> Arrays.fill(consumer.used, 0));
    for (int round = 0; round < rounds; round++) {
      rates[round] =
          consumers.stream().mapToDouble(consumer -> consumer.measure(load, messages)).toArray();
    }
    System.out.printf("%s, load %.1f%n", title, Pod.machineLoad());
    for (ConsumeBenchmark consumer : consumers) {
      int i = consumers.indexOf(consumer);
      double[] own = Stream.of(rates).mapToDouble(round -> round[i]).sorted().toArray();
      double[] ratios =
          Stream.of(rates).mapToDouble(round -> round[0] / round[i]).sorted().toArray();
      double micros = 1e6 / rounds / messages;
      System.out.printf(
          "  %s: %,.0f/s, Twinbox has %.2f of that (%.2f to %.2f). Processor microseconds per message: Java %.0f, PostgreSQL %.0f%n",
          consumer.name,
          own[rounds / 2],
          ratios[rounds / 2],
          ratios[0],
          ratios[rounds - 1],
          consumer.used[0] * micros,
          consumer.used[1] * micros);
    }
  }

  private double measure(Load load, int messages) {
    List<Long> sessions = jdbc.queryForList("SELECT pid FROM pg_stat_activity", Long.class);
    Map<Long, Double> before = new HashMap<>();
    sessions.forEach(pid -> before.put(pid, Pod.processorSeconds(pid)));
    double java = Pod.processorSeconds(ProcessHandle.current().pid());
    double rate = rate(load, messages);
    used[0] += Pod.processorSeconds(ProcessHandle.current().pid()) - java;
    // A session that has ended meanwhile reports 0.
    before.forEach((pid, seconds) -> used[1] += Math.max(0, Pod.processorSeconds(pid) - seconds));
    return rate;
  }

  /** Messages per second by the database's clock, without the first tenth. */
  private double rate(Load load, int messages) {
    jdbc.execute("TRUNCATE ledger_entry, customer_balance");
    pubSub.addBacklog(TOPIC_PATH, Stream.generate(() -> invoice(load)).limit(messages).toList());
    eventually().pollInterval(50, TimeUnit.MILLISECONDS).until(() -> backlog() == 0);
    eventually().until(() -> count("ledger_entry") >= messages);
    return jdbc.queryForObject(
        "SELECT count(*) / extract(epoch FROM max(at) - min(at)) FROM (SELECT at FROM ledger_entry ORDER BY at OFFSET ?) AS e",
        Double.class,
        messages / 10);
  }

  private PubsubMessage invoice(Load load) {
    return invoice("C-" + random.nextInt(load.customers), load.ordered);
  }

  static PubsubMessage invoice(String customer, boolean ordered) {
    String id = UUID.randomUUID().toString();
    return message(
        """
        {"event_id": "%s", "invoice_id": "INV-1", "customer_id": "%s", "event_type": "issued", "total": "119.50", \
        "currency": "EUR", "updated_at": "2026-01-01T12:00:00Z"}\
        """
            .formatted(id, customer),
        Map.of("outbox_id", id, "event_type", "issued", "schema_version", "1"),
        ordered ? customer : "");
  }

  private String url(boolean far) {
    return far ? databaseUrl + "?socketFactory=" + SlowSockets.class.getName() : databaseUrl;
  }

  private ConsumeBenchmark startTwinbox(boolean far, int batchSize) {
    start(
        "consume",
        "spring.datasource.url=" + url(far),
        "spring.datasource.username=" + user,
        "twinbox.migrations=wait",
        "spring.jmx.enabled=true",
        "spring.jmx.unique-names=true",
        "management.metrics.use-global-registry=false",
        "twinbox.consume.batch-size=" + batchSize);
    return this;
  }

  private void openPool(boolean far) {
    pool.setJdbcUrl(url(far));
    pool.setUsername(user);
    pool.setPassword(LocalPostgres.PASSWORD);
    pool.setMaximumPoolSize(THREADS);
  }

  private ConsumeBenchmark startStockCamel(boolean far) throws Exception {
    name = "Stock Camel";
    jdbc.execute(StockCamel.TABLE);
    jdbc.execute("GRANT ALL ON camel_messageprocessed TO " + user);
    openPool(far);
    StockCamel.start(
        pool,
        pubSub.endpoint(),
        SUBSCRIPTION_PATH.replaceFirst("projects/(.*)/subscriptions/", "$1:"));
    return this;
  }

  /** The client's Subscriber and, for each message, one transaction with three statements. */
  private ConsumeBenchmark startByHand(boolean far) {
    name = "Plain JDBC";
    openPool(far);
    pool.setAutoCommit(false);
    Subscriber subscriber =
        Subscriber.newBuilder(
                SUBSCRIPTION_PATH,
                (PubsubMessage message, AckReplyConsumer reply) -> apply(pool, message, reply))
            .setCredentialsProvider(NoCredentialsProvider.create())
            .setChannelProvider(
                SubscriptionAdminSettings.defaultGrpcTransportProviderBuilder()
                    .setEndpoint(pubSub.endpoint())
                    .setChannelConfigurator(ManagedChannelBuilder::usePlaintext)
                    .build())
            .setExecutorProvider(
                InstantiatingExecutorProvider.newBuilder().setExecutorThreadCount(THREADS).build())
            .setFlowControlSettings(
                FlowControlSettings.newBuilder().setMaxOutstandingElementCount(2_000L).build())
            .build();
    subscriber.startAsync().awaitRunning();
    return this;
  }

  private static void apply(HikariDataSource pool, PubsubMessage message, AckReplyConsumer reply) {
    try (Connection connection = pool.getConnection()) {
      if (update(
              connection,
              "INSERT INTO transactional_inbox (consumer, idempotency_key) VALUES ('ledger', ?) ON CONFLICT DO NOTHING",
              message.getAttributesOrThrow("outbox_id"))
          == 1) {
        post(connection, JSON.readTree(message.getData().toByteArray()));
      }
      connection.commit();
      reply.ack();
    } catch (SQLException | IOException e) {
      reply.nack();
    }
  }

  private static void post(Connection connection, JsonNode event) throws SQLException {
    String customer = event.get("customer_id").asText();
    String type = event.get("event_type").asText();
    BigDecimal total = new BigDecimal(event.get("total").asText());
    BigDecimal posting =
        type.equals("issued") ? total : type.equals("paid") ? total.negate() : BigDecimal.ZERO;
    update(
        connection,
        "INSERT INTO ledger_entry (event_id, invoice_id, customer_id, event_type, total, posting, occurred_at) VALUES (?, ?, ?, ?, ?, ?, ?)",
        event.get("event_id").asText(),
        event.get("invoice_id").asText(),
        customer,
        type,
        total,
        posting,
        OffsetDateTime.parse(event.get("updated_at").asText()));
    update(
        connection,
        "INSERT INTO customer_balance AS b VALUES (?, ?, 1) ON CONFLICT (customer_id) DO UPDATE SET balance = b.balance + excluded.balance, entries = b.entries + 1",
        customer,
        posting);
  }

  private static int update(Connection connection, String sql, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      return statement.executeUpdate();
    }
  }
}

package io.twinbox.bench;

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
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Compares how many messages per second consume applies with a consumer as teams write it by hand.
 * The three take turns, and each keeps running in between: it takes some 100,000 messages until the
 * JVM has compiled everything. Arguments: messages per turn, rounds.
 */
public class ConsumeBenchmark extends TwinboxTest {

  private static final int THREADS = 16;
  private static final String PAYLOAD = "{\"text\": \"" + "x".repeat(1_000) + "\"}";

  private final HikariDataSource pool = new HikariDataSource();

  private ConsumeBenchmark() throws IOException {
    freshServices();
    createTopicAndSubscription();
    jdbc.execute("ALTER TABLE effect ADD at timestamptz DEFAULT clock_timestamp()");
  }

  public static void main(String[] arguments) throws Exception {
    int messages = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 20_000;
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 10;
    ConsumeBenchmark byHand = new ConsumeBenchmark();
    ConsumeBenchmark oneByOne = new ConsumeBenchmark();
    ConsumeBenchmark inBatches = new ConsumeBenchmark();
    byHand.startByHand();
    oneByOne.startTwinbox(1);
    inBatches.startTwinbox(100);
    for (int round = 1; round <= rounds; round++) {
      double hand = byHand.rate(messages);
      double single = oneByOne.rate(messages);
      double batch = inBatches.rate(messages);
      System.out.printf(
          "Round %d: by hand %,.0f/s, one by one %,.0f/s (%.2f), in batches %,.0f/s (%.2f)%n",
          round, hand, single, single / hand, batch, batch / hand);
    }
    byHand.pool.close();
    oneByOne.stopEverything();
    inBatches.stopEverything();
    System.exit(0);
  }

  /** Messages per second by the database's clock, without the first tenth. */
  private double rate(int messages) {
    jdbc.execute("TRUNCATE effect");
    for (int i = 0; i < messages; i += 500) {
      publish(
          Stream.generate(
                  () -> message(PAYLOAD, Map.of("outbox_id", UUID.randomUUID().toString()), ""))
              .limit(500)
              .toList());
    }
    eventually().pollInterval(200, TimeUnit.MILLISECONDS).until(() -> count("effect") >= messages);
    return jdbc.queryForObject(
        "SELECT count(*) / extract(epoch FROM max(at) - min(at)) FROM (SELECT at FROM effect ORDER BY at OFFSET ?) AS e",
        Double.class,
        messages / 10);
  }

  private void startTwinbox(int batchSize) {
    start(
        "consume",
        "twinbox.consume.concurrency=" + THREADS,
        "spring.datasource.hikari.maximum-pool-size=" + (THREADS + 2),
        "twinbox.consume.batch-size=" + batchSize);
  }

  /** The client's Subscriber and, for each message, one transaction with two statements. */
  private void startByHand() {
    pool.setJdbcUrl(databaseUrl);
    pool.setUsername(LocalPostgres.USER);
    pool.setPassword(LocalPostgres.PASSWORD);
    pool.setMaximumPoolSize(THREADS);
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
                FlowControlSettings.newBuilder().setMaxOutstandingElementCount(1_000L).build())
            .build();
    subscriber.startAsync().awaitRunning();
  }

  private static void apply(HikariDataSource pool, PubsubMessage message, AckReplyConsumer reply) {
    try (Connection connection = pool.getConnection()) {
      try {
        if (update(
                connection,
                "INSERT INTO transactional_inbox (consumer, idempotency_key) VALUES ('ledger', ?) ON CONFLICT DO NOTHING",
                message.getAttributesOrThrow("outbox_id"))
            == 1) {
          update(
              connection,
              "INSERT INTO effect (what) VALUES (convert_from(?, 'UTF8'))",
              message.getData().toByteArray());
        }
        connection.commit();
        reply.ack();
      } catch (SQLException e) {
        connection.rollback();
        throw e;
      }
    } catch (SQLException e) {
      reply.nack();
    }
  }

  private static int update(Connection connection, String sql, Object parameter)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setObject(1, parameter);
      return statement.executeUpdate();
    }
  }
}

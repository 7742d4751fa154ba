package io.twinbox.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.TwinboxApplication;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

/**
 * Compares the processor time of a message of topics/charges with that of {@link StockCalls}. Each
 * consumer has its own process, so the stand-ins' time is not counted. Arguments: messages per
 * round, rounds, and the folders of built clones to compare too.
 */
public final class CallBenchmark extends TwinboxTest {

  private static final int WARM_UP_ROUNDS = 4;

  /** Messages per second, and processor milliseconds per message. */
  private record Round(double rate, double java, double postgres) {}

  private final String name;
  private final LocalProvider provider = new LocalProvider(0);
  private final List<Round> rounds = new ArrayList<>();
  private final JdbcTemplate database;
  private final TwinboxProcess process;

  private CallBenchmark(String name, TwinboxProcess.Launch launch) throws IOException {
    this.name = name;
    freshServices();
    createTopicAndSubscription();
    FileSystemUtils.copyRecursively(Path.of("topics/charges"), topicDir);
    // Each version migrates its own database.
    databaseUrl = createEmptyDatabase();
    database = new JdbcTemplate(dataSource(databaseUrl));
    database.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    database.execute(StockCamel.TABLE);
    process =
        configure(launch, "consume")
            .with(providerVariable(), provider.url(), "PROVIDER_KEY", "secret")
            .with("SERVER_ADDRESS", "127.0.0.1")
            .start();
  }

  public static void main(String[] arguments) throws Exception {
    int messages = Integer.parseInt(arguments[0]);
    List<CallBenchmark> all = new ArrayList<>();
    try {
      all.add(
          new CallBenchmark(
              "Stock Camel", Pod.java("consume", "target/test-classes", StockCalls.class)));
      all.add(new CallBenchmark("Twinbox", Pod.twinbox("consume")));
      for (String clone : List.of(arguments).subList(2, arguments.length)) {
        all.add(
            new CallBenchmark(
                clone, Pod.java("consume", clone + "/target/classes", TwinboxApplication.class)));
      }
      for (int round = -WARM_UP_ROUNDS; round < Integer.parseInt(arguments[1]); round++) {
        for (CallBenchmark consumer : all) {
          Round result = consumer.measure(messages);
          System.out.printf("Round %d, %s: %s%n", round, consumer.name, result);
          if (round >= 0) {
            consumer.rounds.add(result);
          }
        }
      }
      all.forEach(consumer -> consumer.print(all.getFirst()));
    } finally {
      all.forEach(consumer -> consumer.process.close());
    }
    System.exit(0);
  }

  private Round measure(int messages) {
    database.execute("TRUNCATE charge");
    provider.reset();
    provider.answerAfter(Duration.ofMillis(50));
    double java = Pod.processorSeconds(process.pid());
    double postgres = postgresSeconds();
    long start = System.nanoTime();
    pubSub.addBacklog(TOPIC_PATH, Stream.generate(CallBenchmark::invoice).limit(messages).toList());
    Patience.whileAProcessStarts().failFast(() -> !process.isAlive()).until(() -> backlog() == 0);
    Round round =
        new Round(
            messages * 1e9 / (System.nanoTime() - start),
            (Pod.processorSeconds(process.pid()) - java) * 1e3 / messages,
            (postgresSeconds() - postgres) * 1e3 / messages);
    assertThat(provider.charges()).hasSize(messages);
    assertThat(database.queryForObject("SELECT count(*) FROM charge", int.class))
        .isEqualTo(messages);
    return round;
  }

  private static PubsubMessage invoice() {
    return message(
        "{\"invoice_id\": \"INV-1\", \"total\": \"119.00\", \"customer_id\": \"cus_1\", \"payment_method\": \"pm_card_visa\"}",
        Map.of("outbox_id", UUID.randomUUID().toString()),
        "");
  }

  private double postgresSeconds() {
    return database
        .queryForList(
            "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()",
            Long.class)
        .stream()
        .mapToDouble(Pod::processorSeconds)
        .sum();
  }

  private void print(CallBenchmark stock) {
    double[] ratios =
        IntStream.range(0, rounds.size())
            .mapToDouble(i -> total(rounds.get(i)) / total(stock.rounds.get(i)))
            .sorted()
            .toArray();
    System.out.printf(
        "%s: %,.0f/s, Java %.2f ms, PostgreSQL %.2f ms, relative to stock Camel %.2f (%.2f to %.2f)%n",
        name,
        median(Round::rate),
        median(Round::java),
        median(Round::postgres),
        ratios[ratios.length / 2],
        ratios[0],
        ratios[ratios.length - 1]);
  }

  private static double total(Round round) {
    return round.java + round.postgres;
  }

  private double median(ToDoubleFunction<Round> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }
}

package io.twinbox.bench;

import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.jackson.JacksonDataFormat;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.processor.idempotent.jdbc.JdbcMessageIdRepository;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures handlers that read, with the database 1 ms away. Each runs in an earlier build, in this
 * one, in this one at READ COMMITTED, and in stock Camel, which take turns. Arguments: the folder
 * of the earlier built clone, the number of rounds, and optionally the names of some {@link Load}s.
 */
public final class HandlersBenchmark extends TwinboxTest {

  private static final int SECONDS_PER_TURN = 3;
  private static final int WARM_UP_ROUNDS = 8;

  private static final String TABLES =
      """
      CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL DEFAULT 0);
      CREATE TABLE entry (id bigserial PRIMARY KEY, account int REFERENCES account, amount int, number bigint, at timestamptz DEFAULT clock_timestamp());
      CREATE TABLE counter (name text PRIMARY KEY, value bigint);
      INSERT INTO account SELECT generate_series(0, 4999);
      ANALYZE account;
      """;

  private static final String BOOK =
      """
      CREATE FUNCTION %s(which int, change int) RETURNS void LANGUAGE plpgsql AS $$
      DECLARE
        before bigint;
      BEGIN
        SELECT balance INTO before FROM account WHERE id = which %s;
        INSERT INTO entry (account, amount) VALUES (which, change);
        UPDATE account SET balance = before + change WHERE id = which;
      END $$;
      """;

  private enum Load {
    FUNCTION(5_000, "SELECT book(:#account, :#amount)"),
    LOCKING_FUNCTION(5_000, "SELECT lock_and_book(:#account, :#amount)"),
    NUMBER(
        5_000,
        "SELECT balance FROM account WHERE id = :#account",
        "WITH next AS (INSERT INTO counter VALUES ('invoice', 1) ON CONFLICT (name) DO UPDATE SET value = counter.value + 1 RETURNING value)"
            .concat(
                " INSERT INTO entry (account, amount, number) SELECT :#account, :#amount, value FROM next")),
    THREE_ACCOUNTS(3, "SELECT book(:#account, :#amount)");

    final int accounts;
    final String script;

    Load(int accounts, String... statements) {
      this.accounts = accounts;
      script = String.join(";", statements);
    }

    Stream<String> uris() {
      return Stream.of(script.split(";"))
          .map(sql -> "sql:" + sql.replace("+", "%2B") + "?noop=true");
    }
  }

  private final Random random = new Random(1);
  private final String name;
  private final Load load;
  private final Distance database;
  private final String farUrl;
  private AutoCloseable consumer;
  private int messages = 500;
  private long applied;

  private HandlersBenchmark(String name, Load load) throws IOException {
    this.name = name;
    this.load = load;
    freshServices();
    databaseUrl = createEmptyDatabase();
    jdbc = new JdbcTemplate(dataSource(databaseUrl));
    int port = URI.create(databaseUrl.substring("jdbc:".length())).getPort();
    database = new Distance(port);
    farUrl = databaseUrl.replace(":" + port, ":" + database.port());
    createTopicAndSubscription(true);
  }

  public static void main(String[] arguments) throws Exception {
    List<String> chosen = List.of(arguments).subList(2, arguments.length);
    for (Load load : Load.values()) {
      List<HandlersBenchmark> all = new ArrayList<>();
      try {
        if (chosen.isEmpty() || chosen.contains(load.name())) {
          all.add(new HandlersBenchmark("READ COMMITTED", load).twinbox(".", "READ_COMMITTED"));
          all.add(new HandlersBenchmark("Earlier build", load).twinbox(arguments[0], null));
          all.add(new HandlersBenchmark("Stock Camel", load).stockCamel());
          all.add(new HandlersBenchmark("This build", load).twinbox(".", null));
          compare(all, Integer.parseInt(arguments[1]));
        }
      } finally {
        for (HandlersBenchmark one : all) {
          one.consumer.close();
          one.stopEverything();
        }
      }
    }
    System.exit(0);
  }

  private static void compare(List<HandlersBenchmark> all, int rounds) {
    double[][] rates = new double[rounds][all.size()];
    for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
      if (round == -1) {
        // Without the delay, the warm-up has applied more messages.
        all.forEach(one -> one.database.roundTrip(Duration.ofMillis(1)));
      }
      for (int turn = 0; turn < all.size(); turn++) {
        int i = Math.floorMod(round + turn, all.size());
        rates[Math.max(0, round)][i] = all.get(i).rate();
      }
    }
    System.out.println(all.getFirst().load);
    for (HandlersBenchmark one : all) {
      int i = all.indexOf(one);
      System.out.printf(
          "  %s: %s per second, %s of READ COMMITTED, %s of the earlier build, %.2f conflicts for each message%n",
          one.name,
          range("%.0f", Stream.of(rates).mapToDouble(row -> row[i]).toArray()),
          range("%.2f", Stream.of(rates).mapToDouble(row -> row[i] / row[0]).toArray()),
          range("%.2f", Stream.of(rates).mapToDouble(row -> row[i] / row[1]).toArray()),
          one.rollbacks() / one.applied);
    }
  }

  private static String range(String format, double[] values) {
    Arrays.sort(values);
    return "# (# to #)"
        .replace("#", format)
        .formatted(values[values.length / 2], values[0], values[values.length - 1]);
  }

  private double rollbacks() {
    return jdbc.queryForObject(
        "SELECT xact_rollback FROM pg_stat_database WHERE datname = current_database()",
        Double.class);
  }

  private void createTables() {
    jdbc.execute(
        TABLES + BOOK.formatted("book", "") + BOOK.formatted("lock_and_book", "FOR UPDATE"));
  }

  private HandlersBenchmark twinbox(String clone, String level) throws IOException {
    topicFile(
        "handle.camel.yaml",
        "- from: {uri: 'direct:handle', steps: [unmarshal: {json: {}}, %s]}"
            .formatted(String.join(", ", load.uris().map("to: \"%s\""::formatted).toList())));
    topicFile(
        "topic.properties",
        level == null ? "" : "spring.datasource.hikari.transaction-isolation=TRANSACTION_" + level);
    createTables();
    TwinboxProcess process =
        configure(Pod.ofJar("consume", clone + "/target/twinbox.jar"), "consume")
            .with("SERVER_ADDRESS", "127.0.0.1", "SPRING_DATASOURCE_URL", farUrl)
            .start();
    consumer = process::kill9;
    process.ready();
    return this;
  }

  private HandlersBenchmark stockCamel() throws Exception {
    createTables();
    jdbc.execute(StockCamel.TABLE);
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(dataSource(farUrl));
    pool.setMaximumPoolSize(8);
    consumer = pool;
    StockCamel.start(
        pool,
        pubSub.endpoint(),
        new RouteBuilder() {
          @Override
          public void configure() {
            ProcessorDefinition<?> steps =
                from("google-pubsub:%s:%s?concurrentConsumers=2".formatted(PROJECT, SUBSCRIPTION))
                    .transacted("required")
                    .idempotentConsumer(
                        simple("${header.CamelGooglePubsubAttributes[outbox_id]}"),
                        new JdbcMessageIdRepository(pool, "ledger"))
                    .unmarshal(new JacksonDataFormat());
            load.uris().forEach(steps::to);
          }
        });
    return this;
  }

  /** Messages per second by the database's clock, without the first tenth. */
  private double rate() {
    jdbc.execute("TRUNCATE entry");
    pubSub.addBacklog(
        TOPIC_PATH,
        Stream.generate(() ->
                message(
                    "{\"account\": %d, \"amount\": 5}".formatted(random.nextInt(load.accounts)),
                    Map.of("outbox_id", UUID.randomUUID().toString()),
                    ""))
            .limit(messages)
            .toList());
    eventually()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(200))
        .until(() -> backlog() == 0 && count("entry") == messages);
    double rate =
        jdbc.queryForObject(
            "SELECT count(*) / extract(epoch FROM max(at) - min(at)) FROM (SELECT at FROM entry ORDER BY at OFFSET ?) AS e",
            Double.class,
            messages / 10);
    applied += messages;
    messages = (int) (rate * SECONDS_PER_TURN);
    return rate;
  }
}

package io.twinbox.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.twinbox.local.LocalPostgres;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Sets up a consumer that calls a payment provider, and makes backups with {@code pg_dump}. A
 * payload such as "a1" consists of a customer, which is the ordering key, and a sequence number.
 */
abstract class RestoreTestBase extends CommandTestBase {

  static final List<String> CUSTOMERS = List.of("a", "b", "c", "d", "e");

  record Charge(String key, String event) {}

  final LocalProvider provider = new LocalProvider(0);
  final List<Charge> charges = new CopyOnWriteArrayList<>();
  final Map<String, Answer> remembered = new ConcurrentHashMap<>();
  final Set<String> refused = ConcurrentHashMap.newKeySet();
  Instant backup;
  String inboxUrl;
  JdbcTemplate inbox;
  ConfigurableApplicationContext consume;
  ConfigurableApplicationContext dispatch;

  @BeforeEach
  void topic() throws IOException {
    createTopicAndSubscription(true);
    settings.put("twinbox.consumer", "ledger");
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);
    topicFile(
        "call.camel.yaml",
        """
        - route:
            from:
              uri: direct:call
              steps:
                - to: "{{provider.url}}/charges"
        """);
    topicFile(
        "post.sql",
        "INSERT INTO effect (what, response) VALUES (convert_from(:#${body}, 'UTF8'), :#${variable.response})");
    // The mock provider deduplicates only successful charges, so a refused one can be retried.
    provider.answerWith(
        request ->
            refused.contains(request.body())
                ? new Answer(402, "{}")
                : remembered.computeIfAbsent(
                    request.key(),
                    key -> {
                      charges.add(new Charge(key, request.body()));
                      return new Answer(201, "charged-" + request.body());
                    }));
  }

  @AfterEach
  void closeProvider() {
    provider.close();
  }

  void assertOnceAndInOrder(int perCustomer, String... others) {
    eventually().until(() -> applied().size() >= perCustomer * CUSTOMERS.size() + others.length);
    eventually().until(() -> backlog() == 0 && count("pubsub_outbox_queue") == 0);
    List<String> all = new ArrayList<>(List.of(others));
    for (String customer : CUSTOMERS) {
      List<String> events = new ArrayList<>();
      for (int n = 1; n <= perCustomer; n++) {
        events.add(customer + n);
      }
      assertThat(applied()).filteredOn(events::contains).isEqualTo(events);
      all.addAll(events);
    }
    assertThat(applied()).containsExactlyInAnyOrderElementsOf(all);
    assertThat(charges).extracting(Charge::event).containsExactlyInAnyOrderElementsOf(all);
    assertThat(inbox.queryForList("SELECT what FROM effect WHERE response <> 'charged-' || what"))
        .isEmpty();
  }

  void startWithInboxIn(String url) {
    inboxUrl = url;
    inbox = new JdbcTemplate(dataSource(url));
    inbox.execute("ALTER TABLE effect ADD n serial, ADD response text");
    dispatch = start("dispatch");
    startConsume();
  }

  void startConsume() {
    consume =
        start(
            "consume",
            "spring.datasource.url=" + inboxUrl,
            "provider.url=" + provider.url(),
            "twinbox.consume.max-attempts=1");
  }

  String emit(String event, String orderingKey) {
    return jdbc.queryForObject(
        "SELECT outbox_put(?, ?, '{}', ?, event_key => ?)",
        String.class,
        TOPIC,
        event,
        orderingKey,
        event);
  }

  void emit(int number) {
    CUSTOMERS.forEach(customer -> emit(customer + number, customer));
  }

  void emitAndApply(int... numbers) {
    for (int number : numbers) {
      emit(number);
      eventually()
          .until(
              () -> CUSTOMERS.stream().allMatch(customer -> applied().contains(customer + number)));
    }
    eventually().until(() -> backlog() == 0 && count("pubsub_outbox_queue") == 0);
  }

  List<String> applied() {
    return poll(inbox, sql -> sql.queryForList("SELECT what FROM effect ORDER BY n", String.class));
  }

  String export(Stream<String> rows) throws IOException {
    return "--made=" + Files.write(topicDir.resolve("export.csv"), rows.toList());
  }

  String exportCharges() throws IOException {
    return export(charges.stream().map(made -> made.key + ",charged-" + made.event));
  }

  void settle(int calls) throws IOException {
    eventually()
        .until(
            () ->
                inbox.queryForObject(
                        "SELECT count(*) FROM transactional_inbox_call WHERE doubt <> 'settled'",
                        Integer.class)
                    == calls);
    repair("call-settle --others=make-all " + exportCharges());
  }

  void backUp(String url) throws InterruptedException {
    backup = Instant.now();
    postgresTool("pg_dump", url, "--format=custom", "--file=" + topicDir.resolve("backup"));
  }

  void restore(String url) throws InterruptedException {
    String name = url.substring(url.lastIndexOf('/') + 1);
    JdbcTemplate server = new JdbcTemplate(dataSource(url.replace(name, "postgres")));
    server.execute("DROP DATABASE %s (FORCE)".formatted(name));
    server.execute("CREATE DATABASE %s TEMPLATE template0".formatted(name));
    postgresTool("pg_restore", url, "--exit-on-error", topicDir.resolve("backup").toString());
  }

  private static void postgresTool(String tool, String url, String... arguments)
      throws InterruptedException {
    // Prefer the tool from the server's installation, as an older pg_dump refuses a newer server.
    Path beside = Path.of(System.getProperty("postgres", ""), "bin", tool);
    String program = Files.exists(beside) ? beside.toString() : tool;
    List<String> command =
        new ArrayList<>(
            List.of(
                program,
                "--username=" + LocalPostgres.USER,
                "--dbname=" + url.replace("jdbc:", "")));
    command.addAll(List.of(arguments));
    ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
    process.environment().put("LC_ALL", "C");
    process.environment().put("PGPASSWORD", LocalPostgres.PASSWORD);
    try {
      Process running = process.start();
      String output = new String(running.getInputStream().readAllBytes(), UTF_8);
      assumeFalse(output.contains("server version mismatch"), output);
      assertThat(running.waitFor()).as(output).isZero();
    } catch (IOException e) {
      abort(tool + " is not installed");
    }
  }
}

package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.LocalPostgres;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Sets up a consumer that calls a payment provider, and makes backups. A payload such as "a1"
 * consists of a customer, which is the ordering key, and a sequence number.
 */
abstract class RestoreTestBase extends CommandTestBase {

  static final List<String> CUSTOMERS = List.of("a", "b", "c", "d", "e");

  record Charge(String key, String event) {}

  final LocalProvider provider = new LocalProvider(0);
  final List<Charge> charges = new CopyOnWriteArrayList<>();
  final Map<String, Answer> remembered = new ConcurrentHashMap<>();
  private final Map<String, Backup> backups = new HashMap<>();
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
    provider.answerWith(request ->
        remembered.computeIfAbsent(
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
            providerVariable() + "=" + provider.url(),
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
    List<String> lines = rows.toList();
    return "--made=%s --count=%d"
        .formatted(Files.write(topicDir.resolve("export.csv"), lines), lines.size());
  }

  String exportCharges() throws IOException {
    return export(charges.stream().map(made -> made.key + ",charged-" + made.event));
  }

  void settle(int calls) throws IOException {
    eventually()
        .until(() ->
            inbox.queryForObject(
                    "SELECT count(*) FROM transactional_inbox_call WHERE doubt <> 'settled'",
                    Integer.class)
                == calls);
    repair("call-settle --others=make-all " + exportCharges());
  }

  void backUp(String url) throws InterruptedException {
    backup = Instant.now();
    backups.put(url, new Backup(url, topicDir.resolve("backup")));
  }

  void restore(String url) throws IOException, InterruptedException {
    backups.get(url).restore();
  }
}

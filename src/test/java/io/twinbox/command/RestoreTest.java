package io.twinbox.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Follows the steps in docs/restore.md, with their commands, {@code pg_dump} and {@code
 * pg_restore}. An event's payload is its customer, who is its ordering key, and a number.
 */
class RestoreTest extends CommandTestBase {

  private static final String CONSUMER = "The consumer's database";
  private static final String OUTBOX = "The outbox's database";
  private static final String BOTH = "A database that holds both";
  private static final List<String> CUSTOMERS = List.of("a", "b", "c", "d", "e");

  private record Charge(String key, String event) {}

  private final LocalProvider provider = new LocalProvider(0);
  private final List<Charge> charges = new CopyOnWriteArrayList<>();
  private final Map<String, Answer> remembered = new ConcurrentHashMap<>();
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private final Map<String, Object> placeholders = new HashMap<>();
  private String inboxUrl;
  private JdbcTemplate inbox;
  private ConfigurableApplicationContext consume;
  private ConfigurableApplicationContext dispatch;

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
    // It keeps no refusals, so a refused request that is repeated later is carried out.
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

  @ParameterizedTest
  @ValueSource(ints = {48, 0})
  @Tag("long")
  void theConsumersDatabase(int hoursLater) throws Exception {
    startWithInboxIn(createDatabase());
    emitAndApply(1, 2);
    refuse("dead in the backup");
    backUp(inboxUrl);
    emitAndApply(3, 4);
    Repairs repairs = repairAfterTheBackup();

    step(CONSUMER, 1, "Stop `consume`");
    stop(consume);
    placeholders.put("STOPPED", Instant.now());
    emit(5);
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    pass(hoursLater);
    step(CONSUMER, 2, "Restore");
    restore(inboxUrl);
    assertThat(follow(step(CONSUMER, 8, "Check"), databaseUrl)).isNotZero();
    bringBack(step(CONSUMER, 3, "Bring back"));
    int lookedUp = finishConsumersSteps(repairs);

    // Those that only waited in Pub/Sub are not among them.
    assertThat(lookedUp).isEqualTo(hoursLater == 0 ? 0 : 10);
    assertOnceAndInOrder(5, "dead in the backup", "repeated");
  }

  @Test
  @Tag("slow")
  void theOutboxsDatabase() throws Exception {
    startWithInboxIn(createDatabase());
    emitAndApply(1, 2);
    backUp(databaseUrl);
    emitAndApply(3);
    String withoutKey = put("without a key").toString();
    eventually().until(() -> applied().contains("without a key"));

    step(OUTBOX, 1, "Stop `dispatch`");
    stop(dispatch);
    emit(4);
    put("never published");
    step(OUTBOX, 2, "Restore");
    restore(databaseUrl);
    remembered.clear();
    step(OUTBOX, 3, "Wait until the subscription is empty");
    eventually().until(() -> backlog() == 0);
    String list = step(OUTBOX, 4, "List what the outbox has lost");
    assertThat(follow(list, databaseUrl)).isOne();
    assertThat(out.toString()).contains("6  not in the outbox", withoutKey);
    step(OUTBOX, 6, "Have the services emit");
    emit(3);
    emit(4);
    put("never published");
    step(OUTBOX, 7, "Start `dispatch`");
    dispatch = start("dispatch");
    step(OUTBOX, 8, "Check");
    eventually()
        .untilAsserted(
            () -> {
              follow(list, databaseUrl);
              assertThat(out.toString())
                  .contains("1  not in the outbox", withoutKey)
                  .doesNotContain("not final");
            });

    assertOnceAndInOrder(4, "without a key", "never published");
  }

  @Test
  @Tag("slow")
  void aDatabaseThatHoldsBoth() throws Exception {
    startWithInboxIn(databaseUrl);
    emitAndApply(1, 2);
    refuse("dead in the backup");
    stop(dispatch);
    emit(3);
    backUp(databaseUrl);
    dispatch = start("dispatch");
    emitAndApply(4);
    Repairs repairs = repairAfterTheBackup();

    step(BOTH, 1, "Stop `consume`, `dispatch`");
    stop(consume);
    emit(5);
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    stop(dispatch);
    pass(48);
    step(BOTH, 2, "Restore");
    restore(databaseUrl);
    step(BOTH, 3, "Fill the outbox again");
    emit(4);
    emit("repeated", null);
    emit("discarded", null);
    emit(5);
    bringBack(step(BOTH, 5, "Store the events"));
    step(BOTH, 6, "Go on with steps 4 to 8");
    dispatch = start("dispatch");
    int lookedUp = finishConsumersSteps(repairs);

    assertThat(lookedUp).isEqualTo(15);
    assertOnceAndInOrder(5, "dead in the backup", "repeated");
  }

  /** What the incident notes say: the ids of events. */
  private record Repairs(String discarded, List<String> repeated) {}

  private Repairs repairAfterTheBackup() {
    refuse("repeated");
    String discarded = refuse("discarded");
    refused.clear();
    assertThat(
            runOn(
                inboxUrl, "inbox-discard", "--ids=" + storedId(discarded), "--reason=why", "--yes"))
        .isZero();
    List<String> repeated = inbox.queryForList("SELECT key FROM inbox_dead", String.class);
    assertThat(runOn(inboxUrl, "call-repeat", "--reason=why", "--yes")).isZero();
    eventually().until(() -> applied().containsAll(List.of("repeated", "dead in the backup")));
    return new Repairs(discarded, repeated);
  }

  /** The command waits for the backup's last sign of consume to be 15 seconds old. */
  private void bringBack(String step) {
    eventually()
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(follow(step, databaseUrl)).as("%s", err).isZero());
  }

  /** Returns how many calls the operator had to look up in step 6. */
  private int finishConsumersSteps(Repairs repairs) throws IOException {
    step(CONSUMER, 4, "Repeat the repairs");
    runOn(
        inboxUrl,
        "inbox-discard",
        "--ids=" + storedId(repairs.discarded),
        "--reason=INC-7",
        "--yes");
    String settle = step(CONSUMER, 6, "Settle the other calls");
    repairs.repeated.forEach(key -> lookUp(settle, storedId(key), key));
    assertThat(follow(step(CONSUMER, 5, "Release the recent calls"), inboxUrl)).isZero();
    assertThat(follow(settle.replace("--limit", "--json --limit"), inboxUrl)).isZero();
    int lookedUp = 0;
    for (JsonNode dead : new ObjectMapper().readTree(out.toString())) {
      if (!dead.get("replay").asBoolean()) {
        lookUp(settle, dead.get("id").asText(), dead.get("key").asText());
        lookedUp++;
      }
    }
    step(CONSUMER, 7, "Start `consume`");
    startConsume();
    String check = step(CONSUMER, 8, "Check");
    eventually().untilAsserted(() -> assertThat(follow(check, databaseUrl)).as("%s", out).isZero());
    return lookedUp;
  }

  private void lookUp(String step, String id, String key) {
    Charge charge =
        charges.stream().filter(made -> made.key.startsWith(key)).findFirst().orElse(null);
    placeholders.put("ID", id);
    placeholders.put("RESPONSE", charge == null ? "" : "charged-" + charge.event);
    String command =
        "java -jar twinbox.jar " + (charge == null ? "call-never-made" : "call-answer");
    assertThat(follow(step.substring(step.indexOf(command)), inboxUrl)).isZero();
    assertThat(err.toString().lines()).allMatch(line -> line.contains("outcome --repair="));
  }

  private void assertOnceAndInOrder(int perCustomer, String... others) {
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

  /** Returns the text of a step, after checking that it is still the one that the test takes. */
  private static String step(String section, int number, String title) throws IOException {
    String steps =
        Files.readString(Path.of("docs/restore.md"))
            .split("\n## " + section + "\n")[1]
            .split("\n##")[0];
    String step = steps.split("\n(?=\\d\\. )")[number];
    assertThat(step).startsWith("%d. **%s".formatted(number, title));
    return step;
  }

  /** Runs the first command of a step. */
  private int follow(String step, String url) {
    String line = step.split("java -jar twinbox.jar ")[1].split("#|\n")[0];
    return runOn(
        url,
        Pattern.compile("(?:[^\\s']+|'[^']*')+")
            .matcher(line)
            .results()
            .map(word -> fill(word.group().replace("'", "")))
            .toArray(String[]::new));
  }

  private String fill(String word) {
    String[] option = word.split("=", 2);
    return option.length == 2
        ? option[0] + "=" + placeholders.getOrDefault(option[1], option[1])
        : word;
  }

  private int runOn(String url, String... arguments) {
    settings.put("spring.datasource.url", url);
    settings.put("twinbox.reconcile.inbox.url", url.equals(inboxUrl) ? "" : inboxUrl);
    return run(arguments);
  }

  private String storedId(String key) {
    runOn(inboxUrl, "event", "--ids=" + key);
    return out.toString().split("dead_letter +")[1].split("\\s")[0];
  }

  private void startWithInboxIn(String url) {
    inboxUrl = url;
    inbox = new JdbcTemplate(dataSource(url));
    inbox.execute("ALTER TABLE effect ADD n serial, ADD response text");
    dispatch = start("dispatch");
    startConsume();
  }

  private void startConsume() {
    consume =
        start(
            "consume",
            "spring.datasource.url=" + inboxUrl,
            "provider.url=" + provider.url(),
            "twinbox.consume.max-attempts=1");
  }

  private String emit(String event, String orderingKey) {
    return jdbc.queryForObject(
        "SELECT outbox_put(?, ?, '{}', ?, event_key => ?)",
        String.class,
        TOPIC,
        event,
        orderingKey,
        event);
  }

  private void emit(int number) {
    CUSTOMERS.forEach(customer -> emit(customer + number, customer));
  }

  private void emitAndApply(int... numbers) {
    for (int number : numbers) {
      emit(number);
      eventually()
          .until(
              () -> CUSTOMERS.stream().allMatch(customer -> applied().contains(customer + number)));
    }
    eventually().until(() -> backlog() == 0 && count("pubsub_outbox_queue") == 0);
  }

  private String refuse(String event) {
    refused.add(event);
    String id = emit(event, null);
    eventually()
        .until(
            () ->
                !inbox.queryForList("SELECT id FROM inbox_dead WHERE key = ?", id).isEmpty()
                    && backlog() == 0);
    return id;
  }

  private List<String> applied() {
    return inbox.queryForList("SELECT what FROM effect ORDER BY n", String.class);
  }

  /** Moves the outbox's times and the operator's notes into the past. The provider forgets keys. */
  private void pass(int hours) {
    if (hours > 0) {
      remembered.clear();
      jdbc.update(
          "UPDATE pubsub_outbox SET created_at = created_at - ? * interval '1 hour'", hours);
      jdbc.update("UPDATE pubsub_outbox_done SET done_at = done_at - ? * interval '1 hour'", hours);
      placeholders.replaceAll((name, time) -> ((Instant) time).minus(Duration.ofHours(hours)));
    }
  }

  private void backUp(String url) throws InterruptedException {
    placeholders.put("BACKUP", Instant.now());
    postgresTool("pg_dump", url, "--format=custom", "--file=" + topicDir.resolve("backup"));
  }

  private void restore(String url) throws InterruptedException {
    String name = url.substring(url.lastIndexOf('/') + 1);
    JdbcTemplate server = new JdbcTemplate(dataSource(url.replace(name, "postgres")));
    server.execute("DROP DATABASE %s (FORCE)".formatted(name));
    server.execute("CREATE DATABASE %s TEMPLATE template0".formatted(name));
    postgresTool("pg_restore", url, "--exit-on-error", topicDir.resolve("backup").toString());
  }

  private static void postgresTool(String tool, String url, String... arguments)
      throws InterruptedException {
    // An older pg_dump refuses a newer server.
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

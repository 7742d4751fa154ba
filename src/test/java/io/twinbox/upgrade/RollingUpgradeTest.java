package io.twinbox.upgrade;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.Releases;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs the last release and the current version side by side, in a rollout and a rollback. */
class RollingUpgradeTest extends TwinboxTest {

  private static final String ROUTES = "dispatch,consume,maintain";
  private static final String RELEASED = "released";
  private static final String CURRENT = "current";
  private static final String OTHER_VERSION = "last_error LIKE '%Twinbox has changed%'";

  /** The test stops emitting invoices while this many are waiting to be charged. */
  private static final int BACKLOG = 200;

  private final LocalProvider provider = new LocalProvider(0);
  private final List<TwinboxProcess> processes = new ArrayList<>();

  /** Caps the emitted invoices, so that the load does not occupy both CPUs while a pod starts. */
  private volatile long maxInvoices = BACKLOG;

  private volatile boolean done;
  private Timestamp lastKill = new Timestamp(0);

  /** The last release runs the later migrations itself, but cannot pass V50 on every server. */
  @BeforeEach
  void useOldDatabase() {
    databaseUrl = createEmptyDatabase();
    jdbc = new JdbcTemplate(dataSource(databaseUrl));
    Flyway.configure()
        .dataSource(jdbc.getDataSource())
        .locations("classpath:sql/schema")
        .table("twinbox_schema_history")
        .target("50")
        .repeatableSqlMigrationPrefix("None")
        .load()
        .migrate();
  }

  @AfterEach
  void stopProcesses() {
    done = true;
    processes.forEach(TwinboxProcess::close);
    provider.close();
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void eachEventIsAppliedOnceDuringARolloutAndARollback() throws Exception {
    jdbc.execute(
        "CREATE TABLE effect (what text NOT NULL, CONSTRAINT good CHECK (what NOT LIKE 'bad%'))");
    topicFile(
        "topic.properties", "twinbox.consume.max-attempts=2\ntwinbox.consume.keep-order=false");
    createTopicAndSubscription();

    TwinboxProcess released = released();
    CompletableFuture<Integer> service = CompletableFuture.supplyAsync(this::emit);
    awaitNewEffects();
    TwinboxProcess migrate =
        launch(TwinboxProcess.classes("migrate"), "", "TWINBOX_MIGRATIONS", "only");
    assertThat(migrate.exitCode()).as(migrate.output()).isZero();
    awaitNewEffects();
    TwinboxProcess current = current("TWINBOX_MIGRATIONS", "wait");
    awaitNewEffects();
    terminate(released);
    awaitNewEffects();
    released();
    awaitNewEffects();
    terminate(current);
    awaitNewEffects();
    done = true;

    int emitted = service.join();
    eventually().untilAsserted(() -> assertThat(count("inbox_dead")).isEqualTo((emitted + 9) / 10));
    jdbc.execute("ALTER TABLE effect DROP CONSTRAINT good");
    jdbc.execute("SELECT inbox_replay(array_agg(id), 'corrected') FROM inbox_dead");
    eventually().until(() -> count("effect") >= emitted);
    assertThat(effects())
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, emitted).mapToObj(RollingUpgradeTest::event).toList());
  }

  @Test
  @Tag("slow")
  void eachEventIsChargedOnceAndInOrderWhileTheLastReleaseRunsAlongside() throws Exception {
    rollOutAndBack(50);
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void eachEventIsChargedOnceAndInOrderDuringARolloutAndARollback() throws Exception {
    rollOutAndBack(300);
  }

  private void rollOutAndBack(int chargesPerStep) throws Exception {
    call(
        """
        - setHeader: {name: Sender, simple: "${env.POD_NAME}"}
        - to: "{{provider.url}}/charges"
        """);
    topicFile(
        "post.sql",
        """
        INSERT INTO charge (invoice_id, customer, charge_id)
        SELECT invoice ->> 'invoice_id', invoice ->> 'total', CAST(:#${variable.response} AS jsonb) ->> 'id'
        FROM CAST(convert_from(:#${body}, 'UTF8') AS jsonb) AS invoice
        """);
    // Make 3% of handler runs fail after the call, so that each version has to read responses that
    // the other version stored.
    jdbc.execute(
        "CREATE TABLE charge (seq serial, invoice_id text, customer text, charge_id text NOT NULL, CHECK (random() > 0.03))");
    createTopicAndSubscription(true);
    Random random = new Random(1);
    provider.answerWith(request -> random.nextInt(50) == 0 ? new Answer(503, "") : null);
    provider.answerAfter(Duration.ofMillis(50));
    provider.loseAnswers(0.02);

    TwinboxProcess released = released();
    CompletableFuture<Integer> service = CompletableFuture.supplyAsync(this::emitInvoices);
    awaitNewCharges(chargesPerStep);
    TwinboxProcess current = current();
    awaitNewCharges(chargesPerStep);
    killDuringACall(released, RELEASED);
    awaitNewCharges(chargesPerStep);
    released();
    awaitNewCharges(chargesPerStep);
    killDuringACall(current, CURRENT);
    awaitNewCharges(chargesPerStep);
    done = true;

    int emitted = service.join();
    settleCallsUntil(() -> count("charge") >= emitted);
    System.out.printf(
        "%,d events, %,d requests of %s, %,d of %s, %s%n",
        emitted,
        requestsOf(RELEASED),
        RELEASED,
        requestsOf(CURRENT),
        CURRENT,
        jdbc.queryForList("SELECT operation, count(*) FROM twinbox_audit GROUP BY operation"));
    assertThat(provider.charges()).hasSize(emitted);
    int versionsPerKey = Releases.buildsTheSameRequests() ? 2 : 1;
    assertThat(
            provider.requests().stream()
                .collect(groupingBy(Request::key, mapping(RollingUpgradeTest::sender, toSet()))))
        .as("the versions that have sent each idempotency key")
        .allSatisfy(
            (key, senders) -> assertThat(senders).as(key).hasSizeLessThanOrEqualTo(versionsPerKey));
    assertThat(
            jdbc.queryForList("SELECT invoice_id FROM charge ORDER BY customer, seq", String.class))
        .as("applied once, in the order of each customer")
        .hasSize(emitted)
        .doesNotHaveDuplicates()
        .isSorted();
    assertThat(
            jdbc.queryForList(
                "SELECT invoice_id FROM charge ORDER BY customer, CAST(substr(charge_id, 8) AS int)",
                String.class))
        .as("charged in that order")
        .isSorted();
  }

  @Test
  @Tag("slow")
  void aCallThatTheLastReleaseMayHaveMadeKeepsItsKeyOrWaitsAfterAnUpgrade() throws Exception {
    callWithALookupAndTwoRequests();
    TwinboxProcess released = released();
    leaveCallsUnfinished();
    terminate(released);

    current();

    assertOnlySafeCallsGoOn();
  }

  @Test
  @Tag("slow")
  void aCallThatThisVersionMayHaveMadeKeepsItsKeyOrWaitsAfterARollback() throws Exception {
    callWithALookupAndTwoRequests();
    TwinboxProcess current = current();
    leaveCallsUnfinished();
    terminate(current);

    released();

    assertOnlySafeCallsGoOn();
  }

  private void callWithALookupAndTwoRequests() throws IOException {
    call(
        """
        - unmarshal: {json: {}}
        - setVariable: {name: key, simple: "${header.Idempotency-Key}"}
        - setHeader: {name: Idempotency-Key, simple: "${variable.key}/charge${optional(${long:body[n]})}"}
        - to: sql:SELECT total, 'EUR' AS currency FROM debt?outputType=SelectOne
        - setBody: {simple: "${map(total, ${body[total]})}"}
        - to: "{{provider.url}}/charges"
        - setHeader: {name: Idempotency-Key, simple: "${variable.key}/transfer"}
        - setBody: {simple: "${map(total, 0)}"}
        - to: "{{provider.url}}/transfers"
        """,
        "twinbox.consume.max-attempts=1");
    jdbc.execute("CREATE TABLE effect (what text); CREATE TABLE debt AS SELECT 500 AS total");
    createTopicAndSubscription();
  }

  /** Leaves one stored message for each state of a call. */
  private void leaveCallsUnfinished() {
    jdbc.execute("ALTER TABLE effect ADD CONSTRAINT closed CHECK (false)");
    provider.answerWith(request -> {
      if (request.key().contains("unknown")) {
        return new Answer(504, "", Map.of("Retry-After", "3600"));
      }
      return request.key().matches(".*(refused|partly/transfer).*") ? new Answer(400, "") : null;
    });
    for (String key : List.of("answered", "partly", "refused", "unknown")) {
      publish("{\"n\": null}", Map.of("outbox_id", key));
    }
    eventually()
        .untilAsserted(() ->
            assertThat(jdbc.queryForList("SELECT state FROM inbox_call ORDER BY key", String.class))
                .containsExactly(
                    "carried out, several requests",
                    "unknown, partly done",
                    "not carried out",
                    "unknown"));
  }

  private void assertOnlySafeCallsGoOn() throws IOException {
    int before = provider.requests().size();
    provider.answerWith(request -> null);
    jdbc.execute(
        """
        ALTER TABLE effect DROP CONSTRAINT closed;
        UPDATE debt SET total = 7;
        SELECT inbox_replay(array_agg(id), 'test') FROM inbox_message
        """);

    eventually().until(() -> count("effect") + count("inbox_dead WHERE " + OTHER_VERSION) == 4);
    List<Request> sent = provider.requests().stream().skip(before).toList();
    if (Releases.buildsTheSameRequests()) {
      assertThat(count("effect")).isEqualTo(4);
      assertThat(sent)
          .filteredOn(request -> request.key().matches("(partly|unknown)/charge"))
          .as("a call that may have had an effect keeps its key and its rows")
          .isNotEmpty()
          .allMatch(request -> request.body().equals("{\"total\":500}"));
      return;
    }
    assertThat(sent)
        .extracting(Request::key)
        .hasSize(2)
        .allMatch(key -> key.startsWith("refused/"));
    assertThat(sent.get(0).body())
        .as("a refused call reads its rows again")
        .isEqualTo("{\"total\":7}");
    assertThat(jdbc.queryForList("SELECT last_error FROM inbox_dead ORDER BY key", String.class))
        .satisfiesExactly(
            partly -> assertThat(partly).endsWith("requests by hand, and run call-answer"),
            unknown -> assertThat(unknown).contains("run call-answer or call-never-made"));

    jdbc.execute("SELECT call_answer(id, '{}', 'finished by hand') FROM inbox_dead");
    eventually().until(() -> count("effect") == 4);
    assertThat(provider.requests()).hasSize(before + sent.size());
  }

  private void call(String steps, String... settings) throws IOException {
    topicFile("call.camel.yaml", "- from:\n    uri: direct:call\n    steps:\n" + steps.indent(6));
    topicFile(
        "topic.properties",
        "provider.url=%s\ntwinbox.consume.repeat-call=23h\n%s"
            .formatted(provider.url(), String.join("\n", settings)));
  }

  /**
   * Emits invoices until the test is done, and returns their number. Each invoice's amount is its
   * customer's number, so that the test can tell which customer a charge belongs to.
   */
  private int emitInvoices() {
    int emitted = 0;
    while (!done) {
      for (int customer = 10; customer < 60; customer++, emitted++) {
        put(
            "{\"invoice_id\": \"%d-%07d\", \"total\": \"%d\"}"
                .formatted(customer, emitted, customer),
            "{}",
            "customer " + customer);
      }
      int total = emitted;
      eventually().until(() -> done || total < Math.min(maxInvoices, count("charge") + BACKLOG));
    }
    return emitted;
  }

  private void awaitNewCharges(int charges) {
    long before = count("charge");
    maxInvoices = before + charges + 2 * BACKLOG;
    settleCallsUntil(() -> count("charge") > before + charges);
  }

  private void killDuringACall(TwinboxProcess process, String sender) {
    provider.hold();
    long before = requestsOf(sender);
    settleCallsUntil(() -> requestsOf(sender) > before);
    process.kill9();
    lastKill = jdbc.queryForObject("SELECT now()", Timestamp.class);
    provider.release();
    // Hand the killed pod's messages to the other pod now, instead of after a minute.
    pubSub.expireLeases();
    jdbc.update(
        "UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE due_at < 'infinity'");
  }

  private void settleCallsUntil(Callable<Boolean> condition) {
    eventually()
        .until(() -> {
          if (count("inbox_dead WHERE NOT replay AND " + OTHER_VERSION) > 0) {
            settleCalls();
          }
          return condition.call();
        });
  }

  /** Acts as the operator, who looks up each call that a version has refused to repeat. */
  private void settleCalls() throws IOException {
    // Skip the ten minutes for which the attempts of a killed process count as in flight.
    jdbc.update(
        """
        UPDATE transactional_inbox_call
        SET running = '{}'
        WHERE ? > ALL (running) AND idempotency_key IN (SELECT key FROM inbox_dead)
        """,
        lastKill);
    List<Map<String, Object>> calls =
        jdbc.queryForList(
            "SELECT id, key FROM inbox_dead JOIN inbox_call USING (id, key) WHERE NOT replay AND state <> 'in flight' AND "
                + OTHER_VERSION);
    String export;
    try (InputStream csv = URI.create(provider.url() + "/export.csv").toURL().openStream()) {
      export = new String(csv.readAllBytes(), StandardCharsets.UTF_8);
    }
    for (Map<String, Object> call : calls) {
      Optional<String> charge =
          export
              .lines()
              .filter(row -> row.startsWith("\"" + call.get("key")))
              .map(row -> row.replaceFirst(".*(charge-\\d+).*", "{\"id\": \"$1\"}"))
              .findAny();
      if (charge.isPresent()) {
        jdbc.queryForList("SELECT call_answer(?, ?, 'found')", call.get("id"), charge.get());
      } else {
        jdbc.queryForList(
            "SELECT call_repeat(ARRAY[?], true, 'not found at ' || now())", call.get("id"));
      }
    }
  }

  private long requestsOf(String sender) {
    return provider.requests().stream().filter(request -> sender(request).equals(sender)).count();
  }

  private static String sender(Request request) {
    return request.headers().get("sender");
  }

  private static String event(int number) {
    return (number % 10 == 0 ? "bad " : "good ") + number;
  }

  private int emit() {
    int number = 0;
    for (; !done; number++) {
      jdbc.queryForList(
          "SELECT outbox_put('orders', ?, '{\"type\": \"a\"}', ?)",
          event(number),
          number % 3 == 0 ? "key " + number % 5 : null);
    }
    return number;
  }

  private void awaitNewEffects() {
    long newest =
        jdbc.queryForObject("SELECT coalesce(max(seq), 0) FROM pubsub_outbox", Long.class);
    String newEffects =
        "effect WHERE what IN (SELECT convert_from(payload, 'UTF8') FROM pubsub_outbox WHERE seq > %d)"
            .formatted(newest);
    eventually().until(() -> count(newEffects) > 20);
  }

  private TwinboxProcess released() throws Exception {
    TwinboxProcess.Launch jar =
        TwinboxProcess.java(
            RELEASED,
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-jar",
            Releases.lastJar().toString());
    return launch(jar.with("POD_NAME", RELEASED), ROUTES).ready();
  }

  private TwinboxProcess current(String... variables) {
    return launch(TwinboxProcess.classes(CURRENT).with("POD_NAME", CURRENT), ROUTES, variables)
        .ready();
  }

  private TwinboxProcess launch(TwinboxProcess.Launch launch, String routes, String... variables) {
    TwinboxProcess process = configure(launch, routes).with(variables).start();
    processes.add(process);
    return process;
  }

  private void terminate(TwinboxProcess process) {
    process.sigterm();
    process.exitCode();
    pubSub.expireLeases();
  }
}

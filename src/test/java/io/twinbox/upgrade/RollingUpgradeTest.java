package io.twinbox.upgrade;

import static io.twinbox.testing.Releases.LAST_RELEASE;
import static io.twinbox.testing.Releases.jar;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.FreePort;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

/** Runs a released version and the current version side by side, in a rollout and a rollback. */
class RollingUpgradeTest extends TwinboxTest {

  /** The test stops emitting invoices while this many are waiting to be charged. */
  private static final int BACKLOG = 200;

  /** Caps the emitted invoices, so that the load does not occupy both CPUs while a pod starts. */
  private volatile long maxInvoices = BACKLOG;

  private void useEmptyDatabase(String name) {
    jdbc.execute("CREATE DATABASE %s TEMPLATE template0".formatted(name));
    databaseUrl = databaseUrl.replaceFirst("/[^/]+$", "/" + name);
    jdbc = new JdbcTemplate(dataSource(databaseUrl));
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void eachEventIsAppliedOnceDuringARolloutAndARollback() throws Exception {
    Path jar = jar("aaee968");
    useEmptyDatabase("rolling");
    jdbc.execute(
        "CREATE TABLE effect (what text NOT NULL, CONSTRAINT good CHECK (what NOT LIKE 'bad%'))");
    createTopicAndSubscription();

    Process released = released(jar, Map.of("TWINBOX_CONSUME_MAX_ATTEMPTS", "2"));
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Integer> service = CompletableFuture.supplyAsync(() -> emit(done));
    try {
      awaitNewEffects();

      try (TwinboxProcess migrate = process("only", "").start()) {
        assertThat(migrate.exitCode()).as(migrate.output()).isZero();
      }
      awaitNewEffects();
      try (TwinboxProcess current = process("wait", "dispatch,consume,maintain").start()) {
        current.ready();
        awaitNewEffects();
        stop(released);
        awaitNewEffects();

        // Roll back by starting the released version, which also runs its own migrations again.
        released = released(jar, Map.of("TWINBOX_CONSUME_MAX_ATTEMPTS", "2"));
        awaitNewEffects();
        current.sigterm();
        current.exitCode();
      }
      // Run the statement that docs/older-upgrades/upgrade-from-0.2.md prescribes for a rollback.
      jdbc.execute(
          """
          UPDATE transactional_inbox_dead_letter
          SET due_at = 'infinity',
              replay = true
          WHERE due_at IS DISTINCT FROM 'infinity'
            AND discarded_at IS NULL
          """);
      awaitNewEffects();
    } finally {
      done.set(true);
    }

    int emitted = service.join();
    eventually().untilAsserted(() -> assertThat(count("inbox_dead")).isEqualTo((emitted + 9) / 10));
    jdbc.execute("ALTER TABLE effect DROP CONSTRAINT good");
    jdbc.execute("SELECT inbox_replay(array_agg(id), 'corrected') FROM inbox_dead");
    eventually().until(() -> count("effect") >= emitted);
    stop(released);
    assertThat(jdbc.queryForList("SELECT what FROM effect", String.class))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, emitted).mapToObj(RollingUpgradeTest::event).toList());
  }

  @Test
  @Tag("slow")
  void eachEventIsChargedOnceAndInOrderWhileTheLastReleaseRunsAlongside() throws Exception {
    rollOutAndBack(LAST_RELEASE, 50);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0571087",
        "f522c4a",
        "55a1fdc",
        "727d1fb",
        "09c7eec",
        "847d666",
        "5847cd9",
        LAST_RELEASE
      })
  @Tag("long")
  @Tag("upgrade")
  void eachEventIsChargedOnceAndInOrderDuringARolloutAndARollback(String version) throws Exception {
    rollOutAndBack(version, 300);
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void aConsumerOnAnOldVersionAppliesAScheduledEventPublishedByTheNewVersion() throws Exception {
    createTopicAndSubscription();
    jdbc.execute(
        "SELECT outbox_schedule('orders', 'scheduled', event_key => 'a', due_at => now())");
    put("emitted");
    Process released = released(jar("09c7eec"), Map.of());
    eventually().until(() -> effects().contains("emitted"));
    assertThat(count("pubsub_outbox_scheduled")).isOne();

    start("dispatch");

    eventually().until(() -> effects().equals(List.of("emitted", "scheduled")));
    stop(released);
  }

  private void rollOutAndBack(String version, int chargesPerStep) throws Exception {
    Path jar = jar(version);
    useEmptyDatabase("rolling_%s_%d".formatted(version, chargesPerStep));
    FileSystemUtils.copyRecursively(
        Path.of("src/test/resources/released/0571087-charges"), topicDir);
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    // Make 3% of handler runs fail after the call, so that each version has to read responses that
    // the other version stored.
    jdbc.execute(
        "ALTER TABLE charge ADD seq bigint GENERATED ALWAYS AS IDENTITY, ADD CHECK (random() > 0.03)");
    createTopicAndSubscription(true);
    AtomicBoolean done = new AtomicBoolean();
    try (LocalProvider provider = new LocalProvider(0)) {
      Random random = new Random(1);
      provider.answerAfter(Duration.ofMillis(50));
      provider.loseAnswers(0.02);
      provider.answerWith(request -> random.nextInt(50) == 0 ? new Answer(503, "") : null);
      Map<String, String> calls = Map.of("PROVIDER_URL", provider.url(), "PROVIDER_KEY", "secret");
      Process released = released(jar, calls);
      CompletableFuture<Integer> service = CompletableFuture.supplyAsync(() -> emitInvoices(done));
      try {
        awaitNewCharges(chargesPerStep);
        ConfigurableApplicationContext current =
            start("dispatch,consume", "provider.url=" + provider.url(), "provider.key=secret");
        awaitNewCharges(chargesPerStep);
        stop(released);
        // Make Pub/Sub redeliver the stopped pod's messages now, instead of after a minute.
        pubSub.expireLeases();
        awaitNewCharges(chargesPerStep);
        released = released(jar, calls);
        awaitNewCharges(chargesPerStep);
        stop(current);
        pubSub.expireLeases();
        awaitNewCharges(chargesPerStep);
      } finally {
        done.set(true);
      }

      int emitted = service.join();
      eventually().until(() -> count("charge") >= emitted);
      stop(released);
      System.out.printf("%,d events, %,d requests%n", emitted, provider.requests().size());
      assertThat(provider.charges()).hasSize(emitted);
      assertThat(
              jdbc.queryForList("SELECT invoice_id FROM charge ORDER BY total, seq", String.class))
          .as("applied once, in the order of each customer")
          .hasSize(emitted)
          .doesNotHaveDuplicates()
          .isSorted();
      assertThat(
              jdbc.queryForList(
                  "SELECT invoice_id FROM charge ORDER BY total, CAST(substr(charge_id, 8) AS int)",
                  String.class))
          .as("charged in that order")
          .isSorted();
    }
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void aRequestIsNeverRetriedWithADifferentBodyAfterAnUpgradeOrARollback() throws Exception {
    Path jar = jar("55a1fdc");
    useEmptyDatabase("rolling_lookups");
    jdbc.execute("CREATE TABLE effect (what text); CREATE TABLE debt AS SELECT 500 AS total");
    createTopicAndSubscription();
    try (LocalProvider provider = new LocalProvider(0)) {
      topicFile(
          "call.camel.yaml",
          """
          - from:
              uri: direct:call
              steps:
                - to: sql:SELECT total AS totalCents, 'EUR' AS currency FROM debt?outputType=SelectOne
                - setBody: {simple: '${map(total, ${body[totalCents]})}'}
                - to: %s/charges
          """
              .formatted(provider.url()));
      provider.answerWith(request -> new Answer(503, ""));
      Map<String, String> oneAttempt = Map.of("TWINBOX_CONSUME_MAX_ATTEMPTS", "1");

      Process released = released(jar, oneAttempt);
      leaveCallOpen("old", provider);
      stop(released);
      jdbc.execute("UPDATE debt SET total = 7");
      ConfigurableApplicationContext current = start("consume");
      eventually().until(() -> count("inbox_dead") == 1);
      leaveCallOpen("new", provider);
      stop(current);
      jdbc.execute("UPDATE debt SET total = 9");
      released = released(jar, oneAttempt);
      eventually().until(() -> count("inbox_dead WHERE last_error LIKE '%call-answer%'") == 2);
      stop(released);

      // After upgrading again, the new version must be able to finish the call that it began.
      provider.answerWith(request -> null);
      start("consume");
      jdbc.execute("SELECT inbox_replay(array_agg(id), 'upgraded again') FROM inbox_dead");
      eventually().until(() -> count("effect") == 1);
      assertThat(provider.requests().stream().map(r -> r.key() + " " + r.body()).distinct())
          .containsExactly("old {\"total\":null}", "new {\"total\":7}");
    }
  }

  @Test
  @Tag("slow")
  void anUnfinishedCallIsRetriedAfterAnUpgradeUnlessTheServiceUrlHasChanged() throws Exception {
    useEmptyDatabase("rolling_settings");
    jdbc.execute("CREATE TABLE effect (what text)");
    createTopicAndSubscription();
    topicFile("call.camel.yaml", "- from: {uri: 'direct:call', steps: [to: '{{provider.url}}']}");
    String replay = "SELECT inbox_replay(array_agg(id), 'test') FROM inbox_message WHERE key = ?";
    try (LocalProvider provider = new LocalProvider(0)) {
      provider.answerWith(request -> new Answer(504, "", Map.of("Retry-After", "3600")));
      Process released = released(jar(LAST_RELEASE), Map.of("PROVIDER_URL", provider.url()));
      leaveCallOpen("upgraded", provider);
      leaveCallOpen("failed-over", provider);
      ConfigurableApplicationContext current = start("consume", "provider.url=" + provider.url());
      stop(released);
      provider.answerWith(request -> new Answer(200, "paid"));

      jdbc.queryForList(replay, "upgraded");
      eventually().until(() -> count("effect") == 1);
      stop(current);
      start("consume", "provider.url=" + provider.url() + "/standby");
      jdbc.queryForList(replay, "failed-over");

      eventually().until(() -> count("inbox_call WHERE state = 'unknown, settings changed'") == 1);
      assertThat(provider.requests()).hasSize(3);
    }
  }

  private void leaveCallOpen(String key, LocalProvider provider) {
    publish("{}", Map.of("outbox_id", key));
    eventually().until(() -> provider.requests().stream().anyMatch(r -> r.key().equals(key)));
    eventually().until(() -> count("inbox_message WHERE key = '%s'".formatted(key)) == 1);
  }

  /**
   * Emits invoices until {@code done} is set, and returns their number. Each invoice's amount is
   * its customer's number, so that the test can tell which customer a charge belongs to.
   */
  private int emitInvoices(AtomicBoolean done) {
    int emitted = 0;
    while (!done.get()) {
      for (int customer = 10; customer < 60; customer++, emitted++) {
        put(
            "{\"invoice_id\": \"%d-%07d\", \"total\": \"%1$d\"}".formatted(customer, emitted),
            "{}",
            "customer " + customer);
      }
      int total = emitted;
      eventually()
          .until(() -> done.get() || total < Math.min(maxInvoices, count("charge") + BACKLOG));
    }
    return emitted;
  }

  private void awaitNewCharges(int charges) {
    long before = count("charge");
    maxInvoices = before + charges + 2 * BACKLOG;
    eventually().until(() -> count("charge") > before + charges);
  }

  private static String event(int number) {
    return (number % 10 == 0 ? "bad " : "good ") + number;
  }

  private int emit(AtomicBoolean done) {
    eventually().ignoreExceptions().until(() -> count("pubsub_outbox") == 0);
    int number = 0;
    while (!done.get()) {
      jdbc.queryForList(
          "SELECT outbox_put('orders', ?, '{\"type\": \"a\"}', ?)",
          event(number),
          number % 3 == 0 ? "key " + number % 5 : null);
      number++;
    }
    return number;
  }

  private void awaitNewEffects() {
    eventually().ignoreExceptions().until(() -> count("pubsub_outbox") > 0);
    long newest = jdbc.queryForObject("SELECT max(seq) FROM pubsub_outbox", Long.class);
    eventually()
        .until(
            () ->
                count(
                        "effect WHERE what IN (SELECT convert_from(payload, 'UTF8') FROM"
                            + " pubsub_outbox WHERE seq > "
                            + newest
                            + ")")
                    > 20);
  }

  private TwinboxProcess.Launch process(String migrations, String routes) {
    return configure(TwinboxProcess.classes("current-" + migrations), routes)
        .with("TWINBOX_MIGRATIONS", migrations, "TWINBOX_CONSUME_MAX_ATTEMPTS", "2");
  }

  private Process released(Path jar, Map<String, String> settings) throws IOException {
    int port = FreePort.next();
    Path output = Files.createTempFile(Path.of("target"), "released-", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-jar",
                jar.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder
        .environment()
        .putAll(
            Map.ofEntries(
                Map.entry("SERVER_PORT", String.valueOf(port)),
                Map.entry("TWINBOX_ROUTES", "dispatch,consume,maintain"),
                Map.entry("TWINBOX_TOPIC_DIR", topicDir.toString()),
                Map.entry("TWINBOX_CONSUMER", "ledger"),
                Map.entry("GOOGLE_CLOUD_PROJECT", PROJECT),
                Map.entry("TOPIC_NAME", TOPIC),
                Map.entry("SUBSCRIPTION_NAME", SUBSCRIPTION),
                Map.entry("PUBSUB_EMULATOR_HOST", pubSub.endpoint()),
                Map.entry("SPRING_DATASOURCE_URL", databaseUrl),
                Map.entry("SPRING_DATASOURCE_USERNAME", LocalPostgres.USER),
                Map.entry("SPRING_DATASOURCE_PASSWORD", LocalPostgres.PASSWORD)));
    builder.environment().putAll(settings);
    Process process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    URL readiness =
        URI.create("http://127.0.0.1:%d/actuator/health/readiness".formatted(port)).toURL();
    Patience.whileAProcessStarts()
        .ignoreExceptionsInstanceOf(IOException.class)
        .failFast(output.toString(), () -> !process.isAlive())
        .until(() -> readiness.openStream().read() >= 0);
    return process;
  }

  private static void stop(Process process) throws InterruptedException {
    process.destroy();
    assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
  }
}

package io.twinbox.serve;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.InvoicesSample;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.LargeResponses;
import io.twinbox.testing.Patience;
import io.twinbox.testing.Releases;
import io.twinbox.testing.TwinboxProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs {@code serve} in real processes, on a PostgreSQL server that the tests may crash. */
class ServeProcessTest {

  private final LocalPostgres postgres = LocalPostgres.start();
  private final List<TwinboxProcess> processes = new ArrayList<>();
  @TempDir private Path root;
  private SampleProject project;
  private SampleServices services;
  private TestBigQuery bigQuery;
  private int orders;

  @BeforeEach
  void prepare() throws IOException {
    new JdbcTemplate(postgres.dataSource()).execute("CREATE DATABASE shop");
    services = new SampleServices(postgres.url("shop"));
    project = SampleProject.writeTo(root);
    bigQuery = TestBigQuery.start("promises");
    InvoicesSample.addTo(bigQuery, 100);
    services.variables.put("BIGQUERY_EMULATOR_HOST", bigQuery.url());
  }

  @AfterEach
  void stop() {
    processes.forEach(TwinboxProcess::close);
    services.close();
    postgres.close();
    if (bigQuery != null) {
      bigQuery.close();
    }
  }

  private TwinboxProcess start(TwinboxProcess.Launch launch) {
    TwinboxProcess process = launch.with(services.variables).start();
    processes.add(process);
    return process;
  }

  private TwinboxProcess serve(String without) {
    return start(TwinboxProcess.command("serve", root.toString(), "--without=" + without));
  }

  private String twinbox(String... arguments) {
    TwinboxProcess command = start(TwinboxProcess.command(arguments));
    assertThat(command.exitCode()).as(command::output).isZero();
    return command.output();
  }

  private static void terminate(TwinboxProcess process) {
    process.sigterm();
    process.exitCode();
  }

  private void underLoad(Runnable fault) {
    int requests = services.provider.requests().size();
    services.provider.hold();
    services.order(orders + 1, orders + 500);
    orders += 500;
    eventually().until(() -> services.provider.requests().size() > requests);
    fault.run();
    services.provider.release();
    // Make Pub/Sub redeliver a killed process's messages now, instead of after a minute.
    services.pubSub.expireLeases();
  }

  private void assertAllAppliedOnceAndInOrder(JdbcTemplate jdbc) {
    Patience.whileAProcessStarts()
        .until(() ->
            jdbc.queryForObject(
                    "SELECT count(DISTINCT (consumer, what)) FROM applied", Integer.class)
                == 3 * orders);
    assertThat(
            jdbc.queryForList(
                """
                SELECT * FROM (SELECT consumer, n, lag(n) OVER (PARTITION BY consumer, n % 20 ORDER BY position) AS previous
                               FROM applied, CAST(CAST(what AS jsonb) ->> 'n' AS int) AS n) AS step
                WHERE n <> previous + 20\
                """))
        .isEmpty();
    assertThat(
            services.provider.requests().stream()
                .map(LocalProvider.Request::key)
                .distinct()
                .count())
        .isEqualTo(2L * orders);
  }

  /** Kills the checkpointer, so that PostgreSQL ends all sessions and runs crash recovery. */
  private void crashPostgres() {
    String checkpointer = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'";
    long pid = services.jdbc.queryForObject(checkpointer, Long.class);
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    eventually()
        .ignoreExceptions()
        .until(() -> services.jdbc.queryForObject(checkpointer, Long.class) != pid);
  }

  @Test
  @Tag("long")
  @Tag("upgrade")
  void theLastReleaseAndThisVersionTakeOverFromEachOther() throws Exception {
    String jar = Releases.lastJar().toString();
    TwinboxProcess.Launch released =
        TwinboxProcess.java(
            "released", "-XX:TieredStopAtLevel=1", "-jar", jar, "serve", root.toString());
    TwinboxProcess old = start(released).ready();

    underLoad(() -> {
      serve("").ready();
      services.provider.release();
      terminate(old);
    });
    answerCallsOfTheOtherVersion();
    assertAllAppliedOnceAndInOrder(services.jdbc);

    TwinboxProcess current = processes.get(1);
    underLoad(() -> {
      start(released).ready();
      services.provider.release();
      terminate(current);
    });
    answerCallsOfTheOtherVersion();
    assertAllAppliedOnceAndInOrder(services.jdbc);

    serve("").ready();
    underLoad(() -> {});
    answerCallsOfTheOtherVersion();
    assertAllAppliedOnceAndInOrder(services.jdbc);
  }

  /**
   * A held request can time out, or its message can reach the other version, which does not repeat
   * it.
   */
  private void answerCallsOfTheOtherVersion() {
    Patience.whileAProcessStarts()
        .until(() -> {
          services.jdbc.execute(
              "SELECT call_answer(id, '{}', 'test') FROM inbox_dead WHERE NOT replay AND last_error LIKE '%Twinbox has changed%'");
          return services.count("applied") >= 3L * orders;
        });
  }

  @Test
  @Tag("long")
  void twoInstancesSurviveKillsACrashOfTheDatabaseAndARestore() throws IOException {
    project.set("invoices", "twinbox.produce.schedule=* * * * * Etc/UTC");
    List<TwinboxProcess> first = List.of(serve(""), serve(""));
    first.forEach(TwinboxProcess::ready);
    for (TwinboxProcess instance : first) {
      underLoad(instance::kill9);
      serve("").ready();
    }
    underLoad(this::crashPostgres);

    assertAllAppliedOnceAndInOrder(services.jdbc);
    String runs = "produce_run WHERE finished_at IS NOT NULL AND error IS NULL";
    eventually().until(() -> services.count(runs) >= 3 && services.count("ledger_entry") == 100);
    assertThat(
            services.jdbc.queryForList(
                "SELECT count(*) FROM %s GROUP BY date_trunc('minute', started_at)".formatted(runs),
                Integer.class))
        .containsOnly(1);

    restoreByTheManual();
  }

  private void restoreByTheManual() throws IOException {
    processes.forEach(ServeProcessTest::terminate);
    new JdbcTemplate(postgres.dataSource()).execute("CREATE DATABASE backup TEMPLATE shop");
    int lost = orders + 1;
    TwinboxProcess old = serve("").ready();
    underLoad(() -> {});
    assertAllAppliedOnceAndInOrder(services.jdbc);
    terminate(old);
    int requests = services.provider.requests().size();

    services.useDatabase(postgres.url("backup"));
    TwinboxProcess restored = serve("").ready();
    eventually().until(() -> restored.output().contains("inbox payments: on hold"));
    services.order(lost, orders);
    // The hold cannot end until the query has run again, which it does at the next full minute.
    String runSinceHold =
        "produce_run, twinbox_hold WHERE started_at > held_at AND finished_at IS NOT NULL AND error IS NULL";
    eventually().until(() -> services.count(runSinceHold) > 0);
    twinbox("restore", "--reason=INC-7", "--yes");
    for (String consumer : List.of("payments", "mail")) {
      eventually()
          .until(() ->
              services.count("inbox_message WHERE consumer = '%s'".formatted(consumer)) == 500);
      Path export =
          Files.write(
              root.resolve("export.csv"),
              services.provider.requests().stream()
                  .filter(request -> request.path().endsWith(consumer))
                  .map(request -> request.key() + ",{}")
                  .distinct()
                  .toList());
      twinbox(
          "--consumer=" + consumer,
          "call-settle",
          "--made=" + export,
          "--count=" + Files.readAllLines(export).size(),
          "--others=make",
          "--reason=INC-7",
          "--yes");
    }

    assertAllAppliedOnceAndInOrder(services.jdbc);
    assertThat(services.provider.requests().size()).isEqualTo(requests);
    assertThat(twinbox("reconcile", project.path("invoices").toString(), "--from=2026-01-01"))
        .contains("Balanced");
  }

  @Test
  @Tag("slow")
  void sixtyFourHugeResponsesAtOnceStopNeitherTheProcessNorAnotherConsumer() throws IOException {
    assertResponsesAreRefused(400L << 20, "larger than twinbox.consume.max-response-size");
  }

  @Test
  @Tag("long")
  void aRaisedLimitDoesNotLetResponsesExhaustTheHeap() throws IOException {
    project.set("orders/payments", "twinbox.consume.max-response-size=1GB");

    assertResponsesAreRefused(30L << 20, "needs more than half of the heap");
  }

  private void assertResponsesAreRefused(long size, String error) throws IOException {
    try (LargeResponses partner = new LargeResponses()) {
      TwinboxProcess serve = serveWithResponses(partner.url(200, size, "chunked"));
      partner.answerTogether(64);

      putOrdersWithoutOrderingKeys(64);

      eventually().until(() -> !serve.isAlive() || services.count("inbox_dead") == 64);
      assertThat(serve.isAlive()).as(serve::output).isTrue();
      eventually().until(() -> services.count("applied WHERE consumer = 'mail'") == 64);
      assertThat(services.count("applied WHERE consumer = 'payments'")).isZero();
      assertThat(services.count("inbox_dead WHERE last_error LIKE '%" + error + "%'"))
          .isEqualTo(64);
      assertThat(partner.keys).hasSize(64);
    }
  }

  @Test
  @Tag("long")
  void sixtyFourResponsesJustBelowTheLimitAreParsedStoredAndLoadedAgain() throws IOException {
    try (LargeResponses partner = new LargeResponses()) {
      project.set("orders/payments", "twinbox.consume.max-attempts=1");
      services.jdbc.execute(
          "ALTER TABLE applied ADD CONSTRAINT fails CHECK (consumer <> 'payments')");
      TwinboxProcess serve = serveWithResponses(partner.url(200, 10L << 20, "chunked"));
      partner.answerTogether(64);

      putOrdersWithoutOrderingKeys(64);

      // The responses take turns, so wait for them in steps.
      for (int stored : List.of(16, 32, 48, 64)) {
        eventually().until(() -> !serve.isAlive() || services.count("inbox_dead") >= stored);
      }
      services.jdbc.execute("ALTER TABLE applied DROP CONSTRAINT fails");
      twinbox("--consumer=payments", "inbox-replay", "--reason=INC-7", "--yes");

      eventually().until(() -> !serve.isAlive() || services.count("applied") == 3 * 64);
      assertThat(serve.isAlive()).as(serve::output).isTrue();
      assertThat(partner.keys).hasSize(64);
    }
  }

  /** Starts a service with the heap that the image has in a container of 1 GiB. */
  private TwinboxProcess serveWithResponses(String url) throws IOException {
    project.write(
        "orders/payments/call.camel.yaml",
        "- from: {uri: 'direct:call', steps: [to: '%s', unmarshal: {json: {}}]}".formatted(url));
    services.variables.keySet().removeIf(name -> name.startsWith("PAYMENTS_"));
    return start(
            TwinboxProcess.command("serve", root.toString(), "--without=topics/invoices")
                .with("_JAVA_OPTIONS", "-Xmx614m -XX:+ExitOnOutOfMemoryError"))
        .ready();
  }

  private void putOrdersWithoutOrderingKeys(int count) {
    services.jdbc.queryForList(
        "SELECT outbox_put('orders', jsonb_build_object('n', n)) FROM generate_series(1, ?) AS n",
        count);
  }

  @Test
  @Tag("slow")
  void aConsumerMovesToItsOwnProcessAndBackWhileEventsFlow() throws IOException {
    project.set("orders/payments", "provider.url=${PAYMENTS_PROVIDER_URL}");
    TwinboxProcess whole = serve("topics/invoices").ready();
    TwinboxProcess pod =
        start(
                TwinboxProcess.classes("pod")
                    .with(
                        "TWINBOX_ROUTES",
                        "consume,maintain",
                        "TWINBOX_TOPIC_DIR",
                        project.path("orders/payments").toString(),
                        "PROVIDER_KEY",
                        "key-of-PAYMENTS"))
            .ready();
    TwinboxProcess rest = serve("topics/invoices,topics/orders/payments").ready();
    // Kill `serve` during payment calls. The consumer's other process must finish them.
    underLoad(whole::kill9);
    assertAllAppliedOnceAndInOrder(services.jdbc);

    serve("topics/invoices").ready();
    underLoad(() -> List.of(pod, rest).forEach(TwinboxProcess::sigterm));

    assertAllAppliedOnceAndInOrder(services.jdbc);
  }

  @Test
  @Tag("long")
  void aDeploymentWithBrokenSqlNeverBecomesReadyAndTheOldOneKeepsWorking(@TempDir Path next)
      throws Exception {
    serve("").ready();
    SampleProject.writeTo(next).write("stock/mail/apply.sql", "INSERT INTO missing VALUES (1)");
    TwinboxProcess faulty = start(TwinboxProcess.command("serve", next.toString()));
    Patience.whileAProcessStarts().until(() -> faulty.output().contains("Started 7 folders"));

    underLoad(() -> {});

    assertAllAppliedOnceAndInOrder(services.jdbc);
    assertThat(SampleServices.get(faulty.port(), "health/readiness", false).statusCode())
        .isEqualTo(503);
    assertThat(faulty.output()).containsPattern("\\[mail] .*do not fit the database");
  }

  @Test
  @Tag("long")
  void afterSigtermCallsInFlightFinishAndNoFurtherCallBegins() {
    TwinboxProcess instance = serve("").ready();

    underLoad(() -> {
      instance.sigterm();
      eventually().until(() -> instance.output().contains("Stopping"));
    });
    instance.exitCode();

    // At most 40 calls were in flight: one for each of 20 ordering keys in each of 2 consumers.
    assertThat(services.count("applied WHERE consumer <> 'warehouse'"))
        .isBetween(1L, 40L)
        .isEqualTo(services.provider.requests().size());
  }
}

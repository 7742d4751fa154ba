package io.twinbox.serve;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.command.Commands;
import io.twinbox.config.TopicSettings;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.operate.Chromium;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClient;

/** Edits files and asks for runs while real processes serve a query that runs on demand. */
@Tag("slow")
class EverydayOperationsTest {

  private record Result(int exitCode, String text) {}

  private static final String PRODUCE =
      "request-run --job=produce --topic=invoices --reason=dbt --yes";
  private static final String RECONCILE = PRODUCE.replace("produce", "reconcile");

  private final SampleServices services = new SampleServices(TwinboxTest.createDatabase());
  private final List<TwinboxProcess> processes = new ArrayList<>();
  @TempDir private Path root;
  @TempDir private Path elsewhere;
  private SampleProject project;
  private TestBigQuery bigQuery;

  @BeforeEach
  void prepare() throws IOException {
    project = SampleProject.writeTo(root);
    project.set("invoices", "twinbox.produce.schedule=on-demand");
    bigQuery = TestBigQuery.start("promises");
    InvoicesSample.addTo(bigQuery, 0);
    String day = Instant.now().minus(Duration.ofDays(2)).toString().substring(0, 10);
    bigQuery.append(
        "billing",
        "invoices",
        InvoicesSample.rows(40).stream().map(row -> row.replace("2026-01-01", day)).toList());
    services.variables.put("BIGQUERY_EMULATOR_HOST", bigQuery.url());
    services.variables.put("TWINBOX_OPERATE_LOGIN_REQUIRED", "false");
  }

  @AfterEach
  void stop() {
    processes.forEach(TwinboxProcess::close);
    services.close();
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
    TwinboxProcess service =
        start(TwinboxProcess.command("serve", root.toString(), "--without=" + without)).ready();
    eventually().until(() -> service.output().contains("The console is at"));
    return service;
  }

  /** Runs a command on a computer that has only the database's settings. */
  private Result twinbox(String command) {
    StringWriter text = new StringWriter();
    Environment settings =
        TopicSettings.read(
            elsewhere,
            Map.of(
                "spring.datasource.url",
                services.variables.get("SPRING_DATASOURCE_URL"),
                "spring.datasource.username",
                LocalPostgres.USER,
                "spring.datasource.password",
                LocalPostgres.PASSWORD));
    int exitCode =
        Commands.line(settings, arguments -> {}, null)
            .setOut(new PrintWriter(text))
            .setErr(new PrintWriter(text))
            .execute(command.split(" "));
    return new Result(exitCode, text.toString());
  }

  private static void assertResult(Result result, int exitCode, String text) {
    assertThat(result.text).contains(text);
    assertThat(result.exitCode).as(result.text).isEqualTo(exitCode);
  }

  private void assertAllBookedOnce() {
    eventually().until(() -> services.count("ledger_entry") == 40);
    assertThat(
            services.jdbc.queryForObject("SELECT sum(total) FROM ledger_entry", BigDecimal.class))
        .isEqualByComparingTo(InvoicesSample.sumOfTotals(40));
  }

  @Test
  void editingEveryFileAndThenDeletingTheProjectChangesNothing() throws Exception {
    project.write(
        "invoices/ledger/answer.operation.sql",
        "-- Answers as deployed.\nSELECT 'as deployed' AS answer");
    project.write("stock/mail/mail.txt", "as deployed");
    project.write(
        "stock/mail/call.camel.yaml",
        SampleProject.CALL.replace(
            "- to:",
            "- setVariable: {name: text, constant: mail}\n      - setBody: {simple: 'resource:file:{{twinbox.topic-dir}}/mail.txt'}\n      - to:"));
    TwinboxProcess service = serve("topics/orders/payments");

    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.writeString(file, "a draft");
      }
    }
    project.write("invoices/ledger/draft.totals.postgres.sql", "a draft");
    assertWorksAsDeployed(service, 1);

    FileSystemUtils.deleteRecursively(root);
    assertWorksAsDeployed(service, 2);
  }

  private void assertWorksAsDeployed(TwinboxProcess service, int round) throws Exception {
    services.order(round, round);
    assertResult(twinbox(PRODUCE + " --wait=120"), 0, round == 1 ? "40 emitted" : " 0 emitted");
    assertAllBookedOnce();
    eventually().until(() -> services.count("applied") == 2L * round);
    assertThat(services.provider.requests())
        .hasSize(round)
        .allMatch(request -> request.body().equals("as deployed"));
    assertThat(
            RestClient.create()
                .post()
                .uri("http://127.0.0.1:{port}/actuator/hawtio/jolokia/", service.port())
                .header("Content-Type", "application/json")
                .cookie("XSRF-TOKEN", "token")
                .header("X-XSRF-TOKEN", "token")
                .header("Origin", "http://127.0.0.1:" + service.port())
                .body(Map.of("type", "list", "path", "io.twinbox"))
                .retrieve()
                .body(String.class))
        .contains("Answers as deployed.");

    services.jdbc.execute(
        "DELETE FROM reconcile_result; UPDATE twinbox_tick SET due_at = now() WHERE job = 'reconcile'");
    eventually().until(() -> services.count("twinbox_tick WHERE due_at < now()") == 0);
    assertThat(
            services.jdbc.queryForList(
                "SELECT name || ' ' || result FROM reconcile_result WHERE name <> '' OR result = 'failed'",
                String.class))
        .containsExactly("ledger balanced");
  }

  @Test
  @Tag("long")
  void twoInstancesShareRequestsAndAKilledRunIsReported() throws IOException {
    project.set("invoices", "twinbox.produce.max-events=10");
    List<TwinboxProcess> instances =
        List.of(serve("topics/orders,topics/stock"), serve("topics/orders,topics/stock"));
    assertResult(twinbox(PRODUCE + " --wait"), 1, "max-events");
    assertResult(twinbox("overview"), 0, "twinbox request-run --job=produce --topic=invoices");
    assertThat(services.count("pubsub_outbox")).isZero();
    twinbox("produce-allow --topic=invoices --events=40 --reason=checked --yes");

    List.of(awaitInBackground(), awaitInBackground())
        .forEach(request -> assertResult(request.join(), 0, "succeeded"));

    assertAllBookedOnce();
    assertThat(services.count("produce_run WHERE error IS NULL")).isBetween(1L, 2L);
    assertResult(twinbox(RECONCILE + " --wait"), 0, "ledger: Balanced");
    services.jdbc.update("UPDATE ledger_entry SET total = total + 1");
    assertResult(twinbox(RECONCILE + " --wait"), 1, "ledger: The run found something to repair");

    bigQuery.faults().queryDuration(Duration.ofMinutes(10));
    CompletableFuture<Result> waiting = awaitInBackground();
    eventually().until(() -> services.count("produce_run WHERE finished_at IS NULL") == 1);
    instances.forEach(TwinboxProcess::kill9);

    assertResult(waiting.join(), 1, "interrupted");
    assertResult(twinbox(PRODUCE), 1, "No running service");
  }

  private CompletableFuture<Result> awaitInBackground() {
    return CompletableFuture.supplyAsync(
        () -> twinbox(PRODUCE + " --wait=180"), task -> new Thread(task).start());
  }

  @Test
  @Tag("long")
  void theConsoleAsksForAQueryAndForReconcile() {
    ChromeDriver browser = Chromium.start();
    try {
      browser.manage().timeouts().implicitlyWait(Patience.LIMIT);
      browser.get(
          "http://127.0.0.1:%d/actuator/hawtio"
              .formatted(serve("topics/orders,topics/stock").port()));

      ask(browser, "Run now", "40 emitted");
      assertAllBookedOnce();
      ask(browser, "Reconcile now", "ledger: Balanced");
    } finally {
      browser.quit();
    }
  }

  private static void ask(ChromeDriver browser, String button, String outcome) {
    browser.findElement(By.xpath("//button[.='%s']".formatted(button))).click();
    browser.findElement(By.id("twinbox-reason")).sendKeys("approved", Keys.ENTER);
    browser.findElement(By.xpath("//*[@role='status'][contains(., '%s')]".formatted(outcome)));

    browser.findElement(By.xpath("//button[.='Close']")).click();
  }

  @Test
  void theCommandProduceUsesAPrefixedLookback() {
    services.jdbc.update(
        "INSERT INTO produce_watermark (topic_name, source, backfill, beginning, watermark) VALUES ('invoices', 'billing', '', '2020-01-01', now())");

    TwinboxProcess produce =
        start(
            TwinboxProcess.command("produce", "--topic=invoices")
                .with(
                    "TWINBOX_TOPIC_DIR",
                    root.toString(),
                    "INVOICES_TWINBOX_PRODUCE_LOOKBACK",
                    "5d"));

    assertThat(produce.exitCode()).as(produce::output).isZero();
    assertThat(services.count("pubsub_outbox")).isEqualTo(40);
  }

  @Test
  void aBackfillPrintsOnlyItsResult() {
    TwinboxProcess backfill =
        start(
            TwinboxProcess.command(
                    "backfill", "--topic=invoices", "--from=2020-01-01", "--until=2020-01-02")
                .with("TWINBOX_TOPIC_DIR", root.toString()));

    assertThat(backfill.exitCode()).as(backfill::output).isZero();
    assertThat(backfill.output().lines().filter(line -> line.contains(" INFO ")))
        .singleElement()
        .asString()
        .contains("100 % done");
  }

  @ParameterizedTest
  @CsvSource({"serve, topics/stock/mail", "serve, ''", "check, topics"})
  void aFolderThatCannotBeReadIsRefusedByName(String command, String folder) throws IOException {
    Path closed = Files.setPosixFilePermissions(root.resolve(folder), Set.of());
    TwinboxProcess.Launch launch = TwinboxProcess.command(command, root.toString());
    if (Files.isReadable(closed)) {
      // Root may read everything, so the process gives up that privilege.
      assumeTrue(Files.exists(Path.of("/usr/bin/setpriv")), "setpriv is not installed");
      launch.through("setpriv", "--bounding-set=-all", "--inh-caps=-all");
    }

    TwinboxProcess service = start(launch);

    int exitCode = service.exitCode();
    assumeTrue(!service.output().startsWith("setpriv"), service::output);
    assertThat(exitCode).isNotZero();
    assertThat(service.output())
        .contains(closed + " cannot be read", "the user " + Files.getOwner(root), "chmod");
  }

  @Test
  void aFullDiskFailsACommandButAClosedPipeDoesNot() {
    assumeTrue(Files.exists(Path.of("/dev/full")), "There is no /dev/full");

    assertThat(
            start(TwinboxProcess.command("status").through("bash", "-c", "\"$@\" > /dev/full", "-"))
                .exitCode())
        .isOne();
    assertThat(
            start(
                    TwinboxProcess.command("status")
                        .through("bash", "-c", "set -o pipefail; \"$@\" | true", "-"))
                .exitCode())
        .isZero();
  }
}

package io.twinbox.local;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.config.TopicSettings;
import io.twinbox.operate.Chromium;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.TakesScreenshot;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.print.PrintOptions;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/**
 * Takes the manual's pictures from a run of the demo: {@code mvn test -Dtest=ManualPictures}. Its
 * name does not end with Test, so no other build runs it.
 */
class ManualPictures {

  private static final Path DEMO = Path.of("topics/invoices");
  private static final int WIDTH = 1280;

  @TempDir private Path ledger;
  private final int port = FreePort.next();
  private Backends backends;
  private ChromeDriver browser;

  @Test
  void takeAllPictures() throws IOException {
    browser = Chromium.start();
    Map<String, String> settings =
        Map.of("server.port", String.valueOf(port), "twinbox.operate.sample-interval", "2s");
    ProjectRun.Guide invoices =
        new ProjectRun.Guide() {
          @Override
          public void fill(Backends backends) {
            InvoicesSample.addTo(backends.bigQuery, 2_000);
          }

          @Override
          public boolean atRest(Backends backends, String console) {
            return true;
          }
        };
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    try (ProjectRun run = new ProjectRun(List.of(DEMO), settings, 0, invoices, out)) {
      assertThat(run.start(true)).isTrue();
      backends = run.backends();
      awaitCount("ledger_entry", 2_000);
      assertThat(reconcile()).isZero();
      routeDiagram();
      wrongAmounts();
      reports();
      deadLetters();
      consumerInJmx();
    } finally {
      browser.quit();
    }
  }

  private void routeDiagram() throws IOException {
    open("camel", 720);
    click("//button[. = 'Expand all']");
    click("//button[. = 'apply']");
    click("//a[. = 'Route Diagram']");
    see("2000");
    save("route", browser);
  }

  private void wrongAmounts() throws IOException {
    String change = "UPDATE ledger_entry SET total = total + ? WHERE event_id = ?";
    Map<String, Integer> mistakes = Map.of("INV-43/paid", -100, "INV-89/issued", 250);
    mistakes.forEach((event, amount) -> backends.jdbc.update(change, amount, event));
    assertThat(reconcile()).isOne();
    open("twinbox", 1_400, "1,000 compared, 2 different");
    save("console-ledger", browser.findElement(By.cssSelector(".twinbox-card:has(table)")));

    mistakes.forEach((event, amount) -> backends.jdbc.update(change, -amount, event));
    assertThat(reconcile()).isZero();
  }

  /** Issues 200 invoices to unknown customers. Their 108 payments are then held back. */
  private void deadLetters() throws IOException {
    backends.jdbc.execute(
        """
        CREATE TABLE customer (customer_id text PRIMARY KEY);
        INSERT INTO customer SELECT DISTINCT customer_id FROM ledger_entry;
        ALTER TABLE ledger_entry ADD CONSTRAINT known_customer FOREIGN KEY (customer_id) REFERENCES customer;
        SELECT outbox_put('invoices',
                 json_build_object('event_id', id, 'invoice_id', invoice, 'event_type', type,
                                   'customer_id', 'C-' || n, 'total', 119, 'updated_at', now()),
                 event_key => id, ordering_key => invoice)
        FROM (VALUES ('issued', 200), ('paid', 108)) AS kinds (type, events), generate_series(4001, 4000 + events) AS n,
             concat('INV-', n) AS invoice, concat(invoice, '/', type) AS id
        ORDER BY type, n
        """);
    awaitCount("inbox_dead", 200);
    open("twinbox", 1_420, "200 dead letters, 108 held back", "applied by ledger");
    save("console", browser);

    open("twinbox/failures", 770);
    click("//a[starts-with(., 'post-ledger.sql')]");
    see("Replay all 200", "/issued");
    save("console-failures", browser);
  }

  private void consumerInJmx() throws IOException {
    open("jmx", 700);
    for (String node : List.of("io.twinbox", "Consumer")) {
      click("//*[contains(@class, 'tree-view__node-toggle')][.. = '%s']".formatted(node));
    }
    click("//button[. = 'ledger']");
    By deadLetters = By.xpath("//tr[td = 'inbox_dead_letters'][td = '200']");
    eventually().until(() -> !browser.findElements(deadLetters).isEmpty());
    save("hawtio", browser);
  }

  /** Also prints a balanced month, and one with accepted differences, to target/screenshots. */
  private void reports() throws IOException {
    FileSystemUtils.copyRecursively(DEMO, ledger);
    Files.delete(ledger.resolve("ledger.totals.bigquery.sql"));
    Files.delete(ledger.resolve("ledger.totals.postgres.sql"));
    String totals =
        "SELECT customer_id, CASE WHEN customer_id < 'C-3' THEN 'EUR' WHEN customer_id < 'C-6' THEN 'USD' ELSE 'CHF' END AS currency,"
            + " SUM(total) AS total FROM %s WHERE %s >= %ssince AND %2$s < %3$suntil GROUP BY 1";
    Files.writeString(
        ledger.resolve("revenue.totals.bigquery.sql"),
        totals.formatted("billing.invoices", "updated_at", "@"));
    Files.writeString(
        ledger.resolve("revenue.totals.postgres.sql"),
        totals.formatted("ledger_entry", "occurred_at", ":"));
    String[] january = {"reconcile", ledger.toString(), "--from=2026-01-01", "--until=2026-02-01"};
    twinbox(january);
    print("balanced", "Balanced.");
    for (String customers : List.of("C-[12]", "C-[3-9]")) {
      backends.jdbc.update(
          "UPDATE ledger_entry SET total = total - 12.5 WHERE event_id IN (SELECT min(event_id) FROM ledger_entry WHERE customer_id ~ ? GROUP BY customer_id < 'C-6')",
          customers);
      twinbox(january);
      twinbox(
          "reconcile-accept",
          "--name=revenue",
          "--yes",
          "--reason="
              + (customers.contains("12")
                  ? "Goodwill credit, FIN-204"
                  : "Bank fees, booked by hand, FIN-211"));
    }
    print("accepted", "were accepted");
    save("console-report", browser.findElement(By.className("twinbox-report")));
    backends.jdbc.execute("DELETE FROM reconcile_result WHERE name = 'revenue'");
  }

  private void print(String name, String text) throws IOException {
    open(
        "twinbox/report?number="
            + backends.jdbc.queryForObject(
                "SELECT max(id) FROM reconcile_result WHERE name = 'revenue'", Long.class),
        1_200,
        text);
    Files.write(
        Files.createDirectories(Path.of("target/screenshots")).resolve(name + ".pdf"),
        Base64.getDecoder().decode(browser.print(new PrintOptions()).getContent()));
  }

  private int reconcile() {
    return twinbox("reconcile", DEMO.toString(), "--from=2026-01-01");
  }

  private int twinbox(String... arguments) {
    Environment local = TopicSettings.read(DEMO, new HashMap<>(backends.settings()));
    return Commands.line(local, TwinboxApplication::run, null).execute(arguments);
  }

  private void awaitCount(String table, int rows) {
    String count = "SELECT count(*) FROM " + table;
    eventually().until(() -> backends.jdbc.queryForObject(count, Integer.class), n -> n == rows);
  }

  private void open(String page, int height, String... texts) {
    browser.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", WIDTH, "height", height, "deviceScaleFactor", 1, "mobile", false));
    browser.get("http://127.0.0.1:%d/actuator/hawtio/%s".formatted(port, page));
    see(texts);
  }

  private void see(String... texts) {
    eventually()
        .until(
            () -> browser.findElement(By.tagName("body")).getText(),
            page -> Stream.of(texts).allMatch(page::contains));
  }

  private void click(String xpath) {
    eventually()
        .ignoreExceptions()
        .untilAsserted(() -> browser.findElement(By.xpath(xpath)).click());
  }

  private static void save(String name, TakesScreenshot view) throws IOException {
    Files.write(Path.of("docs/images", name + ".png"), view.getScreenshotAs(OutputType.BYTES));
  }
}

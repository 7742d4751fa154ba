package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.print.PrintOptions;

/** Tests the console's overview in a browser. The tests share one process, and change no data. */
@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OverviewInBrowserTest extends TwinboxTest {

  private ChromeDriver browser;
  private TwinboxProcess twinbox;

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    browser = Chromium.start();
    super.freshServices();
    createTopicAndSubscription();
    jdbc.execute(
        """
        INSERT INTO twinbox_name VALUES ('topic.name', 'tax', 'orders');
        INSERT INTO reconcile_result (topic_name, consumer, name, scheduled, since, until, result, groups, differing, totals, examples, bytes_billed)
        VALUES ('orders', 'tax', 'vat', true, '2026-01-01Z', '2026-02-01Z', 'different', 1, 1, '[]', '[]', 0);
        SELECT reconcile_record(jsonb_build_object(
          'topic_name', 'orders', 'consumer', 'tax', 'name', 'fees', 'scheduled', true, 'since', '2026-01-01Z', 'until', '2026-02-01Z',
          'result', 'different', 'groups', 900, 'differing', 101, 'differing_amounts', 101, 'bytes_billed', 0, 'findings', ARRAY['a'],
          'totals', CAST('[{"group": {"currency": "EUR"}, "column": "total", "bigquery": "19332.60", "postgres": "24332.60", "difference": "5000.00"}]' AS jsonb),
          'examples', jsonb_agg(jsonb_build_object('group', jsonb_build_object('customer', '<b>C-' || n), 'column', 'total', 'postgres', '50', 'difference', '50'))))
        FROM generate_series(1, 100) AS n;
        SELECT reconcile_accept('tax', 'fees', 'Goodwill, see INC-9');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, failures, due_at, reason)
        VALUES ('ledger', 'E-1', 1, 'an invoice', '{}', 10, 10, 'infinity', 'no account');
        SELECT twinbox_pause('dispatch', 'orders', 'INC-7');
        SELECT twinbox_receive_report('orders', 'stripe', '{}', '{"accepted": 9, "no key": 1, "wrong signature": 2}');
        INSERT INTO twinbox_request (audit_id, job, name, outcome, summary)
        VALUES (99, 'reconcile', 'tax', 'failed', 'The run found something to repair.'), (99, 'reconcile', 'ledger', 'failed', 'The run timed out.')
        """);
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: sql:file:{{twinbox.topic-dir}}/post.sql?noop=true
        """);
    twinbox =
        configure(TwinboxProcess.classes("overview"), "consume,maintain")
            .with("SERVER_ADDRESS", "127.0.0.1", "TWINBOX_OPERATE_LOGIN_REQUIRED", "false")
            .start()
            .ready();
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    if (browser != null) {
      browser.quit();
    }
    if (twinbox != null) {
      twinbox.close();
      super.stopEverything();
    }
  }

  @Test
  void oneSlowResponseDoesNotDelayTheNextPoll() {
    open(1280);
    // Only the first of the next polls takes time, as if it had waited for the database.
    browser.executeScript(
        """
        const { fetch, setTimeout } = window;
        const start = performance.now();
        Object.assign(window, { polls: 0, longestPause: 0 });
        performance.now = () => start + (polls ? 20000 : 0);
        window.fetch = (url, request) => {
          if (String(request?.body).includes('"overview"')) polls++;
          return fetch(url, request);
        };
        window.setTimeout = (task, millis, ...rest) => {
          if (task.name === 'poll') longestPause = Math.max(longestPause, millis);
          return setTimeout(task, millis, ...rest);
        };
        """);

    eventually().until(() -> (Boolean) browser.executeScript("return polls > 1"));

    assertThat(browser.executeScript("return longestPause < 60000")).isEqualTo(true);
  }

  @Test
  void theCardOfWebhooksSaysWhenOneWasAcceptedAndWhyOthersWereRefused() {
    open(1280);

    assertThat(find(By.xpath("//section[contains(., 'Webhooks')][not(.//section)]")).getText())
        .contains("last accepted", "3 refused", "no key: 1, wrong signature: 2")
        .contains("1 signed but unusable");
    assertThat(find(By.partialLinkText("twinbox accept-refused")).getDomAttribute("href"))
        .contains("run=accept-refused");
  }

  @Test
  void theLinkThatAcceptsADifferenceNamesItsConsumerAndTotals() {
    open(1280);

    assertThat(find(By.linkText("accept them")).getDomAttribute("href"))
        .contains("consumer=tax", "name=vat");
  }

  @Test
  void anAcceptedDifferenceHasACardAndAReportThatPrintsWhole() throws IOException {
    open(1280);
    WebElement card =
        find(By.xpath("//div[contains(@class, 'twinbox-card')][contains(., 'tax/fees')]"));
    assertThat(card.getText())
        .contains("19,332.60", "24,332.60", "It has the first 5 of 101 differences");

    card.findElement(By.linkText("Report")).click();

    assertThat(find(By.className("twinbox-report")).getText())
        .containsSubsequence(
            "accepted, and not corrected",
            "19,332.60",
            "24,332.60",
            "Goodwill, see INC-9",
            "first 100 of 101",
            "<b>C-100",
            "Accepted in repair");
    byte[] pdf = Base64.getDecoder().decode(browser.print(new PrintOptions()).getContent());
    Files.write(Files.createDirectories(Path.of("target/screenshots")).resolve("report.pdf"), pdf);
    assertThat(new String(pdf, StandardCharsets.ISO_8859_1).split("/Type /Page\\s", -1))
        .as("Pages")
        .hasSizeBetween(4, 10);
  }

  @Test
  void adviceNamesTheButtonsOfThePageInsteadOfCommands() throws IOException {
    open(1280);
    screenshot("overview");

    assertThat(find(By.className("twinbox-advice")).getText())
        .contains("use Resume.", "Use Failures, which")
        .doesNotContain("twinbox resume", "twinbox failures");
  }

  @Test
  void aRequestedRunThatFindsADifferenceIsNotCalledFailed() throws IOException {
    open(1280);
    browser.get(browser.getCurrentUrl().replaceFirst("/twinbox.*", "/twinbox/audit?repair=99"));

    assertThat(find(By.cssSelector("#twinbox-view [role=status]")).getDomProperty("textContent"))
        .contains("needs repair tax: ", "failed ledger: ");
    screenshot("outcome");
  }

  @Test
  void theHeaderFitsAPhone() throws IOException {
    open(390);
    screenshot("overview-phone");

    assertThat(
            browser.executeScript(
                """
                const boxes = [...document.querySelectorAll('#hawtio-header :is(button, a, h1)')]
                  .map((part) => part.getBoundingClientRect()).filter((box) => box.width);
                return boxes.every((box, i) => box.right <= (boxes[i + 1]?.left ?? innerWidth) + 1);
                """))
        .isEqualTo(true);
  }

  private void open(int width) {
    browser.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
    browser.get("http://127.0.0.1:%d/actuator/hawtio/twinbox".formatted(twinbox.port()));
    find(By.linkText("accept them"));
  }

  private WebElement find(By element) {
    return eventually().until(() -> browser.findElements(element), all -> !all.isEmpty()).get(0);
  }

  private void screenshot(String name) throws IOException {
    Path folder = Files.createDirectories(Path.of("target/screenshots"));
    Files.write(folder.resolve(name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
  }
}

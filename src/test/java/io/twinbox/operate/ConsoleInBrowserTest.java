package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.InvoicesSample;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.serve.SampleProject;
import io.twinbox.serve.SampleServices;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * Tests the web console in a browser. Twinbox runs in a separate process, because in this JVM the
 * console would also show the Camel routes of other tests.
 */
@Tag("slow")
@Tag("browser")
class ConsoleInBrowserTest extends TwinboxTest {

  /** Matches the harmless 404 errors that Hawtio causes when it probes for optional features. */
  private static final String PROBE = ".*/(preset-connections|keycloak/|auth/config).* 404 .*";

  private static final Pattern FIRST_STEP = Pattern.compile("from:\\s+id: (\\S+)");

  /** Detects unescaped HTML: if a page rendered this tag, the browser would log a missing image. */
  private static final String MARKUP = "<img src=missing>";

  private static final String DEAD_LETTERS =
      """
      WITH event AS (SELECT key, CAST(outbox_put('orders', 'x', event_key => key) AS text) AS id FROM unnest(CAST(? AS text[])) AS key)
      INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, failures, due_at, reason)
      SELECT 'ledger', id, id, 'x', json_build_object('outbox_id', id), 10, 10, 'infinity', replace(?, '#', translate(key, '0123456789', 'abcdefghij')) FROM event
      """;

  private ChromeDriver browser;

  @Test
  void anOperatorCanResolveAnIncidentInTheConsoleWithoutBrowserErrors() throws IOException {
    browser = Chromium.start();
    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      InvoicesSample.addTo(bigQuery, 0);
      Files.copy(Path.of("topics/invoices/query.sql"), topicDir.resolve("query.sql"));
      createTopicAndSubscription();
      storeIncident();
      try (TwinboxProcess twinbox =
          configure(TwinboxProcess.classes("hawtio"), "produce,receive,dispatch,consume,maintain")
              .with("TWINBOX_RECEIVE_SIGNATURE", "stripe", "TWINBOX_RECEIVE_SECRET", "whsec_1")
              .with("TWINBOX_RECEIVE_SOURCE", "service", "TWINBOX_RECEIVE_KEY", "payload.id")
              .with("TWINBOX_RECEIVE_PORT", "0")
              .with("TWINBOX_PRODUCE_INTERVAL", "1h", "BIGQUERY_EMULATOR_HOST", bigQuery.url())
              .with("SERVER_ADDRESS", "127.0.0.1", "TWINBOX_OPERATE_LOGIN_REQUIRED", "false")
              .with("TWINBOX_OPERATE_SHOW_PAYLOADS", "true")
              .start()) {
        browser.get("http://127.0.0.1:%d/actuator/hawtio".formatted(twinbox.ready().port()));
        see(
            "Something needs repair",
            "ledger: 203 dead letters, 108 held back",
            "applied by ledger");

        followAnOrder();
        repairTheGroups();
        settleAGroupOfMails();
        readARejectedRow();

        balanceTheLedger();
        pauseAndResume();
        retireARemovedConsumer();
        noticeAnotherTopic();

        press("Audit trail");
        see("INC-7", "inbox_discard", "payload", "accept_changed");
        press("Camel");
        see(firstStepsOfAllRoutes().toArray(String[]::new));
        assertThat(errors()).isEmpty();
      }
    } finally {
      browser.quit();
    }
  }

  @Test
  void anOperatorCanReadWhyAServiceRefusedACall() throws IOException {
    browser = Chromium.start();
    try (LocalProvider provider = new LocalProvider(0)) {
      String reason = "{\"message\": \"The postal code %s is not valid\", \"sent\": \"Bearer %s\"}";
      provider.answerWith(request -> new Answer(422, reason.formatted(MARKUP, "sk_4eC39HqLyjWD")));
      topicFile(
          "call.camel.yaml",
          """
          - from:
              uri: direct:call
              steps:
                - setHeader: {name: Authorization, simple: 'Bearer ${properties:provider.key}'}
                - to: '{{provider.url}}/charges?finalStatusCodes=422'
          """);
      createTopicAndSubscription();
      String emit = "SELECT outbox_put('orders', '{}', event_key => 'INV-1', source => ?)";
      String refund = jdbc.queryForObject(emit, String.class, "refunds");
      try (TwinboxProcess twinbox =
          configure(TwinboxProcess.classes("refusal"), "dispatch,consume,maintain")
              .with(providerVariable(), provider.url(), "PROVIDER_KEY", "sk_4eC39HqLyjWD")
              .with("BIGQUERY_EMULATOR_HOST", provider.url(), "TWINBOX_SOURCE", "")
              .with("SERVER_ADDRESS", "127.0.0.1", "TWINBOX_OPERATE_LOGIN_REQUIRED", "false")
              .with("TWINBOX_OPERATE_SHOW_PAYLOADS", "true")
              .start()) {
        browser.get("http://127.0.0.1:%d/actuator/hawtio".formatted(twinbox.ready().port()));
        press("Failures");
        see("The service answered 422", "call without effect");
        press("INV-1");
        press("Show what the service said");
        see(reason.formatted(MARKUP, "(hidden)"));

        // The key now selects another event, so the link has to use the id.
        jdbc.queryForObject(emit, String.class, "service");
        press("Failures");
        find(By.xpath("//a[. = 'INV-1'][contains(@href, '%s')]".formatted(refund)));
        assertThat(errors()).isEmpty();
      }
    } finally {
      browser.quit();
    }
  }

  @Test
  void underServeACardLeadsToItsHandlerAndAHiddenRefusalNamesItsSetting(@TempDir Path root)
      throws IOException {
    browser = Chromium.start();
    SampleProject.writeTo(root);
    try (SampleServices services = new SampleServices(createDatabase());
        TwinboxProcess twinbox =
            TwinboxProcess.command("serve", root.toString(), "--without=topics/invoices")
                .with(services.variables)
                .with("TWINBOX_OPERATE_LOGIN_REQUIRED", "false")
                .with("TWINBOX_CONSUME_MAX_ATTEMPTS", "1")
                .start()) {
      services.provider.answerWith(request -> new Answer(422, "{}"));
      String console = "http://127.0.0.1:%d/actuator/hawtio".formatted(twinbox.ready().port());
      services.order(1, 1);
      browser.get(console + "/twinbox/failures?topic=orders");
      press("order 1");
      see("To see what the service said, turn on twinbox.operate.show-payloads");

      press("Overview");
      find(By.cssSelector("[aria-label='Diagram of handle in warehouse']")).sendKeys(Keys.ENTER);
      see("context=warehouse,type=routes,name=\"handle\"", "housekeeping");
      assertThat(find(By.className("react-flow__node")).getAttribute("textContent"))
          .contains("direct:handle");
      press("JMX");
      eventually().until(() -> browser.getCurrentUrl().contains("/jmx/attributes?nid="));
      browser.navigate().back();
      eventually().until(() -> browser.getCurrentUrl().contains("/camel/"));
      assertThat(errors()).isEmpty();
    } finally {
      browser.quit();
    }
  }

  @Test
  void twoOperatorsWhoseDialogsOvertakeEachOtherChangeOnlyWhatTheyHaveSeen() throws SQLException {
    browser = Chromium.start();
    jdbc.execute(
        "INSERT INTO transactional_inbox_consumer (consumer, subscription) VALUES ('ledger', 's')");
    jdbc.update(
        DEAD_LETTERS, new String[] {"2028 0012", "ACME, Inc./2026-01", "INV-3"}, "No account");
    try (TwinboxProcess twinbox =
        configure(TwinboxProcess.classes("operators"), "maintain")
            .with("SERVER_ADDRESS", "127.0.0.1", "TWINBOX_OPERATE_LOGIN_REQUIRED", "false")
            .start()) {
      String console =
          "http://127.0.0.1:%d/actuator/hawtio/twinbox/".formatted(twinbox.ready().port());
      browser.get(console + "overview");
      String first = browser.getWindowHandle();
      browser.switchTo().newWindow(WindowType.WINDOW).get(console + "overview");
      String second = browser.getWindowHandle();

      discardWhileTheOtherReplays(first, second);
      resumeWhileTheOtherPauses(first, second);
      reachEveryGroupAndRepair();
      callAgainAfterTheOtherHas(first, second);
      acceptWhileTheOtherReconciles(first);
      assertThat(errors()).isEmpty();

      press("JMX");
      find(By.className("pf-v6-c-tree-view"));
      twinbox.close();
      eventually().until(() -> !browser.findElements(By.className("twinbox-offline")).isEmpty());
      screenshot("offline");
    } finally {
      browser.quit();
    }
  }

  private void discardWhileTheOtherReplays(String first, String second) throws SQLException {
    browser.switchTo().window(first);
    press("Failures");
    press("No account");
    press("Discard all 3");
    see("This would discard 3 messages", "2028 0012ledgerstored:1");
    find(By.id("twinbox-reason")).sendKeys(" ", Keys.ENTER);

    browser.switchTo().window(second);
    press("Events");
    find(By.cssSelector(".twinbox input")).sendKeys("ACME, Inc./2026-01", Keys.ENTER);
    assertThat(find(By.cssSelector(".twinbox h2 code")).getText()).isEqualTo("ACME, Inc./2026-01");
    press("Replay 1 message");
    find(By.id("twinbox-reason")).sendKeys("INC-8", Keys.ENTER);
    see("1 message will be tried again");
    press("Close");

    browser.switchTo().window(first);
    try (Connection blocker = jdbc.getDataSource().getConnection();
        Statement statement = blocker.createStatement()) {
      statement.execute("BEGIN; SELECT FROM transactional_inbox_dead_letter FOR UPDATE");
      find(By.id("twinbox-reason")).sendKeys("INC-7", Keys.ENTER);
      see("This can no longer be cancelled");
      find(By.id("twinbox-reason")).sendKeys(Keys.ESCAPE);
      assertThat(find(By.xpath("//button[. = 'Cancel']")).isEnabled()).isFalse();
      statement.execute("COMMIT");
    }
    see(
        "Committed: 2 discarded",
        "ACME, Inc./2026-01 has changed since the dry run, so it was left alone");
    assertThat(count("inbox_message WHERE state <> 'discarded' AND id = 2")).isOne();
    press("Close");
  }

  private void resumeWhileTheOtherPauses(String first, String second) {
    for (String window : List.of(second, first)) {
      browser.switchTo().window(window);
      press("Overview");
      find(By.cssSelector("[aria-label='Pause ledger']")).sendKeys(Keys.ENTER);
      see("This would pause ledger");
    }
    commit("Paused by postgres/");
    find(By.cssSelector("[aria-label='Resume ledger']")).sendKeys(Keys.ENTER);
    see("This would resume ledger");

    browser.switchTo().window(second);
    find(By.id("twinbox-reason")).sendKeys("wrong prices", Keys.ENTER);
    see("ledger has been paused since", "also by postgres/");

    browser.switchTo().window(first);
    find(By.id("twinbox-reason")).sendKeys("fixed", Keys.ENTER);
    see("Nothing was changed", "The pause has changed since the dry run");
    assertThat(count("twinbox_pause")).isOne();
    press("Close");

    find(By.cssSelector("[aria-label='Resume ledger']")).sendKeys(Keys.ENTER);
    find(By.id("twinbox-pause-0")).sendKeys(Keys.SPACE);
    see("ledger stays paused: 'wrong prices'");
    screenshot("resume");
    commit("1 resumed");
    assertThat(count("twinbox_pause WHERE reason = 'wrong prices'")).isOne();
  }

  private void callAgainAfterTheOtherHas(String first, String second) {
    jdbc.execute("DELETE FROM transactional_inbox_dead_letter");
    jdbc.update(DEAD_LETTERS, new String[] {"INV-9"}, "The service answered 504");
    jdbc.execute(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key) SELECT consumer, idempotency_key FROM transactional_inbox_dead_letter");
    String key = jdbc.queryForObject("SELECT key FROM inbox_dead", String.class);
    for (String window : List.of(second, first)) {
      browser.switchTo().window(window);
      browser.get(browser.getCurrentUrl().replaceFirst("/twinbox/.*", "/twinbox/failures"));
      press("The service answered 504");
      find(By.cssSelector(".twinbox input[type=checkbox]")).sendKeys(Keys.SPACE);
    }
    press("Call again with a new key");
    see("Look up the idempotency key " + key + " at");
    find(By.id("twinbox-reason")).sendKeys("not found", Keys.ENTER);
    see("will be tried again");
    press("Close");
    // The response to that call is lost too.
    jdbc.execute(
        "UPDATE transactional_inbox_call SET open_calls = 1; UPDATE transactional_inbox_dead_letter SET replay = false, due_at = 'infinity'");

    browser.switchTo().window(second);
    press("Call again with a new key");
    see("Look up the idempotency key " + key + "/2 at");
    screenshot("call-again");
    browser.navigate().back();
    eventually().until(() -> browser.findElements(By.cssSelector("[role=dialog]")).isEmpty());
  }

  private void acceptWhileTheOtherReconciles(String window) {
    String record =
        """
        INSERT INTO reconcile_result (topic_name, consumer, name, scheduled, since, until, result, groups, differing, totals, examples, bytes_billed)
        SELECT 'orders', 'ledger', 'revenue', true, '2026-01-01Z', '2026-02-01Z', 'different', 9, 1, amounts, amounts, 0
        FROM CAST(? AS text) AS amount,
             jsonb_build_array(jsonb_build_object('group', jsonb_build_object('customer', 'C-1'), 'column', 'total', 'postgres', amount, 'difference', amount)) AS amounts
        """;
    jdbc.update(record, "0.01");
    browser.switchTo().window(window);
    press("Overview");
    press("accept them");
    press("Dry run");
    see("Differences: C-1 total none in BigQuery, 0.01 in PostgreSQL");
    screenshot("accept");

    jdbc.update(record, "5000.01");
    find(By.id("twinbox-reason")).sendKeys("a cent", Keys.ENTER);

    see("Nothing was changed", "more than the dry run has shown");
    assertThat(count("reconcile_open")).isEqualTo(2);
  }

  private void screenshot(String name) {
    try {
      Files.write(
          Files.createDirectories(Path.of("target/screenshots")).resolve(name + ".png"),
          browser.getScreenshotAs(OutputType.BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void reachEveryGroupAndRepair() {
    String[] keys = IntStream.range(1000, 1220).mapToObj(i -> "cus_" + i).toArray(String[]::new);
    jdbc.update(DEAD_LETTERS, keys, "Unknown customer #");
    jdbc.execute(
        "SELECT twinbox_audit_add('payload', 'Viewed', ARRAY['row']) FROM generate_series(1, 120)");

    press("Failures");
    see("1 to 50 of 221");
    for (int next = 51; next < 221; next += 50) {
      press("Next");
      see(next + " to ");
    }
    see("201 to 221 of 221");
    press("Unknown customer");
    see("1 message in ledger");
    browser.navigate().back();
    see("201 to 221 of 221");
    find(By.cssSelector(".twinbox-pages input")).sendKeys("cus_1219", Keys.ENTER);
    press("Unknown customer cus_bcbj");
    see("1 message in ledger", "cus_1219");
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET due_at = now() + interval '1 hour' WHERE reason LIKE '%cus_bcbj'");
    see("It has moved here", "failing");

    press("Audit trail");
    see("1 to 50 of 125");
    find(By.cssSelector(".twinbox-pages input")).sendKeys("2028 0012", Keys.ENTER);
    see("inbox_discardShow the outcomeledgerINC-72028 0012; INV-3");
  }

  /** Stores 3 dead letters that still fail, 200 that would succeed, and 108 held-back messages. */
  private void storeIncident() {
    jdbc.update(
        """
        ALTER TABLE effect ADD CONSTRAINT still_bad CHECK (what NOT LIKE 'old%');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, ordering_key, attempts, failures, due_at, reason)
        SELECT 'ledger', 'E-' || i || markup, i, convert_to(CASE WHEN i <= 3 THEN 'old ' ELSE 'event ' END || i || markup, 'UTF8'), '{}',
               'O-' || CASE WHEN i > 203 THEN i - 108 ELSE i END, dead * 10, dead * 10, CASE dead WHEN 1 THEN timestamptz 'infinity' END,
               CASE WHEN i <= 3 THEN 'unreadable' ELSE 'no account for C-' || i || ' ' || markup END
        FROM generate_series(1, 311) AS i, CAST(i <= 203 AS int) AS dead, CAST(? AS text) AS markup
        """,
        MARKUP);
    // Create ambiguous ids: each number is both a stored message's id and a key in the inbox.
    jdbc.update("INSERT INTO transactional_inbox SELECT 'ledger', generate_series(1, 311)");
  }

  private void followAnOrder() {
    press("Events");
    find(By.cssSelector(".twinbox input")).sendKeys("O-182", Keys.ENTER);
    see("no account for C-182 " + MARKUP, "Waits for E-182" + MARKUP);
    press("Show payload");
    see("event 182" + MARKUP);
  }

  private void readARejectedRow() {
    jdbc.update(
        "INSERT INTO produce_reject VALUES (gen_random_uuid(), 'orders', 'orders-source', NULL, 'event_key is NULL', convert_to(?, 'UTF8'))",
        "row " + MARKUP);
    press("Operations");
    press("produce-rejects");
    find(By.id("twinbox-limit")).sendKeys(Keys.ENTER);
    press("Show the row");
    see("row " + MARKUP);
    jdbc.update("DELETE FROM produce_reject");
  }

  private void repairTheGroups() {
    press("Failures");
    press("no account for C-");
    see("200 messages in ledger, holding back 108 more", "1 to 50 of 200");
    press("Replay all 200");
    see("This would replay 200 messages");
    assertThat(count("twinbox_audit WHERE action = 'inbox_replay'")).isZero();
    commit("200 applied");
    eventually().until(() -> count("effect") == 308);
    // Wait for the list of failures to reload, or the next link could move while it is pressed.
    see("This group is empty now");

    press("All failures");
    press("unreadable");
    find(By.cssSelector(".twinbox input[type=checkbox]")).sendKeys(Keys.SPACE);
    press("Discard 1 message");
    commit("1 discarded");
    see("Replay all 2");

    press("Operations");
    press("inbox-replay");
    press("Dry run");
    see("2 messages would be");
    find(By.id("twinbox-reason")).sendKeys("INC-7", Keys.ENTER);
    see("2 failed again", "still_bad");
  }

  private void settleAGroupOfMails() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, at_most_once) SELECT 'ledger', 'M-' || generate_series(1, 4), true;
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, failures, due_at, reason)
        SELECT 'ledger', 'M-' || i, 'M-' || i, 'mail', '{}', 1, 1, 'infinity', 'The service answered 502'
        FROM generate_series(1, 4) AS i
        """);
    press("Failures");
    press("The service answered 502");
    see("never repeated automatically", "Call again with a new key for all 4");
    see("Called");
    assertThat(browser.getPageSource()).doesNotContain("Idempotency key to look up");
    press("Apply all 4");
    find(By.id("twinbox-answer")).sendKeys("{}");
    press("Dry run");
    see("This would apply 4 messages");
    commit("4 applied");
  }

  private void balanceTheLedger() {
    String record =
        """
        INSERT INTO reconcile_result (topic_name, consumer, name, scheduled, since, until, result, groups, differing, totals, examples, bytes_billed)
        SELECT 'orders', 'ledger', 'revenue', true, '2026-01-01Z', '2026-02-03 02:10Z', ?, 9, differing, amounts, amounts, 0
        FROM CAST(? AS int) AS differing,
             jsonb_build_array(jsonb_build_object('group', jsonb_build_object('currency', ?), 'column', 'total',
               'bigquery', '1234567890123456.780000000', 'postgres', CAST(1234567890123456.78 - differing * 0.01 AS text),
               'difference', CAST(differing * -0.01 AS text))) AS amounts
        """;
    jdbc.update(record, "different", 1, MARKUP);
    jdbc.execute(
        "SELECT outbox_put('orders', 'line ' || i, event_key => key) FROM generate_series(1, 2) AS i, unnest(ARRAY['O-1', 'INV-770']) AS key");
    press("Overview");
    see(
        "The ledger is different from its source",
        "2026-01-01 00:00:00 UTC until 2026-02-03 02:10:00 UTC");
    see(MARKUP + " · total1,234,567,890,123,456.781,234,567,890,123,456.77−0.01");
    see("2 changed rows were not emitted", "charged in addition");

    acceptOneChangeAtATime();
    jdbc.update(record, "balanced", 0, "EUR");
    press("Overview");
    see(
        "ledger/revenue is balanced",
        "EUR · total1,234,567,890,123,456.781,234,567,890,123,456.78none");
  }

  private void acceptOneChangeAtATime() {
    for (String key : List.of("O-1", "INV-770")) {
      press("Overview");
      press(key);
      see("Its event key was used again", "charged in addition");
      press("Accept");
      press("Dry run");
      find(By.id("twinbox-reason")).sendKeys("INC-7", Keys.ENTER);
      see("Committed: 1 accepted");
    }
    press("Events");
    find(By.cssSelector(".twinbox input")).sendKeys("INV-77", Keys.ENTER);
    see("Nothing found", "Similar event keys: INV-770");
  }

  private void pauseAndResume() {
    see("The handler runs concurrently at READ COMMITTED");
    find(By.cssSelector("[aria-label='Pause ledger']")).sendKeys(Keys.ENTER);
    see("This would pause ledger");
    commit("Paused by postgres/");
    see(": INC-7", "Resume");
    assertThat(count("twinbox_pause WHERE part = 'consume' AND name = 'ledger'")).isOne();

    find(By.cssSelector("[aria-label='Resume ledger']")).sendKeys(Keys.ENTER);
    commit("1 resumed");
    assertThat(count("twinbox_pause")).isZero();
  }

  private void retireARemovedConsumer() {
    jdbc.execute("INSERT INTO twinbox_name VALUES ('topic.name', 'reports', 'removed')");
    see("reports: not running", "If you have removed it on purpose");
    press("twinbox retire --name=reports");
    press("Dry run");
    see("it may miss events");
    find(By.id("twinbox-reason")).sendKeys("INC-7", Keys.ENTER);
    see("Committed: 1 retired");
    press("Overview");
  }

  private void noticeAnotherTopic() {
    jdbc.execute(
        """
        DELETE FROM transactional_inbox_dead_letter;
        INSERT INTO twinbox_name VALUES ('topic.name', 'bank', 'payouts');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, failures, due_at, reason)
        VALUES ('bank', 'P-1', 'P-1', 'payout', '{}', 1, 1, 'infinity', 'No account');
        SELECT outbox_put('payouts', 'late');
        UPDATE pubsub_outbox_queue SET due_at = now() - interval '1 hour' WHERE topic_name = 'payouts'
        """);
    see("Something needs repair in payouts", "bank: 1 dead letter,", "payouts needs repair");
    see("outbox: 1 unpublished");
  }

  private void commit(String outcome) {
    find(By.id("twinbox-reason")).sendKeys("INC-7", Keys.ENTER);
    see(outcome.endsWith("applied") ? "will be tried again" : "Committed", outcome);
    assertThat(find(By.cssSelector("[role=dialog]")).getText()).doesNotContain("then replay the");
    press("Close");
  }

  private void press(String text) {
    find(By.xpath("//*[self::a or self::button][starts-with(., '%s')]".formatted(text)))
        .sendKeys(Keys.ENTER);
  }

  private WebElement find(By element) {
    return patiently().until(() -> browser.findElements(element), all -> !all.isEmpty()).get(0);
  }

  private void see(String... texts) {
    patiently()
        .untilAsserted(() ->
            assertThat((String) browser.executeScript("return document.body.textContent"))
                .contains(texts));
  }

  private ConditionFactory patiently() {
    return eventually()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .failFast(() -> assertThat(errors()).isEmpty());
  }

  private static List<String> firstStepsOfAllRoutes() throws IOException {
    List<String> steps = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/resources/routes"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        FIRST_STEP
            .matcher(Files.readString(file))
            .results()
            .forEach(step -> steps.add("(ID: %s)".formatted(step.group(1))));
      }
    }
    // The route produce-ticks does not run, because this test sets twinbox.produce.interval.
    steps.remove("(ID: produce-ticks-poll)");
    assertThat(steps).contains("(ID: dead-letter-call)");
    return steps;
  }

  private List<String> errors() {
    return browser.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .filter(line -> !line.matches(PROBE))
        .toList();
  }
}

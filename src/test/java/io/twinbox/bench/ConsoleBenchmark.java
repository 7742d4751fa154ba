package io.twinbox.bench;

import io.twinbox.operate.Chromium;
import io.twinbox.testing.TwinboxTest;
import java.util.Arrays;
import java.util.List;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;

/**
 * Measures how long each view of the console takes in Chromium with many stored messages, and how
 * busy an open tab keeps the database. Each error has another text, which is the slowest case.
 * Arguments: stored messages, seconds for which a tab stays open.
 */
public final class ConsoleBenchmark extends TwinboxTest {

  private static final String SHOW =
      """
      const [path, text, done] = arguments, start = performance.now();
      history.pushState({}, '', '/actuator/hawtio/twinbox/' + path);
      dispatchEvent(new PopStateEvent('popstate'));
      const look = () => document.body.textContent.includes(text) ? done(Math.round(performance.now() - start)) : setTimeout(look, 10);
      look();
      """;

  private ConsoleBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    ConsoleBenchmark benchmark = new ConsoleBenchmark();
    benchmark.freshServices();
    ChromeDriver browser = Chromium.start();
    try {
      benchmark.store(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 100_000);
      benchmark.measure(browser, arguments.length > 1 ? Integer.parseInt(arguments[1]) : 90);
    } finally {
      browser.quit();
      benchmark.stopEverything();
    }
    System.exit(0);
  }

  /** Stores messages, of which 80 % are dead letters that hold back the other 20 %. */
  private void store(int messages) {
    jdbc.execute(
        """
        INSERT INTO pubsub_outbox (topic_name, payload, ordering_key)
        SELECT 'orders', convert_to(repeat('x', 500), 'UTF8'), 'O-' || i %% (%1$d * 4 / 5) FROM generate_series(1, %1$d) AS i;
        TRUNCATE pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT id, topic_name, source, payload_hash, seq, now() - interval '1 minute' FROM pubsub_outbox;
        INSERT INTO transactional_inbox_consumer VALUES ('ledger', 'orders-ledger');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, ordering_key, attempts, due_at, reason)
        SELECT 'ledger', id, seq, payload, json_build_object('outbox_id', id), ordering_key, 10, CASE WHEN seq <= %1$d * 4 / 5 THEN timestamptz 'infinity' END,
               format('handle.camel.yaml:17: ERROR: the customer C-%%s has no account for the invoice INV-%%1$s', seq)
        FROM pubsub_outbox
        ORDER BY seq
        """
            .formatted(messages));
    jdbc.execute("VACUUM ANALYZE");
  }

  private void measure(ChromeDriver browser, int seconds) throws InterruptedException {
    String port =
        start(
                "maintain",
                "server.port=0",
                "server.address=127.0.0.1",
                "spring.jmx.enabled=true",
                "twinbox.operate.login-required=false",
                "twinbox.operate.sample-interval=1h",
                "twinbox.maintain.interval=1h")
            .getEnvironment()
            .getProperty("local.server.port");
    String group = jdbc.queryForObject("SELECT min(group_id) FROM twinbox_failure", String.class);
    browser.get("http://127.0.0.1:%s/actuator/hawtio".formatted(port));
    browser.executeAsyncScript(SHOW, "overview", "applied by ledger");
    String[][] views = {
      {"overview", "applied by ledger"},
      {"failures", "Holds back"},
      {"failures?group=" + group, "Showing 100 of"},
      {"events?for=O-182", "Waits for"},
      {"audit", "No repairs yet"}
    };
    for (String[] view : views) {
      long[] millis = new long[3];
      for (int i = 0; i < millis.length; i++) {
        browser.executeAsyncScript(SHOW, "operations", "outbox-republish");
        millis[i] = (Long) browser.executeAsyncScript(SHOW, (Object[]) view);
      }
      System.out.printf("%s: %s ms%n", view[0], Arrays.toString(millis));
    }
    browser.executeAsyncScript(SHOW, (Object[]) views[2]);
    browser.findElement(By.xpath("//button[contains(., 'Replay all')]")).click();
    System.out.printf(
        "dry run of the group's replay: %s ms%n",
        browser.executeAsyncScript(SHOW, views[2][0], "This would replay"));
    browser.findElement(By.xpath("//button[. = 'Cancel']")).click();
    for (String[] view : List.of(views[0], views[2])) {
      browser.executeAsyncScript(SHOW, (Object[]) view);
      // Start measuring after the page's first automatic refresh, which follows a shorter interval
      // than the later ones.
      Thread.sleep(12_000);
      double before = activeSeconds();
      Thread.sleep(seconds * 1_000L);
      System.out.printf(
          "%s open: one session is busy %.1f %% of the time, machine's load %.1f%n",
          view[0], 100 * (activeSeconds() - before) / seconds, Pod.machineLoad());
    }
  }

  private double activeSeconds() {
    return jdbc.queryForObject(
        "SELECT active_time / 1000 FROM pg_stat_database WHERE datname = current_database()",
        Double.class);
  }
}

package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

class HawtioFirstPageTest extends TwinboxTest {

  /** Hawtio asks for these to find out that they are not in use. */
  private static final String PROBE = ".*/(preset-connections|keycloak/|auth/config).* 404 .*";

  private static final Pattern FIRST_STEP = Pattern.compile("from:\\s+id: (\\S+)");

  /** In a process of its own, because Hawtio would also find the routes of other tests. */
  @Test
  void theAddressInTheReadmeDrawsEveryRouteWithoutAnError() throws IOException {
    List<String> firstSteps = firstStepsOfAllRoutes();
    ChromeDriver browser = Chromium.start();
    try (LocalBigQuery bigQuery = LocalBigQuery.start(PROJECT)) {
      bigQuery.addInvoices(0);
      createTopicAndSubscription();
      try (TwinboxProcess twinbox =
          configure(TwinboxProcess.classes("hawtio"), "produce,dispatch,consume,maintain")
              .with("TWINBOX_TOPIC_DIR", "topics/invoices", "TWINBOX_PRODUCE_INTERVAL", "1h")
              .with("BIGQUERY_EMULATOR_HOST", bigQuery.url())
              .with("SERVER_ADDRESS", "127.0.0.1", "TWINBOX_OPERATE_LOGIN_REQUIRED", "false")
              .start()) {
        browser.get("http://127.0.0.1:%d/actuator/hawtio".formatted(twinbox.ready().port()));

        eventually()
            .pollInterval(Duration.ofMillis(500))
            .failFast(() -> assertThat(errors(browser)).isEmpty())
            .untilAsserted(() -> assertThat(text(browser)).contains(firstSteps));
        assertThat(errors(browser)).isEmpty();
      }
    } finally {
      browser.quit();
    }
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
    assertThat(steps).contains("(ID: dead-letter-call)");
    return steps;
  }

  private static String text(ChromeDriver browser) {
    return (String) browser.executeScript("return document.body.textContent");
  }

  private static List<String> errors(ChromeDriver browser) {
    return browser.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .filter(line -> !line.matches(PROBE))
        .toList();
  }
}

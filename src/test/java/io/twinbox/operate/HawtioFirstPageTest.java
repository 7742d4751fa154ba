package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.testing.TwinboxTest;
import java.time.Duration;
import java.util.List;
import org.apache.camel.model.ModelCamelContext;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.springframework.context.ConfigurableApplicationContext;

class HawtioFirstPageTest extends TwinboxTest {

  /** Hawtio asks for these to find out that they are not in use. */
  private static final String PROBE = ".*/(preset-connections|keycloak/|auth/config).* 404 .*";

  @Test
  void theAddressInTheReadmeDrawsEveryRouteWithoutAnError() {
    ChromeDriver browser = Chromium.start();
    try (LocalBigQuery bigQuery = LocalBigQuery.start(PROJECT)) {
      bigQuery.addInvoices(0);
      createTopicAndSubscription();
      ConfigurableApplicationContext twinbox =
          start(
              "produce,dispatch,consume,maintain",
              "twinbox.topic-dir=topics/invoices",
              "twinbox.produce.interval=1h",
              "bigquery.emulator.host=" + bigQuery.url(),
              "server.port=0",
              "server.address=127.0.0.1",
              "twinbox.operate.login-required=false",
              "spring.jmx.enabled=true");
      String[] firstSteps =
          twinbox.getBean(ModelCamelContext.class).getRouteDefinitions().stream()
              .map(route -> "(ID: %s)".formatted(route.getInput().getId()))
              .toArray(String[]::new);

      browser.get(
          twinbox
              .getEnvironment()
              .resolvePlaceholders("http://127.0.0.1:${local.server.port}/actuator/hawtio"));

      eventually()
          .pollInterval(Duration.ofMillis(500))
          .failFast(() -> assertThat(errors(browser)).isEmpty())
          .untilAsserted(() -> assertThat(text(browser)).contains(firstSteps));
      assertThat(errors(browser)).isEmpty();
    } finally {
      browser.quit();
    }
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

package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;

/** Hawtio in a real browser. */
@Tag("long")
class HawtioInBrowserTest extends DeployedTest {

  private static final Path SCREENSHOTS = Path.of("target/screenshots");

  private ChromeDriver browser;

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    browser = Chromium.start();
    super.freshServices();
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    if (browser != null) {
      browser.quit();
      super.stopEverything();
    }
  }

  @Test
  void anOperatorLogsInAndRunsRepairs() throws Exception {
    put("bad luck");
    eventually().until(() -> count("inbox_dead") == 1);
    jdbc.execute("ALTER TABLE effect DROP CONSTRAINT no_bad_effect");

    logIn("wrong");
    eventually().until(() -> browser.getCurrentUrl().endsWith("/login?error"));
    open("/jmx");
    assertThat(browser.getCurrentUrl()).endsWith("/login");
    logIn(PASSWORD);
    eventually().until(() -> browser.getCurrentUrl().contains("/actuator/hawtio"));

    open("/jmx");
    click(toggle("io.twinbox"));
    click(element(".pf-v6-c-tree-view__node-text", "Operations"));
    click(element("a", "Operations"));
    run("inbox-replay", 3, "reason", "the table accepts it now");
    eventually().untilAsserted(() -> assertThat(effects()).contains("bad luck"));
    open("/twinbox/operations?run=rename-effect");
    element("#twinbox-old", "").sendKeys("bad luck");
    element("#twinbox-new", "").sendKeys("good luck", Keys.ENTER);
    element("#twinbox-reason", "").sendKeys("a typo", Keys.ENTER);
    eventually().untilAsserted(() -> assertThat(effects()).contains("good luck"));
    assertThat(jdbc.queryForList("SELECT who || ' ' || action FROM twinbox_audit", String.class))
        .containsExactlyInAnyOrder(
            "pod_maintain/" + USER + " inbox_replay", "pod_maintain/" + USER + " rename_effect");
  }

  @Test
  void theRouteDiagramShowsMessageCounts() throws Exception {
    for (int i = 0; i < 20; i++) {
      put("good " + i);
    }
    eventually().until(() -> effects().size() >= 20);
    logIn(PASSWORD);

    open("/camel");
    click(element("button, a", "Expand all"));
    click(element(".pf-v6-c-tree-view__node-text", "apply"));
    click(element("a", "Route Diagram"));

    eventually()
        .ignoreExceptions()
        .until(() ->
            browser.findElements(By.cssSelector(".camel-node-content .number")).stream()
                .anyMatch(number -> Integer.parseInt(number.getText()) >= 20));
    screenshot("hawtio");
  }

  private void open(String page) {
    browser.get("http://127.0.0.1:%d/actuator/hawtio%s".formatted(port, page));
  }

  private void logIn(String password) {
    // Hawtio's own requests would mix up the cookies of the login page.
    open("/robots.txt");
    browser.manage().deleteAllCookies();
    open("/");
    browser.findElement(By.name("username")).sendKeys(USER);
    browser.findElement(By.name("password")).sendKeys(password);
    browser.findElement(By.cssSelector("button[type=submit]")).click();
    // Opening another page before the response has arrived would cancel the login.
    eventually().until(() -> !browser.getCurrentUrl().endsWith("/login"));
  }

  /** Fills in an operation's form and executes it. */
  private void run(String operation, int parameters, String... namesAndValues) throws IOException {
    String signature =
        operation
            + "("
            + String.join(",", Collections.nCopies(parameters, "java.lang.String"))
            + ")";
    WebElement form = element("li:has(button[aria-labelledby^='operation " + signature + "'])", "");
    click(form.findElement(By.cssSelector("button[aria-label=Details]")));
    for (int i = 0; i < namesAndValues.length; i += 2) {
      String input = "input[id*='input-" + namesAndValues[i] + "']";
      form.findElement(By.cssSelector(input)).sendKeys(namesAndValues[i + 1]);
    }
    // A click by script would execute it twice.
    form.findElement(By.tagName("input")).sendKeys(Keys.ENTER);
  }

  private WebElement toggle(String node) {
    return element(".pf-v6-c-tree-view__node-text", node)
        .findElement(By.xpath("ancestor::*[contains(@class,'pf-v6-c-tree-view__content')][1]"))
        .findElement(By.cssSelector(".pf-v6-c-tree-view__node-toggle"));
  }

  /** Waits for an element that matches and has this text. An empty text matches any. */
  private WebElement element(String css, String text) {
    return eventually()
        .ignoreExceptions()
        .until(
            () -> {
              List<WebElement> all = browser.findElements(By.cssSelector(css));
              return all.stream()
                  .filter(e -> text.isEmpty() || e.getText().strip().equals(text))
                  .findFirst()
                  .orElse(null);
            },
            found -> found != null);
  }

  /** Clicks an element even if something covers it, such as a notification. */
  private void click(WebElement element) {
    browser.executeScript(
        "arguments[0].scrollIntoView({block: 'center'}); arguments[0].click()", element);
  }

  private void screenshot(String name) throws IOException {
    Files.createDirectories(SCREENSHOTS);
    Files.write(SCREENSHOTS.resolve(name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
  }
}

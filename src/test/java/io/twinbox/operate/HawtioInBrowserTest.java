package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.local.bigquery.LocalBigQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;

/** Hawtio in a real browser. {@code -Dscreenshots=docs/images} updates the picture in the docs. */
class HawtioInBrowserTest extends DeployedTest {

  private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
  private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
  private static final Path SCREENSHOTS =
      Path.of(System.getProperty("screenshots", "target/screenshots"));

  private ChromeDriver browser;

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    assumeTrue(
        Files.isExecutable(CHROMIUM) && Files.isExecutable(DRIVER), "Chromium is not installed");
    super.freshServices();
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(CHROMIUM.toFile())
            .addArguments(
                "--headless=new",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync");
    options.setCapability(ChromeOptions.LOGGING_PREFS, Map.of(LogType.BROWSER, "SEVERE"));
    if (System.getProperty("user.name").equals("root")) {
      // Otherwise, Chromium does not start as root.
      options.addArguments("--no-sandbox");
    }
    browser =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(DRIVER.toFile())
                .usingAnyFreePort()
                .build(),
            options);
    browser.manage().window().setSize(new Dimension(1400, 900));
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
  @Tag("long")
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
    run("rename-effect", 3, "old", "bad luck", "new", "good luck", "reason", "a typo");
    eventually().untilAsserted(() -> assertThat(effects()).contains("good luck"));
    assertThat(jdbc.queryForList("SELECT who || ' ' || action FROM twinbox_audit", String.class))
        .containsExactlyInAnyOrder(
            "pod_maintain/" + USER + " inbox_replay", "pod_maintain/" + USER + " rename_effect");
  }

  @Test
  void theAddressInTheReadmeOpensAndEveryRouteIsDrawnWithoutAnError() throws IOException {
    try (LocalBigQuery bigQuery = LocalBigQuery.start(PROJECT)) {
      bigQuery.addInvoices(0);
      start(
          "produce",
          "twinbox.topic-dir=topics/invoices",
          "twinbox.produce.interval=1h",
          "bigquery.emulator.host=" + bigQuery.url());
      logIn(PASSWORD);
      eventually().until(() -> browser.getCurrentUrl().contains("/actuator/hawtio"));
      browser.manage().logs().get(LogType.BROWSER);

      open("");
      click(element("button, a", "Expand all"));
      for (CamelContext camel :
          running().stream().map(pod -> pod.getBean(CamelContext.class)).toList()) {
        camel.getRoutes().forEach(route -> draw(route.getId()));
      }
    }
  }

  private String diagram() {
    return (String)
        browser.executeScript(
            "return [...document.querySelectorAll('.camel-node-content')].map(e => e.textContent.replace(/\\d/g, '')).join()");
  }

  private void draw(String route) {
    String before = diagram();
    click(element(".pf-v6-c-tree-view__node-text", route));
    click(element("a", "Route Diagram"));
    eventually()
        .failFast(() -> assertThat(errors()).as(route).isEmpty())
        .until(() -> diagram().contains(",") && !diagram().equals(before));
    assertThat(errors()).as(route).isEmpty();
  }

  private List<String> errors() {
    List<String> errors = new ArrayList<>();
    browser.manage().logs().get(LogType.BROWSER).forEach(line -> errors.add(line.getMessage()));
    // Hawtio asks for these to find out that they are not in use.
    errors.removeIf(line -> line.matches(".*/(preset-connections|keycloak/|auth/config).* 404 .*"));
    if ((boolean)
        browser.executeScript("return document.body.textContent.includes('Error Occurred')")) {
      errors.add("Error Occurred");
    }
    return errors;
  }

  @Test
  @Tag("long")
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
        .until(
            () ->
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
              // One request to the browser, however many elements there are.
              return (WebElement)
                  browser.executeScript(
                      "return [...document.querySelectorAll(arguments[0])].find(e => !arguments[1] || e.textContent.trim() === arguments[1])",
                      css,
                      text);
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

package io.twinbox.operate;

import static io.twinbox.operate.LocalIssuer.verified;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;

/** Runs the consoles at localhost and the issuer at 127.0.0.1, so that logins are cross-site. */
@Tag("slow")
@Tag("browser")
class LoginInBrowserTest extends TwinboxTest {

  private ChromeDriver browser;

  @Test
  void crossSiteLoginWorksAndLoggingInToASecondConsoleKeepsTheFirstSession() throws Exception {
    browser = Chromium.start();
    storeDeadLetter();
    try (LocalIssuer issuer = new LocalIssuer();
        TwinboxProcess personal = PersonalLoginTest.withLogin(maintain(), issuer).start();
        TwinboxProcess shared =
            maintain().with("SPRING_SECURITY_USER_PASSWORD", "shared").start()) {
      open(personal.ready(), "");
      see("Log in to open the console");

      logIn(issuer, "eve@example.org");
      see("eve@example.org may not use this console");
      screenshot("login-refused");

      logIn(issuer, "vic@example.com");
      lookAround(personal);
      click("vic@example.com");
      click("Log out");
      see("You are logged out");

      logIn(issuer, "mia@example.com");
      click("Failures");
      String first = browser.getWindowHandle();
      browser.switchTo().newWindow(WindowType.TAB);
      open(shared.ready(), "");
      find(By.name("username")).sendKeys("user", Keys.TAB, "shared", Keys.ENTER);
      see("Something needs repair");
      browser.switchTo().window(first);

      click("no account");
      click("Discard 1 message");
      find(By.id("twinbox-reason")).sendKeys("INC-7", Keys.ENTER);
      see("Committed");
      click("Close");
      click("Audit trail");
      see("/mia@example.com", "INC-7");

      // Simulate an expired session by deleting the session cookie.
      browser.manage().getCookies().stream()
          .filter(cookie -> cookie.getName().startsWith("JSESSIONID"))
          .forEach(browser.manage()::deleteCookie);
      click("Failures");
      see("Log in with Acme");
    } finally {
      browser.quit();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, disable", "true, enable"})
  void aLoginKeepsItsLinkAndALogoutClearsEveryTab(boolean personal, String backForwardCache)
      throws Exception {
    browser = Chromium.start("--%s-features=BackForwardCache".formatted(backForwardCache));
    storeDeadLetter();
    try (LocalIssuer issuer = new LocalIssuer();
        TwinboxProcess twinbox =
            (personal ? PersonalLoginTest.withLogin(maintain(), issuer) : maintain())
                .with("SPRING_SECURITY_USER_PASSWORD", "shared")
                .start()) {
      open(twinbox.ready(), "/twinbox/events?for=E-1&note=a%26b");
      if (personal) {
        logIn(issuer, "mia@example.com");
      } else {
        find(By.name("username")).sendKeys("user", Keys.TAB, "shared", Keys.ENTER);
      }
      see("Its audit trail", "no account");
      assertThat(browser.getCurrentUrl()).endsWith("?for=E-1&note=a%26b");
      String first = browser.getWindowHandle();

      // A visible page that sends no requests, so that only the other tab can clear it.
      browser.switchTo().newWindow(WindowType.WINDOW);
      open(twinbox, "/help");
      see("Twinbox");
      String second = browser.getWindowHandle();
      browser.switchTo().window(first);
      click(personal ? "mia@example.com" : "user");
      click("Log out");
      see(personal ? "You are logged out" : "You have been signed out");
      browser.navigate().back();
      seeLogin();

      browser.switchTo().window(second);
      seeLogin();
      open(twinbox, "/twinbox");
      assertThat(browser.getCurrentUrl()).endsWith("/login");
    } finally {
      browser.quit();
    }
  }

  private void storeDeadLetter() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, failures, due_at, reason)
        VALUES ('ledger', 'E-1', 1, 'an invoice', '{}', 10, 10, 'infinity', 'no account')
        """);
  }

  private void lookAround(TwinboxProcess twinbox) throws IOException {
    see("View only", "Something needs repair");
    assertThat(text()).doesNotContain("Pause");
    click("Failures");
    click("no account");
    see("You have read-only access", "E-1");
    screenshot("login-viewer");
    click("E-1");
    see("Its audit trail");
    assertThat(text()).doesNotContain("Replay 1", "Discard 1", "Show payload");
    click("Operations");
    click("inbox-discard");
    see("You have read-only access");
    assertThat(text()).doesNotContain("Dry run");

    click("Camel");
    see("(ID: retention");
    click("Exchanges");
    see("No blocked exchanges");
    click("Routes");
    find(By.cssSelector("tbody input[type=checkbox]")).click();
    click("Stop");
    see("vic@example.com has read-only access");
    screenshot("login-viewer-stop");
    open(twinbox, "/twinbox");
  }

  private TwinboxProcess.Launch maintain() {
    return configure(TwinboxProcess.classes("console"), "maintain")
        .with("SERVER_ADDRESS", "127.0.0.1");
  }

  private void open(TwinboxProcess twinbox, String page) {
    browser.get("http://localhost:%d/actuator/hawtio%s".formatted(twinbox.port(), page));
  }

  private void logIn(LocalIssuer issuer, String address) {
    issuer.next(verified(address));
    click("Log in with Acme");
    eventually().until(() -> browser.getCurrentUrl().startsWith(issuer.url()));
    click("Continue");
  }

  private void click(String text) {
    By element = By.xpath("//*[self::a or self::button][starts-with(., '%s')]".formatted(text));
    eventually().ignoreExceptions().untilAsserted(() -> browser.findElement(element).click());
  }

  private WebElement find(By element) {
    List<WebElement> found =
        eventually().until(() -> browser.findElements(element), all -> !all.isEmpty());
    return found.get(0);
  }

  private void see(String... texts) {
    eventually().ignoreExceptions().untilAsserted(() -> assertThat(text()).contains(texts));
  }

  private void seeLogin() {
    eventually().untilAsserted(() -> assertThat(browser.getCurrentUrl()).endsWith("/login"));
  }

  private String text() {
    return (String) browser.executeScript("return document.body.textContent");
  }

  private void screenshot(String name) throws IOException {
    Path folder = Files.createDirectories(Path.of("target/screenshots"));
    Files.write(folder.resolve(name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
  }
}

package io.twinbox;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.operate.Chromium;
import io.twinbox.testing.Tutorial;
import io.twinbox.testing.Tutorial.Command;
import io.twinbox.testing.Tutorial.Edit;
import io.twinbox.testing.Tutorial.Printed;
import io.twinbox.testing.Tutorial.Step;
import io.twinbox.testing.Tutorial.Stop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.WebDriver;
import org.openqa.selenium.WebDriverException;

/** Runs the commands of both tutorial pages in a shell, with the release archive's launcher. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
class TutorialIT {

  private record Shell(Process process, Path log) {
    String output() throws IOException {
      return Files.readString(log);
    }
  }

  private Path home;
  private Path folder;
  private Shell run;
  private boolean isFinished;

  @BeforeAll
  void startInAnEmptyFolder(@TempDir Path temporary) {
    home = temporary;
    folder = temporary;
  }

  @AfterAll
  void stopTheRun() {
    if (run != null) {
      // Like Ctrl-C, SIGTERM makes `twinbox run` stop its PostgreSQL too.
      run.process.destroy();
      patiently().until(() -> !run.process.isAlive());
      run = null;
    }
  }

  @Test
  @Order(1)
  void everyCommandPrintsTheOutputThatTheTutorialsShow() throws IOException {
    assumeTrue(LocalBigQuery.MISSING == null, LocalBigQuery.MISSING);
    follow(Tutorial.steps(Tutorial.FIRST));
    stopTheRun();
    follow(Tutorial.steps(Tutorial.SECOND));
    isFinished = true;
  }

  private void follow(List<Step> steps) throws IOException {
    for (Step step : steps) {
      if (step instanceof Edit edit) {
        edit.applyTo(folder);
      } else if (step instanceof Command command) {
        type(command);
      } else if (step instanceof Printed printed) {
        // `twinbox run` may print other lines between the expected ones, so add wildcards.
        awaitFromRun(printed.lines().lines().collect(joining("\n…\n", "…\n", "\n…")));
      } else if (step instanceof Stop) {
        stopTheRun();
      }
    }
  }

  /** The previous test has repaired the tutorial's dead letter, so this test creates another. */
  @Test
  @Order(2)
  void theTutorialsStepsInTheWebConsoleRepairADeadLetter() throws IOException {
    assumeTrue(isFinished, "The commands have not passed");
    WebDriver browser = Chromium.start();
    try {
      type(forAThirdCustomer("twinbox emit"));
      // Wait for the summary that `twinbox run` prints once the message's retries are over.
      awaitFromRun("…\nAt the provider: charges … (3), …\n…");
      type(forAThirdCustomer("twinbox sql"));

      browser.get(fromRun("Console +(\\S+)"));
      see(browser, bold("Something needs repair"));
      click(browser, "//a", bold("Failures"));
      click(browser, "//a", bold("store-payment.sql"));
      click(browser, "//button", bold("Replay 1 message"));
      see(browser, bold("This would replay 1 message"));
      see(browser, bold("Reason"));
      browser.findElement(By.id("twinbox-reason")).sendKeys("Added the customer");
      click(browser, "//*[@role='dialog']//button", bold("Replay 1 message"));
      see(browser, bold("1 applied"));
    } finally {
      browser.quit();
    }
  }

  private static Command forAThirdCustomer(String start) {
    for (Step step : Tutorial.steps(Tutorial.SECOND)) {
      if (step instanceof Command command && command.line().matches(start + ".*cus_2.*")) {
        return new Command(
            command.line().replace("cus_2", "cus_3").replace("I-2", "I-3"), command.output());
      }
    }
    throw new AssertionError("No %s mentions cus_2".formatted(start));
  }

  private void type(Command command) throws IOException {
    String line = command.line();
    if (line.startsWith("cd ")) {
      folder = folder.resolve(line.substring(3));
    } else if (line.startsWith("twinbox run")) {
      assertThat(run).as("The previous run, which the page has not stopped").isNull();
      run = start(line);
      awaitFromRun(command.output() + "…");
    } else if (line.matches("twinbox (sql 'SELECT|reconcile).*")) {
      // The emitted event may not have been applied yet, so retry the command.
      patiently().untilAsserted(() -> assertShown(line, execute(line), command.output()));
    } else {
      assertShown(line, execute(line), command.output());
    }
  }

  private String execute(String line) throws IOException {
    Shell shell = start(line);
    try {
      patiently().until(() -> !shell.process.isAlive());
      return shell.output();
    } finally {
      shell.process.destroy();
    }
  }

  private Shell start(String line) throws IOException {
    Path log = Files.createTempFile(home, "output", ".log");
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "exec env " + line)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    shell.environment().clear();
    shell
        .environment()
        .putAll(
            Map.of(
                "PATH",
                    Path.of("target/twinbox/bin").toAbsolutePath() + ":" + System.getenv("PATH"),
                "JAVA_HOME", System.getProperty("java.home"),
                "HOME", home.toString(),
                // Hide the developer's own Google credentials from the command.
                "CLOUDSDK_CONFIG", home.toString()));
    return new Shell(shell.start(), log);
  }

  private void awaitFromRun(String shown) {
    patiently()
        .failFast(() -> assertThat(run.process.isAlive()).as("%s", run.output()).isTrue())
        .untilAsserted(() -> assertShown("twinbox run", run.output(), shown));
  }

  private String fromRun(String pattern) throws IOException {
    Matcher match = Pattern.compile(pattern).matcher(run.output());
    assertThat(match.find()).as(pattern).isTrue();
    return match.group(1);
  }

  /** Compares a command's output with the tutorial, in which "…" is a wildcard. */
  private static void assertShown(String command, String actual, String shown) {
    String pattern =
        comparable(shown)
            .lines()
            .map(line ->
                line.equals("…")
                    ? "(?:.*\n)*"
                    : Pattern.quote(line).replace("…", "\\E.*\\Q") + "\n")
            .collect(joining());
    assertThat(comparable(actual).matches(pattern))
        .withFailMessage("$ %s%nprints:%n%s%nbut the page shows:%n%s", command, actual, shown)
        .isTrue();
  }

  private static String comparable(String output) {
    return output
        .lines()
        .map(line -> line.strip().replaceAll(" +", " "))
        .map(line -> line.replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "ID"))
        .map(line -> line.replaceAll("127\\.0\\.0\\.1:\\d+", "ADDRESS"))
        .map(line -> line.replaceAll("^\\d+(?=( \\d+){3,}$)", "SECONDS") + "\n")
        .collect(joining());
  }

  private static String bold(String text) {
    assertThat(Tutorial.SECOND).contains("**" + text + "**");
    return text;
  }

  private static void click(WebDriver browser, String element, String text) {
    patiently()
        .ignoreExceptionsInstanceOf(WebDriverException.class)
        .untilAsserted(() ->
            browser
                .findElement(By.xpath("%s[starts-with(., '%s')]".formatted(element, text)))
                .click());
  }

  private static void see(WebDriver browser, String text) {
    patiently()
        .untilAsserted(
            () -> assertThat(browser.findElement(By.tagName("body")).getText()).contains(text));
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofSeconds(Long.getLong("patience", 180)));
  }
}

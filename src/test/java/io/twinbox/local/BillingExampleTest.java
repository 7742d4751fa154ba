package io.twinbox.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.command.cli.LocalBackends;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.springframework.core.io.UrlResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.FileSystemUtils;

/** Follows the README of examples/billing on a copy. {@code TopicsTest} runs its YAML tests. */
class BillingExampleTest {

  private static final Path EXAMPLE = Path.of("examples/billing");
  private static final Path README = EXAMPLE.resolve("README.md");
  private static final LocalBackends LOCAL = new TwinboxDev();

  private final MockEnvironment environment = new MockEnvironment();
  private final StringWriter runOutput = new StringWriter();

  @TempDir private Path project;
  private ProjectRun run;
  private String output;

  @BeforeEach
  void copy() throws IOException {
    FileSystemUtils.copyRecursively(EXAMPLE, project);
  }

  @AfterEach
  void stop() {
    if (run != null) {
      run.close();
    }
  }

  private int twinbox(String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int exitCode =
        Commands.line(environment, TwinboxApplication::run, LOCAL)
            .setOut(out)
            .setErr(out)
            .execute(command.replace("DIR", project.toString()).split(" "));
    output = text.toString().replace(project.toString(), ".");
    return exitCode;
  }

  private void runUntilAtRest() {
    Map<String, String> settings =
        Map.of(
            "spring.main.web-application-type",
            "none",
            "spring.jmx.enabled",
            "false",
            "camel.main.jmx-enabled",
            "false");
    run =
        new ProjectRun(
            List.of(project), settings, 0, (backends, console) -> true, new PrintWriter(runOutput));
    assertThat(run.start(true)).as("%s", runOutput).isTrue();
    Patience.whileAProcessStarts().pollInterval(Duration.ofMillis(300)).until(run::update);
    run.backends().settings().forEach(environment::setProperty);
  }

  private int reconcile() {
    return twinbox("reconcile DIR --from=2026-01-01");
  }

  @Test
  @Tag("slow")
  void theExamplePassesCheckWithoutWarnings() {
    assertThat(twinbox("check DIR")).as(() -> output).isZero();
    assertThat(output).doesNotContain("warning");
  }

  @Test
  @Tag("slow")
  void reconcilingTheBillingExamplePrintsTheTotalsThatItsReadmeShows() throws IOException {
    runUntilAtRest();
    String correction =
        """
        {"usage_id": "U-1", "version": 2, "customer_id": "C-1", "used_on": "2026-01-05", "cost": "99", "loaded_at": "%s"}\
        """;
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    run.backends().bigQuery.append("billing", "usage", List.of(correction.formatted(now)));

    assertThat(reconcile()).as(() -> output).isZero();
    assertThat(runOutput.toString()).contains("At the provider: mails 7.");
    String link =
        runOutput
            .toString()
            .split("mails 7. Read them at ", -1)[1]
            .lines()
            .findFirst()
            .orElseThrow();
    assertThat(new UrlResource(link).getContentAsString(UTF_8))
        .contains(
            "<h2>Credit note C-2/2026-01/20260211</h2><p>To c2@example.com</p>",
            "Dear Customer 2,");
    assertThat(output.lines().filter(line -> line.startsWith("EUR")))
        .hasSize(2)
        .allSatisfy(line -> assertThat(README).content(UTF_8).contains(line));
    twinbox("reconcile DIR");
    assertThat(output).as("Without --from").contains("Balanced: ledger, 5 groups", "2,312.63");

    JdbcTemplate jdbc = run.backends().jdbc;
    jdbc.update("UPDATE invoice SET paid_at = now() WHERE customer_id <> 'C-3'");
    assertThat(jdbc.update("UPDATE pubsub_outbox_scheduled SET due_at = now()")).isEqualTo(6);
    Patience.eventually()
        .until(() ->
            jdbc.queryForList("SELECT FROM transactional_inbox WHERE consumer = 'dunning'").size()
                == 6);
    assertThat(new UrlResource(link).getContentAsString(UTF_8))
        .containsOnlyOnce("<h2>Reminder")
        .contains("Reminder for invoice C-3/2026-01/20260201");
  }

  @Test
  @Tag("slow")
  void theManualsSqlCorrectsAOneCentErrorAndIsSafeToRepeat() throws IOException {
    String page = Files.readString(Path.of("docs/change-a-running-system.md"));
    int start = page.indexOf("INSERT INTO ledger_entry");
    String correction = page.substring(start, page.indexOf("```", start));
    BillingMistake.RARE_CENT.makeIn(project);
    runUntilAtRest();

    assertThat(twinbox("reconcile DIR --from=2026-01-01 --csv=DIR/differences.csv")).isEqualTo(1);
    assertThat(project.resolve("differences.csv"))
        .content(UTF_8)
        .contains("not listed", "--ignore-scheduled=reminders")
        .doesNotContain("1205");
    twinbox(
        "reconcile DIR --from=2026-01-01 --csv=DIR/differences.csv --ignore-scheduled=reminders");
    assertThat(project.resolve("differences.csv")).content(UTF_8).contains("1205.00,1205.01,0.01");

    assertThat(run.backends().jdbc.queryForList(correction)).hasSize(2);
    assertThat(run.backends().jdbc.queryForList(correction)).isEmpty();
    assertThat(reconcile()).as(() -> output).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"RANDOM_KEY", "CENT", "FORGOTTEN_FILTER"})
  @Tag("slow")
  void aSampleOfTheMistakesListedInTheReadmeIsDetectedAsDocumented(BillingMistake mistake)
      throws IOException {
    assertRowInReadme(mistake);
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"RANDOM_KEY", "CENT", "FORGOTTEN_FILTER"})
  @Tag("long")
  void theReadmeCorrectlySaysWhichCommandDetectsEachMistake(BillingMistake mistake)
      throws IOException {
    assertRowInReadme(mistake);
  }

  private void assertRowInReadme(BillingMistake mistake) throws IOException {
    mistake.makeIn(project);
    String row = "| %s | %s |".formatted(mistake.description, firstToObject());
    assertThat(README).content(UTF_8).as("%s", output).contains(row);
  }

  private String firstToObject() {
    for (String command : List.of("check", "test")) {
      if (twinbox(command + " DIR") != 0) {
        return "`%s`".formatted(command);
      }
    }
    runUntilAtRest();
    return reconcile() == 1 ? "`reconcile`" : "nothing";
  }
}

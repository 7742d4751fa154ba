package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

/** A local run in the test's process, which follows the files that the test saves. */
final class EditedRun implements AutoCloseable {

  private static final Map<String, String> SETTINGS =
      Map.of(
          "spring.main.web-application-type", "none",
          "spring.jmx.enabled", "false",
          "camel.main.jmx-enabled", "false");

  final JdbcTemplate jdbc;
  private final MockEnvironment environment = new MockEnvironment();
  private final StringWriter output = new StringWriter();
  private final PrintWriter out = new PrintWriter(output, true);
  private final Path project;
  private final ProjectRun run;
  private final Edits edits;
  private long saves;

  EditedRun(Path project) {
    this.project = project;
    edits = new Edits(List.of(project));
    run = new ProjectRun(List.of(project), SETTINGS, 0, (backends, console) -> true, out);
    assertThat(run.start(true)).as("%s", output).isTrue();
    run.backends().settings().forEach(environment::setProperty);
    jdbc = run.backends().jdbc;
    awaitAtRest("");
  }

  /** Saves a file by renaming a temporary one, and returns what the run prints about it. */
  String save(String name, String text, String awaited) throws IOException {
    write(name, text);
    awaitAtRest(awaited);
    return output();
  }

  /** Saves a file, and returns as soon as the run has read it, before it can report anything. */
  void saveQuickly(String name, String text) throws IOException {
    write(name, text);
    Patience.eventually()
        .untilAsserted(() -> {
          run.follow(edits);
          assertThat(output()).contains("BigQuery now has");
        });
  }

  private void write(String name, String text) throws IOException {
    output.getBuffer().setLength(0);
    Path temporary = Files.writeString(project.resolve(name + ".tmp"), text);
    Files.setLastModifiedTime(temporary, FileTime.fromMillis(++saves * 1_000));
    Files.move(temporary, project.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  void awaitAtRest(String awaited) {
    Patience.whileAProcessStarts()
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(() -> {
          run.follow(edits);
          assertThat(run.update()).as("%s", output).isTrue();
          assertThat(output()).contains(awaited);
        });
  }

  int twinbox(String... arguments) {
    return Commands.line(environment, TwinboxApplication::run, new TwinboxDev())
        .setOut(out)
        .setErr(out)
        .execute(arguments);
  }

  int reconcile() {
    return twinbox("reconcile", project.toString(), "--from=2026-01-01");
  }

  String output() {
    return output.toString();
  }

  @Override
  public void close() {
    run.close();
  }
}

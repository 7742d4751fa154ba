package io.twinbox.local.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.Commands;
import io.twinbox.command.cli.LocalBackends;
import io.twinbox.dev.TwinboxDev;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

/** A base class for command tests that need a minimal project with one consumer. */
abstract class ProjectWithSchema {

  private static final LocalBackends LOCAL = new TwinboxDev();

  @TempDir Path project;

  @BeforeEach
  void writeConsumer() throws IOException {
    Files.createDirectory(project.resolve(".git"));
    file(
        "topic.properties", "topic.name=orders\nsubscription.name=lines\ntwinbox.consumer=lines\n");
    file(
        "handle.camel.yaml",
        """
        - route:
            from:
              uri: direct:handle
              steps:
                - unmarshal:
                    json: {}
                - to: sql:file:{{twinbox.topic-dir}}/store.sql
        """);
    file("store.sql", "INSERT INTO line (item) VALUES (:#item)");
    expect("line: [{item: chair}]");
  }

  void expect(String rows) throws IOException {
    file(
        "a.test.yaml",
        "- name: stores\n  events: [{payload: {item: chair}}]\n  expect: {%s}".formatted(rows));
  }

  void file(String name, String text) throws IOException {
    Path file = project.resolve("lines").resolve(name);
    Files.createDirectories(file.normalize().getParent());
    Files.writeString(file.normalize(), text);
  }

  void tables(String sql) throws IOException {
    file("business-tables.sql", sql);
  }

  String run(int exitCode, String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int actual =
        Commands.line(new MockEnvironment(), settings -> {}, LOCAL)
            .setOut(out)
            .setErr(out)
            .execute((command + " " + project).split(" "));
    assertThat(actual).as("%s", text).isEqualTo(exitCode);
    return text.toString().replace(project + "/lines/", "").replace(project + "/", "");
  }

  void assertPasses() {
    assertThat(run(0, "test --strict")).doesNotContain("note");
  }
}

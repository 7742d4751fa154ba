package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.twinbox.local.RunRecord.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunRecordTest {

  private final List<RunRecord> started = new ArrayList<>();

  @TempDir private Path records;
  @TempDir private Path home;

  @BeforeEach
  void createProjects() throws IOException {
    for (String topic :
        List.of(
            "a/topics/x", "a/topics/y", "b/topics/x", "a/.worktree/topics/x", "plain", "other")) {
      Files.createFile(Files.createDirectories(home.resolve(topic)).resolve("topic.properties"));
    }
    Files.createDirectories(home.resolve("a/deploy"));
  }

  @AfterEach
  void stop() {
    started.forEach(RunRecord::close);
  }

  private RunRecord start(String root, String from, int port) {
    RunRecord run = RunRecord.create(records);
    run.write(
        Run.of(
            List.of(home.resolve(root)),
            home.resolve(from),
            port == 0 ? null : "port " + port + "?password=secret"));
    started.add(run);
    return run;
  }

  private int port(String folder) {
    return Integer.parseInt(
        RunRecord.database(records, home.resolve(folder)).replaceAll("\\D", ""));
  }

  private void assertRefused(String folder, String... why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> port(folder))
        .withMessageContainingAll(why)
        .withMessageNotContaining("secret");
  }

  @Test
  void aLocalRunIsFoundFromAnyFolderOfItsProjectButNotFromOtherProjects() throws IOException {
    start("a/topics/x", "b", 1);
    Files.createSymbolicLink(home.resolve("link"), home.resolve("a/topics/y"));

    assertThat(List.of("a", "a/deploy", "a/topics/y", "link")).map(this::port).containsOnly(1);
    for (String other : List.of("b", "a/.worktree", "plain", ".")) {
      assertRefused(other, "is not running", "a/topics/x (port 1)");
    }
  }

  @Test
  void aCommandOutsideAnyProjectConnectsToTheLocalInstanceIfOnlyOneIsRunning() throws IOException {
    Files.createDirectories(home.resolve("scripts"));
    start("a", "a", 1);
    assertThat(port("scripts")).isOne();

    start("b", "b", 2);
    assertRefused("scripts", "a (port 1)", "b (port 2)");
  }

  @Test
  void aRunIsFoundFromTheParentFolderInWhichItWasStarted() {
    start("plain", ".", 1);

    assertThat(List.of(".", "plain")).map(this::port).containsOnly(1);
    assertRefused("other", "is not running");
  }

  @Test
  void aSymlinkedFolderBelongsToTheProjectThroughWhichItIsReached() throws IOException {
    Files.createSymbolicLink(home.resolve("b/topics/y"), home.resolve("a/topics/y"));
    start("b", "b", 2);

    assertThat(port("b/topics/y")).isEqualTo(2);
    assertRefused("a/topics/y", "is not running");
  }

  @Test
  void aCommandConnectsToTheLocalInstanceThatRunsTheCurrentFolder() {
    assertThat(start("a/topics/x", "a", 1).isFirst()).isTrue();
    assertThat(start("a/topics/y", "a", 2).isFirst()).isFalse();

    assertThat(port("a/topics/y")).isEqualTo(2);
    assertRefused("a", "several runs", "port 1", "port 2");
  }

  @Test
  void aLocalRunThatHasEndedNoLongerCountsAsRunning() {
    RunRecord first = start("a", "a", 1);
    RunRecord second = start("a", "a", 2);
    first.close();
    second.close();

    assertThat(start("b", "b", 2).isFirst()).isTrue();
    assertRefused("a", "is not running");
  }

  @Test
  void aRunWithoutADatabaseIsReportedAsStarting() {
    start("a", "a", 0);

    assertRefused("a", "is starting, or waits for a fix");
  }
}

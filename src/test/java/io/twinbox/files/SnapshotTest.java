package io.twinbox.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotTest {

  @TempDir private Path project;
  private Path topic;

  @BeforeEach
  void writeTopic() throws IOException {
    topic = Files.createDirectories(project.resolve("topics/orders"));
    Files.writeString(topic.resolve("query.sql"), "euros");
  }

  @Test
  void aProjectKeepsItsFilesButAMountedSecretIsReadAgain(@TempDir Path secrets) throws IOException {
    Path key = Files.writeString(secrets.resolve("key"), "old");
    try (Snapshot snapshot = Snapshot.take(project)) {
      assertThat(TopicFile.read(key)).isEqualTo("old");
      Files.writeString(key, "new");
      Files.writeString(topic.resolve("query.sql"), "cents");
      Files.writeString(topic.resolve("call.camel.yaml"), "");
      Files.writeString(topic.resolve("sum.totals.postgres.sql"), "");

      assertThat(TopicFile.read(key)).isEqualTo("new");
      assertThat(TopicFile.read(topic.resolve("./query.sql"))).isEqualTo("euros");
      assertThat(Folders.hasCall(topic)).isFalse();
      assertThat(Folders.totals(topic)).isEmpty();
      assertThatThrownBy(snapshot::requireUnchanged)
          .hasMessageContaining("query.sql has changed while the service was starting");
    }
  }

  @Test
  void aLinkedFolderReadsTheFileAboveItsTarget(@TempDir Path elsewhere) throws IOException {
    Path link =
        Files.createSymbolicLink(
            topic.resolve("ledger"), Files.createDirectory(elsewhere.resolve("ledger")));
    Files.writeString(elsewhere.resolve("query.sql"), "dollars");

    try (Snapshot snapshot = Snapshot.take(project)) {
      assertThat(TopicFile.read(link.resolve("../query.sql"))).isEqualTo("dollars");
      snapshot.requireUnchanged();
    }
  }
}

package io.twinbox.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code check --fix} updates the list of files in a kustomization.yaml. */
class DeployedFilesTest {

  @TempDir private Path dir;

  private String fix(String yaml) throws IOException {
    Files.writeString(dir.resolve("topic.properties"), "");
    Files.writeString(dir.resolve("query.sql"), "");
    Path file = Files.writeString(dir.resolve("kustomization.yaml"), yaml);
    List<String> changes = new ArrayList<>();
    DeployedFiles.fix(dir, List.of(), changes::add);
    assertThat(changes).contains(file + ": added query.sql", file + ": removed old.sql");

    changes.clear();
    DeployedFiles.fix(dir, List.of(), changes::add);
    assertThat(changes).as("the second time").isEmpty();
    assertThat(DeployedFiles.check(dir, List.of())).isEmpty();
    return Files.readString(file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n"})
  void correctingTheFileListInKustomizationYamlKeepsCommentsAndFormatting(String lineBreak)
      throws IOException {
    String yaml =
        """
        # Ours \uD83D\uDE00
        configMapGenerator:
        - name: topic
          files:
          %s
          # About the next one
          - "./topic.properties" # first%s
        - {name: other, files: [kustomization.yaml]}
        """;

    assertThat(fix(yaml.formatted("- a=old.sql # why", "\n  - gone.sql").replace("\n", lineBreak)))
        .isEqualTo(yaml.formatted("# why", "\n  - query.sql").replace("\n", lineBreak));
  }

  @ParameterizedTest
  @ValueSource(strings = {"old.sql, topic.properties", "topic.properties, 'old.sql'"})
  void updatingTheFileListOfAKustomizationPreservesItsSingleLineFormat(String files)
      throws IOException {
    String yaml = "configMapGenerator: [{name: topic, files: [%s]}]";

    assertThat(fix(yaml.formatted(files))).isEqualTo(yaml.formatted("topic.properties, query.sql"));
  }

  @Test
  void theFileListInAKustomizationIsUpdatedEvenWithoutATrailingNewline() throws IOException {
    String start = "configMapGenerator:\n  - files:\n";

    assertThat(fix(start + "      - old.sql"))
        .isEqualTo(start + "      - query.sql\n      - topic.properties");
  }

  @Test
  void theFixOptionRefusesToEditAKustomizationWhoseFileListHasAYamlAlias() {
    String yaml = "a: &old old.sql\nconfigMapGenerator: [{files: [*old]}]";

    assertThatThrownBy(() -> fix(yaml)).hasMessageContaining("--fix cannot change this file");
    assertThat(dir.resolve("kustomization.yaml")).hasContent(yaml);
  }
}

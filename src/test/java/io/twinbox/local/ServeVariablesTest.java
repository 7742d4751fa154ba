package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServeVariablesTest {

  @ParameterizedTest
  @CsvSource({"examples/shop, serve", "topics, serve topics", "topics/invoices, serve topics"})
  void servesOnlyTheFolderTopicsIfTheStandInsDo(Path root, String command) {
    assertThat(ServeVariables.command(List.of(root))).endsWith(command);
  }
}

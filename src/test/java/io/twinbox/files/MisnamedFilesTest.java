package io.twinbox.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.util.FileSystemUtils;

class MisnamedFilesTest {

  @ParameterizedTest
  @CsvSource({
    "topics/charges, call.camel.yaml, call.camel.yml",
    "topics/charges, call.camel.yaml, Charge.YAML",
    "examples/shop/topics/orders/billing, call.camel.yaml, call.camel.yaml.txt",
    "examples/shop/topics/orders/billing, handle.camel.yaml, handler.camel.yaml",
    "topics/invoices, query.sql, invoices.sql",
    "topics/invoices, topic.properties, topic.propertis"
  })
  void aMisnamedFileIsRecognisedByItsContent(
      Path sample, String name, String mistaken, @TempDir Path dir) throws IOException {
    FileSystemUtils.copyRecursively(sample, dir);
    Files.copy(dir.resolve(name), dir.resolve(mistaken));
    assertThat(MisnamedFiles.in(dir)).as("a backup").isEmpty();

    Files.delete(dir.resolve(name));

    assertThat(MisnamedFiles.in(dir))
        .singleElement()
        .returns(dir.resolve(mistaken).toString(), Finding::file)
        .asString()
        .contains("Name it " + name);
  }
}

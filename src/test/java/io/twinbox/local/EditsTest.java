package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.Edits.Edit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EditsTest {

  @ParameterizedTest
  @CsvSource({
    // The first three files need no restart, because Twinbox reloads them or does not read them.
    "orders/handle.camel.yaml, true,",
    "orders/store.sql, true,",
    "orders/a.test.yaml, true,",
    "orders/a.operation.sql, true, false",
    "orders/shop.orders.csv, true, true",
    "business-tables.sql, true, true",
    "db/V2__column.sql, true, true",
    "orders/mail/topic.properties, true, true",
    "orders/publish.camel.yaml, true, false",
    "orders/store.sql, false, false"
  })
  void theLocalRunRestartsOnlyForEditsThatItCannotReload(
      String name, boolean isRunning, Boolean changesData, @TempDir Path project)
      throws IOException {
    Files.createDirectories(project.resolve("orders/mail"));
    Files.writeString(project.resolve("orders/handle.camel.yaml"), "");
    Files.createDirectory(project.resolve("db"));
    Files.writeString(project.resolve("orders/business-tables.sql"), "\\ir ../db");
    Edits edits = new Edits(List.of(project));

    Path file = Files.writeString(project.resolve(name), "edited");
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));

    assertThat(edits.next(isRunning)).as("while it may still be written").isNull();
    assertThat(edits.next(isRunning))
        .isEqualTo(changesData == null ? null : new Edit(List.of(file), changesData));
    assertThat(edits.next(isRunning)).isNull();
  }
}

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
    "orders/query.sql, true, true",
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
        .isEqualTo(changesData == null ? null : new Edit(List.of(file), changesData, false));
    assertThat(edits.next(isRunning)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "shop.orders.csv, true, false",
    "shop.orders.JSON, true, false",
    "shop.orders.schema.json, true, false",
    "shop.prices.schema.json, true, true",
    "~$shop.orders.csv, false, false",
    ".~lock.shop.orders.csv#, false, false",
    "shop.orders.csv.tmp, false, false",
    "mail/texts.de.json, false, false"
  })
  void sampleRowsAreLoadedAgainWithoutLosingData(
      String name, boolean reloads, boolean restarts, @TempDir Path topic) throws IOException {
    Files.createDirectory(topic.resolve("mail"));
    for (String file : List.of("query.sql", "shop.orders.schema.json", "mail/topic.properties")) {
      Files.createFile(topic.resolve(file));
    }
    Edits edits = new Edits(List.of(topic));

    Path file = Files.writeString(topic.resolve(name), "edited");
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
    edits.next(true);

    assertThat(edits.next(true))
        .isEqualTo(reloads ? new Edit(restarts ? List.of(file) : List.of(), false, true) : null);
  }
}

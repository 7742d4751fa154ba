package io.twinbox.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.errors.StartupException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicFileTest {

  private static final String TEXT = "SELECT 1\nWHERE note != 'gelöscht 🗑'\n";

  @TempDir Path folder;

  private Path save(String text, Charset encoding) throws IOException {
    return Files.write(folder.resolve("query.sql"), text.getBytes(encoding));
  }

  @Test
  void aFileIsReadAsUtf8WithoutItsByteOrderMark() throws IOException {
    assertThat(TopicFile.read(save(TEXT, StandardCharsets.UTF_8))).isEqualTo(TEXT);
    assertThat(TopicFile.read(save("\uFEFF" + TEXT, StandardCharsets.UTF_8))).isEqualTo(TEXT);
    assertThat(TopicFile.read(save("", StandardCharsets.UTF_8))).isEmpty();
    assertThat(TopicFile.read(save("a\r\nb\rc", StandardCharsets.UTF_8))).isEqualTo("a\r\nb\nc");
  }

  @Test
  void aWindows1252FileIsRejectedWithTheLineOfTheInvalidByte() throws IOException {
    assertThatThrownBy(
            () -> TopicFile.read(save(TEXT.replace("🗑", ""), Charset.forName("windows-1252"))))
        .isInstanceOf(StartupException.class)
        .hasMessage(
            folder
                + "/query.sql:2: this line is not UTF-8; the file may be saved as Windows-1252. Save the file as UTF-8.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "x-UTF-16LE-BOM", "UTF-32", "UTF-32LE"})
  void utf16AndUtf32FilesAreRejected(String encoding) {
    for (String text : new String[] {TEXT, "中 " + TEXT.replaceAll("[^ -~]", "")}) {
      assertThatThrownBy(() -> TopicFile.read(save(text, Charset.forName(encoding))))
          .hasMessage(
              folder + "/query.sql:1: this file is saved as UTF-16. Save the file as UTF-8.");
    }
  }

  @Test
  void aMissingFileIsReportedWithItsPath() {
    assertThatThrownBy(() -> TopicFile.read(folder.resolve("none.sql")))
        .hasMessage(
            folder + "/none.sql:1: the file does not exist. Create it or correct its name.");
  }
}

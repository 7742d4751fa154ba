package io.twinbox.route.camel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Causes;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Path;
import java.util.Map;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

class StrictCsvTest {
  @AutoClose
  private final Handlers handlers =
      new Handlers(new MockEnvironment(), TwinboxTest.dataSource(TwinboxTest.createDatabase()));

  @TempDir Path dir;

  private String read(byte[] csv) {
    Exchange result = handlers.run(csv, Map.of());
    return result.isFailed()
        ? Causes.describe(result.getException())
        : result.getMessage().getBody().toString();
  }

  @Test
  void aSavedFileGivesTheSameRowsOrAnErrorThatNamesTheCause() {
    String csv = "item,total\r\nCafé,2.50,\r\n";
    String unmarshal = "- unmarshal: {csv: {useMaps: true}}";
    handlers.load(dir, unmarshal);

    assertThat(read(("\uFEFF" + csv).getBytes(UTF_8))).isEqualTo("[{item=Café, total=2.50}]");
    assertThat(read("item,total\npen,1,234.50".getBytes(UTF_8)))
        .contains("more values than its header");
    assertThat(read(csv.getBytes(ISO_8859_1))).contains("charset: ISO-8859-1");

    handlers.load(dir, "- convertBodyTo: {type: String, charset: ISO-8859-1}\n" + unmarshal);
    assertThat(read(csv.getBytes(ISO_8859_1))).isEqualTo("[{item=Café, total=2.50}]");
  }
}

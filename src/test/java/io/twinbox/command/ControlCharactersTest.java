package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Checks that a key cannot control the terminal on which it is shown. */
class ControlCharactersTest extends CommandTestBase {

  private static final String KEY = "a\033[2J\r\233b";
  private static final String SHOWN = "a\\u001b[2J\\u000d\\u009bb";

  @Test
  void aCommandEscapesThemWithoutChangingItsJson() throws IOException {
    topicFile("echo.operation.sql", "-- Echoes.\n-- @key  A key\nSELECT CAST(:key AS text) AS key");
    topicFile(
        "fail.operation.sql", "-- Fails.\n-- @key  A key\nSELECT CAST(CAST(:key AS text) AS int)");

    assertThat(rows("echo --key=" + KEY, "key")).containsExactly(KEY);
    assertThat(out.toString()).doesNotContain("\233");

    run("fail", "--key=" + KEY);
    assertThat(err.toString()).contains("a\\u001b[2J").doesNotContain("\033", "\r", "\233");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void theLogEscapesThem(CapturedOutput log) {
    start("maintain");

    LoggerFactory.getLogger("handler").error(KEY, new IllegalStateException(KEY));

    assertThat(log.getOut())
        .contains(SHOWN)
        .containsOnlyOnce("IllegalStateException: a?[2J??b")
        .doesNotContain(KEY);
  }
}

package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.dev.TwinboxDev;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;
import picocli.CommandLine;

class HelpTest {
  private static final Pattern WORD = Pattern.compile("(?:[^\\s']|'[^']*')+");

  @TempDir private Path folder;

  private CommandLine line() {
    return Commands.line(
        new MockEnvironment().withProperty("twinbox.topic-dir", folder.toString()),
        settings -> {},
        new TwinboxDev());
  }

  private static String run(CommandLine line, String... arguments) {
    StringWriter out = new StringWriter();
    assertThat(line.setOut(new PrintWriter(out)).execute(arguments)).isZero();
    return out.toString();
  }

  @Test
  void theShortHelpNamesEveryCommandAndStaysShort() {
    String help = run(line(), "--help");
    assertThat(help.split("[\\s,]+")).containsAll(line().getSubcommands().keySet());
    assertThat(help).contains("  init ", "  status ", "help all").isEqualTo(run(line(), "help"));
    assertThat(help.lines()).hasSizeLessThanOrEqualTo(60).allMatch(text -> text.length() <= 80);
  }

  @Test
  void theHelpListsEveryCommandOnceAndGivesAValidExample() {
    CommandLine line = line();
    String all = run(line, "help", "all");
    assertThat(all).doesNotContain("own operations");
    for (String name : line.getSubcommands().keySet()) {
      assertThat(all).containsOnlyOnce("\n  " + name + " ");
      String example = run(line, "help", name).split("Example:\n  twinbox ")[1].split("\n")[0];
      String[] words =
          WORD.matcher(example)
              .results()
              .map(word -> word.group().replace("'", ""))
              .toArray(String[]::new);
      assertThat(line.parseArgs(words).subcommand().commandSpec().name()).isEqualTo(name);
    }
  }

  @Test
  void customOperationsAreListed() throws IOException {
    Files.writeString(
        folder.resolve("owed.operation.sql"),
        "-- Adds 19% tax.\n-- @customer  Who\nSELECT :customer");
    assertThat(run(line(), "help", "all")).containsPattern("owed +Adds 19% tax");
    assertThat(run(line(), "owed", "--help")).contains("twinbox owed --customer=VALUE");
  }

  @Test
  void theCompletionScriptLeavesTheOptionsOfZshAlone() {
    assertThat(run(line(), "completion")).contains("bashcompinit").doesNotContain("setopt");
  }
}

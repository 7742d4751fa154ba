package io.twinbox.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.check.RulesPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class GeneratedPagesTest {

  private static final String REGENERATE = "mvn test -Dtest=GeneratedPagesTest -Dregenerate";

  @Test
  void theCommandsPageMatchesTheHelp() throws IOException {
    assertCurrent("commands.md", "help.txt and the commands", new CommandsPage().text());
  }

  @Test
  void theSettingsPageMatchesApplicationProperties() throws IOException {
    assertCurrent("settings.md", "application.properties", SettingsPage.text());
  }

  @Test
  void theRulesPageMatchesTheRules() throws IOException {
    assertCurrent("rules.md", "the comments of the rules", RulesPage.text());
  }

  private static void assertCurrent(String name, String source, String text) throws IOException {
    Path file = Path.of("docs", name);
    // The note comes last, because MkDocs takes a page's title from its first line.
    String page = text + "<!-- Generated from %s by: %s -->\n".formatted(source, REGENERATE);
    if (System.getProperty("regenerate") != null) {
      Files.writeString(file, page);
    }
    assertThat(file).as("Out of date. Run: " + REGENERATE).usingCharset(UTF_8).hasContent(page);
  }
}

package io.twinbox.command;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns a help text or a comment into Markdown, with links to pages and with names as code. */
final class Markdown {

  private static final String OPTION = "--[a-z][\\w.-]*\\w";
  private static final String FILE_OR_SETTING = "[a-zA-Z*~][\\w/-]*(?:[._][a-zA-Z][\\w-]*)+";
  private static final String COMMAND =
      "\\b(?:inbox|outbox|call)-[a-z-]+|(?<=the command |[Tt]he operation )(?!line)[a-z-]+";
  private static final String FOLDER = "(?:topics|deploy)/[\\w/:]+";
  private static final String VALUE = "(?:=[\\w.-]*\\w)?";
  private static final String URL = "\\w+://\\S*\\w";
  private static final String BRACES = "\\$?\\{[^}]*}";
  private static final Pattern SPECIAL =
      Pattern.compile(
          String.join(
              "|",
              "`[^`]+`",
              "docs/([\\w-]+\\.md)(#[\\w-]+)?",
              URL,
              BRACES,
              OPTION + VALUE,
              FILE_OR_SETTING + VALUE,
              COMMAND,
              FOLDER,
              "[*<]"));

  private Markdown() {}

  static String of(String text) {
    return SPECIAL
        .matcher(text.replace("(docs/", "(see docs/"))
        .replaceAll(match -> Matcher.quoteReplacement(format(match)));
  }

  private static String format(MatchResult match) {
    if (match.group(1) != null) {
      return "[%s](%s)".formatted(match.group(1), match.group().substring("docs/".length()));
    }
    return "`" + match.group().replace("`", "") + "`";
  }
}

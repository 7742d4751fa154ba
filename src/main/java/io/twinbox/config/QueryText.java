package io.twinbox.config;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;
import org.springframework.util.PlaceholderResolutionException;

/**
 * A BigQuery SQL file in which each {{setting}} outside strings and comments is replaced by its
 * value. Values are always quoted in backticks, so they can only be identifiers.
 */
public final class QueryText {

  private static final Pattern SETTING = Pattern.compile("\\{\\{([a-zA-Z][\\w.-]*+)}}");

  private static final Pattern WORD =
      Pattern.compile("(?<![\\w-])[\\w-]*+(?:" + SETTING + "[\\w-]*+)++");

  private static final Pattern NAME = Pattern.compile("\\w++(?:[.:-]\\w++)*+");
  private static final Pattern POSITION = Pattern.compile("(?<=\\.sql:)(\\d+):(\\d+)");

  private record Replacement(int line, int column, int length, int originalLength) {}

  private final Path file;
  private final String original;
  private final StringBuilder text = new StringBuilder();
  private final List<Replacement> replacements = new ArrayList<>();

  /**
   * Reads an SQL file, and fills its placeholders from the settings of the file's folder. Throws if
   * a value is missing or is not an SQL identifier.
   */
  public QueryText(Path file, Environment settings) {
    this.file = file;
    original = TopicFile.read(file);
    String code = code(original);
    int copied = 0;
    for (MatchResult word : words(original, code)) {
      boolean isQuoted = code.charAt(original.indexOf('{', word.start())) != '{';
      String name =
          SETTING
              .matcher(word.group())
              .replaceAll(use -> value(use.group(1), word.start(), settings));
      name = isQuoted ? name : "`" + name + "`";
      text.append(original, copied, word.start());
      int column = text.length() - Math.max(text.lastIndexOf("\n"), text.lastIndexOf("\r"));
      replacements.add(
          new Replacement(
              Finding.line(original, word.start()), column, name.length(), word.group().length()));
      text.append(name);
      copied = word.end();
    }
    text.append(original, copied, original.length());
    int unknown = code(text.toString()).indexOf("{{");
    if (unknown >= 0) {
      throw new StartupException(
          file,
          Finding.line(text, unknown),
          "`{{` does not begin a setting",
          "Write {{name}}, without spaces or a default, and set it in topic.properties.");
    }
  }

  public static List<String> settingsIn(Path file) {
    String text = TopicFile.read(file);
    return words(text, code(text)).stream()
        .flatMap(word -> SETTING.matcher(word.group()).results())
        .map(use -> use.group(1))
        .distinct()
        .toList();
  }

  /** Returns the settings in a file that have no value on this machine. */
  public static List<String> unsetIn(Path file, Environment settings) {
    return settingsIn(file).stream().filter(name -> TopicSettings.lacks(settings, name)).toList();
  }

  private static String code(String text) {
    return new SqlText(text, SqlText.Dialect.BIGQUERY).code();
  }

  /** Finds the SQL identifiers that contain a setting's placeholder. Skips strings and comments. */
  private static List<MatchResult> words(String text, String code) {
    StringBuilder uses = new StringBuilder(code);
    for (Matcher use = SETTING.matcher(text); use.find(); ) {
      if (code.charAt(use.start(1)) != ' ') {
        uses.replace(use.start(), use.end(), use.group());
      }
    }
    return WORD.matcher(uses).results().toList();
  }

  private String value(String setting, int position, Environment settings) {
    Path folder = Folders.above(file);
    boolean isOwn =
        Folders.absolute(TopicSettings.folder(settings)).equals(Folders.absolute(folder));
    String value;
    try {
      value = (isOwn ? settings : TopicSettings.read(folder, Map.of())).getProperty(setting, "");
    } catch (PlaceholderResolutionException e) {
      value = "";
    }
    if (!NAME.matcher(value).matches()) {
      // The error does not quote the value, because the value may be a secret.
      throw new StartupException(
          file,
          Finding.line(original, position),
          "the setting %s is %s".formatted(setting, value.isEmpty() ? "missing" : "not a name"),
          "Set it to a name such as shop or my-project.shop, in this folder's topic.properties or as the variable %s."
              .formatted(SettingNames.variable(setting)));
    }
    return value;
  }

  /** Corrects the column number in a query error, which filling in placeholders has shifted. */
  public String relocate(String error) {
    return POSITION
        .matcher(error)
        .replaceFirst(at -> {
          int column = Integer.parseInt(at.group(2));
          int shift = 0;
          for (Replacement name : replacements) {
            if (name.line == Integer.parseInt(at.group(1)) && name.column < column) {
              int passed = column - name.column;
              shift += passed < name.length ? passed : name.length - name.originalLength;
            }
          }
          return at.group(1) + ":" + (column - shift);
        });
  }

  @Override
  public String toString() {
    return text.toString();
  }
}

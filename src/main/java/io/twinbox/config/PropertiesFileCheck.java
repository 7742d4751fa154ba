package io.twinbox.config;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds mistakes in {@code topic.properties} that Spring does not notice. */
public final class PropertiesFileCheck {

  public static final String FILE = "topic.properties";

  /**
   * An entry of the properties file, with its value as written. A line with Spring's document
   * separator (#---) is represented as an entry with an empty name.
   */
  private record Setting(int line, String name, String value) {}

  private static final Pattern SETTING =
      Pattern.compile("\\s*((?:[^\\\\\\s:=]|\\\\.)+)[ \\t\\f]*[:=]?[ \\t\\f]*(.*)");
  private static final Pattern CONTINUED = Pattern.compile(".*(?<!\\\\)(?:\\\\\\\\)*\\\\");
  private static final Pattern MALFORMED =
      Pattern.compile(".*(?<!\\\\)(?:\\\\\\\\)*\\\\u(?!\\p{XDigit}{4}).*");
  private static final Pattern VARIABLE =
      Pattern.compile("^([ \\t\\f]*)([A-Z][A-Z_]+)(?=[ \\t\\f]*[:=])", Pattern.MULTILINE);

  private PropertiesFileCheck() {}

  static String rename(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(found -> found.group(1) + SettingNames.canonical(found.group(2)));
  }

  private static List<Setting> parse(String text) {
    List<Setting> settings = new ArrayList<>();
    boolean continued = false;
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      boolean comment = !continued && line.matches("\\s*[#!].*");
      Matcher setting = SETTING.matcher(line);
      if (comment && line.matches("[#!]---\\s*")) {
        settings.add(new Setting(i + 1, "", ""));
      } else if (!comment && !continued && setting.matches()) {
        settings.add(new Setting(i + 1, setting.group(1), setting.group(2)));
      }
      continued = !comment && CONTINUED.matcher(line).matches();
    }
    return settings;
  }

  /** Returns a mistake in the line of a folder's setting, or else in the file's first line. */
  public static Finding finding(Path dir, String name, String problem, String remedy) {
    Path file = dir.resolve(FILE);
    int line =
        parse(Files.exists(file) ? TopicFile.read(file) : "").stream()
            .filter(setting -> SettingNames.canonical(setting.name()).equals(name))
            .mapToInt(Setting::line)
            .max()
            .orElse(1);
    return new Finding(file.toString(), line, problem, remedy);
  }

  /** Checks the lines of the settings whose names, once spelt correctly, match the pattern. */
  static List<Finding> check(Path topicDir, String pattern) {
    Path path = topicDir.resolve(FILE);
    if (!Files.exists(path)) {
      return List.of();
    }
    String text;
    try {
      text = TopicFile.read(path);
    } catch (StartupException e) {
      return e.findings();
    }
    String file = path.toString();
    List<Finding> findings = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (Setting setting : parse(text)) {
      String name = SettingNames.canonical(setting.name());
      if (name.isEmpty()) {
        names.clear();
      } else if (!SettingNames.meant(name).matches(pattern)) {
        continue;
      } else if (!names.add(name)) {
        findings.add(
            new Finding(
                file,
                setting.line(),
                "%s is set twice, and only the last value would be used".formatted(name),
                "Remove one of them."));
      }
      if (MALFORMED.matcher(setting.value()).matches()) {
        findings.add(
            new Finding(
                file,
                setting.line(),
                "`\\u` in the value of %s needs four digits".formatted(name),
                "Write `\\\\` for a backslash."));
        continue;
      }
      SettingNames.findUnknown(file, setting.line(), setting.name()).ifPresent(findings::add);
      if (!CONTINUED.matcher(setting.value()).matches()) {
        HiddenCharacterCheck.check(file, setting.line(), name, setting.value())
            .ifPresent(findings::add);
      }
    }
    return List.copyOf(findings);
  }
}

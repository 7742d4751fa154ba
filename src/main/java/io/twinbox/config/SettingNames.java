package io.twinbox.config;

import io.twinbox.errors.Finding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/** The names of the settings that exist, in every spelling that Spring accepts. */
public final class SettingNames {

  private static final Set<String> DEFAULTS = load("application.properties").stringPropertyNames();

  /** Known settings, keyed by their lower-case letters so that a.b-c and A_B_C both match. */
  private static final Map<String, String> KNOWN =
      Stream.concat(
              DEFAULTS.stream(),
              Stream.of("url", "username", "password").map("spring.datasource."::concat))
          .collect(Collectors.toMap(SettingNames::letters, name -> name));

  private static final Map<String, String> REMOVED =
      load("removed-settings.properties").entrySet().stream()
          .collect(
              Collectors.toMap(
                  setting -> letters((String) setting.getKey()),
                  setting -> (String) setting.getValue()));

  private SettingNames() {}

  public static Properties load(String resource) {
    try {
      return PropertiesLoaderUtils.loadProperties(new ClassPathResource(resource));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }

  /** Returns the name as application.properties spells it. An unknown name stays unchanged. */
  static String canonical(String name) {
    return name.contains("[") ? name : KNOWN.getOrDefault(letters(name), name);
  }

  /**
   * Returns the setting that a misspelt name of Twinbox's stands for, and any other name as it is.
   */
  static String meant(String name) {
    String letters = letters(name);
    return letters.startsWith("twinbox") && !REMOVED.containsKey(letters)
        ? KNOWN.get(KNOWN.containsKey(letters) ? letters : nearest(letters))
        : name;
  }

  public static String variable(String name) {
    return name.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", "_");
  }

  static Optional<Finding> findUnknown(String file, int line, String name) {
    String letters = letters(name);
    if (!letters.startsWith("twinbox") || KNOWN.containsKey(letters)) {
      return Optional.empty();
    }
    if (REMOVED.containsKey(letters)) {
      return Optional.of(
          new Finding(
              file, line, "The setting %s was removed".formatted(name), REMOVED.get(letters)));
    }
    String nearest = KNOWN.get(nearest(letters));
    return Optional.of(
        new Finding(
            file,
            line,
            "Unknown setting " + name,
            "Did you mean %s?".formatted(file.isEmpty() ? variable(nearest) : nearest)));
  }

  /**
   * Returns whether an environment variable looks like a misspelled or removed setting. Other
   * variables, such as TWINBOX_VERSION, must be tolerated, because scripts and CI jobs use them.
   */
  static boolean isNearSetting(String variable) {
    String letters = letters(variable);
    String nearest = nearest(letters);
    return REMOVED.containsKey(letters)
        || hasWrongPrefix(letters, nearest)
        || 3 * distance(letters, nearest) <= nearest.replaceFirst("^twinbox", "").length();
  }

  private static String nearest(String letters) {
    return KNOWN.keySet().stream()
        .min(
            Comparator.<String>comparingInt(
                    known -> hasWrongPrefix(letters, known) ? 0 : distance(letters, known))
                .thenComparing(Comparator.naturalOrder()))
        .orElseThrow();
  }

  /** Detects a wrong prefix, as in TWINBOX_CONCURRENCY for TWINBOX_CONSUME_CONCURRENCY. */
  private static boolean hasWrongPrefix(String letters, String known) {
    return letters.equals(
        "twinbox" + letters(KNOWN.get(known).replaceFirst("^twinbox\\.\\w+\\.", "")));
  }

  /** Returns the Levenshtein distance between two words. */
  public static int distance(String from, String to) {
    int[] row = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[to.length()];
  }

  static boolean hasDefault(String name) {
    return DEFAULTS.contains(name);
  }
}

package io.twinbox.config;

import io.twinbox.errors.Finding;
import io.twinbox.files.Invisible;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds values of settings with hidden characters, such as a trailing space.
 *
 * <p>Some values, such as the topic's name, are part of an event's identity. Trimming them silently
 * would make existing events look new, and they would be applied again. So the finding shows how to
 * keep the exact name by writing the hidden characters as escapes.
 */
final class HiddenCharacterCheck {

  private static final Set<String> NAME_SETTINGS =
      Set.of("topic.name", "subscription.name", "twinbox.source", "twinbox.consumer");

  /**
   * The text settings that are checked in addition to {@link #NAME_SETTINGS}. Numbers and durations
   * are left out, because they are checked when they are parsed.
   */
  private static final Set<String> TEXT_SETTINGS =
      Set.of(
          "google.cloud.project",
          "pubsub.emulator.host",
          "bigquery.emulator.host",
          "twinbox.receive.source",
          "twinbox.receive.key",
          "twinbox.receive.attributes",
          "twinbox.consume.key",
          "twinbox.consume.key-attribute");

  private static final String QUOTES = "'\"`“”„‘’";

  private HiddenCharacterCheck() {}

  static Set<String> names() {
    return Stream.of(NAME_SETTINGS, TEXT_SETTINGS).flatMap(Set::stream).collect(Collectors.toSet());
  }

  static Optional<Finding> check(String file, int line, String name, String written) {
    String visible = written.replaceAll("\\\\([utnrf]|\\W)", "x");
    String problem =
        visible.contains("\\") ? "has a backslash, which is dropped" : problem(name, visible);
    if (problem == null || !names().contains(name)) {
      return Optional.empty();
    }
    // Older Twinbox versions read topic.properties as Latin-1. Decode the value as they did, to get
    // the name under which they may have stored events.
    String old =
        unescape(new String(written.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    String correct = setting(name, clean(unescape(written)));
    return Optional.of(
        new Finding(
            file,
            line,
            name + " " + problem,
            NAME_SETTINGS.contains(name) && !isPath(name, written)
                ? "If events are stored under this name, keep it exactly: `%s`. Otherwise write `%s`."
                    .formatted(setting(name, old), correct)
                : "Write `%s`.".formatted(correct)));
  }

  static Optional<Finding> check(String name, String value) {
    String problem = problem(name, value);
    if (problem == null) {
      return Optional.empty();
    }
    String correct = "Set it to `%s`.".formatted(clean(value));
    return Optional.of(
        new Finding(
            SettingNames.variable(name) + " " + problem,
            NAME_SETTINGS.contains(name) && !isPath(name, value)
                ? "If events are stored under this name, keep it exactly: write `%s` in topic.properties and remove the variable. Otherwise: %s"
                    .formatted(setting(name, value), correct)
                : correct));
  }

  private static String problem(String name, String value) {
    if (isPath(name, value)) {
      return "is a path, and only its last part is the name";
    }
    int invisible = Invisible.find(value);
    if (invisible >= 0) {
      return "contains %s, which cannot be seen".formatted(Invisible.name(value.charAt(invisible)));
    }
    if (!value.equals(value.strip())) {
      return "begins or ends with a space or line break, which is part of the value";
    }
    if (value.matches("(?s)[%s].*|.*[%1$s]".formatted(QUOTES))) {
      return "has quotes, which are part of the value";
    }
    if (value.matches(".*\\s#.*")) {
      return "has a comment, which is part of the value";
    }
    return value.chars().anyMatch(c -> c > 127)
        ? "has letters that are not ASCII, which different versions and machines may read differently"
        : null;
  }

  private static boolean isPath(String name, String value) {
    return name.matches("(topic|subscription)\\.name") && value.contains("/");
  }

  private static String clean(String value) {
    return value
        .replaceFirst("^projects/[^/]*/(topics|subscriptions)/", "")
        .replaceAll("\\s+#.*", "")
        .replaceAll("[\\p{Cf}\\p{Cc}]", "")
        .replaceAll("^[\\s\\p{Z}%s]+|[\\s\\p{Z}%1$s]+$".formatted(QUOTES), "");
  }

  private static String unescape(String written) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader("value=" + written));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties.getProperty("value");
  }

  private static String setting(String name, String value) {
    return name
        + "="
        + value
            .chars()
            .mapToObj(c ->
                c > ' ' && c <= '~' && "\"'`\\#!".indexOf(c) < 0
                    ? String.valueOf((char) c)
                    : "\\u%04x".formatted(c))
            .collect(Collectors.joining());
  }
}

package io.twinbox.config;

import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.springframework.core.env.Environment;

/** The settings that a folder has to choose, and the lines that add them to topic.properties. */
public final class RequiredSettings {

  private static final String FROM = "twinbox.produce.from";
  private static final String REPEAT_CALL = "twinbox.consume.repeat-call";
  private static final String SIGNATURE = "twinbox.receive.signature";
  private static final String EVENT_KEY = "twinbox.receive.key";

  private static final Map<String, List<String>> NAMES =
      Map.of(
          "produce", List.of("topic.name", "twinbox.source"),
          "receive", List.of("topic.name", SIGNATURE, "twinbox.receive.source", EVENT_KEY),
          "dispatch", List.of("topic.name"),
          "consume", List.of("subscription.name", "twinbox.consumer"));

  private static final Map<String, String> ADVICE =
      Map.of(
          FROM,
          """
          # The time of the first row that should become an event, such as 2026-01-01T00:00:00Z.
          # If the query has run without this setting, write 1970-01-01T00:00:00Z. A later time can skip unread rows.
          """,
          SIGNATURE,
          "# stripe, standard-webhooks or hmac-sha256\n",
          EVENT_KEY,
          "# The field with the sender's id of the event, such as payload.id\n",
          REPEAT_CALL,
          """
          # Less than the time for which the service remembers idempotency keys, such as 23h for Stripe. Write 0s if it has none.
          # If the consumer has run without this setting, 23h keeps its behaviour.
          """);

  private RequiredSettings() {}

  /** Returns the settings that these route sets lack. Each has a comment, which may be empty. */
  public static Map<String, String> unset(Environment settings, List<String> routeSets) {
    Map<String, String> unset = new LinkedHashMap<>();
    of(settings, routeSets).stream()
        .filter(name -> !TopicSettings.isSet(settings, name))
        .forEach(name -> unset.put(name, ADVICE.getOrDefault(name, "")));
    return unset;
  }

  static List<String> of(Environment settings, List<String> routeSets) {
    Path dir = TopicSettings.folder(settings);
    List<String> names = new ArrayList<>();
    routeSets.forEach(set -> names.addAll(NAMES.getOrDefault(set, List.of())));
    // A local run moves no money, so it may use the values in application.properties.
    if (!StandIn.isLocalRun(settings)) {
      if (routeSets.contains("produce") && Folders.hasQuery(dir)) {
        names.add(FROM);
      }
      if (routeSets.contains("consume") && Folders.hasCall(dir)) {
        names.add(REPEAT_CALL);
      }
    }
    return names.stream().distinct().toList();
  }

  /** Returns one mistake that lists all these settings, or none if there are none. */
  public static Optional<Finding> report(Environment settings, Map<String, String> missing) {
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    Path dir = TopicSettings.folder(settings);
    return Optional.of(
        new Finding(
            dir.resolve(PropertiesFileCheck.FILE).toString(),
            0,
            "Required settings are missing",
            missing.keySet().stream()
                .map(name -> missing.get(name) + name + "=" + suggestion(name, dir))
                .collect(
                    Collectors.joining(
                        "\n",
                        "Add these lines, with your own values. If a value comes from a variable, write ${VARIABLE}.\n",
                        ""))));
  }

  /** Suggests the names that {@code init} would choose. Any other value is the team's decision. */
  private static String suggestion(String name, Path dir) {
    Path above = Folders.above(dir);
    String outer =
        Files.exists(above.resolve(PropertiesFileCheck.FILE))
            ? TopicSettings.inFile(TopicSettings.read(above, Map.of()), "topic.name").orElse("")
            : "";
    return switch (name) {
      case "topic.name" -> outer.isEmpty() ? Folders.name(dir) : outer;
      case "twinbox.source" -> Folders.name(dir);
      case "subscription.name", "twinbox.consumer" ->
          (outer.isEmpty() ? "" : outer + "-") + Folders.name(dir);
      default -> "";
    };
  }
}

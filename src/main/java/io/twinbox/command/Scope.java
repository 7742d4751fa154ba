package io.twinbox.command;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.RecordedName;
import io.twinbox.command.cli.Selector;
import io.twinbox.config.TopicSettings;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations.Result;
import io.twinbox.operate.Trait;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.core.env.Environment;

/**
 * Decides which topics a read-only operation covers, and tells the user, so that a wrong --topic or
 * --consumer does not go unnoticed.
 */
final class Scope {
  interface Look {
    Result with(Environment settings) throws SQLException;
  }

  /** The number of matches at which the command {@code search} may stop counting. */
  private static final int MANY_KEYS = 1000;

  private final SqlFile file;
  private final Environment settings;
  private final String topic;
  private final String consumer;

  Scope(SqlFile file, Environment settings) {
    this.file = file;
    this.settings = settings;
    topic = settings.getProperty("topic.name", "");
    consumer = settings.getProperty("twinbox.consumer", "");
  }

  private boolean isForEachTopic() {
    return (topic + consumer).isEmpty()
        && file.isBuiltIn()
        && Trait.EACH_TOPIC.appliesTo(file.name());
  }

  Result run(Databases databases, Look look) throws SQLException {
    if (!isForEachTopic()) {
      return look.with(settings);
    }
    // Query the empty topic name last, because it matches every consumer. It should add only the
    // consumers that belong to no Twinbox topic.
    List<String> topics =
        RecordedName.in(databases).stream()
            .map(RecordedName::topic)
            .distinct()
            .sorted(Comparator.comparing(String::isEmpty).thenComparing(Comparator.naturalOrder()))
            .toList();
    Set<Map<String, Object>> seen = new HashSet<>();
    List<Map<String, Object>> rows = new ArrayList<>();
    Long leftOut = null;
    for (String name : topics.isEmpty() ? List.of("") : topics) {
      Result part = look.with(TopicSettings.with(settings, Map.of("topic.name", name)));
      for (Map<String, Object> row : part.rows()) {
        if (seen.add(row) || !name.isEmpty()) {
          Map<String, Object> named = new LinkedHashMap<>(Map.of("topic", name));
          named.putAll(row);
          rows.add(named);
        }
      }
      if (part.total() != null) {
        leftOut = (leftOut == null ? 0 : leftOut) + part.total() - part.rows().size();
      }
    }
    return new Result(
        rows, List.of(), false, false, false, leftOut == null ? null : leftOut + rows.size(), null);
  }

  /** Checks each row's content, because the command {@code event} also lists ids it cannot find. */
  private static boolean hasFoundAll(Result result) {
    return !result.rows().isEmpty()
        && result.rows().stream()
            .noneMatch(row ->
                row.containsKey("outbox")
                    && row.get("topic") == null
                    && row.get("dead_letter") == null
                    && row.get("applied_at") == null);
  }

  /** Returns a note that says which topics or consumers the result covers, or null. */
  String note(Result result, Map<String, String> arguments) {
    if (!file.isBuiltIn() || isForEachTopic()) {
      return null;
    } else if (file.name().equals("search")) {
      return describeSearch(result);
    } else if (Trait.WHOLE_DATABASE.appliesTo(file.name())) {
      return Selector.options(settings) == null || !file.fields().isEmpty()
          ? null
          : file.name() + " always covers the whole database.";
    } else if (hasFoundAll(result)
        || (file.name().equals("audit") && arguments.get("ids") == null)) {
      return null;
    } else if (!file.sql().contains(":topic")) {
      return consumer.isEmpty()
          ? null
          : "This covers only the consumer %s. --consumer selects another one.".formatted(consumer);
    } else if (!topic.isEmpty()) {
      return "This covers only the topic %s. --topic selects another one.".formatted(topic);
    }
    return file.sql().contains(":source")
        ? "No topic is selected, so this may have missed something. Add --topic or --consumer."
        : null;
  }

  private String describeSearch(Result result) {
    String own = topic.isEmpty() ? "the consumer " + consumer : "the topic " + topic;
    boolean isSelected = Selector.options(settings) != null;
    if (result.rows().isEmpty()) {
      return "Searched the ids, message keys and ordering keys of %s, and the beginnings of event keys in %s. A beginning must not end in the middle of a word or number. Payloads are not searched. Upper and lower case must match. If Twinbox no longer stores an event's key, as after the retention period, give its whole event key."
          .formatted(
              (topic + consumer).isEmpty() ? "every topic" : own,
              isSelected ? "only " + own : "every topic");
    } else if (isSelected) {
      return "This covers only %s. Without %s, it finds event keys in every topic."
          .formatted(own, Selector.options(settings));
    }
    return result.total() >= MANY_KEYS && result.total() > result.rows().size()
        ? "Even more event keys may have this beginning. Give more of the key."
        : null;
  }
}

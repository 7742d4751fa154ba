package io.twinbox.command.test;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import io.twinbox.operate.SqlOperations;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Runs an edited handler and the deployed handler on real events, and compares what they write.
 * Each event's changes are rolled back at once, and locks are awaited for at most 100 ms.
 */
public final class Rehearsal {

  private static final String LAST_EVENTS = SqlResources.read("sql/commands/test/last-events.sql");
  private static final String DEAD_LETTERS =
      SqlResources.read("sql/commands/test/dead-letters.sql");
  private static final String DELETED_ROWS =
      SqlResources.read("sql/commands/test/deleted-rows.sql");
  private static final String EFFECT = SqlResources.read("sql/commands/test/effect.sql");

  private static final int MAX_DEAD_LETTERS = 1_000;
  private static final int MAX_EXAMPLES = 3;

  public enum Verdict {
    SAME,
    DIFFERENT,
    NOTHING_SHOWN
  }

  private final HandlerRunner deployed;
  private final HandlerRunner edited;

  private final Map<String, List<String>> skipped = new TreeMap<>();

  /** A handler's result for one event. The message key and the rejection reason may be null. */
  private record Effect(
      String key, String rejection, Map<String, List<Map<String, String>>> tables) {}

  /** How the results of the deployed and the edited handler differ for one event. */
  private record Differences(List<String> lines, boolean isFixed) {
    static final Differences NONE = new Differences(List.of(), false);
  }

  private Rehearsal(HandlerRunner deployed, HandlerRunner edited) {
    this.deployed = deployed;
    this.edited = edited;
  }

  public static Verdict run(
      Path todaysFolder, Path editedFolder, DataSource server, int last, Consumer<String> out)
      throws Exception {
    ConfigurableEnvironment settings = TopicSettings.read(todaysFolder, Map.of());
    try (Sandbox database = new Sandbox(server, "100ms");
        HandlerRunner deployed = new HandlerRunner(todaysFolder, settings, database);
        HandlerRunner edited =
            new HandlerRunner(editedFolder, TopicSettings.read(editedFolder, Map.of()), database)) {
      database.execute(SqlResources.read("sql/commands/test/functions.sql"));
      database.execute("SET LOCAL twinbox.rehearsal = '/rehearsal'");
      List<Map<String, Object>> events =
          database.jdbc.queryForList(
              LAST_EVENTS, SqlOperations.settings(settings).addValue("last", last));
      Rehearsal rehearsal = new Rehearsal(deployed, edited);
      rehearsal.tryDeadLetters(
          database.jdbc.queryForList(
              DEAD_LETTERS,
              SqlOperations.settings(settings).addValue("limit", Math.max(last, MAX_DEAD_LETTERS))),
          out);
      int different = 0;
      int fixed = 0;
      for (Map<String, Object> event : events) {
        Differences differences = rehearsal.compare(event);
        // If the deployed handler rejects an event, every row that the edited handler writes for it
        // is a difference. That would flood the output, so print only a few such events.
        if (!differences.isFixed || ++fixed <= MAX_EXAMPLES) {
          differences.lines.forEach(line -> out.accept(event.get("id") + ": " + line));
        }
        different += differences.lines.isEmpty() ? 0 : 1;
      }
      if (fixed > MAX_EXAMPLES) {
        out.accept("%d more events are no longer rejected".formatted(fixed - MAX_EXAMPLES));
      }
      int compared = events.size() - rehearsal.skipped.values().stream().mapToInt(List::size).sum();
      out.accept(summary(different, compared, events.size()));
      print(rehearsal.skipped, out);
      return compared == 0
          ? Verdict.NOTHING_SHOWN
          : different > 0 ? Verdict.DIFFERENT : Verdict.SAME;
    }
  }

  private static String summary(int different, int compared, int events) {
    if (events == 0) {
      return "No events were compared, because this database has none. Check topic.name and twinbox.consumer, or write a test";
    }
    return compared == 0
        ? "None of the %d events could be compared. Rehearse other events with --last, or write a test"
            .formatted(events)
        : "%d of %d events have a different effect".formatted(different, compared);
  }

  private void tryDeadLetters(List<Map<String, Object>> letters, Consumer<String> out) {
    if (letters.isEmpty()) {
      return;
    }
    Map<String, List<String>> others = new TreeMap<>();
    int passed = 0;
    for (Map<String, Object> letter : letters) {
      String response = (String) letter.get("response");
      if (edited.makesCalls() && response == null) {
        note(
            others,
            "Dead letters skipped, because the response to their call is not stored",
            letter,
            "");
        continue;
      }
      try {
        edited.database.undo(() -> {
          edited.apply(letter, response);
          return null;
        });
        passed++;
      } catch (IllegalStateException e) {
        String reason =
            SqlState.isTransient(e)
                ? "Dead letters skipped, because another transaction has locked their rows"
                : "Still rejected";
        note(others, reason, letter, ": " + e.getMessage());
      }
    }
    long untried = (Long) letters.get(0).get("out_of") - letters.size();
    out.accept(
        "%d of %d dead letters now pass%s"
            .formatted(
                passed,
                letters.size(),
                untried > 0 ? "; %d newer ones were not tried".formatted(untried) : ""));
    print(others, out);
  }

  private static void print(Map<String, List<String>> reasons, Consumer<String> out) {
    reasons.forEach((reason, examples) ->
        out.accept("%s: %d, such as %s".formatted(reason, examples.size(), examples.get(0))));
  }

  private Differences compare(Map<String, Object> event) {
    if (edited.makesCalls() && event.get("response") == null) {
      return skip("Skipped, because the response to their call is not stored", event, "");
    }
    Effect before;
    Effect after;
    try {
      before = effect(deployed, event);
      after = effect(edited, event);
    } catch (IllegalStateException e) {
      return skip(
          "Skipped, because another transaction has locked their rows",
          event,
          ": " + e.getMessage());
    }
    if (before.equals(after) && after.rejection == null) {
      // With ON CONFLICT DO NOTHING, an applied event shows nothing of what a handler would book.
      return after.tables.isEmpty()
          ? skip("Skipped, because neither handler writes anything for them now", event, "")
          : Differences.NONE;
    }
    if (before.rejection != null && after.rejection != null) {
      return skip("Rejected by both handlers", event, ": " + after.rejection);
    }
    List<String> differences = new ArrayList<>();
    if (before.key != null && after.key != null && !before.key.equals(after.key)) {
      differences.add(
          "has the message key %s instead of %s, so it could be applied again"
              .formatted(after.key, before.key));
    }
    // Count a previously rejected event as fixed only if its message key is unchanged. The report
    // shows only a few fixed events, so it could otherwise hide the changed key.
    boolean isFixed = before.rejection != null && differences.isEmpty();
    if (before.rejection != null) {
      differences.add("is no longer rejected: " + before.rejection);
    }
    if (after.rejection != null) {
      differences.add("is rejected: " + after.rejection);
    }
    for (String table : Sets.union(before.tables.keySet(), after.tables.keySet())) {
      List<Map<String, String>> rows = before.tables.getOrDefault(table, List.of());
      List<Map<String, String>> found = after.tables.getOrDefault(table, List.of());
      // Rows.compare checks only the columns of the expected rows, so add the others as nulls.
      found.forEach(row -> rows.forEach(r -> row.keySet().forEach(c -> r.putIfAbsent(c, null))));
      differences.addAll(
          Rows.compare(
              rows, found, (row, text) -> (table + text).replace("is unexpected", "is new")));
    }
    return new Differences(differences, isFixed);
  }

  private Differences skip(String reason, Map<String, Object> event, String detail) {
    note(skipped, reason, event, detail);
    return Differences.NONE;
  }

  private static void note(
      Map<String, List<String>> reasons, String reason, Map<String, Object> event, String detail) {
    reasons.computeIfAbsent(reason, r -> new ArrayList<>()).add(event.get("id") + detail);
  }

  /** Runs the handler twice to find and ignore values that vary per run, such as timestamps. */
  private static Effect effect(HandlerRunner handler, Map<String, Object> event) {
    Effect effect = handler.database.undo(() -> apply(handler, event));
    Effect again = handler.database.undo(() -> apply(handler, event));
    effect.tables.forEach((table, rows) ->
        Streams.forEachPair(
            rows.stream(),
            again.tables.getOrDefault(table, List.of()).stream(),
            (row, other) -> row.entrySet().retainAll(other.entrySet())));
    return effect;
  }

  private static Effect apply(HandlerRunner handler, Map<String, Object> event) {
    Sandbox database = handler.database;
    database.execute(DELETED_ROWS);
    String key = null;
    String rejection = null;
    try {
      key = handler.key(event);
      handler.apply(event, (String) event.get("response"));
    } catch (IllegalStateException e) {
      if (SqlState.isTransient(e)) {
        throw e;
      }
      rejection = e.getMessage();
    }
    Map<String, List<Map<String, String>>> tables = new TreeMap<>();
    database.jdbc.query(
        EFFECT,
        row -> {
          tables
              .computeIfAbsent(row.getString("name"), name -> new ArrayList<>())
              .add(Rows.parse(row.getString("content")));
        });
    return new Effect(key, rejection, tables);
  }
}

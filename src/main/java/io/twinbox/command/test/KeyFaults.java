package io.twinbox.command.test;

import io.twinbox.command.test.GivenRows.Reading;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks during a test whether the query's event keys would lose or repeat events in production. An
 * event is lost if two different payloads get the same key. An event is repeated if an unchanged
 * row gets a new key.
 */
final class KeyFaults {

  private static final String TWO_PAYLOADS =
      "different events have the event_key %s, so only the first was emitted. ";

  static final String QUERY_KEY_CLASH =
      TWO_PAYLOADS
          + "Add what tells them apart to the key: a version for a row that changes, or the id of a"
          + " joined row. Compute a sum from all of its rows, not only those after @since. Each version"
          + " is booked and charged in addition, so emit only the difference (docs/query-recipes.md#corrected-rows)";
  static final String TEST_KEY_CLASH = TWO_PAYLOADS + "Give each event its own key";
  static final String HANDLER_KEY_CLASH =
      "the handler emits different events with the event_key %s, so only the first was emitted. Add"
          + " what tells them apart to the key, such as the number of the line";

  private static final String NEW_KEY =
      "reading the same rows again%s gives a new event, with the event_key %s, so the rows would be applied twice. Build the key only from the rows' own columns: not from GENERATE_UUID(), RAND(), ROW_NUMBER(), the current time, @since, or the rows that @since happens to select";
  private static final String NEW_PAYLOAD =
      "reading the same rows again%s gives the event_key %s another payload, which would not be emitted. Keep GENERATE_UUID(), RAND(), the current time and @since out of the payload."
          + " Compute a sum from all of its rows, not only those after @since";

  /** The clock is advanced by this much to detect event keys that depend on the current time. */
  private static final Duration NEXT_DAY = Duration.parse("P1DT1H1M1.001001S");

  private static final int MAX_EXAMPLES = 3;

  private record Key(Object topic, Object eventKey) {}

  private final TestFile file;

  /** The payloads seen so far for each event key, to compare with later runs of the query. */
  private final Map<Key, Set<ByteBuffer>> payloads = new HashMap<>();

  private final Set<String> reportedKeys = new HashSet<>();

  private final Map<String, List<String>> faults = new LinkedHashMap<>();

  KeyFaults(TestFile file) {
    this.file = file;
  }

  List<String> all() {
    return faults.values().stream().flatMap(lines -> lines.stream().limit(MAX_EXAMPLES)).toList();
  }

  /** Reports each event key that has reached the outbox with two different payloads. */
  void findChanged(Sandbox database, Object part, String message) {
    for (String key :
        database.strings("SELECT event_key FROM produce_changed ORDER BY 1", Map.of())) {
      if (reportedKeys.add(key)) {
        add(message, file.at(part, message.formatted(key)));
      }
    }
  }

  /**
   * Reruns the query as the next run of {@code produce} would, to check that its event keys and
   * payloads are stable. The rerun starts from the newest watermark in {@code rows}.
   */
  void readNewestAgain(
      Object part, List<Map<String, Object>> rows, GivenRows query, Reading first) {
    Instant newest =
        rows.stream()
            .map(row -> (String) row.get("watermark"))
            .filter(Objects::nonNull)
            .map(Instant::parse)
            .max(Comparator.naturalOrder())
            .orElse(first.since());
    try {
      readAgain(part, rows, query, first.again(newest, null));
    } catch (IllegalStateException e) {
      add(e.getMessage(), file.at(part, "reading the same rows again fails: " + e.getMessage()));
    }
  }

  /**
   * Finds event keys and payloads that are not reproducible, by rerunning the query on the same
   * data.
   *
   * @param rows the rows that the query has just returned
   * @param next the query's inputs for the next run of {@code produce}
   */
  void readAgain(Object part, List<Map<String, Object>> rows, GivenRows query, Reading next) {
    for (Map<String, Object> row : rows) {
      byKey(List.of(row))
          .forEach(
              (key, payload) -> payloads.computeIfAbsent(key, k -> new HashSet<>()).add(payload));
    }
    if (rows.isEmpty() || query.isPlain() || faults.containsKey(NEW_KEY)) {
      return;
    }
    Map<Key, ByteBuffer> again = byKey(query.events(next.again(next.since(), next.now())));
    again.forEach((key, payload) -> compare(part, "", key, payload, true));
    if (!query.usesClock() || faults.containsKey(NEW_KEY)) {
      return;
    }
    // Rerun the query with a later time, to detect event keys that depend on the clock. Report a
    // new key only if it replaces an old one, because it could otherwise be a genuinely new event.
    Instant now = next.now() == null ? Instant.now() : next.now();
    Instant endOfMinute = now.truncatedTo(ChronoUnit.MINUTES).plusSeconds(60).minusNanos(1000);
    for (Instant time : List.of(endOfMinute, now.plus(NEXT_DAY))) {
      Map<Key, ByteBuffer> later = byKey(query.events(next.again(next.since(), time)));
      Map<Key, ByteBuffer> gone = new HashMap<>(again);
      gone.keySet().removeAll(later.keySet());
      later.forEach((key, payload) -> {
        boolean replaces = time.equals(endOfMinute) ? !gone.isEmpty() : gone.containsValue(payload);
        compare(part, " a little later", key, payload, replaces);
      });
    }
  }

  private void compare(Object part, String when, Key key, ByteBuffer payload, boolean mustBeKnown) {
    if (!payloads.containsKey(key)) {
      if (mustBeKnown && !faults.containsKey(NEW_KEY)) {
        add(NEW_KEY, file.at(part, NEW_KEY.formatted(when, key.eventKey)));
      }
    } else if (!payloads.get(key).contains(payload) && reportedKeys.add((String) key.eventKey)) {
      add(NEW_PAYLOAD, file.at(part, NEW_PAYLOAD.formatted(when, key.eventKey)));
    }
  }

  private static Map<Key, ByteBuffer> byKey(List<Map<String, Object>> rows) {
    Map<Key, ByteBuffer> payloads = new LinkedHashMap<>();
    for (Map<String, Object> row : rows) {
      if (row.get("event_key") != null && row.get("payload") instanceof byte[] payload) {
        payloads.putIfAbsent(
            new Key(row.get("topic_name"), row.get("event_key")), ByteBuffer.wrap(payload));
      }
    }
    return payloads;
  }

  private void add(String kind, String line) {
    faults.computeIfAbsent(kind, k -> new ArrayList<>()).add(line);
  }
}

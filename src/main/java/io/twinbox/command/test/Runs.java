package io.twinbox.command.test;

import io.twinbox.command.test.GivenRows.Reading;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/**
 * Simulates the runs of produce that a test lists under {@code runs}. It uses produce's own SQL, so
 * the watermark, the lookback and the outbox behave as in production.
 */
final class Runs {

  private static final Pattern CAMEL_PARAMETER = Pattern.compile(":#(?:\\$\\{([^}]+)}|(\\w+))");

  private static final String START = statement("start-run");
  private static final String QUEUE = statement("queue-events");
  private static final String ADVANCE = statement("advance-watermark");
  private static final String SET_TIME = SqlResources.read("sql/commands/test/set-run-time.sql");
  private static final String REJECTS =
      "SELECT concat_ws(': ', event_key, reason) FROM produce_reject ORDER BY 1";

  private static final String READ = "this run read from %s on. Rows returned: %d";

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuu-MM-dd['T'")
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .appendPattern("[XXX][X]]")
          .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
          .toFormatter()
          .withResolverStyle(ResolverStyle.STRICT)
          .withZone(ZoneOffset.UTC);

  /** One simulated run: its YAML node, its time, and each table's rows at that time as JSON. */
  private record Run(Object part, Instant at, Map<String, String> tables) {}

  private final TestFile file;
  private final GivenRows query;
  private final List<Run> runs = new ArrayList<>();
  private final Map<String, Object> parameters = new HashMap<>();
  private final Set<String> mismatches = new LinkedHashSet<>();
  private final List<String> log = new ArrayList<>();

  Runs(TestFile file, Map<String, Object> test, Path folder, String topic, Environment settings) {
    this.file = file;
    query = new GivenRows(folder, settings);
    readRuns(test);
    Environment produce = TopicSettings.read(folder, Map.of());
    for (String name :
        List.of("from", "lookback", "max-bytes-billed", "max-bytes-billed-per-day")) {
      set("properties:twinbox.produce." + name, produce.getProperty("twinbox.produce." + name));
    }
    set("properties:twinbox.produce.until", "");
    set("properties:twinbox.produce.step", "");
    set("properties:topic.name", topic);
    // `produce` takes a lock per source name. Use a separate name, so as not to block a real run.
    set("properties:twinbox.source", "twinbox-test");
    set("variable.bytesBilled", 0L);
    set("variable.run[run_id]", null);
  }

  private void readRuns(Map<String, Object> test) {
    Map<String, List<Object>> tables = new LinkedHashMap<>();
    query.tables.names().forEach(table -> tables.put(table, new ArrayList<>()));
    for (Object part : file.list(test.get("runs"))) {
      Map<String, Object> run = file.map(part, "at", "given", "replace");
      Instant at = time(part == null ? test : part, run.get("at"));
      if (runs.isEmpty()) {
        add(test.get("given"), at, tables);
      } else if (at.isBefore(runs.getLast().at)) {
        throw file.mistake(
            part, "this run is earlier than the one above it. Sort the runs by `at`");
      }
      tables.keySet().removeAll(file.map(run.get("replace")).keySet());
      add(run.get("replace"), at, tables);
      add(run.get("given"), at, tables);
      Map<String, String> json = new LinkedHashMap<>();
      tables.forEach((table, rows) -> json.put(table, Rows.text(rows)));
      runs.add(new Run(part, at, json));
      mismatches.addAll(query.mismatches(new LinkedHashMap<>(tables)));
    }
    if (runs.isEmpty()) {
      throw file.mistake(test, "`runs` is empty. Add one, such as `- at: 2026-02-01T06:00:00Z`");
    }
  }

  private Instant time(Object run, Object at) {
    try {
      return parseTime(String.valueOf(at));
    } catch (DateTimeParseException e) {
      throw file.mistake(run, "a run needs its time, such as `at: 2026-02-01T06:00:00Z`");
    }
  }

  static Instant parseTime(String time) {
    return TIME.parse(time.replace(' ', 'T'), Instant::from);
  }

  private void add(Object given, Instant at, Map<String, List<Object>> tables) {
    for (Map.Entry<String, List<?>> table : query.tables.rows(file, given).entrySet()) {
      List<Object> rows = tables.computeIfAbsent(table.getKey(), name -> new ArrayList<>());
      table
          .getValue()
          .forEach(row -> rows.add(GivenTables.withDefaultTime(row, at.minusSeconds(1))));
    }
  }

  void produce(Sandbox database, KeyFaults faults) {
    Map<String, Object> next = database.jdbc.queryForMap(START, parameters);
    for (Run run : runs) {
      Reading reading = reading(next, run);
      List<Map<String, Object>> rows = query.events(reading);
      log.add(file.at(run.part, READ.formatted(reading.since(), rows.size())));
      queue(database, next.get("run_id"), run, rows);
      faults.findChanged(database, run.part, KeyFaults.QUERY_KEY_CLASH);
      next = database.jdbc.queryForMap(START, parameters);
      faults.readAgain(run.part, rows, query, reading(next, run));
    }
  }

  private static Reading reading(Map<String, Object> range, Run run) {
    return new Reading(
        run.tables,
        ((Timestamp) range.get("since")).toInstant(),
        ((Timestamp) range.get("until")).toInstant(),
        run.at,
        false);
  }

  private void queue(Sandbox database, Object id, Run run, List<Map<String, Object>> rows) {
    database.jdbc.update(SET_TIME, Map.of("run", id, "at", run.at.toString()));
    set("variable.run[run_id]", id.toString());
    set("payload", column(rows, "payload").toArray(byte[][]::new));
    for (String name :
        List.of("event_key", "attributes", "ordering_key", "topic_name", "watermark")) {
      set(name, column(rows, name).toArray(String[]::new));
    }
    database.jdbc.update(QUEUE, parameters);
    // The SQL of `produce` has turned off the validation of new outbox events for the rest of the
    // transaction. In a test, the handler runs in that same transaction. Turn validation back on,
    // so that the handler's events are checked.
    database.execute("SET LOCAL twinbox.checked = ''");
    List<String> rejects = database.strings(REJECTS, Map.of());
    if (!rejects.isEmpty()) {
      throw file.mistake(run.part, "produce rejects a row of this run: " + rejects.get(0));
    }
    database.jdbc.update(ADVANCE, parameters);
  }

  private static Stream<Object> column(List<Map<String, Object>> rows, String name) {
    return rows.stream().map(row -> row.get(name));
  }

  Set<String> mismatches() {
    return mismatches;
  }

  /** Returns a summary of each simulated query run, to show if the test fails. */
  List<String> log() {
    return log;
  }

  private void set(String parameter, Object value) {
    parameters.put(parameter.replaceAll("\\W", "_"), value);
  }

  private static String statement(String name) {
    return CAMEL_PARAMETER
        .matcher(SqlResources.read("sql/produce/" + name + ".sql"))
        .replaceAll(
            found -> ":" + found.group(found.group(1) == null ? 2 : 1).replaceAll("\\W", "_"));
  }
}

package io.twinbox.command.test;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.twinbox.command.test.GivenRows.Reading;
import io.twinbox.command.test.TopicTests.Result;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.operate.SqlOperations;
import io.twinbox.produce.LocalLimitException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;

/** One YAML test, which sends events through an outbox to the handler and checks the result. */
final class TestCase {

  private static final String PUT_EVENT = SqlResources.read("sql/commands/test/put-event.sql");
  private static final String CHECK_ROW = SqlResources.read("sql/commands/test/check-row.sql");
  private static final String TAKE_EVENTS = SqlResources.read("sql/commands/test/take-events.sql");
  private static final String STORED_ROWS =
      "SELECT pg_temp.comparable_row(:table, pg_temp.written_rows(:table))";

  private static final String DEPENDS_ON_ORDER =
      "this depends on the order of the events. Give them an ordering_key, or write a handler that works in any order. In another order:";

  private static final String TOO_EARLY =
      "this test reads rows from before twinbox.produce.from (%s). In production, only a backfill reads such rows. Give the rows a later time, or use `runs`, which skips them";

  private final TestFile file;
  private final Map<String, Object> test;
  private final String topic;
  private HandlerRunner handler;
  private Sandbox database;
  private TestDatabase tables;
  private final KeyFaults faults;

  private final List<String> warnings = new ArrayList<>();

  private Runs runs;

  private final FutureTask<List<Map<String, Object>>> found;

  /** Maps each event's id to the YAML node of the test that defines the event. */
  private final Map<String, Map<String, Object>> sources = new HashMap<>();

  /** The YAML node that is being processed, so that a database error can name its line. */
  private Object current;

  TestCase(TestFile file, Object part, Environment settings) {
    this.file = file;
    faults = new KeyFaults(file);

    // topic.name is optional for a consumer, so fall back to a placeholder.
    String name = settings.getRequiredProperty("topic.name");
    topic = name.isBlank() ? "unnamed" : name;
    test =
        file.map(
            part,
            "name",
            "given",
            "runs",
            "events",
            "before",
            "expect",
            "error",
            "request",
            "response",
            "response_status",
            "response_headers");
    if (!test.containsKey("name")) {
      throw file.mistake(part, "this test has no `name`");
    }
    // Start the query in its own thread, so that the queries of all tests run concurrently.
    found = new FutureTask<>(() -> find(settings));
    new Thread(found, "given").start();
  }

  private List<Map<String, Object>> find(Environment settings) {
    Path folder = Folders.withQuery(TopicSettings.folder(settings));
    if (test.containsKey("runs")) {
      runs = new Runs(file, test, folder, topic, settings);
      runs.mismatches().forEach(this::warn);
    }
    if (runs != null || !test.containsKey("given")) {
      return List.of();
    }
    GivenRows query = new GivenRows(folder, settings);
    Map<String, List<?>> given = query.tables.rows(file, test.get("given"));
    query.mismatches(given).forEach(this::warn);

    Reading all = Reading.ofAll(Maps.transformValues(given, Rows::text));
    List<Map<String, Object>> events = query.events(all);
    faults.readNewestAgain(test, events, query, all);
    Instant from = from(folder);
    if (events.stream()
            .anyMatch(
                e -> e.get("watermark") instanceof String at && Instant.parse(at).isBefore(from))
        && query.findsEventsBefore(from, given)) {
      warn(TOO_EARLY.formatted(from));
    }
    return events;
  }

  private static Instant from(Path folder) {
    try {
      return Runs.parseTime(
          TopicSettings.read(folder, Map.of()).getRequiredProperty("twinbox.produce.from"));
    } catch (DateTimeParseException | IllegalArgumentException e) {
      // Assume no start time, as the setting may need a variable that only production has.
      return Instant.EPOCH;
    }
  }

  private void warn(String warning) {
    warnings.add(file.at(test, warning));
  }

  Result run(HandlerRunner handler, TestDatabase tables) throws InterruptedException {
    this.tables = tables;
    this.handler = handler;
    database = handler.database;
    String name = String.valueOf(test.get("name"));
    List<String> mistakes;
    try {
      mistakes = new ArrayList<>(mistakes());
    } catch (LocalLimitException e) {
      return new Result(name, List.of(), warnings, e.getMessage());
    }

    boolean differs = !mistakes.isEmpty();
    mistakes.addAll(faults.all());
    if (differs && runs != null) {
      mistakes.addAll(runs.log());
    }
    return new Result(name, mistakes, warnings, null);
  }

  private List<String> mistakes() throws InterruptedException {
    try {
      List<Map<String, Object>> events = found.get();
      List<String> mistakes = database.undo(() -> run(events));
      return mistakes.isEmpty() ? whyItCannotFail() : mistakes;
    } catch (LocalLimitException e) {
      throw e;
    } catch (ExecutionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), LocalLimitException.class);
      return List.of(e.getCause().getMessage());
    } catch (DataAccessException e) {
      return List.of(file.at(current, SqlOperations.message(e)));
    } catch (IllegalArgumentException | IllegalStateException | StartupException e) {
      return List.of(e.getMessage());
    }
  }

  private List<String> run(List<Map<String, Object>> found) {
    file.map(test.get("before"))
        .forEach((table, rows) ->
            file.list(rows).forEach(row -> callFunction("insert_row", table, row)));
    if (runs != null) {
      current = test.get("runs");
      runs.produce(database, faults);
    }
    found.forEach(this::produce);
    faults.findChanged(database, test, KeyFaults.QUERY_KEY_CLASH);
    for (Object part : file.list(test.get("events"))) {
      Map<String, Object> event =
          file.map(
              part,
              "payload",
              "attributes",
              "ordering_key",
              "event_key",
              "source",
              "message_id",
              "request",
              "response",
              "response_status",
              "response_headers");
      put(event, event);
    }
    faults.findChanged(database, test, KeyFaults.TEST_KEY_CLASH);
    List<Map<String, Object>> events =
        database.jdbc.queryForList(TAKE_EVENTS, Map.of("topic", topic));
    for (Map<String, Object> event : events) {
      sources.putIfAbsent((String) event.get("id"), test);
      if (sources.get(event.get("id")).get("message_id") != null) {
        event.put("message_id", Rows.text(sources.get(event.get("id")).get("message_id")));
      }
    }
    List<String> mistakes =
        tables.test(
            database.connection,
            file.at(test, "").replaceFirst(": $", ""),
            role -> database.undo(() -> handler.as(role, () -> check(events))));
    if (mistakes.isEmpty() && events.size() > 1 && !test.containsKey("error")) {
      events.sort(Comparator.comparing(event -> (Long) event.get("other_order")));
      mistakes = database.undo(() -> check(events));
      if (!mistakes.isEmpty()) {
        mistakes.add(0, file.at(test, DEPENDS_ON_ORDER));
      }
    }
    return mistakes;
  }

  private List<String> whyItCannotFail() {
    List<?> events = file.list(test.get("events"));
    if (file.map(test.get("expect")).isEmpty()
        && test.get("error") == null
        && test.get("request") == null
        && events.stream().allMatch(event -> file.map(event).get("request") == null)) {
      return List.of(
          file.at(test, "this test expects nothing. Add `expect`, `error` or `request`"));
    }
    if (events.isEmpty() && runs == null && file.map(test.get("given")).isEmpty()) {
      return List.of(file.at(test, "this test has no events. Add `given` or `events`"));
    }
    return List.of();
  }

  private void produce(Map<String, Object> row) {
    current = test;
    for (String reason : database.strings(CHECK_ROW, parameters(row))) {
      throw file.mistake(
          test.get("given"),
          "produce rejects a row that the query finds: %s. In production, this row would not become an event. Correct the row, or the query"
              .formatted(reason));
    }
    put(row, test);
  }

  private void put(Map<String, Object> event, Map<String, Object> source) {
    current = source;
    sources.put(database.strings(PUT_EVENT, parameters(event)).get(0), source);
  }

  private Map<String, Object> parameters(Map<String, Object> event) {
    Map<String, Object> parameters = new HashMap<>();
    parameters.put("topic", topic);
    parameters.put("event", Rows.text(Maps.filterKeys(event, name -> !name.equals("payload"))));
    // The payload defaults to empty, because a message may have only attributes.
    Object payload = event.getOrDefault("payload", "");
    parameters.put(
        "payload",
        payload == null || payload instanceof byte[]
            ? payload
            : Rows.text(payload).getBytes(StandardCharsets.UTF_8));
    return parameters;
  }

  private List<String> check(List<Map<String, Object>> events) {
    Deliveries deliveries = new Deliveries(file, test, sources, handler);
    deliveries.deliver(events);
    faults.findChanged(database, test, KeyFaults.HANDLER_KEY_CLASH);
    List<String> mistakes = deliveries.mistakes();
    if (mistakes.isEmpty()) {
      file.map(test.get("expect"))
          .forEach((table, rows) -> mistakes.addAll(compare(table, file.list(rows))));
    }
    if (!mistakes.isEmpty()) {
      mistakes.addAll(deliveries.duplicates);
    }
    return mistakes;
  }

  private List<String> compare(String table, List<?> rows) {
    String[] untyped =
        table.startsWith("pubsub_outbox") ? new String[] {"attributes"} : new String[0];
    List<Map<String, String>> expected =
        rows.stream()
            .map(row -> Rows.parse(callFunction("comparable_row", table, row), untyped))
            .toList();
    current = table;
    List<Map<String, String>> found =
        database.strings(STORED_ROWS, Map.of("table", table)).stream()
            .map(row -> Rows.flatten(Rows.read(row)))
            .toList();
    return Rows.compare(
        expected,
        found,
        (row, difference) -> file.at(row < 0 ? table : rows.get(row), table + difference));
  }

  private String callFunction(String function, String table, Object row) {
    current = row;
    Map<String, Object> columns =
        Maps.transformValues(
            file.map(row), v -> v instanceof byte[] b ? "\\x" + HexFormat.of().formatHex(b) : v);
    return database
        .strings(
            "SELECT pg_temp.%s(:table, CAST(:row AS json))".formatted(function),
            Map.of("table", table, "row", Rows.text(columns)))
        .get(0);
  }
}

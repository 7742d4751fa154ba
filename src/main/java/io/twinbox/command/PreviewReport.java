package io.twinbox.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Maps;
import io.twinbox.command.Table.Figure;
import io.twinbox.command.cli.Csv;
import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Lines;
import io.twinbox.produce.Tally;
import io.twinbox.produce.Tally.Count;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Prints the result of the command {@code preview}, and holds its output options. */
final class PreviewReport {

  private record Group(Map<String, String> by, long events, Map<String, String> sums) {}

  private static final List<String> COLUMNS =
      List.of("watermark", "topic_name", "ordering_key", "attributes", "payload");

  /** The bytes billed for each query. A value is null if BigQuery does not report it. */
  final Map<Object, Long> costs = new HashMap<>();

  private final List<Group> groups = new ArrayList<>();
  private Map<String, Long> notAdded = Map.of();
  private long groupCount;

  @Option(
      names = "--sum",
      paramLabel = "FIELD",
      split = ",",
      description = "Add up this field of the new events' payloads, such as amount or total.net")
  private List<String> sums = new ArrayList<>();

  @Option(
      names = "--by",
      paramLabel = "FIELD",
      split = ",",
      description = "Group the new events by a field of the payload, attributes.NAME or topic_name")
  private List<String> by = new ArrayList<>();

  @Option(
      names = "--limit",
      paramLabel = "NUMBER",
      description = "Show at most this many groups (default: 100)")
  private int limit = 100;

  @Option(
      names = "--csv",
      paramLabel = "FILE",
      description =
          "Write the new events to a file for a spreadsheet, with a column for each --by and --sum. Numbers have a decimal point, as in 1234.5")
  private Path csv;

  @Option(names = "--json", description = "Print JSON")
  private boolean json;

  List<String> fields() {
    return Stream.concat(by.stream(), sums.stream()).toList();
  }

  /** Opens the --csv file, or returns null. Call this first, to fail before a query is billed. */
  OutputFile openCsv() throws IOException {
    if (limit < 1) {
      throw new IllegalArgumentException("--limit must be at least 1.");
    }
    return csv == null ? null : new OutputFile(csv);
  }

  void print(List<Count> counts, NamedParameterJdbcTemplate jdbc, CommandLine command)
      throws IOException {
    if (!fields().isEmpty()) {
      jdbc.query(
          Tally.statement("sum"),
          Map.of(
              "fields",
              fields().toArray(String[]::new),
              "by",
              by.size(),
              "limit",
              limit,
              "number",
              Tally.NUMBER.pattern()),
          this::addGroup);
    }
    Long bytes = costs.containsValue(null) ? null : costs.values().stream().reduce(0L, Long::sum);
    PrintWriter out = command.getOut();
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      counts.forEach(count -> result.put(count.state(), count.rows()));
      result.put("bytes_billed", bytes);
      result.put("groups", groups);
      result.put("groups_left_out", groupCount - groups.size());
      result.put("not_added", notAdded);
      out.println(new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(result));
      return;
    }
    for (Count count : counts) {
      out.printf(
          "%,12d  %s%s%n",
          count.rows(), count.state(), count.rows() == 0 ? "" : ": " + count.meaning());
      if (count.rows() > 0 && !count.state().matches("new|known")) {
        out.printf("%14sFor example %s%n", "", Lines.oneLine(count.example()));
      }
    }
    printGroups(out);
    out.printf(
        "%nNothing was emitted. BigQuery billed %s bytes.%n",
        bytes == null ? "an unknown number of" : "%,d".formatted(bytes));
  }

  private void addGroup(ResultSet row) throws SQLException {
    groups.add(
        new Group(
            named(by, (String[]) row.getArray("names").getArray()),
            row.getLong("events"),
            named(sums, (String[]) row.getArray("amounts").getArray())));
    groupCount = row.getLong("groups");
    notAdded =
        Maps.filterValues(
            named(sums, (Long[]) row.getArray("missing").getArray()), events -> events > 0);
  }

  private static <T> Map<String, T> named(List<String> names, T[] values) {
    Map<String, T> named = new LinkedHashMap<>();
    for (int i = 0; i < names.size(); i++) {
      named.put(names.get(i), values[i]);
    }
    return named;
  }

  private void printGroups(PrintWriter out) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Group group : groups) {
      Map<String, Object> row = new LinkedHashMap<>();
      group.by.forEach((field, value) -> row.put(field, Objects.toString(value, "(none)")));
      row.put("new events", new Figure("%,d".formatted(group.events)));
      group.sums.forEach((field, sum) ->
          row.put(
              "sum of " + field, ReconcileReport.number(sum == null ? null : new BigDecimal(sum))));
      rows.add(row);
    }
    if (!rows.isEmpty()) {
      out.println();
      Table.print(out, rows);
    }
    if (groupCount > rows.size()) {
      out.printf("Showing %,d of %,d groups. --limit=%2$d shows all.%n", rows.size(), groupCount);
    }
    notAdded.forEach((field, events) ->
        out.printf(
            "Warning: %s is missing or not a number in %,d of the new events, so the sums leave those out.%n",
            field, events));
  }

  void writeCsv(Connection outbox, Writer out) throws IOException, SQLException {
    Csv.header(
        Stream.of(List.of("event_key"), fields(), COLUMNS).flatMap(List::stream).toList(), out);
    // A row may be 10 MB, so fetch a few at a time. The driver does that only in a transaction.
    outbox.setAutoCommit(false);
    JdbcTemplate jdbc = Databases.jdbc(outbox).getJdbcTemplate();
    jdbc.setFetchSize(
        jdbc.queryForObject(
            "SELECT 1 + 2000000 / (1000 + coalesce(max(octet_length(payload)), 0)) FROM previewed",
            Integer.class));
    RowCallbackHandler write = row -> Csv.line(cells(row), out);
    jdbc.query(Tally.statement("list"), write);
  }

  private List<String> cells(ResultSet row) throws SQLException {
    List<String> cells = new ArrayList<>(List.of(Csv.text(row.getString("event_key"))));
    for (String value :
        Arrays.copyOf((String[]) row.getArray("fields").getArray(), fields().size())) {
      boolean isAmount =
          cells.size() > by.size() && value != null && Tally.NUMBER.matcher(value).matches();
      cells.add(isAmount ? value : Csv.text(value));
    }
    for (String column : COLUMNS) {
      cells.add(Csv.textOrJson(row.getString(column)));
    }
    return cells;
  }
}

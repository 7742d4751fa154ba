package io.twinbox.command.test;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.QueryParameterValue;
import com.google.common.collect.Sets;
import io.twinbox.files.Folders;
import io.twinbox.files.SqlText;
import io.twinbox.files.TableSchema;
import io.twinbox.produce.query.QueryTables;
import io.twinbox.produce.query.TableName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** Builds the subqueries that replace BigQuery tables in a test, from the folder's schema files. */
final class GivenTables {

  private static final Map<String, String> SQL_TYPES =
      Map.of("INTEGER", "INT64", "FLOAT", "FLOAT64", "BOOLEAN", "BOOL", "STRUCT", "RECORD");

  private static final Pattern GEOGRAPHY_FUNCTION = Pattern.compile("(?iU)\\b(ST|S2)_\\w+\\s*\\(");

  private static final Pattern CONDITIONS = Pattern.compile("(?iU)\\b(?:WHERE|AND|OR|ON)\\b");

  /** A hidden field in each test row. It holds the time to use for timestamps the row omits. */
  private static final String ARRIVAL = "twinbox arrival";

  private final Path topicDir;
  private final List<TableName> read;
  private final boolean usesGeography;

  /** The text of the query's conditions that use its time range parameters, since and until. */
  private final String timeFilter;

  GivenTables(Path topicDir, String sql) {
    this.topicDir = topicDir;
    read = new QueryTables(sql).all();
    SqlText text = new SqlText(sql, SqlText.Dialect.BIGQUERY);
    usesGeography = GEOGRAPHY_FUNCTION.matcher(text.code()).find();
    timeFilter =
        CONDITIONS
            .splitAsStream(text.uncommented())
            .filter(condition -> condition.matches("(?isU).*@(since|until)\\b.*"))
            .collect(Collectors.joining(" "));
  }

  List<String> names() {
    return Folders.list(topicDir, "*.schema.json").stream()
        .map(file -> Folders.name(file).replace(".schema.json", ""))
        .toList();
  }

  Map<String, List<?>> rows(TestFile file, Object given) {
    Map<String, List<?>> tables = new LinkedHashMap<>();
    for (Map.Entry<String, Object> table : file.map(given).entrySet()) {
      Map<String, JsonNode> columns = columns(table.getKey());
      String[] names =
          Sets.union(columns.keySet(), QueryTables.PSEUDO_COLUMNS.keySet()).toArray(String[]::new);
      for (Object row : file.list(table.getValue())) {
        Map<String, Object> values = file.map(row, names);
        columns.forEach((name, column) -> checkFields(file, column, values.get(name)));
      }
      tables.put(table.getKey(), file.list(table.getValue()));
    }
    return tables;
  }

  private void checkFields(TestFile file, JsonNode column, Object value) {
    if (value instanceof List<?> items) {
      items.forEach(item -> checkFields(file, column, item));
    } else if (value instanceof Map<?, ?> record && column.has("fields")) {
      Map<String, JsonNode> fields = byName(column.get("fields"));
      record.forEach((name, field) -> {
        if (fields.containsKey(String.valueOf(name))) {
          checkFields(file, fields.get(String.valueOf(name)), field);
        } else {
          throw file.mistake(
              name,
              "`%s` has no field `%s`. Its fields are %s"
                  .formatted(column.path("name").asText(), name, fields.keySet()));
        }
      });
    }
  }

  private static Map<String, JsonNode> byName(Iterable<JsonNode> columns) {
    Map<String, JsonNode> named = new LinkedHashMap<>();
    columns.forEach(column -> named.put(column.path("name").asText(), column));
    return named;
  }

  Map<String, JsonNode> columns(String table) {
    String schema = Objects.requireNonNullElse(TableName.of(table).schemaIn(names(), read), table);
    Path file = topicDir.resolve(schema + ".schema.json");
    if (!Files.exists(file)) {
      throw new IllegalArgumentException(
          "the columns of %1$s are not known. Write them to a file: bq show --schema %1$s > %2$s"
              .formatted(table, file));
    }
    Map<String, JsonNode> columns = byName(TableSchema.columns(file));
    columns.keySet().removeAll(QueryTables.PSEUDO_COLUMNS.keySet());
    return columns;
  }

  /** Returns a copy of the row in which omitted timestamps default to the given time. */
  static Map<Object, Object> withDefaultTime(Object row, Instant time) {
    Map<Object, Object> dated = new LinkedHashMap<>(row == null ? Map.of() : (Map<?, ?>) row);
    dated.put(ARRIVAL, time.toString());
    return dated;
  }

  /**
   * Returns a subquery that replaces a table with the test's rows, or null if the test does not
   * define that table. The rows are added to the BigQuery job as query parameters.
   */
  String subquery(
      TableName table,
      boolean withPseudoColumns,
      Map<String, String> given,
      QueryJobConfiguration.Builder job) {
    List<String> names = table.in(given.keySet());
    if (names.isEmpty()) {
      return null;
    }
    List<String> columns = new ArrayList<>();
    columns(names.getLast())
        .forEach((name, type) -> columns.add(column(name, type, "given", "$", isFiltered(name))));
    List<String> selects = new ArrayList<>();
    for (String name : names) {
      String rows = "given_" + List.copyOf(given.keySet()).indexOf(name);
      job.addNamedParameter(rows, QueryParameterValue.string(given.get(name)));
      selects.add(
          "SELECT %s%s FROM UNNEST(JSON_QUERY_ARRAY(@%s)) AS given WITH OFFSET AS line"
              .formatted(
                  String.join(", ", columns),
                  withPseudoColumns ? pseudoColumns(table.suffixOf(TableName.of(name))) : "",
                  rows));
    }
    return "(" + String.join(" UNION ALL ", selects) + ")";
  }

  private String pseudoColumns(String suffix) {
    StringBuilder columns = new StringBuilder();
    for (String name : new TreeSet<>(QueryTables.PSEUDO_COLUMNS.keySet())) {
      JsonNode type =
          JsonNodeFactory.instance.objectNode().put("type", QueryTables.PSEUDO_COLUMNS.get(name));
      String value =
          suffix != null && name.equals("_TABLE_SUFFIX")
              ? TextNode.valueOf(suffix).toString()
              : value(type, "given", "$." + name, name.equals("_PARTITIONDATE"));
      columns.append(", %s AS %s%s".formatted(value, QueryTables.PREFIX, name));
    }
    return columns.toString();
  }

  /**
   * Returns whether the query compares this column with {@code @since} or {@code @until}. If so, a
   * test row needs a value in the column, or the query would filter the row out.
   */
  private boolean isFiltered(String column) {
    return timeFilter.matches("(?isU).*\\b%s\\b.*".formatted(Pattern.quote(column)));
  }

  /**
   * Returns SQL that reads a column from the JSON expression {@code record}. A {@code required}
   * column gets a default value if the test omits it.
   */
  private String column(
      String name, JsonNode column, String record, String path, boolean required) {
    return "%s AS `%s`"
        .formatted(value(column, record, "%s.\"%s\"".formatted(path, name), required), name);
  }

  private String value(JsonNode column, String json, String path, boolean required) {
    String type = column.path("type").asText().toUpperCase(Locale.ROOT);
    type = SQL_TYPES.getOrDefault(type, type);
    if (type.equals("RANGE")) {
      type = "RANGE<%s>".formatted(column.path("rangeElementType").path("type").asText("DATE"));
    } else if (type.equals("GEOGRAPHY") && !usesGeography) {
      // The local BigQuery cannot create GEOGRAPHY values, so treat the column as a STRING. Both
      // types look the same in a JSON payload.
      type = "STRING";
    }
    String mode = column.path("mode").asText();
    String at = "(%s, '%s')".formatted(json, path);
    if (mode.equals("REPEATED")) {
      JsonNode item = column.<ObjectNode>deepCopy().without("mode");
      return "ARRAY(SELECT %s FROM UNNEST(JSON_QUERY_ARRAY%s) AS item WITH OFFSET AS i ORDER BY i)"
          .formatted(value(item, "item", "$", false), at);
    }
    String value =
        switch (type) {
          case "RECORD" ->
              StreamSupport.stream(column.path("fields").spliterator(), false)
                  .map(field -> column(field.path("name").asText(), field, json, path, false))
                  .collect(
                      Collectors.joining(
                          ", ", "IF(JSON_QUERY%s IS NULL, NULL, STRUCT(".formatted(at), "))"));
          case "STRING" -> "IFNULL(JSON_VALUE%1$s, JSON_QUERY%1$s)".formatted(at);
          case "BYTES" -> "FROM_BASE64(JSON_VALUE%s)".formatted(at);
          case "GEOGRAPHY" -> "ST_GEOGFROMTEXT(JSON_VALUE%s)".formatted(at);
          case "JSON" -> "PARSE_JSON(JSON_QUERY%s)".formatted(at);
          default -> "CAST(JSON_VALUE%s AS %s)".formatted(at, type);
        };
    if (!required && !mode.equals("REQUIRED")
        || type.matches("RECORD|JSON|GEOGRAPHY|INTERVAL|RANGE.*")) {
      return value;
    }
    String filler =
        switch (type) {
          case "STRING", "BYTES" -> "''";
          case "BOOL" -> "FALSE";
          case "DATE", "DATETIME", "TIME", "TIMESTAMP" ->
              "IFNULL(TIMESTAMP(JSON_VALUE(given, '$.\"%s\"')), %s)"
                  .formatted(
                      ARRIVAL,
                      "TIMESTAMP_ADD(TIMESTAMP '2026-01-01 00:00:00+00', INTERVAL line MINUTE)");
          default -> "0";
        };
    String filled = "IFNULL(%s, CAST(%s AS %s))".formatted(value, filler, type);
    // Keep a test row's explicit nulls. Without PARSE_JSON, they would look like omitted columns.
    return mode.equals("REQUIRED")
        ? filled
        : "IF(JSON_QUERY(PARSE_JSON(%s, wide_number_mode => 'round'), '%s') IS NULL, %s, %s)"
            .formatted(json, path, filled, value);
  }
}

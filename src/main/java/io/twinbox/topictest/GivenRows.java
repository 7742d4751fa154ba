package io.twinbox.topictest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.cloud.bigquery.FieldList;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.QueryParameterValue;
import com.google.common.collect.Maps;
import io.twinbox.files.Folders;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import io.twinbox.produce.Progress;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.QueryRunner;
import io.twinbox.produce.TopicQuery;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.springframework.core.env.Environment;

/**
 * Runs a topic's query on rows that a test gives. They are parameters of the query, so that
 * BigQuery reads no table.
 */
public final class GivenRows {

  /** The types that schema files and SQL name differently. */
  private static final Map<String, String> SQL_TYPES =
      Map.of("INTEGER", "INT64", "FLOAT", "FLOAT64", "BOOLEAN", "BOOL");

  private static final Pattern CONDITIONS = Pattern.compile("(?i)\\b(?:WHERE|AND|OR|ON)\\b");

  /** Unstable functions, what combines rows, and a parameter before the last WHERE. */
  private static final Pattern NOT_PLAIN =
      Pattern.compile(
          "(?is)\\b(GENERATE_UUID|RAND|CURRENT_\\w+|GROUP|OVER|JOIN|MIN|MAX|LIMIT)\\b|@.*\\b(FROM|WHERE)\\b");

  /** Caches query results, so that --watch skips BigQuery if only the handler has changed. */
  private static final Map<Map.Entry<QueryJobConfiguration, Boolean>, List<Map<String, Object>>>
      KNOWN = new ConcurrentHashMap<>();

  /** A hidden field of a row, with the value for the times that the test leaves out. */
  static final String ARRIVAL = "twinbox arrival";

  /**
   * One execution of the query.
   *
   * @param tables the rows of each table in JSON
   * @param now the current time for the query; null for the real one
   * @param again whether it repeats another one, whose cached result must not be used
   */
  record Reading(
      Map<String, String> tables, Instant since, Instant until, Instant now, boolean again) {

    static Reading ofAll(Map<String, String> tables) {
      return new Reading(tables, Instant.EPOCH, Instant.parse("2100-01-01T00:00:00Z"), null, false);
    }

    Reading again(Instant since, Instant now) {
      return new Reading(tables, since, until, now, true);
    }
  }

  private final Path topicDir;
  private final Environment settings;
  private final TopicQuery query;

  /** The conditions that compare columns with @since or @until. */
  private final String timeFilter;

  public GivenRows(Path topicDir, Environment settings) {
    this.settings = settings;
    this.topicDir = topicDir;
    query = TopicQuery.read(topicDir.resolve("query.sql"));
    timeFilter =
        CONDITIONS
            .splitAsStream(text(query.asSubquery()).uncommented())
            .filter(condition -> condition.matches("(?is).*@(since|until)\\b.*"))
            .collect(Collectors.joining(" "));
  }

  /** Returns the tables that have a schema file. */
  List<String> tables() {
    return Folders.list(topicDir, "*.schema.json").stream()
        .map(file -> Folders.name(file).replace(".schema.json", ""))
        .toList();
  }

  /** Returns the rows of each table in a part of a test, and rejects unknown columns. */
  Map<String, List<?>> rows(TestFile file, Object given) {
    Map<String, List<?>> tables = new LinkedHashMap<>();
    for (Map.Entry<String, Object> table : file.map(given).entrySet()) {
      String[] columns = columns(table.getKey()).keySet().toArray(String[]::new);
      file.list(table.getValue()).forEach(row -> file.map(row, columns));
      tables.put(table.getKey(), file.list(table.getValue()));
    }
    return tables;
  }

  /** Returns the columns of a table as in BigQuery's schema files, by name. */
  private Map<String, JsonNode> columns(String table) {
    Path file = topicDir.resolve(table + ".schema.json");
    if (!Files.exists(file)) {
      throw new IllegalArgumentException(
          "the columns of %1$s are not known. Write them to a file: bq show --schema %1$s > %2$s"
              .formatted(table, file));
    }
    Map<String, JsonNode> columns = new LinkedHashMap<>();
    try {
      for (JsonNode column : new ObjectMapper().readTree(TopicFile.read(file))) {
        columns.put(column.path("name").asText(), column);
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(file + ": " + e.getOriginalMessage(), e);
    }
    return columns;
  }

  /** Whether the query is too plain to give a row another key or payload when it runs again. */
  boolean isPlain() {
    return !NOT_PLAIN.matcher(text(query.asSubquery()).code()).find();
  }

  /** Whether the query asks for the current time. */
  boolean usesClock() {
    return !QueryClock.set(query.asSubquery()).equals(query.asSubquery());
  }

  /** Returns the events that the query finds, each with the query's columns. Payloads are bytes. */
  List<Map<String, Object>> events(Reading reading) {
    String project = settings.getProperty("google.cloud.project", "");
    if (project.isBlank()) {
      throw new IllegalArgumentException(
          "`given` runs query.sql in BigQuery, and no project is set. Set GOOGLE_CLOUD_PROJECT: no"
              + " table is read, and nothing is billed");
    }
    QueryJobConfiguration.Builder job =
        query
            .rows(reading.since, reading.until)
            // Fails if the query reads a table that is not given.
            .setMaximumBytesBilled(1L);
    // The query begins on the first line, so that its lines keep their numbers.
    String sql = query.asSubquery().replaceFirst("\\n", "");
    if (reading.now != null && usesClock()) {
      sql = QueryClock.set(sql);
      job.addNamedParameter(QueryClock.PARAMETER, TopicQuery.timestamp(reading.now));
    }
    List<String> with = new ArrayList<>();
    for (Map.Entry<String, String> table : reading.tables.entrySet()) {
      String[] path = table.getKey().split("\\.");
      String name = "`%s`".formatted(path[path.length - 1]);
      String rows = "given_" + with.size();
      String columns =
          columns(table.getKey()).entrySet().stream()
              .map(c -> column(c.getKey(), c.getValue(), "given", "$", isFiltered(c.getKey())))
              .collect(Collectors.joining(", "));
      with.add(
          "%s AS (SELECT %s FROM UNNEST(JSON_QUERY_ARRAY(@%s)) AS given WITH OFFSET AS line)"
              .formatted(name, columns, rows));
      job.addNamedParameter(rows, QueryParameterValue.string(table.getValue()));
      sql =
          replaceOutsideLiterals(
              sql,
              "(?<![\\w.`])(`?[\\w-]+`?\\.)?`?%s`?\\.`?%s(`|(?![\\w-]))"
                  .formatted(path[Math.max(0, path.length - 2)], path[path.length - 1]),
              name);
    }
    job.setQuery("WITH %s %s".formatted(String.join(", ", with), sql));
    Map.Entry<QueryJobConfiguration, Boolean> key = Map.entry(job.build(), reading.again);
    List<Map<String, Object>> events = KNOWN.get(key);
    if (events == null) {
      events = run(new QueryRunner(settings, ""), job);
      KNOWN.put(key, events);
    }
    return events;
  }

  /**
   * Runs the query on the tables of the folder's schema files, without rows.
   *
   * @throws IllegalArgumentException if it has a mistake
   */
  public void check() {
    try {
      events(Reading.ofAll(Maps.toMap(tables(), table -> "[]")));
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IllegalArgumentException(topicDir + File.separator + e.getMessage(), e);
    }
  }

  private static String replaceOutsideLiterals(String sql, String table, String name) {
    String code = text(sql).code();
    return Pattern.compile(table)
        .matcher(sql)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    code.substring(found.start(), found.end()).isBlank() ? found.group() : name));
  }

  private static SqlText text(String sql) {
    return new SqlText(sql, SqlText.Dialect.BIGQUERY);
  }

  private List<Map<String, Object>> run(QueryRunner runner, QueryJobConfiguration.Builder rows) {
    QueryJob job = query.dryRun(runner, rows);
    try {
      job.run(warning -> {});
    } catch (IllegalStateException e) {
      throw e.getMessage().contains("bytes billed")
          ? new IllegalArgumentException("query.sql reads a table that `given` does not have", e)
          : e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The test was interrupted", e);
    }
    FieldList columns = job.plan().getSchema().getFields();
    List<Map<String, Object>> events = new ArrayList<>();
    job.forEachRow(
        new Progress(line -> {}),
        row -> {
          Map<String, Object> event = new LinkedHashMap<>();
          for (int i = 0; i < row.length; i++) {
            event.put(columns.get(i).getName(), row[i]);
          }
          events.add(event);
        });
    return events;
  }

  /** Whether the query filters by this column: without a value, a row would never be found. */
  private boolean isFiltered(String column) {
    return timeFilter.matches("(?is).*\\b%s\\b.*".formatted(Pattern.quote(column)));
  }

  /**
   * Returns the expression of a column, with its name.
   *
   * @param record where the record's JSON is
   * @param required whether it gets a value if the test leaves it out
   */
  private static String column(
      String name, JsonNode column, String record, String path, boolean required) {
    return "%s AS `%s`"
        .formatted(value(column, record, "%s.\"%s\"".formatted(path, name), required), name);
  }

  private static String value(JsonNode column, String json, String path, boolean required) {
    String type = column.path("type").asText();
    type = SQL_TYPES.getOrDefault(type, type);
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
          case "JSON" -> "PARSE_JSON(JSON_QUERY%s)".formatted(at);
          default -> "CAST(JSON_VALUE%s AS %s)".formatted(at, type);
        };
    if (!required && !mode.equals("REQUIRED") || type.matches("RECORD|JSON")) {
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
    return "IFNULL(%s, CAST(%s AS %s))".formatted(value, filler, type);
  }
}

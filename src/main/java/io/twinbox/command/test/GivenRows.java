package io.twinbox.command.test;

import com.google.cloud.bigquery.FieldList;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.TableId;
import com.google.common.collect.Maps;
import io.twinbox.files.SqlText;
import io.twinbox.produce.LocalLimitException;
import io.twinbox.produce.Progress;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.QueryRunner;
import io.twinbox.produce.TopicQuery;
import io.twinbox.produce.query.EditedSql;
import io.twinbox.produce.query.QueryTables;
import io.twinbox.produce.query.TableName;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;

/** Runs a topic's query on a test's rows, passed as parameters so that BigQuery reads no table. */
public final class GivenRows {

  /** The property that is set if tests need the local BigQuery, but this machine cannot run it. */
  public static final String NO_LOCAL_BIGQUERY = "local.bigquery.missing";

  private static final Pattern NOT_FOUND = Pattern.compile("Not found: Table ([^\\s;]+)");

  /**
   * Matches SQL that may give the same row a different event key or payload on another run.
   * Examples are RAND, a JOIN, and a parameter such as {@code @since} in the SELECT list.
   */
  private static final Pattern NOT_PLAIN =
      Pattern.compile(
          "(?is)\\b(GENERATE_UUID|RAND|CURRENT_\\w+|GROUP|OVER|JOIN|MIN|MAX|LIMIT)\\b|@.*\\b(FROM|WHERE)\\b");

  /** Caches query results, so that --watch skips BigQuery if only the handler has changed. */
  private static final Map<Map.Entry<QueryJobConfiguration, Boolean>, List<Map<String, Object>>>
      KNOWN = new ConcurrentHashMap<>();

  /**
   * The inputs for one execution of the query.
   *
   * @param tables the rows of each table in JSON
   * @param now the current time that the query sees, or null for the real time
   * @param again whether this is a repeat, which must not use the first execution's cached result
   */
  record Reading(
      Map<String, String> tables, Instant since, Instant until, Instant now, boolean again) {

    static Reading ofAll(Map<String, String> tables) {
      return new Reading(tables, Instant.EPOCH, Instant.parse("9000-01-01T00:00:00Z"), null, false);
    }

    Reading again(Instant since, Instant now) {
      return new Reading(tables, since, until, now, true);
    }
  }

  private final Path topicDir;
  private final Environment settings;
  private final TopicQuery query;
  private final String sql;
  private final List<TableName> read;
  final GivenTables tables;

  public GivenRows(Path topicDir, Environment settings) {
    this.settings = settings;
    this.topicDir = topicDir;
    query = TopicQuery.read(topicDir.resolve("query.sql"), settings);
    sql = query.select();
    read = new QueryTables(sql).all();
    tables = new GivenTables(topicDir, sql);
  }

  /** Whether the query has no SQL that could give the same row a different event in a later run. */
  boolean isPlain() {
    return !NOT_PLAIN.matcher(new SqlText(sql, SqlText.Dialect.BIGQUERY).code()).find();
  }

  boolean usesClock() {
    return !QueryClock.set(sql).equals(sql);
  }

  /** Returns the events that the query finds, each with the query's columns. Payloads are bytes. */
  List<Map<String, Object>> events(Reading reading) {
    String project = settings.getProperty("google.cloud.project", "");
    if (project.isBlank() && settings.containsProperty(NO_LOCAL_BIGQUERY)) {
      throw new LocalLimitException(
          "This machine has no local BigQuery, which needs an x86-64 JDK (on Apple silicon, under Rosetta)");
    }
    if (project.isBlank()) {
      throw new IllegalArgumentException(
          "`given` runs query.sql in BigQuery, and no project is set. Set GOOGLE_CLOUD_PROJECT: no"
              + " table is read, and nothing is billed");
    }
    QueryJobConfiguration.Builder job =
        query
            .rows(reading.since, reading.until)
            // A limit of one byte makes the query fail if it reads a real table.
            .setMaximumBytesBilled(1L);
    boolean setsClock = reading.now != null && usesClock();
    if (setsClock) {
      job.addNamedParameter(QueryClock.PARAMETER, TopicQuery.timestamp(reading.now));
    }
    Map<String, String> given = reading.tables;
    given.keySet().forEach(tables::columns);
    EditedSql edited =
        new QueryTables(setsClock ? QueryClock.set(sql) : sql)
            .replace(
                table ->
                    table.in(given.keySet()).stream()
                        .anyMatch(name -> given.get(name).contains("\"_PARTITION")),
                (table, withPseudoColumns) ->
                    tables.subquery(table, withPseudoColumns, given, job));
    job.setQuery(edited.toString());
    Map.Entry<QueryJobConfiguration, Boolean> key = Map.entry(job.build(), reading.again);
    List<Map<String, Object>> events = KNOWN.get(key);
    if (events == null) {
      try {
        events = run(new QueryRunner(settings, ""), job, edited);
      } catch (IllegalStateException e) {
        throw explain(e);
      }
      KNOWN.put(key, events);
    }
    return events;
  }

  private RuntimeException explain(IllegalStateException failure) {
    String message = failure.getMessage();
    Matcher table = NOT_FOUND.matcher(message);
    if (failure instanceof LocalLimitException || !table.find()) {
      return failure;
    }
    TableName name = TableName.of(table.group(1));
    String remedy =
        name.schemaIn(tables.names()) == null
            ? "Correct the name, or describe the table: bq show --schema %1$s > %1$s.schema.json"
            : "Add its rows to `given`, or `%s: []`";
    return new IllegalArgumentException(
        message.substring(0, table.end()) + ". " + remedy.formatted(name), failure);
  }

  List<String> mismatches(Map<String, List<?>> given) {
    List<String> mismatches = new ArrayList<>();
    for (String name : Maps.filterValues(given, rows -> !rows.isEmpty()).keySet()) {
      List<TableName> readers =
          read.stream().filter(table -> table.in(given.keySet()).contains(name)).toList();
      if (readers.isEmpty()) {
        mismatches.add("query.sql does not read %s, so its rows have no effect".formatted(name));
      } else if (readers.stream().map(TableName::project).distinct().count() > 1) {
        mismatches.add(
            "the rows of %s stand for each of %s. If these are different tables, give each its rows under its own name. If they are one table, write its name the same way everywhere"
                .formatted(name, readers));
      }
    }
    return mismatches;
  }

  /**
   * Returns whether a test relies on rows that production would never read, because they are older
   * than the query's start time, {@code from}.
   */
  boolean findsEventsBefore(Instant from, Map<String, List<?>> given) {
    // Default to a timestamp after `from`, so that rows without one are not reported as too old.
    Instant arrival = from.plus(Duration.ofDays(2));
    Reading all =
        Reading.ofAll(
            Maps.transformValues(
                given,
                rows ->
                    Rows.text(
                        rows.stream().map(r -> GivenTables.withDefaultTime(r, arrival)).toList())));
    return events(all).size() > events(all.again(from, null)).size();
  }

  /**
   * Runs the query on empty tables built from the schema files, and throws if the query is invalid.
   * If the query cannot be checked on this machine, {@code note} receives the reason.
   */
  public void check(Consumer<String> note) {
    Map<String, String> empty = new LinkedHashMap<>();
    Set<String> unused = new HashSet<>(tables.names());
    List<TableName> unknown = new ArrayList<>();
    for (TableName table : read) {
      String schema = table.schemaIn(tables.names());
      if (schema != null) {
        empty.put(table.toString(), "[]");
        unused.remove(schema);
        unused.removeAll(table.in(tables.names()));
      } else {
        unknown.add(table);
      }
    }
    try {
      events(Reading.ofAll(empty));
    } catch (LocalLimitException e) {
      note.accept(topicDir + File.separator + e.getMessage() + ", so the query is not checked");
    } catch (IllegalArgumentException | IllegalStateException e) {
      // A table without a schema file only gets a note. But if another schema file is unused, the
      // table's name is probably misspelled, so fail.
      if (!NOT_FOUND.matcher(e.getMessage()).find() || unknown.isEmpty() || !unused.isEmpty()) {
        throw new IllegalArgumentException(topicDir + File.separator + e.getMessage(), e);
      }
      note.accept(
          "%s: query.sql is not checked against its tables, because there is no %s.schema.json"
              .formatted(topicDir, unknown.get(0)));
    }
  }

  private List<Map<String, Object>> run(
      QueryRunner runner, QueryJobConfiguration.Builder rows, EditedSql edited) {
    QueryJob job = query.dryRun(runner, rows, edited::relocate);
    // A test must not read real BigQuery tables. The job's limit on billed bytes normally prevents
    // that, but BigQuery ignores the limit in projects with reserved slots. So check here too.
    List<TableId> real = job.plan().getReferencedTables();
    if (real != null && !real.isEmpty()) {
      throw new IllegalArgumentException(
          "query.sql reads a table that `given` does not have: %s.%s"
              .formatted(real.get(0).getDataset(), real.get(0).getTable()));
    }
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
}

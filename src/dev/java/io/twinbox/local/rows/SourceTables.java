package io.twinbox.local.rows;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.twinbox.config.QueryText;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TableSchema;
import io.twinbox.files.TopicFile;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.produce.query.QueryTables;
import io.twinbox.produce.query.TableName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Fills the local BigQuery with a project's tables: DATASET.TABLE.schema.json has the columns, and
 * DATASET.TABLE.csv or DATASET.TABLE.json the rows.
 */
public final class SourceTables {

  public static final String SCHEMA = ".schema.json";

  public static final String ROWS = "(?i:\\.(csv|tsv|json|jsonl|ndjson))";

  record Row(int line, JsonNode values) {}

  private final LocalBigQuery bigQuery;
  private final Consumer<String> notes;
  private final Map<String, List<JsonNode>> schemas = new HashMap<>();
  private final Map<String, Multiset<Object>> loaded = new HashMap<>();
  private final Map<String, Path> firstFiles = new HashMap<>();

  private SourceTables(LocalBigQuery bigQuery, Consumer<String> notes) {
    this.bigQuery = bigQuery;
    this.notes = notes;
  }

  /**
   * Loads the folders' tables. A row that several folders have for one table is loaded once.
   *
   * @param folders the topic folders that have a query
   * @param notes receives a note for each skipped line or column, and if the folders' rows differ
   */
  public static void load(List<Path> folders, LocalBigQuery bigQuery, Consumer<String> notes) {
    SourceTables tables = new SourceTables(bigQuery, notes);
    folders.forEach(tables::load);
  }

  private void load(Path folder) {
    Map<String, Path> described = new TreeMap<>();
    Folders.list(folder, "*.*" + SCHEMA)
        .forEach(file -> described.put(Folders.name(file).replace(SCHEMA, ""), file));
    described.forEach(this::create);
    Map<String, List<Path>> files = new TreeMap<>();
    for (Path file : Folders.list(folder, "[!.~]*.*.*")) {
      String table = Folders.name(file).replaceFirst(ROWS + "$", "");
      if (table.equals(Folders.name(file)) || Folders.name(file).endsWith(SCHEMA)) {
        continue;
      }
      String schema = TableName.of(table).schemaIn(described.keySet(), readBy(folder));
      if (schema != null) {
        table = schema.endsWith(table) ? schema : table;
        create(table, described.get(schema));
        files.computeIfAbsent(table, name -> new ArrayList<>()).add(file);
      } else if (Folders.name(file).matches(".*\\.[ct]sv")) {
        throw new StartupException(
            file, 1, "no table has this name", "Name it like its DATASET.TABLE.schema.json.");
      }
    }
    files.forEach(this::append);
  }

  private static List<TableName> readBy(Path folder) {
    try {
      Path query = folder.resolve("query.sql");
      return new QueryTables(new QueryText(query, TopicSettings.read(folder, Map.of())).toString())
          .all();
    } catch (StartupException e) {
      // Ignore an invalid query here, because the command that runs the query reports it.
      return List.of();
    }
  }

  private void create(String table, Path file) {
    List<JsonNode> columns = TableSchema.columns(file);
    if (columns.equals(schemas.put(table, columns))) {
      return;
    }
    try {
      bigQuery.createTable(dataset(table), TableName.of(table).table(), columns.toString());
    } catch (RuntimeException e) {
      throw new StartupException(
          file,
          1,
          e.getMessage(),
          "Write this file, and its copies in other folders, with `bq show --schema %s`."
              .formatted(table));
    }
  }

  /** Appends a folder's rows to the table, except for rows already loaded from another folder. */
  private void append(String table, List<Path> files) {
    List<JsonNode> columns = schemas.get(table);
    String name = TableName.of(table).table();
    Multiset<Object> earlier = loaded.getOrDefault(table, HashMultiset.create());
    Multiset<Object> own = HashMultiset.create();
    for (Path file : files) {
      boolean isCsv = Folders.name(file).matches("(?i).*[ct]sv");
      for (Row row : isCsv ? new CsvFile(file, columns, notes).rows() : readJson(file)) {
        assertComplete(file, row, columns);
        try {
          Object values = bigQuery.identify(dataset(table), name, row.values.toString());
          if (own.add(values, 1) >= earlier.count(values)) {
            bigQuery.append(dataset(table), name, List.of(row.values.toString()));
          }
        } catch (IllegalArgumentException e) {
          throw new StartupException(
              file, row.line, e.getMessage(), "Correct the row, or the schema.");
        }
      }
    }
    Path first = firstFiles.putIfAbsent(table, files.get(0));
    if (first != null && !own.equals(earlier)) {
      notes.accept(
          "%s and %s have different rows for %s. Every query reads the rows of both files, so a join may find two matches. Make the files equal, or keep only one"
              .formatted(first, files.get(0), table));
    }
    loaded.put(table, HashMultiset.create(Multisets.union(earlier, own)));
  }

  private static void assertComplete(Path file, Row row, List<JsonNode> columns) {
    for (JsonNode column : columns) {
      String field = column.path("name").asText();
      if (column.path("mode").asText().equals("REQUIRED") && !row.values.hasNonNull(field)) {
        throw new StartupException(file, row.line, field + " is required", "Give it a value.");
      }
    }
  }

  private static String dataset(String table) {
    return table.replaceFirst("[.:][^.:]*$", "");
  }

  private static List<Row> readJson(Path file) {
    List<Row> rows = new ArrayList<>();
    try (JsonParser json = LocalBigQuery.JSON.createParser(TopicFile.read(file))) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token != JsonToken.START_ARRAY && token != JsonToken.END_ARRAY) {
          rows.add(new Row(json.currentTokenLocation().getLineNr(), json.readValueAsTree()));
        }
      }
      return rows;
    } catch (JsonProcessingException e) {
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      throw new StartupException(
          file,
          line,
          e instanceof StreamConstraintsException
              ? e.getOriginalMessage()
              : "this is not valid JSON",
          "Correct it.");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.twinbox.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.ImmutableList;
import io.twinbox.errors.StartupException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads the schema of a BigQuery table from a file named DATASET.TABLE.schema.json. */
public final class TableSchema {

  private TableSchema() {}

  /** Reads the columns from a JSON array, or from BigQuery's schema object or table object. */
  public static List<JsonNode> columns(Path file) {
    List<JsonNode> columns;
    try {
      columns =
          new ObjectMapper()
              .readerFor(JsonNode.class)
              .<JsonNode>readValues(TopicFile.read(file))
              .readAll();
    } catch (IOException e) {
      int line =
          e instanceof JsonProcessingException json && json.getLocation() != null
              ? json.getLocation().getLineNr()
              : 1;
      throw mistake(file, line, "this is not valid JSON");
    }
    if (columns.size() == 1 && !columns.get(0).has("name")) {
      JsonNode table = columns.get(0);
      columns =
          ImmutableList.copyOf((table.has("schema") ? table.get("schema") : table).path("fields"));
    }
    requireColumns(file, columns);
    return columns;
  }

  private static void requireColumns(Path file, Iterable<JsonNode> columns) {
    if (!columns.iterator().hasNext()) {
      throw mistake(file, 1, "the table, or a RECORD in it, has no columns");
    }
    for (JsonNode column : columns) {
      if (!column.hasNonNull("name") || !column.hasNonNull("type")) {
        throw mistake(file, 1, "a column lacks its `name` or its `type`");
      }
      if (column.path("type").asText().matches("(?i)RECORD|STRUCT")) {
        requireColumns(file, column.path("fields"));
      }
    }
  }

  private static StartupException mistake(Path file, int line, String problem) {
    String table = Folders.name(file).replace(".schema.json", "");
    return new StartupException(
        file,
        line,
        problem,
        "Correct it, or write the file with `bq show --schema %s`.".formatted(table));
  }
}

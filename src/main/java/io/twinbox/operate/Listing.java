package io.twinbox.operate;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.springframework.jdbc.core.ColumnMapRowMapper;

/** Reads the rows of an operation, up to a limit that keeps them within the heap. */
public record Listing(long maxRows, long maxCharacters) {

  /** The console and JMX share the heap with the events. */
  static final Listing SERVICE = new Listing(10_000, 5_000_000);

  /** A command has a process of its own. */
  public static final Listing COMMAND =
      SERVICE.times(Math.max(1, Runtime.getRuntime().maxMemory() / 100_000_000));

  private static final ColumnMapRowMapper ROW =
      new ColumnMapRowMapper() {
        // Numbers and booleans as they are, everything else as psql shows it.
        @Override
        protected Object getColumnValue(ResultSet row, int index) throws SQLException {
          Object value = row.getObject(index);
          return value instanceof Number || value instanceof Boolean ? value : row.getString(index);
        }
      };

  private Listing times(long factor) {
    return new Listing(maxRows * factor, maxCharacters * factor);
  }

  /** A small part of the limit, because the driver holds this many rows before they are counted. */
  int fetchSize() {
    return (int) (maxRows / 1_000);
  }

  List<Map<String, Object>> read(ResultSet result) throws SQLException {
    List<Map<String, Object>> rows = new ArrayList<>();
    long characters = 0;
    while (result.next()) {
      Map<String, Object> row = ROW.mapRow(result, rows.size());
      rows.add(row);
      // Count each cell as at least ten characters, because an empty one takes memory too.
      characters +=
          row.values().stream()
              .mapToLong(value -> Math.max(10, String.valueOf(value).length()))
              .sum();
      // A single row may be larger, so that any payload can be shown.
      if (rows.size() > maxRows || (characters > maxCharacters && rows.size() > 1)) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "The result has more than %,d rows or %,d characters. Ask for fewer rows. The command twinbox lists 10,000 rows for each 100 MB of its heap, which JAVA_TOOL_OPTIONS=-Xmx2g sets to 2 GB.",
                maxRows,
                maxCharacters));
      }
      if (characters > SERVICE.maxCharacters / 20) {
        RequestMemory.grow();
      }
    }
    return rows;
  }
}

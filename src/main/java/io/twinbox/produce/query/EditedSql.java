package io.twinbox.produce.query;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * A user's query in which Twinbox has replaced some text, such as table names. Each replacement
 * gets a line of its own, and all other text keeps its position within its line. So the line and
 * column in a BigQuery error can be mapped back to the user's file.
 */
public final class EditedSql {

  record Edit(int end, String text) {}

  private static final Pattern POSITION = Pattern.compile("(?<=at \\[|\\.sql:)(\\d+):(\\d+)");

  private final StringBuilder sql = new StringBuilder();

  /**
   * For each line of the edited SQL, its line number in the original. For a line that holds a
   * replacement, the entry is the "line:column" of the replaced text.
   */
  private final List<String> origins = new ArrayList<>();

  /** Applies the edits, which are keyed by their start offset in the original SQL. */
  EditedSql(String original, SortedMap<Integer, Edit> edits) {
    int copied = 0;
    for (int start : edits.keySet()) {
      copy(original, copied, start);
      List<String> before = lines(original.substring(0, start));
      add(edits.get(start).text, before.size() + ":" + (last(before).length() + 1));
      copied = edits.get(start).end;
    }
    copy(original, copied, original.length());
  }

  private void copy(String original, int start, int end) {
    List<String> before = lines(original.substring(0, start));
    int number = before.size();
    for (String line :
        lines(last(before).replaceAll("[^\\t]", " ") + original.substring(start, end))) {
      add(line, String.valueOf(number++));
    }
  }

  private void add(String line, String origin) {
    sql.append(origins.isEmpty() ? "" : "\n").append(line);
    origins.add(origin);
  }

  private static List<String> lines(String text) {
    return List.of(text.split("\r\n?|\n", -1));
  }

  private static String last(List<String> lines) {
    return lines.getLast();
  }

  public String relocate(String error) {
    return POSITION
        .matcher(error)
        .replaceAll(at -> {
          int line = Math.max(1, Math.min(Integer.parseInt(at.group(1)), origins.size()));
          String origin = origins.get(line - 1);
          return origin.contains(":") ? origin : origin + ":" + at.group(2);
        });
  }

  @Override
  public String toString() {
    return sql.toString();
  }
}

package io.twinbox.command.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.regex.Pattern;

public final class Csv {

  /** Matches cells that a spreadsheet shows unchanged: words, dates and short whole numbers. */
  private static final Pattern SAFE_CELL =
      Pattern.compile("(?s)\\p{L}.*|\\d{4}-\\d\\d-\\d\\d|0|[1-9]\\d{0,10}|");

  private Csv() {}

  public static void header(List<String> names, Writer out) throws IOException {
    // Write a byte order mark, because Excel needs one to recognise UTF-8.
    out.write('\uFEFF');
    line(names.stream().map(Csv::text).toList(), out);
  }

  /**
   * Quotes a CSV cell. A JSON object does not get the apostrophe that {@link #text} adds to stop
   * spreadsheets from converting a value, because the JSON would become invalid.
   */
  public static String textOrJson(String value) {
    return value != null && value.startsWith("{")
        ? '"' + value.replace("\"", "\"\"") + '"'
        : text(value);
  }

  /**
   * Quotes a CSV cell. Adds a leading apostrophe where a spreadsheet might otherwise change the
   * value, for example by running =1+1 as a formula, or by showing 007 as 7.
   */
  public static String text(String value) {
    if (value == null) {
      return "";
    }
    return "\""
        + (SAFE_CELL.matcher(value).matches() ? "" : "'")
        + value.replace("\"", "\"\"")
        + "\"";
  }

  public static void line(List<String> cells, Writer out) {
    try {
      out.write(String.join(",", cells) + "\r\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

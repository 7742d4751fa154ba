package io.twinbox.command.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.regex.Pattern;

/** Writes files for spreadsheets. */
public final class Csv {

  /** What a spreadsheet shows unchanged: a word, a date, or a whole number that it can hold. */
  private static final Pattern SAFE_CELL =
      Pattern.compile("(?s)\\p{L}.*|\\d{4}-\\d\\d-\\d\\d|0|[1-9]\\d{0,10}|");

  private Csv() {}

  public static void header(List<String> names, Writer out) throws IOException {
    // Without the byte order mark, Excel does not read UTF-8.
    out.write('\uFEFF');
    line(names.stream().map(Csv::text).toList(), out);
  }

  /** No spreadsheet changes a JSON object, and with an apostrophe it would no longer be one. */
  public static String textOrJson(String value) {
    return value != null && value.startsWith("{")
        ? '"' + value.replace("\"", "\"\"") + '"'
        : text(value);
  }

  /** An apostrophe keeps a spreadsheet from running =1+1, or from turning 007 into 7. */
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

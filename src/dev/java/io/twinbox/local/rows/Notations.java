package io.twinbox.local.rows;

import static io.twinbox.local.bigquery.LocalBigQuery.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.twinbox.errors.StartupException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts CSV cells to BigQuery's formats. A file must use one number format and one date format.
 * The file is rejected as ambiguous if two formats fit all cells but give different values.
 *
 * @param separator the character between the file's values
 */
record Notations(Path file, char separator) {

  record Cell(ObjectNode row, int line, JsonNode column, String text) {

    String name() {
      return column.path("name").asText();
    }

    boolean is(String types) {
      return !column.path("mode").asText().equals("REPEATED")
          && column.path("type").asText().toUpperCase(Locale.ROOT).matches(types);
    }

    String plain() {
      return text.replaceAll("\\p{Zs}", " ").strip();
    }
  }

  private static final String INTEGERS = "INTEGER|INT64";
  static final String NUMBERS = INTEGERS + "|FLOAT|FLOAT64|NUMERIC|BIGNUMERIC|(BIG)?DECIMAL";
  private static final Pattern DATE =
      Pattern.compile("(\\d{1,4})([-/.])(\\d{1,2})\\2(\\d{1,4})(?:(?:T|,? +)(.+))?");
  private static final Pattern TIME =
      Pattern.compile(
          "(?i)(\\d{1,2}):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{1,9}))?)? ?([AP]M)? ?(Z|UTC|[-+][\\d:]+)?");

  void convert(List<Cell> cells) {
    List<Cell> numbers = new ArrayList<>();
    List<Cell> times = new ArrayList<>();
    for (Cell cell : cells) {
      if (cell.is("STRING|BYTES|GEOGRAPHY|INTERVAL|RANGE")) {
        cell.row.put(cell.name(), cell.text);
      } else if (cell.plain().matches("(?i)|null")) {
        cell.row.putNull(cell.name());
      } else if (cell.is(NUMBERS)) {
        numbers.add(cell);
      } else if (cell.is("DATE|DATETIME|TIMESTAMP|TIME")) {
        times.add(cell);
      } else if (cell.is("BOOL|BOOLEAN")) {
        cell.row.put(cell.name(), bool(cell.plain()));
      } else {
        cell.row.set(cell.name(), json(cell));
      }
    }
    // If the file looks like a BigQuery export, read the dot in 1.250 as a decimal point.
    boolean hasDecimalPoints =
        separator == ','
            && times.stream().allMatch(cell -> cell.plain().matches("\\d{4}-.*|\\d\\d:.*"))
            && numbers.stream()
                .allMatch(cell -> cell.plain().matches(cell.is(INTEGERS) ? "-?\\d+" : "[^,]+"));
    convert(
        numbers,
        cell -> number(cell, '.', ','),
        cell -> hasDecimalPoints ? null : number(cell, ',', '.'),
        "Write numbers such as 1234 or 1234.50.");
    convert(
        times,
        cell -> time(cell, true),
        cell -> time(cell, false),
        "Write dates such as 2026-12-31, and times such as 2026-12-31 23:59:00.");
  }

  /** Parses cells that may be in either of two formats. All cells must use the same format. */
  private void convert(
      List<Cell> cells, Function<Cell, String> one, Function<Cell, String> other, String remedy) {
    List<Function<Cell, String>> fitting = new ArrayList<>(List.of(one, other));
    for (Cell cell : cells) {
      fitting.removeIf(notation -> notation.apply(cell) == null);
      if (fitting.isEmpty()) {
        boolean isMixed = one.apply(cell) != null || other.apply(cell) != null;
        String problem = isMixed ? " is not written like the values before it" : " cannot be read";
        throw new StartupException(file, cell.line, cell.name() + problem, remedy);
      }
    }
    for (Cell cell : cells) {
      if (fitting.stream().map(notation -> notation.apply(cell)).distinct().count() > 1) {
        throw new StartupException(
            file, cell.line, cell.name() + " can be read in two ways", remedy);
      }
      cell.row.put(cell.name(), fitting.get(0).apply(cell));
    }
  }

  private static String number(Cell cell, char decimal, char thousands) {
    String text = cell.plain().replaceAll(" ?\\p{Sc} ?", "").replace('\u2212', '-');
    String group = "[ '\u2019" + thousands + "]";
    // Reject exponents in integers: a spreadsheet saves a long id as 1.23457E+11, losing digits.
    String exponent = cell.is(INTEGERS) ? "" : "([eE][-+]?\\d{1,3})?";
    if (!text.matches(
        "[-+]?(?=.?\\d)(\\d*|[1-9]\\d{0,2}(%s\\d{3})+)([%s]\\d*)?%s"
            .formatted(group, decimal, exponent))) {
      return null;
    }
    BigDecimal number =
        new BigDecimal(text.replaceAll(group, "").replace(decimal, '.')).stripTrailingZeros();
    return cell.is(INTEGERS) && number.scale() > 0 ? null : number.toPlainString();
  }

  private static String time(Cell cell, boolean dayFirst) {
    try {
      if (cell.is("TIME")) {
        return timeOfDay(cell.plain());
      }
      Matcher date = DATE.matcher(cell.plain());
      if (!date.matches()) {
        return null;
      }
      int first = Integer.parseInt(date.group(1));
      int second = Integer.parseInt(date.group(3));
      int third = Integer.parseInt(date.group(4));
      LocalDate day;
      if (date.group(1).length() == 4) {
        day = LocalDate.of(first, second, third);
      } else if (date.group(4).length() == 4) {
        boolean isDay = dayFirst || date.group(2).equals(".");
        day = LocalDate.of(third, isDay ? second : first, isDay ? first : second);
      } else {
        return null;
      }
      String clock = date.group(5) == null ? "00:00" : timeOfDay(date.group(5));
      if (cell.is("DATE")) {
        return "00:00".equals(clock) ? day.toString() : null;
      }
      return clock == null ? null : day + "T" + clock;
    } catch (DateTimeException e) {
      return null;
    }
  }

  private static String timeOfDay(String text) {
    Matcher time = TIME.matcher(text);
    if (!time.matches()) {
      return null;
    }
    int hour = Integer.parseInt(time.group(1));
    if (time.group(5) != null) {
      hour = hour % 12 + (time.group(5).equalsIgnoreCase("PM") ? 12 : 0);
    }
    int second = time.group(3) == null ? 0 : Integer.parseInt(time.group(3));
    int nanos =
        time.group(4) == null ? 0 : Integer.parseInt((time.group(4) + "00000000").substring(0, 9));
    return LocalTime.of(hour, Integer.parseInt(time.group(2)), second, nanos)
        + (time.group(6) == null ? "" : time.group(6));
  }

  private static String bool(String text) {
    if (text.matches("(?i)yes|y|t|wahr|vrai")) {
      return "true";
    }
    return text.matches("(?i)no|n|f|falsch|faux") ? "false" : text;
  }

  private JsonNode json(Cell cell) {
    try {
      return JSON.readTree(cell.text);
    } catch (JsonProcessingException e) {
      throw new StartupException(
          file, cell.line, cell.name() + " is not valid JSON", "Write records and lists as JSON.");
    }
  }
}

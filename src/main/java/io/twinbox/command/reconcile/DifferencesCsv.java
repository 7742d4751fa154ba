package io.twinbox.command.reconcile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes all differences for a spreadsheet, with a column for each column that names a group. */
public final class DifferencesCsv {

  /** What a spreadsheet shows unchanged: a word, a date, or a whole number that it can hold. */
  private static final Pattern SAFE_CELL =
      Pattern.compile("(?s)\\p{L}.*|\\d{4}-\\d\\d-\\d\\d|0|[1-9]\\d{0,10}|");

  private DifferencesCsv() {}

  /** Lists no amounts for a result that has an obstacle to booking them. */
  public static void write(List<Balance> balances, Function<Balance, String> obstacle, Writer out)
      throws IOException {
    List<String> groups =
        balances.stream().flatMap(b -> b.comparison().groupColumns().stream()).distinct().toList();
    List<String> header = new ArrayList<>(List.of("consumer", "totals", "result"));
    header.addAll(groups);
    header.addAll(List.of("column", "bigquery", "postgres", "difference"));
    // Without the byte order mark, Excel does not read UTF-8.
    out.write('\uFEFF');
    line(header.stream().map(DifferencesCsv::text).toList(), out);
    for (Balance balance : balances) {
      String why = obstacle.apply(balance);
      if (why != null) {
        line(
            List.of(text(balance.consumer()), text(balance.name()), text("not listed: " + why)),
            out);
        continue;
      }
      balance
          .comparison()
          .forEachDifference(Long.MAX_VALUE, amount -> line(cells(balance, groups, amount), out));
    }
  }

  private static List<String> cells(Balance balance, List<String> groups, Amount amount) {
    List<String> cells = new ArrayList<>();
    Stream.of(balance.consumer(), balance.name(), balance.result().toString())
        .forEach(value -> cells.add(text(value)));
    groups.forEach(column -> cells.add(text(amount.group().get(column))));
    cells.add(text(amount.column()));
    Stream.of(amount.bigQuery(), amount.postgres(), amount.difference())
        .forEach(value -> cells.add(number(value)));
    return cells;
  }

  /** An apostrophe keeps a spreadsheet from running =1+1, or from turning 007 into 7. */
  private static String text(String value) {
    if (value == null) {
      return "";
    }
    return "\""
        + (SAFE_CELL.matcher(value).matches() ? "" : "'")
        + value.replace("\"", "\"\"")
        + "\"";
  }

  private static String number(BigDecimal value) {
    return value == null ? "" : value.toPlainString();
  }

  private static void line(List<String> cells, Writer out) {
    try {
      out.write(String.join(",", cells) + "\r\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

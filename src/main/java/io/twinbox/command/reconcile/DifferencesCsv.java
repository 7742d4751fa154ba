package io.twinbox.command.reconcile;

import static io.twinbox.command.cli.Csv.line;
import static io.twinbox.command.cli.Csv.text;

import io.twinbox.command.cli.Csv;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes the differences that reconcile found as CSV, including all grouping columns. */
public final class DifferencesCsv {

  private DifferencesCsv() {}

  /**
   * Writes the differences between expected and actual amounts as CSV.
   *
   * @param obstacle returns why a comparison is unreliable, or null. The CSV then shows that reason
   *     instead of the differences, so that nobody uses them to correct the ledger
   */
  public static void write(List<Balance> balances, Function<Balance, String> obstacle, Writer out)
      throws IOException {
    List<String> groups =
        balances.stream().flatMap(b -> b.comparison().groupColumns().stream()).distinct().toList();
    List<String> header = new ArrayList<>(List.of("consumer", "totals", "result"));
    header.addAll(groups);
    header.addAll(List.of("column", "bigquery", "postgres", "difference"));
    Csv.header(header, out);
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

  private static String number(BigDecimal value) {
    return value == null ? "" : value.toPlainString();
  }
}

package io.twinbox.command.reconcile;

import io.twinbox.check.TotalsFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The lower-case names of the columns that the source's and the ledger's totals queries return.
 *
 * @param groups the columns that the amounts are grouped by
 * @param totals the columns with the sums to compare
 */
record Columns(List<String> groups, List<String> totals) {

  enum ValueType {
    EXACT_NUMBER,
    FLOATING_POINT,
    TIMESTAMP,
    OTHER
  }

  record Column(String label, ValueType type) {

    String name() {
      return label.toLowerCase(Locale.ROOT);
    }

    boolean isTotal() {
      return name().equals("total") || name().startsWith("total_");
    }
  }

  static Columns of(TotalsFiles pair, List<Column> expected, List<Column> postgres) {
    Set<String> others = validNames(pair.postgres(), postgres);
    List<Column> compared = new ArrayList<>(expected);
    compared.removeIf(c -> c.name().equals(TotalsQuery.FIRST_WATERMARK));
    if (!pair.isInPostgres() && !others.contains("watermark")) {
      compared.removeIf(c -> c.name().equals("watermark") && c.type == ValueType.TIMESTAMP);
    }
    Set<String> names = validNames(pair.expected(), compared);
    if (!names.equals(others)) {
      throw new IllegalArgumentException(
          "%s returns the columns %s, but %s returns %s. Give them the same names."
              .formatted(pair.expected(), names, pair.postgres(), others));
    }
    return of(compared);
  }

  static Columns of(List<Column> columns) {
    List<String> groups = new ArrayList<>();
    List<String> totals = new ArrayList<>();
    columns.forEach(column -> (column.isTotal() ? totals : groups).add(column.name()));
    return new Columns(groups, totals);
  }

  static Set<String> validNames(Path file, List<Column> columns) {
    if (columns.stream().noneMatch(Column::isTotal)) {
      throw new IllegalArgumentException(
          file + ": no column is compared. Name each sum total, or total_ and a word.");
    }
    Set<String> names = new TreeSet<>();
    for (Column column : columns) {
      if (!names.add(column.name())) {
        throw new IllegalArgumentException(
            "%s: two columns are named %s. Rename one.".formatted(file, column.name()));
      }
      if (column.type == ValueType.FLOATING_POINT
          || (column.isTotal() && column.type != ValueType.EXACT_NUMBER)) {
        throw new IllegalArgumentException(
            "%s: column %s is not an exact number. Cast and round each amount before you add them up, as in ROUND(CAST(amount AS NUMERIC), 2)."
                .formatted(file, column.name()));
      }
    }
    return names;
  }
}

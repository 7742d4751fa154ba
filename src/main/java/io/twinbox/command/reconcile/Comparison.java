package io.twinbox.command.reconcile;

import io.twinbox.check.TotalsFiles;
import io.twinbox.command.reconcile.Columns.Column;
import io.twinbox.database.SqlResources;
import io.twinbox.produce.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/**
 * Compares the source's totals with the ledger's totals, group by group. The comparison runs in
 * temporary tables, so the heap does not grow with the number of groups.
 */
public final class Comparison {

  private static final String CURRENCY = "currency";

  private final NamedParameterJdbcTemplate jdbc;
  private final TotalsFiles pair;
  private final Columns columns;
  private final List<Amount> totals = new ArrayList<>();
  private long groups;
  private boolean hasAmounts;
  private boolean lacksValues;
  private Counts counts = new Counts(0, 0, 0, 0, 0, false, null, null);

  /**
   * The groups that are not equal.
   *
   * @param leftOut groups of the period that differ while their newest rows may be in flight
   * @param earlier groups that the ledger lacks, because they are older than the consumer
   * @param later groups that the ledger lacks, and that began after the period
   * @param hash identifies the groups that differ, and by how much they do
   * @param stuckSince is null unless a group is left out for the third night
   */
  public record Counts(
      long differing,
      long differingAmounts,
      long leftOut,
      long earlier,
      long later,
      boolean hasNan,
      String hash,
      Timestamp stuckSince) {}

  Comparison(NamedParameterJdbcTemplate jdbc, TotalsFiles pair, Columns columns) {
    this.jdbc = jdbc;
    this.pair = pair;
    this.columns = columns;
  }

  /** Copies the totals from BigQuery into the temporary table twinbox_amount. */
  void copy(BigQueryTotals bigQuery, Consumer<String> report) {
    jdbc.getJdbcOperations()
        .execute((ConnectionCallback<Long>) connection -> copy(bigQuery, connection, report));
  }

  /** Compares the expected and the actual totals, which must already be in twinbox_amount. */
  void run(Settlement settled, Instant until, boolean mayBeLater) {
    int currency = columns.groups().indexOf(CURRENCY);
    MapSqlParameterSource facts =
        settled
            .facts()
            .addValue("period_until", Timestamp.from(until))
            .addValue("may_be_later", mayBeLater)
            .addValue("pair", pair.name())
            .addValue(CURRENCY, currency + 1);
    jdbc.update(
        "DELETE FROM pg_temp.twinbox_difference WHERE pair = :pair; TRUNCATE pg_temp.twinbox_unequal",
        facts);
    jdbc.query(
        SqlResources.read("sql/reconcile/compare-amounts.sql"),
        facts,
        (RowCallbackHandler)
            row -> {
              totals.add(amount(row, currency < 0 ? List.of() : List.of(CURRENCY)));
              groups += row.getInt("total") == 0 ? row.getLong("groups") : 0;
              hasAmounts |= row.getBoolean("has_amounts");
              lacksValues |= row.getBoolean("lacks_values");
            });
    counts =
        jdbc.queryForObject(
            SqlResources.read("sql/reconcile/count-groups.sql"),
            facts,
            new DataClassRowMapper<>(Counts.class));
  }

  /** Returns the first and the last value of each grouping column that holds days or months. */
  Map<String, List<String>> dates() {
    Map<String, List<String>> dates = new LinkedHashMap<>();
    for (String column : columns.groups()) {
      jdbc.query(
          SqlResources.read("sql/reconcile/dates.sql"),
          Map.of("column", columns.groups().indexOf(column) + 1),
          (RowCallbackHandler)
              row -> dates.put(column, List.of(row.getString(1), row.getString(2))));
    }
    return dates;
  }

  private long copy(BigQueryTotals bigQuery, Connection connection, Consumer<String> report)
      throws SQLException {
    PGCopyOutputStream table =
        new PGCopyOutputStream(
            connection.unwrap(PGConnection.class),
            "COPY pg_temp.twinbox_amount (names, watermark, first_watermark, total, bigquery) FROM STDIN (FORMAT csv)");
    try {
      bigQuery.forEachRow(new Progress(report), row -> write(row, bigQuery.columns(), table));
      return table.endCopy();
    } finally {
      if (table.isActive()) {
        table.cancelCopy();
      }
    }
  }

  private void write(Object[] row, List<Column> columns, OutputStream table) {
    Object watermark = "";
    Object first = "";
    StringJoiner names = new StringJoiner(",", "\"{", "}\"");
    List<Object> totals = new ArrayList<>();
    for (int i = 0; i < row.length; i++) {
      if (columns.get(i).isTotal()) {
        totals.add(row[i] == null ? "" : row[i]);
      } else if (columns.get(i).name().equals(TotalsQuery.FIRST_WATERMARK)) {
        first = row[i] == null || groupColumns().contains("watermark") ? "" : row[i];
      } else if (!groupColumns().contains(columns.get(i).name())) {
        watermark = row[i] == null ? "" : row[i];
      } else if (row[i] instanceof String name) {
        names.add("\"\"" + name.replace("\\", "\\\\").replace("\"", "\\\"\"") + "\"\"");
      } else {
        names.add("NULL");
      }
    }
    try {
      for (int i = 0; i < totals.size(); i++) {
        String line = names + "," + watermark + "," + first + "," + i + "," + totals.get(i) + "\n";
        table.write(line.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Amount amount(ResultSet row, List<String> groupColumns) throws SQLException {
    String[] values = (String[]) row.getArray("names").getArray();
    Map<String, String> group = new LinkedHashMap<>();
    for (int i = 0; i < groupColumns.size(); i++) {
      group.put(groupColumns.get(i), values[i]);
    }
    return new Amount(
        pair.isInPostgres() ? "Expected" : "BigQuery",
        group,
        columns.totals().get(row.getInt("total")),
        row.getBigDecimal("bigquery"),
        row.getBigDecimal("postgres"));
  }

  /** Streams up to {@code limit} differences, sorted by their grouping columns. */
  public void forEachDifference(long limit, Consumer<Amount> difference) {
    forEach(false, limit, difference);
  }

  private void forEach(boolean isLeftOut, long limit, Consumer<Amount> difference) {
    if (totals.isEmpty()) {
      // This comparison has not run, so the table can only have rows of an earlier one.
      return;
    }
    jdbc.getJdbcOperations()
        .execute(
            (ConnectionCallback<Void>)
                connection -> {
                  // Open a transaction, because without one the driver would read all rows at once.
                  connection.setAutoCommit(false);
                  try {
                    jdbc.query(
                        SqlResources.read("sql/reconcile/differences.sql"),
                        Map.of("pair", pair.name(), "is_left_out", isLeftOut, "limit", limit),
                        (RowCallbackHandler)
                            row -> difference.accept(amount(row, columns.groups())));
                  } finally {
                    connection.setAutoCommit(true);
                  }
                  return null;
                });
  }

  public List<Amount> firstDifferences(long limit) {
    List<Amount> first = new ArrayList<>();
    forEachDifference(limit, first::add);
    return first;
  }

  public List<Amount> firstLeftOut(long limit) {
    List<Amount> first = new ArrayList<>();
    forEach(true, limit, first::add);
    return first;
  }

  public List<String> groupColumns() {
    return columns.groups();
  }

  /** Returns the grand totals over all groups, separately for each currency. */
  public List<Amount> totals() {
    return totals;
  }

  public long groups() {
    return groups;
  }

  public Counts counts() {
    return counts;
  }

  /** Whether any total is non-zero. If all are zero, the queries may have found no rows. */
  boolean hasAmounts() {
    return hasAmounts;
  }

  /** Whether both sides have returned a number for every total. A sum of no rows is null. */
  boolean hasAllValues() {
    return groups > 0 && !lacksValues;
  }
}

package io.twinbox.command.reconcile;

import io.twinbox.check.TotalsFiles;
import io.twinbox.command.reconcile.Columns.Column;
import io.twinbox.config.QueryText;
import io.twinbox.produce.LocalLimitException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.core.env.Environment;

/** Finds mistakes in the two totals queries before {@code reconcile} runs them. */
public final class TotalsCheck {

  private final TotalsFiles pair;
  private List<Column> postgres;

  public TotalsCheck(TotalsFiles pair) {
    this.pair = pair;
  }

  /** Throws if a setting that the BigQuery query uses is missing, or is not a valid identifier. */
  public void requireSettings(Environment settings) {
    if (!pair.isInPostgres()) {
      new QueryText(pair.expected(), settings);
    }
  }

  public void parseInPostgres(Connection tables) {
    postgres = columns(pair.postgres(), tables);
    Columns.of(pair, pair.isInPostgres() ? columns(pair.expected(), tables) : postgres, postgres);
  }

  private static List<Column> columns(Path file, Connection tables) {
    return new PostgresTotals(file, TotalsReconciler.jdbc(tables), Instant.EPOCH, Instant.now())
        .columns();
  }

  /**
   * Throws if the totals queries for BigQuery and the ledger return different columns. Errors from
   * BigQuery are reported, but not thrown.
   */
  public void dryRun(Environment bigQuery, Consumer<String> warning, Consumer<String> note) {
    try {
      List<Column> columns =
          new BigQueryTotals(
                  pair.expected(), bigQuery, Instant.EPOCH, Instant.now(), Long.MAX_VALUE)
              .columns();
      Columns.of(
          pair,
          columns,
          postgres == null
              ? columns.stream().filter(c -> !c.name().equals(TotalsQuery.FIRST_WATERMARK)).toList()
              : postgres);
    } catch (IllegalStateException e) {
      if (e instanceof LocalLimitException) {
        note.accept(e.getMessage() + ", so these totals are not checked");
      } else if (e.getMessage().contains("Not found: Table")) {
        note.accept(e.getMessage() + ". Without its schema file, these totals are not checked");
      } else {
        warning.accept(e.getMessage());
      }
    }
  }
}

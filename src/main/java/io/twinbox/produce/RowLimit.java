package io.twinbox.produce;

import io.twinbox.files.SqlText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps a query's LIMIT from losing rows in one run of produce. The rows within it are queued. If
 * there are more, the run fails, so that the watermark stays before them. The exception is a query
 * that is ordered by its watermark, because the next run continues where it ends.
 */
final class RowLimit {

  private final SqlText sql;

  /** Null if the query has no LIMIT. */
  private final Token number;

  private final long limit;

  /** Only on the result can one more row tell whether rows were cut off, and then be dropped. */
  private final boolean isOnResult;

  private final Instant start = Instant.now();
  private boolean isOrdered;
  private long rows;
  private Instant previous = Instant.MIN;
  private Instant newest = Instant.MIN;

  RowLimit(SqlText sql) {
    this.sql = sql;
    Select query = Select.read(sql);
    Select select = limited(query).stream().filter(RowLimit::hasNumber).findFirst().orElse(null);
    number = select == null ? null : select.clause("LIMIT").get(0);
    limit = select == null ? Long.MAX_VALUE : Long.parseLong(number.text());
    Select result = query;
    while (result != select && result.branches().size() == 1) {
      result = result.branches().get(0);
    }
    isOnResult = result == select;
    isOrdered = select != null && isOrderedByWatermark(select, query);
  }

  private static boolean hasNumber(Select select) {
    List<Token> limit = select.clause("LIMIT");
    return limit.get(0).is("\\d{1,18}")
        && (limit.size() == 1 || (limit.size() == 3 && limit.get(1).is("OFFSET")));
  }

  private static boolean isOrderedByWatermark(Select select, Select query) {
    List<Token> order = select.clause("ORDER");
    List<Token> first = order.subList(0, Token.indexOf(order, token -> token.is(",|ASC|NULLS")));
    Set<String> columns = QueryWarnings.columns(select.traceKey(first));
    return first.stream().noneMatch(token -> token.is("DESC|-"))
        && !columns.isEmpty()
        && QueryWarnings.columns(query.trace("WATERMARK")).containsAll(columns);
  }

  /** Returns the parts of a query whose LIMIT can hide events, outermost first. */
  static List<Select> limited(Select query) {
    List<Select> limited = new ArrayList<>();
    addLimited(query, false, new HashSet<>(), limited);
    return limited;
  }

  /**
   * @param isJoined whether other rows are joined with it, so that LIMIT 1 looks up a value
   */
  private static void addLimited(
      Select select, boolean isJoined, Set<Select> seen, List<Select> limited) {
    boolean isResult = seen.isEmpty();
    if (!seen.add(select)) {
      return;
    }
    List<Token> limit = select.clause("LIMIT");
    if (!limit.isEmpty()) {
      boolean readsNewRows =
          select.trace(select.clause("WHERE")).stream().anyMatch(use -> use.token().is("@SINCE"));
      if ((limit.get(0).is("1") && isJoined && !readsNewRows)
          || (limit.get(0).is("0") && !isResult)) {
        return;
      }
      limited.add(select);
    }
    boolean joins = select.sources().size() > 1;
    for (Select input : select.inputs()) {
      boolean isFilter = select.branches().isEmpty() && !select.sources().containsValue(input);
      addLimited(input, isJoined || joins || isFilter, seen, limited);
    }
  }

  /** Returns the query to run. It asks for one more row than the LIMIT allows. */
  String query() {
    StringBuilder text = new StringBuilder(sql.toString());
    if (isOnResult) {
      text.replace(
          number.position(), number.position() + number.text().length(), String.valueOf(limit + 1));
    }
    return text.toString();
  }

  /**
   * Returns the rows of the next page that are within the LIMIT.
   *
   * @param column the index of the watermark
   */
  List<Object[]> keep(List<Object[]> page, int column) {
    if (number == null) {
      return page;
    }
    List<Object[]> kept = new ArrayList<>();
    for (Object[] row : page) {
      Instant watermark = row[column] == null ? previous : Instant.parse((String) row[column]);
      isOrdered &= !isOnResult || !watermark.isBefore(previous);
      previous = watermark;
      if (++rows <= limit || !isOnResult) {
        kept.add(row);
        newest = watermark.isAfter(newest) && !watermark.isAfter(start) ? watermark : newest;
      }
    }
    return kept;
  }

  /**
   * Fails the run after its last page, if rows would be lost.
   *
   * @param watermark where the run has started; null for a backfill, whose steps are read once
   */
  void finish(Instant watermark, Consumer<String> warning) {
    if (number == null) {
      return;
    }
    String at = "query.sql:%d: LIMIT %d ".formatted(sql.line(number.position()), limit);
    if (isOnResult ? rows <= limit : rows != limit) {
      if (!isOnResult) {
        warning.accept(at + "is in a subquery, and may hide rows without an error. Remove it");
      }
    } else if (isOrdered && watermark != null && newest.isAfter(watermark)) {
      warning.accept(
          at
              + "was reached. The next run continues from the new watermark. Remove the LIMIT: runs fail once the lookback has more rows");
    } else {
      throw new IllegalStateException(
          at
              + "has cut off the result. The rows within it are queued, and the watermark has not moved. Remove the LIMIT, and the next run reads the rest."
              + " If you want only the top %1$d, use QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= %1$d instead"
                  .formatted(limit));
    }
  }
}

package io.twinbox.produce.query;

import io.twinbox.files.SqlText;
import io.twinbox.produce.query.Select.Use;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Prevents a LIMIT in a topic's query from silently losing events.
 *
 * <p>Twinbox asks BigQuery for one row more than the LIMIT, and emits only the rows within the
 * LIMIT. If the extra row arrives, the result was cut off. The run then fails, so that the next run
 * does not skip the unread rows. It need not fail if the query is ordered by its watermark column,
 * because the next run then continues where this one stopped.
 *
 * <p>A subquery's LIMIT cannot be raised in this way. If the subquery's rows become events, a
 * result with exactly LIMIT rows is assumed to be cut off.
 */
public final class RowLimit {

  /**
   * A LIMIT clause in the topic's query.
   *
   * @param isOnResult whether it belongs to the outermost SELECT
   * @param countsEvents whether the rows that it limits become events
   */
  private record Limit(Token number, boolean isOnResult, boolean countsEvents, boolean isOrdered) {

    long rows() {
      return Long.parseLong(number.text());
    }
  }

  private final SqlText sql;

  /** The query's LIMIT clauses, from the outermost to the innermost. */
  private final List<Limit> limits = new ArrayList<>();

  /** The LIMIT on the query's final result, or null if there is none. */
  private final Limit resultLimit;

  private final Instant start = Instant.now();
  private boolean arrivesInOrder = true;
  private long rows;
  private Instant previous = Instant.MIN;
  private Instant newest = Instant.MIN;

  public RowLimit(SqlText sql) {
    this.sql = sql;
    Select query = Select.read(sql);
    Select result = query;
    while (!hasLiteralLimit(result) && result.branches().size() == 1) {
      result = result.branches().get(0);
    }
    Set<Select> suppliers = new HashSet<>();
    addSuppliers(query, query, suppliers);
    for (Select select : limited(query)) {
      if (hasLiteralLimit(select)) {
        limits.add(
            new Limit(
                select.clause("LIMIT").get(0),
                select == result,
                suppliers.contains(select),
                isOrderedByWatermark(select, query)));
      }
    }
    resultLimit = limits.stream().filter(Limit::isOnResult).findFirst().orElse(null);
  }

  /** Collects the subqueries that supply the result's rows, as opposed to only filtering them. */
  private static void addSuppliers(Select select, Select query, Set<Select> suppliers) {
    if (select == null || !suppliers.add(select)) {
      return;
    }
    select.branches().forEach(branch -> addSuppliers(branch, query, suppliers));
    select
        .sources()
        .forEach(
            (alias, source) -> {
              if (source != null
                  && (select.sources().size() == 1
                      || readsNewRows(source)
                      || mayHaveWatermark(select, alias, query))) {
                addSuppliers(source, query, suppliers);
              }
            });
    // Check subqueries such as `WHERE id IN (SELECT ... LIMIT n)` too. If one selects the keys of
    // the new events, its LIMIT can drop events.
    select
        .filters()
        .forEach(
            (filter, value) -> {
              if (readsNewRows(filter)
                  && Use.shareColumn(select.trace(List.of(value)), query.trace("EVENT_KEY"))) {
                addSuppliers(filter, query, suppliers);
              }
            });
  }

  private static boolean readsNewRows(Select select) {
    return select.all().stream()
        .flatMap(part -> part.trace(part.clause("WHERE")).stream())
        .anyMatch(use -> use.token().is(Token.SINCE));
  }

  private static boolean mayHaveWatermark(Select join, String alias, Select query) {
    List<Select> parts = join.sources().get(alias).all();
    boolean hasAnyColumn =
        parts.stream()
            .flatMap(part -> part.columns().stream())
            .anyMatch(column -> column.name().equals("*"));
    List<Use> columns =
        query.trace("WATERMARK").stream().filter(use -> use.token().isName()).toList();
    for (Use column : columns) {
      boolean mayMeanIt =
          column.select() == join
              ? List.of("", alias).contains(column.token().qualifier())
              : column.select().all().contains(join);
      if (parts.contains(column.select()) || (hasAnyColumn && mayMeanIt)) {
        return true;
      }
    }
    return columns.isEmpty() && hasAnyColumn;
  }

  private static boolean hasLiteralLimit(Select select) {
    List<Token> limit = select.clause("LIMIT");
    return !limit.isEmpty()
        && limit.get(0).is("\\d{1,18}")
        && (limit.size() == 1 || (limit.size() == 3 && limit.get(1).is("OFFSET")));
  }

  private static boolean isOrderedByWatermark(Select select, Select query) {
    List<Token> order = select.clause("ORDER");
    List<Token> first = order.subList(0, Token.indexOf(order, token -> token.is(",|ASC|NULLS")));
    Set<String> columns = Use.columns(select.traceKey(first));
    return first.stream().noneMatch(token -> token.is("DESC|-"))
        && !columns.isEmpty()
        && Use.columns(query.trace("WATERMARK")).containsAll(columns);
  }

  /** Returns the SELECTs whose LIMIT can drop rows that should become events, outermost first. */
  public static List<Select> limited(Select query) {
    List<Select> limited = new ArrayList<>();
    addLimited(query, false, new HashSet<>(), limited);
    return limited;
  }

  /**
   * Collects the SELECTs whose LIMIT could drop events. Skips subqueries that look up one value.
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

  /** Returns the query with its LIMIT raised by one, so that a truncated result is detectable. */
  public String query() {
    StringBuilder text = new StringBuilder(sql.toString());
    if (resultLimit != null) {
      text.replace(
          resultLimit.number.position(),
          resultLimit.number.end(),
          String.valueOf(resultLimit.rows() + 1));
    }
    return text.toString();
  }

  /** Drops the rows beyond the query's LIMIT. {@code column} is the watermark column's index. */
  public List<Object[]> keep(List<Object[]> page, int column) {
    if (limits.isEmpty()) {
      return page;
    }
    List<Object[]> kept = new ArrayList<>();
    for (Object[] row : page) {
      Instant watermark = row[column] == null ? previous : Instant.parse((String) row[column]);
      arrivesInOrder &= !watermark.isBefore(previous);
      previous = watermark;
      rows++;
      if (resultLimit == null || rows <= resultLimit.rows()) {
        kept.add(row);
        newest = watermark.isAfter(newest) && !watermark.isAfter(start) ? watermark : newest;
      }
    }
    return kept;
  }

  /**
   * Throws if the query's LIMIT has cut off rows that no later run would read. Call this after
   * reading the whole result.
   *
   * @param watermark the watermark at the start of the run, or null for a backfill, which reads
   *     each step only once and so would never read the rows that were cut off
   */
  public void finish(Instant watermark, Consumer<String> warning) {
    limits.forEach(limit -> finish(limit, watermark, warning));
  }

  private void finish(Limit limit, Instant watermark, Consumer<String> warning) {
    String at =
        "query.sql:%d: LIMIT %d ".formatted(sql.line(limit.number.position()), limit.rows());
    boolean isReached =
        limit.isOnResult ? rows > limit.rows() : limit.countsEvents && rows == limit.rows();
    boolean isOrdered = limit.isOrdered && (arrivesInOrder || !limit.isOnResult);
    if (!isReached) {
      if (!limit.isOnResult) {
        warning.accept(at + "is in a subquery, and may hide rows without an error. Remove it");
      }
    } else if (isOrdered && watermark != null && newest.isAfter(watermark)) {
      warning.accept(
          at
              + "was reached. The next run continues from the new watermark. Remove the LIMIT: runs fail once the lookback has more rows");
    } else {
      throw new IllegalStateException(
          at
              + "has cut off the result. A run emits only the rows within it, and does not move the watermark. Remove the LIMIT, and the next run reads the rest."
              + " If you want only the top %1$d, use QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= %1$d instead"
                  .formatted(limit.rows()));
    }
  }
}

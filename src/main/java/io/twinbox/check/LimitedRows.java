package io.twinbox.check;

import io.twinbox.produce.query.QueryModel;
import io.twinbox.produce.query.Select;
import io.twinbox.produce.query.Token;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A `LIMIT` or a `TABLESAMPLE` leaves out rows that may never be emitted.
 *
 * <pre>{@code
 * refused query: SELECT COLUMNS FROM shop.orders WHERE NEW LIMIT 1000
 * accepted query: SELECT COLUMNS FROM shop.orders WHERE NEW
 * }</pre>
 */
final class LimitedRows implements Rule {

  @Override
  public void query(QueryModel query, Report report) {
    String remedy = "Remove it. To read a long history in parts, use `backfill --step`.";
    List<Select> limited = new ArrayList<>();
    addLimited(query.select(), false, new HashSet<>(), limited);
    limited.forEach(select ->
        report
            .at(query, select.clause("LIMIT").getFirst())
            .add(
                "rows beyond this LIMIT may never be emitted",
                remedy
                    + " For a deliberate top N, use QUALIFY ROW_NUMBER(), with the comment `-- on purpose`."));
    query.select().all().stream()
        .flatMap(select -> select.clause("FROM").stream())
        .filter(token -> token.is("TABLESAMPLE"))
        .forEach(token ->
            report
                .at(query, token)
                .add("rows outside this TABLESAMPLE may never be emitted", remedy));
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
}

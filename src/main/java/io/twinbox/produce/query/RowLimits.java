package io.twinbox.produce.query;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the LIMIT clauses with which a topic's query would lose events. */
final class RowLimits {

  private RowLimits() {}

  /** Returns the SELECTs whose LIMIT can drop rows that should become events, outermost first. */
  static List<Select> in(Select query) {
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
}

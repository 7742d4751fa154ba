package io.twinbox.route.sql.tree;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a single SQL statement does, according to its tree or else to its words.
 *
 * @param parameters the values of the parameters by their numbers, which begin at 1
 * @param withQueries the queries of the statement's own WITH, in the order of its text
 */
record Analysis(
    Map<Integer, Value> parameters, Query main, List<Query> withQueries, Effects effects) {

  /**
   * The main part of a statement, or a query in its WITH.
   *
   * @param command a keyword such as UPDATE
   * @param maySkip whether it is INSERT … VALUES … ON CONFLICT
   * @param hasRows whether it returns or changes any row
   */
  record Query(String name, String command, boolean maySkip, Value hasRows) {

    boolean mustChangeRow() {
      return Set.of("INSERT", "UPDATE", "MERGE").contains(command) && !maySkip;
    }
  }
}

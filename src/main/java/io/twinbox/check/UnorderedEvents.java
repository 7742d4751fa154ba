package io.twinbox.check;

import io.twinbox.produce.query.QueryModel;
import java.util.regex.Pattern;

/**
 * A query has an `ordering_key`, but no `ORDER BY`.
 *
 * <pre>{@code
 * both query: SELECT COLUMNS, customer AS ordering_key FROM shop.orders WHERE NEW
 * accepted query: ORDER BY ts
 * }</pre>
 */
final class UnorderedEvents implements Rule {

  private static final Pattern ORDERED = Pattern.compile("(?i)\\bordering_key\\b");

  @Override
  public void query(QueryModel query, Report report) {
    if (!query.select().isOrdered() && ORDERED.matcher(query.sql().code()).find()) {
      report
          .at(query.file(), query.sql(), 0)
          .add(
              "the query has an ordering_key, but BigQuery returns rows in any order",
              "End it with ORDER BY. One in a subquery or in OVER (...) does not order the result.");
    }
  }
}

package io.twinbox.check;

import static io.twinbox.produce.query.Select.Use.has;
import static io.twinbox.produce.query.Token.AGGREGATE;
import static io.twinbox.produce.query.Token.SINCE;
import static io.twinbox.produce.query.Token.names;

import io.twinbox.files.SqlText;
import io.twinbox.produce.query.Condition;
import io.twinbox.produce.query.QueryModel;
import io.twinbox.produce.query.Select;
import io.twinbox.produce.query.Select.Use;
import io.twinbox.produce.query.SinceFilters;
import io.twinbox.produce.query.Token;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A window or an aggregate sees only the rows after `@since`, so its result depends on when
 * `produce` runs.
 *
 * <pre>{@code
 * both query: SELECT CONCAT(customer, COUNT(*)) AS event_key, SUM(total) AS payload,
 * both query: MAX(ts) AS watermark FROM shop.orders
 * refused query: WHERE NEW GROUP BY customer
 * accepted query: GROUP BY customer HAVING MAX(ts) >= @since AND MAX(ts) < @until
 * }</pre>
 */
final class PartialHistory implements Rule.Waivable {

  /** Matches a call that formats a date without its day, such as FORMAT_DATE('%Y-%m', day). */
  private static final Pattern FORMATS_NO_DAY =
      Pattern.compile(
          "(?s)(?i:FORMAT_(DATE|TIME)\\w*)\\s*\\(\\s*(['\"])((?!%[cdDeFjsx]).)*?\\2\\s*,");

  /** The tokens that each part of an event is computed from, and those that a condition tests. */
  private record Roles(
      Set<Token> key,
      Set<String> keyColumns,
      Set<Token> payload,
      Set<Token> watermark,
      Set<Token> tested) {

    Roles(QueryModel query) {
      this(
          tokens(query.key()),
          Use.columns(query.key()),
          tokens(query.select().trace("PAYLOAD")),
          tokens(query.select().trace("WATERMARK")),
          tokens(query.conditions().stream().flatMap(it -> it.uses().stream()).toList()));
    }

    private static Set<Token> tokens(List<Use> uses) {
      return uses.stream().map(Use::token).collect(Collectors.toSet());
    }

    boolean isEmitted(Token call) {
      return key.contains(call) || payload.contains(call);
    }

    /** The time of any row that has been read is a valid watermark. */
    boolean isOnlyWatermark(Token call) {
      return call.is("MIN|MAX")
          && watermark.contains(call)
          && !isEmitted(call)
          && !tested.contains(call);
    }
  }

  @Override
  public void query(QueryModel query, Report report) {
    SinceFilters sinceFilters = new SinceFilters();
    Roles roles = new Roles(query);
    for (Select select : query.select().all()) {
      List<Use> calls =
          calls(select).stream()
              .filter(call -> !picksNewest(call, roles))
              .filter(call -> !roles.isOnlyWatermark(call.token()))
              .toList();
      for (Map.Entry<String, Condition> filter : sinceFilters.of(select).entries()) {
        List<Use> partial = partial(calls, filter.getKey(), filter.getValue(), query.sql());
        if (!partial.isEmpty()) {
          report(partial.getFirst(), filter.getValue().tokens().getFirst(), query, report);
          break;
        }
      }
      // In HAVING, such a call only finds the groups that have changed.
      calls.stream()
          .filter(call -> roles.isEmitted(call.token()))
          .filter(call -> has(select.trace(call.token().inside()), SINCE))
          .limit(1)
          .forEach(call -> report(call, call.token(), query, report));
    }
  }

  private static void report(Use call, Token filter, QueryModel query, Report report) {
    report
        .at(query, call.token())
        .add(
            "%s sees only the rows after @since (line %d), so its result depends on when produce runs"
                .formatted(call.token().written(), query.sql().line(filter.position())),
            "Compute it from all rows, filter the result by @since, as in HAVING MAX(updated_at) >= @since, and put a version into event_key. If the rows of a group always arrive together, add the filtered column to GROUP BY or PARTITION BY instead.");
  }

  /** Returns a SELECT's own windows and aggregates. */
  private static List<Use> calls(Select select) {
    return Stream.of("SELECT", "HAVING", "QUALIFY")
        .flatMap(clause -> select.trace(select.clause(clause)).stream())
        .filter(use -> use.select().equals(select) && use.token().inside() != null)
        .filter(use -> use.token().is(AGGREGATE) || use.window() != null)
        .distinct()
        .toList();
  }

  /** The newest row of a group passes the filter, so it is found without the older ones. */
  private static boolean picksNewest(Use call, Roles roles) {
    Token function = call.token();
    if (call.window() == null || function.is("MAX")) {
      return function.is("ANY_VALUE|MAX_BY")
          ? function.inside().stream().noneMatch(it -> it.is("MIN"))
          : function.is("MAX")
              ? roles.key.contains(function)
              : function.inside().stream().filter(it -> it.is("DESC|LIMIT")).count() > 1;
    }
    Set<String> partition = Use.columns(groupKeys(call).stream().flatMap(List::stream).toList());
    boolean isDescending = call.window().stream().anyMatch(it -> it.is("DESC"));
    return function.is("ROW_NUMBER|RANK|DENSE_RANK")
        && !roles.isEmitted(function)
        && !partition.isEmpty()
        && roles.keyColumns.containsAll(partition)
        && (isDescending || partition.equals(roles.keyColumns));
  }

  /**
   * Returns the aggregates such as SUM that see only some rows of a group, because a filter on {@code
   * @since} hides the older ones.
   *
   * @param alias the alias of the filtered table, or an empty string if it is unknown
   */
  private static List<Use> partial(
      List<Use> aggregates, String alias, Condition filter, SqlText sql) {
    List<Use> partial =
        aggregates.stream()
            .filter(use ->
                !(use.token().is("MAX")
                    && Use.shareColumn(use.select().trace(use.token().inside()), filter.uses())))
            .filter(use ->
                groupKeys(use).stream().noneMatch(group -> keepsWholeGroup(filter, group, sql)))
            .toList();
    // Accept it if @since filters a different table than the summed one. The sum is complete.
    Set<String> summed =
        partial.stream()
            .flatMap(use -> names(use.token().inside()))
            .map(Token::qualifier)
            .collect(Collectors.toSet());
    boolean ofAnotherTable =
        !alias.isEmpty() && !summed.isEmpty() && !summed.contains(alias) && !summed.contains("");
    return ofAnotherTable ? List.of() : partial;
  }

  private static boolean keepsWholeGroup(Condition filter, List<Use> group, SqlText sql) {
    if (!Use.shareColumn(group, filter.uses())) {
      return false;
    }
    boolean isRounded = has(filter.uses(), ".*_TRUNC|DATE");
    boolean isCoarser =
        texts(group).stream()
            .anyMatch(
                unit -> unit.matches("#.*(WEEK|MONTH|QUARTER|YEAR)") && !has(filter.uses(), unit));
    isCoarser |= isMonthly(group, sql) && !isMonthly(filter.uses(), sql);
    return isRounded
        ? !isCoarser
        : Collections.indexOfSubList(texts(filter.uses()), texts(group)) >= 0;
  }

  private static boolean isMonthly(List<Use> uses, SqlText sql) {
    return has(uses, "LAST_DAY|#.*(MONTH|QUARTER|YEAR)")
        || uses.stream()
            .map(use -> sql.uncommented().substring(use.token().position(), use.token().end()))
            .anyMatch(text -> FORMATS_NO_DAY.matcher(text).lookingAt());
  }

  private static List<List<Use>> groupKeys(Use aggregate) {
    Select select = aggregate.select();
    List<Token> window = aggregate.window();
    List<Token> keys =
        window == null
            ? select.clause("GROUP")
            : window.subList(0, Token.indexOf(window, token -> token.is("ORDER")));
    if (keys.size() == 1 && keys.get(0).is("ALL")) {
      return select.columns().stream()
          .map(column -> select.trace(column.value()))
          .filter(uses -> !has(uses, AGGREGATE))
          .toList();
    }
    return Token.split(keys, ",|PARTITION|BY").stream().map(select::traceKey).toList();
  }

  private static List<String> texts(List<Use> uses) {
    return uses.stream().map(use -> use.token().name()).toList();
  }
}

package io.twinbox.check;

import static io.twinbox.produce.query.Select.Use.has;
import static io.twinbox.produce.query.Token.CLOCK;
import static io.twinbox.produce.query.Token.SINCE;
import static io.twinbox.produce.query.Token.UNTIL;

import io.twinbox.produce.query.Condition;
import io.twinbox.produce.query.QueryModel;
import io.twinbox.produce.query.Select;
import io.twinbox.produce.query.Select.Use;
import io.twinbox.produce.query.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A query uses `@until` like the current time, although it is the year 9000 in scheduled runs.
 *
 * <pre>{@code
 * refused query: SELECT COLUMNS FROM shop.orders WHERE NEW AND due_at < @until
 * accepted query: SELECT COLUMNS FROM shop.orders WHERE NEW AND due_at < CURRENT_TIMESTAMP()
 * }</pre>
 */
final class UntilAsNow implements Rule.Waivable {

  private static final String PERIOD_END =
      ".*(DAY|WEEK|MONTH|QUARTER|YEAR|PERIOD|CYCLE)_END.*|END_OF_.*|DUE_.*|EXPIR.*";
  private static final String ARRIVAL =
      ".*(CREAT|UPDAT|MODIF|LOAD|INSERT|INGEST|ARRIV|RECEIV|_PARTITION).*";

  @Override
  public void query(QueryModel query, Report report) {
    List<Condition> conditions = query.conditions();
    List<Use> range =
        conditions.stream()
            .filter(c -> has(c.uses(), SINCE))
            .flatMap(c -> c.uses().stream())
            .toList();
    List<Use> watermark = query.select().trace("WATERMARK");
    List<List<Use>> values = new ArrayList<>(List.of(watermark, query.select().trace("PAYLOAD")));
    for (Select select : query.select().all()) {
      select.clause("FROM").stream()
          .filter(token -> token.is("UNNEST|APPENDS|CHANGES"))
          .forEach(array -> values.add(select.trace(List.of(array))));
    }
    values.removeIf(value -> has(value, CLOCK + "|LEAST|<=?"));
    if (conditions.stream().noneMatch(condition -> has(condition.uses(), CLOCK))) {
      conditions.stream()
          .filter(c -> has(c.uses(), UNTIL) && usesUntilAsNow(c, range, watermark))
          .forEach(c -> values.add(c.uses()));
    }
    values.stream()
        .flatMap(List::stream)
        .filter(use -> use.token().is(UNTIL))
        .forEach(use ->
            report
                .at(query, use.token())
                .add(
                    "%s is used like the current time, but in scheduled runs it is the year 9000"
                        .formatted(use.token().written()),
                    "Use it only to end the range that @since begins. To wait until a period is over, compare with CURRENT_TIMESTAMP(). docs/query-recipes.md has recipes for closed periods and for APPENDS."));
  }

  private static boolean usesUntilAsNow(Condition condition, List<Use> range, List<Use> watermark) {
    List<Use> uses = condition.uses();
    Set<String> columns = Use.columns(uses);
    if (columns.isEmpty() || has(uses, SINCE)) {
      return false;
    }
    if (has(uses, "LAST_DAY") || columns.stream().anyMatch(name -> name.matches(PERIOD_END))) {
      return true;
    }
    if (!Use.shareColumn(uses, range) && !Use.shareColumn(uses, watermark)) {
      return columns.stream().noneMatch(name -> name.matches(ARRIVAL));
    }
    // Find conditions that mistake @until for now, like `created_at < @until - INTERVAL 1 DAY`.
    for (List<Token> tokens : Token.split(condition.tokens(), Condition.COMPARISON)) {
      List<Use> side = condition.select().trace(tokens);
      String shift = has(side, UNTIL) ? ".*_(SUB|DIFF)|-" : ".*_ADD|\\+";
      boolean isRounded = has(side, ".*_TRUNC") && has(uses, "[<>]");
      if ((has(side, shift) && (!has(range, shift) || isRounded))
          || (isRounded && has(side, UNTIL))) {
        return true;
      }
    }
    return false;
  }
}

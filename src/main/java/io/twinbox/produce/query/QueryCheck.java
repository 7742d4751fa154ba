package io.twinbox.produce.query;

import static io.twinbox.produce.query.Token.SINCE;

import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.Select.Use;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds patterns in a BigQuery query's text that lose or repeat events. Uncertain cases are not
 * reported. The user can find those with a test that runs the query several times.
 */
public final class QueryCheck {

  private static final String UNTIL = "@UNTIL";
  static final String CLOCK = "CURRENT_(TIMESTAMP|DATETIME|DATE|TIME)";
  private static final String UNSTABLE =
      String.join("|", "GENERATE_UUID|RAND|SESSION_USER", CLOCK, SINCE, UNTIL);

  /**
   * The aggregate functions whose result is wrong if a @since filter hides older rows. Functions
   * that pick the newest row are not listed, because that row passes the filter.
   */
  static final String AGGREGATE =
      "SUM|COUNT|COUNTIF|AVG|MIN|MAX|MIN_BY|(STRING|ARRAY|ARRAY_CONCAT)_AGG|(LOGICAL|BIT)_(AND|OR|XOR)|APPROX_.*|(STDDEV|VAR|PERCENTILE)_.*|STDDEV|VARIANCE|LAG";

  private static final String NUMBERING = "ROW_NUMBER|RANK|DENSE_RANK";
  private static final String PERIOD_END =
      ".*(DAY|WEEK|MONTH|QUARTER|YEAR|PERIOD|CYCLE)_END.*|END_OF_.*|DUE_.*|EXPIR.*";
  private static final String ARRIVAL =
      ".*(CREAT|UPDAT|MODIF|LOAD|INSERT|INGEST|ARRIV|RECEIV|_PARTITION).*";

  private static final Pattern ON_PURPOSE = Pattern.compile("(?i)--\\s*on purpose");

  /** Matches a call that formats a date without its day, such as FORMAT_DATE('%Y-%m', day). */
  private static final Pattern FORMATS_NO_DAY =
      Pattern.compile(
          "(?s)(?i:FORMAT_(DATE|TIME)\\w*)\\s*\\(\\s*(['\"])((?!%[cdDeFjsx]).)*?\\2\\s*,");

  private final String file;
  private final SqlText sql;
  private final Select query;
  private final List<Use> key;
  private final List<Condition> conditions;
  private final SinceFilters sinceFilters = new SinceFilters();
  private final List<Finding> mistakes = new ArrayList<>();

  private QueryCheck(String file, SqlText sql) {
    this.file = file;
    this.sql = sql;
    query = Select.read(sql);
    key = query.trace("EVENT_KEY");
    conditions = Condition.allOf(query);
  }

  public static List<Finding> in(String file, SqlText sql) {
    QueryCheck all = new QueryCheck(file, sql);
    all.findLimits();
    all.findUnstableKey();
    all.findPartialAggregates();
    all.findUntilAsNow();
    return all.mistakes.stream().distinct().sorted(Comparator.comparingInt(Finding::line)).toList();
  }

  private void report(Token at, String problem, String remedy) {
    mistakes.add(new Finding(file, sql.line(at.position()), problem, remedy));
  }

  /** Reports what is usually a mistake, but can be right because of how the table is loaded. */
  private void suspect(Token at, String problem, String remedy) {
    if (!isOnPurpose(sql, sql.line(at.position()))) {
      report(
          at,
          problem,
          remedy + " If it is right for your table, end this line with `-- on purpose`.");
    }
  }

  static boolean isOnPurpose(SqlText sql, int line) {
    return sql.toString().lines().skip(line - 1L).limit(1).anyMatch(ON_PURPOSE.asPredicate());
  }

  private void findLimits() {
    String remedy = "Remove it. To read a long history in parts, use `backfill --step`.";
    for (Select select : RowLimits.in(query)) {
      report(
          select.clause("LIMIT").get(0),
          "rows beyond this LIMIT may never be emitted",
          remedy + " For a deliberate top N, use QUALIFY ROW_NUMBER().");
    }
    query.all().stream()
        .flatMap(select -> select.clause("FROM").stream())
        .filter(token -> token.is("TABLESAMPLE"))
        .forEach(
            token -> report(token, "rows outside this TABLESAMPLE may never be emitted", remedy));
    conditions.stream()
        .flatMap(condition -> condition.tokens().stream())
        .filter(token -> token.is("RAND") && token.inside() != null)
        .forEach(token ->
            report(
                token,
                "this condition picks rows by chance, so the others may never be emitted",
                "Remove it. For a fixed sample, test MOD(FARM_FINGERPRINT(id), 10) = 0."));
  }

  private void findUnstableKey() {
    for (Use use : key) {
      boolean isUnordered =
          use.token().is(NUMBERING)
              && window(use) != null
              && window(use).stream().noneMatch(token -> token.is("ORDER"));
      boolean isColumn = use.token().inside() == null && use.token().is("RAND|SESSION_USER");
      if (isUnordered || (use.token().is(UNSTABLE) && !isColumn)) {
        report(
            use.token(),
            "event_key depends on %s, so a row that is read again becomes a new event, and is applied again"
                .formatted(written(use.token())),
            "Build the key only from the row's own columns, such as its id and its version. For one event a day, use the day from UNNEST(GENERATE_DATE_ARRAY(DATE(@since), CURRENT_DATE())).");
      }
    }
  }

  private void findPartialAggregates() {
    Stream.concat(key.stream(), query.trace("PAYLOAD").stream())
        .filter(this::needsAllRows)
        .collect(Collectors.groupingBy(Use::select))
        .forEach((select, aggregates) ->
            sinceFilters.of(select).entries().stream()
                .filter(it -> !partial(aggregates, it.getKey(), it.getValue()).isEmpty())
                .findFirst()
                .ifPresent(it -> reportPartial(aggregates, it.getKey(), it.getValue())));
  }

  private boolean needsAllRows(Use use) {
    Token call = use.token();
    if (call.inside() == null) {
      return false;
    }
    boolean picksOne = call.inside().stream().anyMatch(token -> token.is("LIMIT"));
    // Accept MAX(version) in an event key. The highest version is in the newest row, so
    // filtering out older rows with @since does not change it.
    boolean isVersion = call.is("MAX") && key.contains(use);
    return call.is(NUMBERING) ? key.contains(use) : call.is(AGGREGATE) && !picksOne && !isVersion;
  }

  /**
   * Returns the aggregates such as SUM that see only some rows of a group, because a filter on {@code
   * @since} hides the older ones.
   *
   * @param alias the alias of the filtered table, or an empty string if it is unknown
   */
  private List<Use> partial(List<Use> aggregates, String alias, Condition filter) {
    List<Use> partial =
        aggregates.stream()
            .filter(use ->
                !(use.token().is("MAX")
                    && Use.shareColumn(use.select().trace(use.token().inside()), filter.uses())))
            .filter(
                use -> groupKeys(use).stream().noneMatch(group -> keepsWholeGroup(filter, group)))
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

  private void reportPartial(List<Use> aggregates, String alias, Condition filter) {
    Token first = partial(aggregates, alias, filter).get(0).token();
    suspect(
        first,
        "%s sees only the rows after @since (line %d), so its result depends on when produce runs"
            .formatted(written(first), sql.line(filter.tokens().get(0).position())),
        "Compute it from all rows, filter the result by @since, as in HAVING MAX(updated_at) >= @since, and put a version into event_key. If the rows of a group always arrive together, add the filtered column to GROUP BY instead.");
  }

  private boolean keepsWholeGroup(Condition filter, List<Use> group) {
    if (!Use.shareColumn(group, filter.uses())) {
      return false;
    }
    boolean isRounded = has(filter.uses(), ".*_TRUNC|DATE");
    boolean isCoarser =
        texts(group).stream()
            .anyMatch(
                unit -> unit.matches("#.*(WEEK|MONTH|QUARTER|YEAR)") && !has(filter.uses(), unit));
    isCoarser |= isMonthly(group) && !isMonthly(filter.uses());
    return isRounded
        ? !isCoarser
        : Collections.indexOfSubList(texts(filter.uses()), texts(group)) >= 0;
  }

  private boolean isMonthly(List<Use> uses) {
    return has(uses, "LAST_DAY|#.*(MONTH|QUARTER|YEAR)")
        || uses.stream()
            .map(use -> sql.uncommented().substring(use.token().position(), use.token().end()))
            .anyMatch(text -> FORMATS_NO_DAY.matcher(text).lookingAt());
  }

  private static List<List<Use>> groupKeys(Use aggregate) {
    Select select = aggregate.select();
    List<Token> window = window(aggregate);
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

  private static List<Token> window(Use call) {
    return call.next() != null && call.next().is("OVER") ? call.next().inside() : null;
  }

  private void findUntilAsNow() {
    List<Use> range =
        conditions.stream()
            .filter(c -> has(c.uses(), SINCE))
            .flatMap(c -> c.uses().stream())
            .toList();
    List<Use> watermark = query.trace("WATERMARK");
    List<List<Use>> values = new ArrayList<>(List.of(watermark, query.trace("PAYLOAD")));
    for (Select select : query.all()) {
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
            suspect(
                use.token(),
                "%s is used like the current time, but in scheduled runs it is the year 9000"
                    .formatted(written(use.token())),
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

  static Stream<Token> names(List<Token> tokens) {
    return Token.split(tokens, "AS").stream()
        .limit(1)
        .flatMap(List::stream)
        .flatMap(token -> token.inside() == null ? Stream.of(token) : names(token.inside()))
        .filter(Token::isName);
  }

  static boolean has(List<Use> uses, String pattern) {
    return uses.stream().anyMatch(use -> use.token().is(pattern));
  }

  private static List<String> texts(List<Use> uses) {
    return uses.stream().map(use -> use.token().name()).toList();
  }

  private static String written(Token token) {
    return token.is("@.*") ? token.text().toLowerCase(Locale.ROOT) : token.text() + "()";
  }
}

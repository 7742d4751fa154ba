package io.twinbox.route.sql;

import io.twinbox.expression.ExprReader;
import io.twinbox.files.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parameter placeholders in an SQL statement. Unlike Camel's parser, this parser skips string
 * literals and comments.
 *
 * @param mark the placeholder character: # in a `sql` step (? works too), or ? in a `jdbc` step
 * @param all the placeholders in order, which are either all named or all positional
 */
public record SqlParameters(String sql, char mark, List<Placeholder> all) {

  /**
   * One parameter placeholder in the SQL text.
   *
   * @param name a field name, a Simple expression, or null for a positional parameter
   * @param list whether the placeholder expands to a list's elements, as in {@code IN (:#in:ids)}
   */
  public record Placeholder(int start, int end, String name, boolean list) {}

  private static final Pattern NAME =
      Pattern.compile("(in:)?(\\w*)", Pattern.UNICODE_CHARACTER_CLASS);

  private static final Pattern IN_LIST =
      Pattern.compile(
          "(?U).*\\bIN\\s*\\((?!\\s*(?:SELECT|WITH|VALUES|TABLE)\\b)[^()]*",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /** Matches a positional # or ?, but not an operator such as {@code #>>} or {@code ??}. */
  private static final Pattern NEXT_VALUE = Pattern.compile("(?<![<#?])(?:#(?![>#=-])|\\?(?!\\?))");

  /** Matches {@code ?} or {@code ??}, which is JDBC's escape for PostgreSQL's ? operator. */
  public static final Pattern QUESTION_MARK = Pattern.compile("\\?\\??");

  /** Matches SQL keywords that can be next to a parameter, and must not be taken for operands. */
  private static final String KEYWORDS =
      "(?U)(?i:all|and|any|as|asc|at|between|by|case|collate|desc|distinct|do|else|end|escape|except|fetch|for|from|group"
          + "|having|ilike|in|intersect|is|like|limit|not|offset|on|or|order|overlaps|placing|preceding|returning"
          + "|select|set|similar|some|then|to|union|using|values|when|where|window|zone)\\b";

  private static final Pattern LEFT_OPERAND =
      Pattern.compile("(?U)(?:\\b(?!%s)\\w+\\s*|[\"')\\]]\\s*|@)$".formatted(KEYWORDS));

  private static final Pattern RIGHT_OPERAND =
      Pattern.compile(
          "\\?(?:[|&](?![|&]))?\\s*(?!%s)[\\w'\"($:?].*".formatted(KEYWORDS), Pattern.DOTALL);

  public static SqlParameters of(String sql, char mark) {
    String code = new SqlText(sql).code();
    List<Placeholder> all = new ArrayList<>();
    int colon = code.indexOf(':');
    while (colon >= 0) {
      int end = colon + 1;
      if (end < code.length() && isMark(code.charAt(end), mark)) {
        Matcher name = NAME.matcher(sql).region(end + 1, sql.length());
        int last =
            name.lookingAt()
                ? Math.max(name.end(), ExprReader.endOfFunction(sql, name.start(2)))
                : 0;
        if (last > name.start(2)) {
          end = last;
          all.add(
              new Placeholder(
                  colon, end, sql.substring(name.start(2), end), name.group(1) != null));
        }
      }
      colon = code.indexOf(':', end);
    }
    if (all.isEmpty()) {
      NEXT_VALUE
          .matcher(code)
          .results()
          .filter(found -> isMark(code.charAt(found.start()), mark))
          .forEach(found -> all.add(new Placeholder(found.start(), found.end(), null, false)));
    }
    return new SqlParameters(sql, mark, all);
  }

  private static boolean isMark(char c, char mark) {
    return c == mark || c == '?';
  }

  /** Returns the positions of jsonb's operator {@code ?}, which JDBC would take for a parameter. */
  public List<Integer> misreadOperators() {
    return QUESTION_MARK
        .matcher(new SqlText(sql).code())
        .results()
        .filter(mark -> mark.group().length() == 1)
        .map(MatchResult::start)
        .filter(haveNames() ? this::isOutside : this::isBetweenOperands)
        .toList();
  }

  private boolean isOutside(int position) {
    return all.stream().noneMatch(value -> value.start() < position && position < value.end());
  }

  private boolean isBetweenOperands(int position) {
    return LEFT_OPERAND.matcher(sql.substring(0, position)).find()
        && RIGHT_OPERAND.matcher(sql.substring(position)).matches();
  }

  public String code() {
    StringBuilder code = new StringBuilder(new SqlText(sql).code());
    for (Placeholder value : all) {
      code.replace(value.start(), value.end(), " ".repeat(value.end() - value.start()));
    }
    return code.toString();
  }

  boolean isInList(Placeholder value) {
    return IN_LIST.matcher(sql.substring(0, value.start())).matches();
  }

  public String written(int i) {
    return sql.substring(all.get(i).start(), all.get(i).end());
  }

  public boolean haveNames() {
    return !all.isEmpty() && all.get(0).name() != null;
  }

  /** Returns the SQL in JDBC's syntax, with the given number of {@code ?} for each placeholder. */
  public String jdbc(ToIntFunction<Placeholder> values) {
    StringBuilder jdbc = new StringBuilder(sql);
    for (int i = all.size() - 1; i >= 0; i--) {
      Placeholder placeholder = all.get(i);
      String marks = ",?".repeat(values.applyAsInt(placeholder));
      jdbc.replace(
          placeholder.start(), placeholder.end(), marks.substring(Math.min(1, marks.length())));
    }
    return jdbc.toString();
  }
}

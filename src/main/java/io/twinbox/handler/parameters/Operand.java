package io.twinbox.handler.parameters;

import io.twinbox.handler.parameters.SqlParameters.Placeholder;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The whole SQL expression that contains a parameter. For example, in {@code SET reserved =
 * reserved + :#quantity}, it is everything after the equals sign. The statement stores the
 * expression's result, compares it, or passes it to a function.
 */
record Operand(int start, int end, Use use) {

  enum Use {
    /** The SQL parameter is compared directly, as in {@code amount = ?}. */
    COMPARED,
    /** The SQL parameter is passed directly to a function, as in {@code round(?)}. */
    ARGUMENT,
    /** The SQL parameter is part of an expression that multiplies or divides. */
    SCALED,
    /** The SQL parameter is part of a concatenation with {@code ||}. */
    JOINED,
    OTHER
  }

  /** Matches SQL functions whose result type follows from the type of their arguments. */
  private static final Pattern PASS_THROUGH_FUNCTIONS =
      Pattern.compile("coalesce|nullif|greatest|least|abs|sum|min|max|array(_append|_prepend)?");

  private static final Pattern TOKEN = Pattern.compile("\\w+|::|\\S");
  private static final Pattern BOUNDARY = Pattern.compile("[,;=<>!]|" + SqlParameters.KEYWORDS);

  static Operand of(SqlParameters statement, Placeholder parameter) {
    StringBuilder code = new StringBuilder(statement.code());
    statement.all().forEach(p -> code.replace(p.start(), p.end(), "_".repeat(p.end() - p.start())));
    List<MatchResult> tokens = TOKEN.matcher(code).results().toList();
    int own = (int) tokens.stream().filter(token -> token.end() <= parameter.start()).count();
    int first = own;
    int last = own;
    boolean isArgument = false;
    while (!token(tokens, last + 1).equals("::")) {
      first = extend(tokens, first, -1, true);
      last = extend(tokens, last, 1, true);
      int open = extend(tokens, first, -1, false) - 1;
      String around = token(tokens, first - 1) + " " + token(tokens, last + 1);
      String function = token(tokens, open - 1);
      boolean isName = function.matches("\\w+") && !BOUNDARY.matcher(function).matches();
      isArgument = isName && around.matches("[(\\[,] [,)\\]]");
      if (around.matches("(then|else) (when|else|end)") || around.equals("( )") && !isName) {
        first = open;
      } else if (isArgument && PASS_THROUGH_FUNCTIONS.matcher(function).matches()) {
        first = open - 1;
      } else {
        break;
      }
      last = extend(tokens, last, 1, false) + 1;
    }
    // Clamp the token indexes, because the SQL may have unbalanced brackets.
    int start = tokens.get(Math.max(first, 0)).start();
    int end = tokens.get(Math.min(last, tokens.size() - 1)).end();
    String text = code.substring(start, end).replace("(*)", "");
    boolean isCompared =
        token(tokens, first - 1).matches("[=<>]|in|between|and")
            || token(tokens, last + 1).matches("[=<>!]");
    Use use;
    if (text.matches("[(\\s]*_+[)\\s]*")) {
      use = isCompared ? Use.COMPARED : isArgument ? Use.ARGUMENT : Use.OTHER;
    } else if (text.contains("*") || text.contains("/")) {
      use = Use.SCALED;
    } else {
      use = text.contains("||") ? Use.JOINED : Use.OTHER;
    }
    return new Operand(start, end, use);
  }

  /**
   * Returns the index of the outermost token of the current expression, in the direction {@code
   * step}. The expression ends at its bracket or, with {@code toBoundary}, at a {@link #BOUNDARY}.
   */
  private static int extend(List<MatchResult> tokens, int from, int step, boolean toBoundary) {
    int depth = 0;
    for (int i = from; ; i += step) {
      String next = token(tokens, i + step);
      int change = next.matches("[(\\[]|case") ? step : next.matches("[)\\]]|end") ? -step : 0;
      boolean boundary = toBoundary && depth == 0 && change == 0;
      depth += change;
      if (next.isEmpty() || depth < 0 || boundary && BOUNDARY.matcher(next).matches()) {
        return i;
      }
    }
  }

  private static String token(List<MatchResult> tokens, int i) {
    return i < 0 || i >= tokens.size() ? "" : tokens.get(i).group().toLowerCase(Locale.ROOT);
  }
}

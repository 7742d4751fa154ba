package io.twinbox.handler.parameters;

import io.twinbox.handler.parameters.SqlParameters.Placeholder;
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

  static Operand of(SqlParameters statement, Placeholder parameter) {
    return of(statement.masked(), parameter);
  }

  static Operand of(String code, Placeholder parameter) {
    Tokens tokens = new Tokens(code);
    int own = tokens.indexAt(parameter.start());
    int first = own;
    int last = own;
    boolean isArgument = false;
    while (!tokens.get(last + 1).equals("::")) {
      first = tokens.extend(first, -1, true);
      last = tokens.extend(last, 1, true);
      int open = tokens.extend(first, -1, false) - 1;
      String around = tokens.get(first - 1) + " " + tokens.get(last + 1);
      String function = tokens.get(open - 1);
      boolean isName = tokens.isName(open - 1);
      isArgument = isName && around.matches("[(\\[,] [,)\\]]");
      if (around.matches("(then|else) (when|else|end)") || around.equals("( )") && !isName) {
        first = open;
      } else if (isArgument && PASS_THROUGH_FUNCTIONS.matcher(function).matches()) {
        first = open - 1;
      } else {
        break;
      }
      last = tokens.extend(last, 1, false) + 1;
    }
    // Clamp the token indexes, because the SQL may have unbalanced brackets.
    int start = tokens.all().get(Math.max(first, 0)).start();
    int end = tokens.all().get(Math.min(last, tokens.all().size() - 1)).end();
    String text = code.substring(start, end).replace("(*)", "");
    boolean isCompared =
        tokens.get(first - 1).matches("[=<>]|in|between|and")
            || tokens.get(last + 1).matches("[=<>!]");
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
}

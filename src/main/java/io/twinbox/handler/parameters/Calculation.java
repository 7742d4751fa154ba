package io.twinbox.handler.parameters;

import java.util.regex.Pattern;

/** Tells from the SQL around a value what becomes of it if it is NULL. */
enum Calculation {
  /** The NULL makes the result of an operator NULL. */
  CALCULATED,
  /** The statement tests the value for NULL, or gives it a default. */
  HANDLED,
  /** The value is stored, compared or passed on. */
  PASSED;

  static final Pattern CAST =
      Pattern.compile("(?iU)::\\s*\\w+(\\s+precision)?(\\s*\\([\\d\\s,-]*\\))?(\\[])?");

  /** Matches the functions whose result is NULL if their first argument is. */
  private static final String KEEPS_NULL =
      "cast|round|trunc|ceil(ing)?|floor|abs|sign|nullif|sum|min|max|to_number|replace|trim|lower|upper";

  private static final String OPERATOR = "[-+*/%^|]";

  /** Judges the value from {@code start} to {@code end} in {@link SqlParameters#masked} code. */
  static Calculation of(String code, int start, int end) {
    Tokens tokens =
        new Tokens(CAST.matcher(code).replaceAll(cast -> " ".repeat(cast.group().length())));
    int first = tokens.indexAt(start);
    int last = tokens.indexAt(end) - 1;
    boolean isCalculated = false;
    while (true) {
      // The - of the operator -> does not calculate.
      isCalculated |=
          tokens.get(first - 1).matches(OPERATOR)
              || (tokens.get(last + 1).matches(OPERATOR) && !tokens.get(last + 2).equals(">"));
      first = tokens.extend(first, -1, true);
      last = tokens.extend(last, 1, true);
      int open = tokens.extend(first, -1, false) - 1;
      String function =
          tokens.isName(open - 1) && tokens.get(open).equals("(") ? tokens.get(open - 1) : "";
      if (tokens.get(last + 1).equals("is") || function.equals("coalesce")) {
        return HANDLED;
      }
      String around = tokens.get(first - 1) + " " + tokens.get(last + 1);
      boolean reachesResult =
          around.matches("(then|else) (when|else|end)")
              || (around.matches("(\\(|select) (\\)|,|as)") && function.matches("|" + KEEPS_NULL));
      if (open < 0 || !(isCalculated || reachesResult)) {
        return isCalculated ? CALCULATED : function.matches("greatest|least") ? HANDLED : PASSED;
      }
      first = function.isEmpty() ? open : open - 1;
      last = tokens.extend(last, 1, false) + 1;
    }
  }
}

package io.twinbox.handler.parameters;

import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The words and signs of SQL code. An index outside the code has an empty token. */
record Tokens(List<MatchResult> all) {
  private static final Pattern TOKEN = Pattern.compile("[\\w\\P{ASCII}]+|::|\\S");
  private static final Pattern BOUNDARY = Pattern.compile("[,;=<>!]|" + SqlParameters.KEYWORDS);

  Tokens(String code) {
    this(TOKEN.matcher(code).results().toList());
  }

  /** Returns the index of the first token that ends after this position. */
  int indexAt(int position) {
    return (int) all.stream().filter(token -> token.end() <= position).count();
  }

  String get(int i) {
    return i < 0 || i >= all.size() ? "" : all.get(i).group().toLowerCase(Locale.ROOT);
  }

  boolean isName(int i) {
    return get(i).matches("[\\w\\P{ASCII}]+") && !BOUNDARY.matcher(get(i)).matches();
  }

  /**
   * Returns the index of the outermost token of the current expression, in the direction {@code
   * step}. The expression ends at its bracket or, with {@code toBoundary}, at a {@link #BOUNDARY}.
   */
  int extend(int from, int step, boolean toBoundary) {
    int depth = 0;
    for (int i = from; ; i += step) {
      String next = get(i + step);
      int change = next.matches("[(\\[]|case") ? step : next.matches("[)\\]]|end") ? -step : 0;
      boolean boundary = toBoundary && depth == 0 && change == 0;
      depth += change;
      if (next.isEmpty() || depth < 0 || (boundary && BOUNDARY.matcher(next).matches())) {
        return i;
      }
    }
  }
}

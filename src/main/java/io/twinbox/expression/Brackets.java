package io.twinbox.expression;

import com.google.common.base.CharMatcher;
import io.twinbox.expression.Expr.Read;

/** Finds typos such as <code>${body[total}</code>, which Camel accepts until a message arrives. */
public final class Brackets {

  private Brackets() {}

  /** Throws if a square bracket is unmatched. */
  public static void requirePairs(String text) {
    // Begin with the innermost value, because those around it contain its brackets.
    for (Read value : Expr.of(String.valueOf(text)).all(Read.class).toList().reversed()) {
      String source = value.source();
      if (CharMatcher.anyOf("('\"").matchesNoneOf(source)
          && CharMatcher.is('[').countIn(source) != CharMatcher.is(']').countIn(source)) {
        throw new IllegalArgumentException("a square bracket is missing in `%s`".formatted(source));
      }
    }
  }
}

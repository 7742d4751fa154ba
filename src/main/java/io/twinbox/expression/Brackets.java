package io.twinbox.expression;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds typos such as <code>${body[total}</code>, which Camel accepts until a message arrives. */
public final class Brackets {

  private static final Pattern FIELD =
      Pattern.compile("\\$\\{(?:body|header|variable|exchangeProperty)[^{}()'\"]*}");

  private Brackets() {}

  /** Throws if a square bracket is unmatched. */
  public static void requirePairs(String text) {
    if (text == null) {
      return;
    }
    Matcher field = FIELD.matcher(text);
    while (field.find()) {
      if (field.group().replace("[", "").length() != field.group().replace("]", "").length()) {
        throw new IllegalArgumentException(
            "a square bracket is missing in `%s`".formatted(field.group()));
      }
    }
    // Expressions can be nested, so blank out the innermost ones and check the enclosing ones.
    if (field.find(0)) {
      requirePairs(field.replaceAll("..."));
    }
  }
}

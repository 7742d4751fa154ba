package io.twinbox.handler.camel;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;

/** Finds typos such as <code>${body[total}</code>, which Camel accepts until a message arrives. */
public final class Brackets {

  private static final Pattern FIELD =
      Pattern.compile("\\$\\{(?:body|header|variable|exchangeProperty)[^{}()'\"]*}");

  private Brackets() {}

  /**
   * Throws if a square bracket is unmatched. Applies only in {@link StrictMode}, because a deployed
   * handler may never reach the faulty step, and should keep running.
   */
  public static void requirePairs(CamelContext camel, String text) {
    if (text == null || !StrictMode.isOn(camel)) {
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
      requirePairs(camel, field.replaceAll("..."));
    }
  }
}

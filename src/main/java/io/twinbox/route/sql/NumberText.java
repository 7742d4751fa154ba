package io.twinbox.route.sql;

import java.math.BigDecimal;
import java.util.Map;

/** Recognises, parses and writes the numbers in a message. */
final class NumberText {
  static final Map<String, Integer> INTEGER_BITS = Map.of("int2", 15, "int4", 31, "int8", 63);

  /** The longest string to parse as a number in Java, because parsing takes quadratic time. */
  private static final int MAX_DIGITS = 1000;

  private NumberText() {}

  /** Strings such as "007" and "1e5" do not count as numbers, because they are probably ids. */
  static boolean isNumber(Object value) {
    if (!(value instanceof String text)) {
      return value instanceof Number;
    }
    int start = text.startsWith("-") ? 1 : 0;
    int point = skipDigits(text, start);
    int end = text.startsWith(".", point) ? skipDigits(text, point + 1) : point;
    return point > start
        && (point == start + 1 || text.charAt(start) != '0')
        && end != point + 1
        && end == text.length()
        && end <= MAX_DIGITS;
  }

  static int skipDigits(String text, int start) {
    int i = start;
    while (i < text.length() && text.charAt(i) >= '0' && text.charAt(i) <= '9') {
      i++;
    }
    return i;
  }

  static BigDecimal parse(String text) {
    try {
      return text.length() > MAX_DIGITS ? null : new BigDecimal(text.strip());
    } catch (NumberFormatException e) {
      return null;
    }
  }

  static String plain(BigDecimal number) {
    return Math.abs(number.scale()) > MAX_DIGITS ? number.toString() : number.toPlainString();
  }

  static String asInteger(BigDecimal number, String type) {
    BigDecimal digits = number.stripTrailingZeros();
    return digits.scale() <= 0
            && digits.scale() > -20
            && digits.toBigInteger().bitLength() <= INTEGER_BITS.get(type)
        ? digits.toPlainString()
        : null;
  }
}

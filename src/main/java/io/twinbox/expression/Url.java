package io.twinbox.expression;

import com.google.common.escape.Escaper;
import com.google.common.net.PercentEscaper;
import io.twinbox.expression.Format.Place;

/** Escapes a value so that it cannot break out of its path segment, query field or form field. */
final class Url {

  // These escapers leave harmless characters alone, as older versions of Twinbox did. A request
  // that is retried after an upgrade must be identical to the first attempt.
  private static final Escaper SEGMENT = new PercentEscaper("-._~!$'()*,:@&=+", false);
  private static final Escaper FIELD = new PercentEscaper("-._~!$'()*,:@/", false);
  private static final Escaper NESTED_FIELD = new PercentEscaper("-._~!$'()*,:@/=?;[]", false);

  private Url() {}

  /**
   * Returns whether a nested template adds path segments or fields to a URL or form, such as
   * "/items/1". Otherwise, the template is a single value, and is escaped as a whole.
   */
  static boolean continues(Format format, Piece template, Place place) {
    String before = place.before();
    String outline = template.outline();
    if (isWhole(format, template, place)) {
      return true;
    }
    if (!isInQuery(format, before)) {
      return place.isNested() || (outline.matches("(?s)[/?].*") && !before.endsWith("/"));
    }
    return field(format, before).contains("=")
        ? outline.startsWith("&") && !before.endsWith("=")
        : outline.contains("=");
  }

  static String escape(Format format, Piece value, Place place) {
    if (isWhole(format, value, place)) {
      return value.text();
    }
    return isInQuery(format, place.before()) ? inField(format, value, place) : inPath(value, place);
  }

  /** Returns whether a placeholder stands for a whole URI, path, query or form, not one part. */
  private static boolean isWhole(Format format, Piece value, Place place) {
    return place.before().isEmpty()
        && switch (format) {
          case PATH -> value.text().isEmpty() || value.text().startsWith("/");
          case FORM -> !place.after().matches("(?s)[^&]*=.*");
          default -> true;
        };
  }

  private static boolean isInQuery(Format format, String before) {
    return format == Format.QUERY
        || format == Format.FORM
        || before.contains("?")
        || before.startsWith("_&");
  }

  private static String field(Format format, String before) {
    int query = format == Format.QUERY || format == Format.FORM ? -1 : before.indexOf('?');
    return before.substring(Math.max(query, before.lastIndexOf('&')) + 1);
  }

  private static String inPath(Piece value, Place place) {
    boolean beginsSegment = place.before().isEmpty() || place.before().endsWith("/");
    if (beginsSegment && value.text().matches("\\.{0,2}")) {
      throw new IllegalArgumentException(
          "A value in the request's path is missing, empty or only dots, which would change the path");
    }
    Texts.requireText(value, "a value in the path");
    return SEGMENT.escape(value.text());
  }

  private static String inField(Format format, Piece value, Place place) {
    String[] field = field(format, place.before()).split("=", 2);
    if (field.length == 1) {
      return FIELD.escape(value.text());
    }
    String text = Format.inField(field[0], value, field[1], place.after().split("&", 2)[0]);
    if (!place.isNested()) {
      return FIELD.escape(text);
    }
    // Encode as little as possible in a nested template. Encoding more would change the requests of
    // open calls when they are repeated.
    return format == Format.FORM
        ? text.replace("%", "%25").replace("&", "%26").replace("+", "%2B")
        : NESTED_FIELD.escape(text);
  }
}

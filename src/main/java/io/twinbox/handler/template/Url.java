package io.twinbox.handler.template;

import com.google.common.escape.Escaper;
import com.google.common.net.PercentEscaper;
import io.twinbox.handler.template.Format.Place;

/** Escapes a value so that it cannot break out of its path segment, query field or form field. */
final class Url {

  // These escapers leave harmless characters alone, as older versions of Twinbox did. A request
  // that is retried after an upgrade must be identical to the first attempt.
  private static final Escaper SEGMENT = new PercentEscaper("-._~!$'()*,:@&=+", false);
  private static final Escaper FIELD = new PercentEscaper("-._~!$'()*,:@/", false);
  private static final Escaper NESTED_FIELD = new PercentEscaper("-._~!$'()*,:@/=?;[]", false);

  private Url() {}

  /**
   * Returns whether an inserted template extends the structure of a URL or form, as "/items/1" adds
   * two path segments. If not, the template's text is escaped as one value.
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

  /**
   * Returns whether an inserted value supplies a whole path, query, form or URI, rather than one
   * segment or field. Only a value at the very start of the template can do so.
   */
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

  /** Returns the text from the start of the last query parameter or form field onwards. */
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
    // In a nested template, encode as little as possible. Twinbox up to 0.6.0 encoded nothing here,
    // and a request that is retried after an upgrade should stay the same.
    return format == Format.FORM
        ? text.replace("%", "%25").replace("&", "%26").replace("+", "%2B")
        : NESTED_FIELD.escape(text);
  }
}

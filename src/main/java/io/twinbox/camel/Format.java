package io.twinbox.camel;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** What a text is to the service that gets it. */
public enum Format {
  JSON,
  FORM,
  XML,
  PATH,
  QUERY,
  URI,
  /** Plain text, unless the text itself shows that it is HTML or JSON. */
  TEXT;

  private static final Pattern FIRST_FIELD = Pattern.compile("[\\w.%\\[\\]-]+=");

  /** Every call starts with the Content-Type of JSON, also one that sends other text. */
  private static final Pattern MAY_BE_JSON = Pattern.compile("(?s)\\{.*|\\[.*]|\".*\"");

  /** Returns the format of a header that is a part of the URL, and otherwise null. */
  public static Format ofHeader(String name) {
    return switch (String.valueOf(name).toLowerCase(Locale.ROOT)) {
      case "camelhttppath" -> PATH;
      case "camelhttpuri" -> URI;
      case "camelhttpquery", "camelhttprawquery" -> QUERY;
      default -> null;
    };
  }

  public static Format ofContentType(String contentType) {
    String type = String.valueOf(contentType).toLowerCase(Locale.ROOT).replaceFirst(";.*", "");
    if (type.contains("x-www-form-urlencoded")) {
      return FORM;
    }
    if (type.contains("json")) {
      return JSON;
    }
    return type.contains("xml") ? XML : TEXT;
  }

  /** Returns the format that a body's beginning shows, or null. */
  public static Format ofStart(String outline, boolean mayBeForm) {
    if (Json.begins(outline)) {
      return JSON;
    }
    return mayBeForm && FIRST_FIELD.matcher(outline).lookingAt() ? FORM : null;
  }

  static Format ofBody(String outline, String contentType) {
    Format declared = ofContentType(contentType);
    if (Json.begins(outline)) {
      return JSON;
    }
    return declared == JSON && !MAY_BE_JSON.matcher(outline.strip()).matches() ? TEXT : declared;
  }

  String write(List<Piece> pieces) {
    return switch (this) {
      case JSON -> Json.write(Text.of(pieces));
      case XML -> Xml.write(Text.of(pieces));
      case TEXT -> Text.of(pieces).readable();
      case FORM, PATH, QUERY, URI -> Url.write(this, pieces);
    };
  }
}

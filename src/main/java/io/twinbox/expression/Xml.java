package io.twinbox.expression;

import com.google.common.xml.XmlEscapers;
import io.twinbox.expression.Format.Place;
import io.twinbox.expression.Piece.Value;
import java.nio.charset.Charset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes the values in an XML template, which begins with a tag that is not one of HTML, and
 * closes an element.
 */
public final class Xml {
  /** The placeholder for trusted XML when a template's structure is analysed. */
  static final String ANY = "<_/>";

  /** Matches an XML declaration up to the end of its encoding, which is group 1. */
  public static final Pattern DECLARATION =
      Pattern.compile("\\A<\\?xml\\s[^>]*?encoding\\s*=\\s*[\"']([\\w.-]+)");

  private static final String TAG =
      "<(\\?xml|!--|!\\[CDATA\\[|!DOCTYPE|_/>|/?\\p{L}[\\p{L}\\w:.-]*(\\s|/?>))";
  private static final Pattern START = Pattern.compile("[\\s_]*" + TAG);
  private static final Pattern END = Pattern.compile("</|/>|]]>");
  private static final Pattern MARKUP = Pattern.compile(TAG + "|&#?\\w+;");
  private static final Pattern CLOSED = Pattern.compile("(?s)<!\\[CDATA\\[.*?]]>|<!--.*?-->");

  /** Matches an unfinished tag at the end of a text. Group 1 is an unclosed attribute value. */
  private static final Pattern OPEN_TAG =
      Pattern.compile("<(?!!--)(?:[^<>\"']++|\"[^\"]*+\"|'[^']*+')*+(\"[^\"]*+|'[^']*+)?\\z");

  private static final Pattern FORBIDDEN =
      Pattern.compile("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\p{Cs}\\uFFFE\\uFFFF]");

  /** Matches where a value could end a CDATA section, also together with the text around it. */
  private static final Pattern ENDS_CDATA = Pattern.compile("^(?=]?>)|(?<=]])(?=>)|(?<=])\\z");

  private enum Position {
    TEXT,
    CDATA,
    TAG,
    ATTRIBUTE
  }

  private Xml() {}

  public static boolean is(String outline) {
    boolean hasCdata = outline.contains("<![CDATA[") && !outline.matches("(?is).*<html\\b.*");
    return START.matcher(outline).lookingAt()
        && END.matcher(outline).find()
        && (hasCdata || !Html.is(outline));
  }

  /** Shortens a complete fragment, which a loop would otherwise parse again for each new value. */
  static String shorten(String outline) {
    return position(outline) == Position.TEXT ? ANY : outline;
  }

  /** Returns the charset that a document declares, or null. */
  public static Charset charsetOf(String document) {
    Matcher declaration = DECLARATION.matcher(document);
    return declaration.lookingAt() ? Charset.forName(declaration.group(1)) : null;
  }

  private static Position position(String before) {
    String open = CLOSED.matcher(before).replaceAll("");
    Matcher tag = OPEN_TAG.matcher(open);
    if (open.contains("<![CDATA[")) {
      return Position.CDATA;
    }
    return !tag.find() ? Position.TEXT : tag.group(1) == null ? Position.TAG : Position.ATTRIBUTE;
  }

  /** Returns whether a nested template is markup, rather than the text of a value. */
  static boolean continues(Piece template, Place place) {
    Position position = position(place.before());
    return position == Position.TAG
        || (position == Position.TEXT && MARKUP.matcher(template.outline()).find());
  }

  static String escape(Piece piece, Place place) {
    String value = piece.readable();
    Position position = position(place.before());
    if (FORBIDDEN.matcher(value).find()
        || (position == Position.TAG && !value.matches("[\\p{L}\\w:.-]*"))) {
      throw new IllegalArgumentException(
          "In an XML template, %s has a character that XML does not allow there"
              .formatted(piece instanceof Value v ? v.source().source() : "a value"));
    }
    // A parser would read a carriage return as a line feed.
    return switch (position) {
      case TAG, ATTRIBUTE -> XmlEscapers.xmlAttributeEscaper().escape(value);
      case TEXT -> XmlEscapers.xmlContentEscaper().escape(value).replace("\r", "&#13;");
      case CDATA ->
          ENDS_CDATA.matcher(value).replaceAll("]]><![CDATA[").replace("\r", "]]>&#13;<![CDATA[");
    };
  }
}

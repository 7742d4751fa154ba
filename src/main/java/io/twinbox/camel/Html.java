package io.twinbox.camel;

import com.google.common.html.HtmlEscapers;
import com.google.common.net.PercentEscaper;
import io.twinbox.camel.Piece.Kind;
import io.twinbox.camel.Piece.Own;
import io.twinbox.camel.Piece.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the values in an HTML template text. A text is HTML if its first tag is one of HTML's. */
public final class Html {

  private static final Pattern ANY_TAG =
      Pattern.compile("</?[a-zA-Z][\\w:.-]*[\\s/>]|(?i)<!doctype");
  private static final Pattern HTML_TAG =
      Pattern.compile(
          "(?i)<(!doctype\\s+html|/?(a|b|blockquote|body|br|center|code|div|dl|em|font|footer|h[1-6r]|head"
              + "|header|html|i|img|li|main|meta|ol|p|pre|section|small|span|strong|style|table|tbody"
              + "|td|tfoot|th|thead|tr|u|ul"
              + "|article|aside|button|caption|dd|dt|figure|nav|sub|sup))[\\s/>]");

  /** A tag that has not ended. The group is the value of an attribute whose quote is open. */
  private static final Pattern OPEN_TAG =
      Pattern.compile("(?s)<[a-zA-Z_](?:[^>\"']++|\"[^\"]*+\"|'[^']*+')*+([\"'].*)?\\z");

  /** The group is the beginning of the URL. */
  private static final Pattern OPEN_URL =
      Pattern.compile(
          "(?i)\\s(?:href|src|action|background)\\s*=\\s*(\"[^\"]*|'[^']*|[^\\s\"']*)\\z");

  /** A URL that runs no script: it has one of these schemes, or none. */
  private static final Pattern HARMLESS_URL =
      Pattern.compile(
          "(?is)(https?:|mailto:|tel:|cid:|data:image/(png|gif|jpeg)|[^:]*[/?#]).*|[^:]*");

  private static final Pattern APP_SCHEME =
      Pattern.compile("(?i)(?!javascript:|vbscript:|data:)[a-z][a-z\\d+.-]*:");

  private static final Pattern STARTS_WITH_TEXT = Pattern.compile("[^\"=<]*<");

  private static final PercentEscaper URL_PART = new PercentEscaper("-._~@", false);

  private Html() {}

  public static boolean is(String text) {
    Matcher first = ANY_TAG.matcher(text);
    return first.find() && HTML_TAG.matcher(text).region(first.start(), text.length()).lookingAt();
  }

  /** Whether the pieces are HTML, and no quote or field's name comes before the first tag. */
  static boolean isWhole(List<Piece> pieces) {
    String outline = withEmbeddedTags(pieces);
    return is(outline) && STARTS_WITH_TEXT.matcher(outline).lookingAt();
  }

  /** Returns the pieces with each value escaped for its place. Outside HTML, none is escaped. */
  static List<Piece> escape(List<Piece> pieces) {
    String outline = Text.outline(pieces);
    boolean hasOwnTags = is(outline);
    boolean isHtml = hasOwnTags || isWhole(pieces);
    List<Piece> escaped = new ArrayList<>();
    int offset = 0;
    for (Piece piece : pieces) {
      if (piece instanceof Own) {
        escaped.add(piece);
        offset += piece.raw().length();
      } else {
        String value =
            isHtml ? escape(piece, outline.substring(0, offset), hasOwnTags) : piece.readable();
        escaped.add(new Value(value, Kind.PLAIN));
        offset++;
      }
    }
    return escaped;
  }

  private static String escape(Piece piece, String before, boolean hasOwnTags) {
    Matcher tag = OPEN_TAG.matcher(before);
    if (!tag.find()) {
      return isHtml(piece, hasOwnTags) ? piece.readable() : text(piece.readable());
    }
    Matcher url = OPEN_URL.matcher(tag.group());
    String value;
    if (!url.find()) {
      value = piece.readable();
    } else if (url.group(1).matches("[\"']?\\s*")) {
      value = link(piece);
    } else {
      value = Value.is(piece, Kind.URL_ENCODED) ? piece.raw() : URL_PART.escape(piece.readable());
    }
    return tag.group(1) == null ? text(value).replaceAll("\\s", "&#32;") : text(value);
  }

  /** A value is a whole link. Only the route can choose the scheme of an app, such as upi. */
  private static String link(Piece piece) {
    String link = piece.raw();
    String trusted = Value.is(piece, Kind.HTML) ? link : "";
    if (piece instanceof Text text) {
      link = Url.write(Format.URI, List.of(text));
      trusted = text.fullOutline();
    }
    return HARMLESS_URL.matcher(link).matches() || APP_SCHEME.matcher(trusted).lookingAt()
        ? link
        : URL_PART.escape(link);
  }

  /** A template without tags is HTML if it joins others that are. */
  private static String withEmbeddedTags(List<Piece> pieces) {
    String outline = Text.outline(pieces);
    return ANY_TAG.matcher(outline).find()
        ? outline
        : Text.outline(pieces.stream().map(p -> isHtml(p, false) ? new Own("<br>") : p).toList());
  }

  /** Between the tags of a template, a constant is text like any value. */
  private static boolean isHtml(Piece piece, boolean hasOwnTags) {
    if (piece instanceof Text text) {
      return hasOwnTags
          ? text.isEscaped() && !Json.begins(text.fullOutline())
          : text.isConstant() && isWhole(text.pieces());
    }
    return Value.is(piece, Kind.HTML);
  }

  private static String text(String value) {
    return HtmlEscapers.htmlEscaper().escape(value);
  }
}

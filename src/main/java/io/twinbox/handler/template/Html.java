package io.twinbox.handler.template;

import com.google.common.html.HtmlEscapers;
import com.google.common.net.PercentEscaper;
import io.twinbox.handler.template.Format.Place;
import io.twinbox.handler.template.Piece.Draft;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the values in an HTML template text. A text is HTML if its first tag is one of HTML's. */
public final class Html {

  /** Stands for any HTML in an outline. */
  static final String ANY = "<br>";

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
  private static final Pattern SAFE_URL =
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

  /** With a quote or a field's name before its first tag, it may be a part of JSON or a form. */
  static boolean isWhole(String outline) {
    return is(outline) && STARTS_WITH_TEXT.matcher(outline).lookingAt();
  }

  static boolean continues(Piece template, Place place) {
    boolean isHtml = !(template instanceof Draft draft) || draft.isHtml();
    return isHtml && !OPEN_TAG.matcher(place.before()).find();
  }

  static String escape(Piece piece, Place place) {
    Matcher tag = OPEN_TAG.matcher(place.before());
    if (!tag.find()) {
      return text(piece.readable());
    }
    String value = piece.readable();
    Matcher url = OPEN_URL.matcher(tag.group());
    if (url.find()) {
      value = url.group(1).matches("[\"']?\\s*") ? link(piece) : URL_PART.escape(value);
    }
    return tag.group(1) == null ? text(value).replaceAll("\\s", "&#32;") : text(value);
  }

  /**
   * A value at the start is a whole link. Only the route can choose an app's scheme, such as upi.
   */
  private static String link(Piece piece) {
    String link = piece instanceof Draft ? Format.URI.write(List.of(piece)).text() : piece.text();
    String trusted = piece.placeholder().equals(ANY) ? link : piece.outline();
    return SAFE_URL.matcher(link).matches() || APP_SCHEME.matcher(trusted).lookingAt()
        ? link
        : URL_PART.escape(link);
  }

  private static String text(String value) {
    return HtmlEscapers.htmlEscaper().escape(value);
  }
}

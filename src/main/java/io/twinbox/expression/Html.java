package io.twinbox.expression;

import com.google.common.html.HtmlEscapers;
import com.google.common.net.PercentEscaper;
import io.twinbox.expression.Format.Place;
import io.twinbox.expression.Piece.Draft;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes the values in an HTML template, which is any template whose first tag is an HTML tag. */
public final class Html {

  /** The placeholder for a nested HTML fragment when a template's structure is analysed. */
  static final String ANY = "<br>";

  private static final Pattern ANY_TAG =
      Pattern.compile("</?[a-zA-Z][\\w:.-]*[\\s/>]|(?i)<!doctype");
  private static final Pattern HTML_TAG =
      Pattern.compile(
          "(?i)<(!doctype\\s+html|/?(a|b|blockquote|body|br|center|code|div|dl|em|font|footer|h[1-6r]|head"
              + "|header|html|i|img|li|main|meta|ol|p|pre|section|small|span|strong|style|table|tbody"
              + "|td|tfoot|th|thead|tr|u|ul"
              + "|article|aside|button|caption|dd|dt|figure|nav|sub|sup))[\\s/>]");

  /** Matches an unfinished tag at the end of a text. Group 1 is an unclosed attribute value. */
  private static final Pattern OPEN_TAG =
      Pattern.compile("(?s)<[a-zA-Z_](?:[^>\"']++|\"[^\"]*+\"|'[^']*+')*+([\"'].*)?\\z");

  /** Matches an unfinished URL attribute, such as href. Group 1 is the URL so far. */
  private static final Pattern OPEN_URL =
      Pattern.compile(
          "(?i)\\s(?:href|src|action|background)\\s*=\\s*(\"[^\"]*|'[^']*|[^\\s\"']*)\\z");

  /** Matches a URL that cannot run a script, because its scheme is harmless or absent. */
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

  /** Returns whether the text is standalone HTML, rather than HTML inside JSON or a form field. */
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
   * Disables a link with an unsafe scheme by percent-encoding it. Schemes that open an app, such as
   * {@code upi:}, count as safe only if the route's author wrote them.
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

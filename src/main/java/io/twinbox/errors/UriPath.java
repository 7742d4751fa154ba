package io.twinbox.errors;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes a folder's path for use in an endpoint URI, where characters such as % and ? are special.
 * Percent-encoding would not work, because Camel decodes some URIs several times.
 */
public final class UriPath {

  private static final Pattern SPECIAL = Pattern.compile("[%?&#\\]}]");
  private static final Pattern ESCAPED = Pattern.compile("~x(\\p{XDigit}{2})~");

  private UriPath() {}

  public static String escape(String path) {
    return SPECIAL.matcher(path).replaceAll(c -> "~x%X~".formatted((int) c.group().charAt(0)));
  }

  public static String unescape(String text) {
    return ESCAPED
        .matcher(text)
        .replaceAll(
            c -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(c.group(1), 16))));
  }
}

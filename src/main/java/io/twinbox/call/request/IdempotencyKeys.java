package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toCollection;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import io.twinbox.expression.Texts;
import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.Header;

/** Finds and encodes the idempotency keys in a request, whatever the service calls them. */
public final class IdempotencyKeys {

  public static final String HEADER = "Idempotency-Key";

  /** The option of an HTTP step whose keys may change, or be those of another request. */
  public static final String ALLOW_ANY = "allowAnyKey";

  /** Matches a key's field in JSON, a form, a query, XML or a `map`. One group has the value. */
  private static final Pattern FIELD =
      Pattern.compile(
          Texts.KEY_NAME
              + "(?:%5D|[\\]\"'])?(?:\\s*[:,=]\\s*\"([^\"]*)|=([^&]*)|(?:\\s[^<>]*)?>(?:<!\\[CDATA\\[)?([^<]*)|\\s*[:,]\\s*([^,)}]*))");

  /** A service that has such a header of its own ignores {@link #HEADER}. */
  private static final Pattern OWN_HEADER =
      Pattern.compile("(?i)(?!" + HEADER + "$).*idempoten.*key|PayPal-Request-Id");

  /** Matches the field of an OAuth2 token request in a form, a query, JSON or a `map`. */
  private static final Pattern GRANT_TYPE =
      Pattern.compile("(^|[?&({,\"])\\s*grant_type\"?\\s*[=:,]");

  /** Matches notes that a service stores, and in which it does not look for a key. */
  private static final Pattern METADATA = Pattern.compile("(?i)metadata\\W[^)}&]*");

  /** The characters that are safe in a header. The HTTP client turns the rest into ? or a space. */
  private static final CharMatcher SENDABLE =
      CharMatcher.inRange(' ', '~')
          .or(CharMatcher.inRange((char) 0xA0, (char) 0xFF))
          .or(CharMatcher.is('\t'));

  private static final Pattern BEYOND_LATIN_1 = Pattern.compile("[^\\x00-\\xFF]+");

  private IdempotencyKeys() {}

  private static boolean isKey(Header header, String eventKey) {
    String value = header.getValue();
    return Texts.KEY_NAME.matcher(header.getName()).find()
        || value.equals(eventKey)
        || value.startsWith(eventKey)
            && !Character.isLetterOrDigit(value.charAt(eventKey.length()));
  }

  /** Returns all keys that a request carries. */
  public static Set<String> in(List<Header> headers, String url, String body, String eventKey) {
    boolean hasOwn = headers.stream().anyMatch(it -> OWN_HEADER.matcher(it.getName()).matches());
    Stream<String> inHeaders =
        headers.stream()
            .filter(it -> isKey(it, eventKey) || it.getName().equalsIgnoreCase("webhook-id"))
            .filter(it -> !(hasOwn && it.getName().equalsIgnoreCase(HEADER)))
            .map(Header::getValue);
    return Stream.of(inHeaders, inFields(url, ""), inFields(body, ""))
        .flatMap(keys -> keys)
        .collect(toCollection(TreeSet::new));
  }

  /** Returns the keys in the fields whose names begin with the prefix, in any case. */
  public static Stream<String> inFields(String text, String prefix) {
    return FIELD
        .matcher(METADATA.matcher(text).replaceAll(""))
        .results()
        .filter(field -> field.group().toLowerCase(Locale.ROOT).startsWith(prefix))
        .flatMap(field -> IntStream.rangeClosed(1, field.groupCount()).mapToObj(field::group))
        .filter(value -> value != null && !value.isBlank());
  }

  static String removeFrom(String text) {
    return FIELD.matcher(text).replaceAll("");
  }

  public static boolean fetchesToken(String url, String body) {
    return GRANT_TYPE.matcher(url).find() || GRANT_TYPE.matcher(body).find();
  }

  /**
   * Encodes header values that the HTTP client would corrupt, or hashes them if they are
   * idempotency keys. All other keys must stay as earlier versions sent them, or a retry after an
   * upgrade could charge a customer twice.
   */
  static void encode(ClassicHttpRequest request, String eventKey) {
    for (Header header : request.getHeaders()) {
      String value = header.getValue();
      if (SENDABLE.matchesAllOf(value) && value.equals(value.trim())) {
        continue;
      }
      request.setHeader(
          header.getName(),
          isKey(header, eventKey)
              ? Hashing.sha256().hashString(value, UTF_8).toString().substring(0, 32)
              : BEYOND_LATIN_1.matcher(value).replaceAll(m -> URLEncoder.encode(m.group(), UTF_8)));
    }
  }
}

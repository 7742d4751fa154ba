package io.twinbox.handler.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import io.twinbox.handler.template.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;

/** Finds and encodes the idempotency keys in a request, whatever the service calls them. */
public final class IdempotencyKeys {

  public static final String HEADER = "Idempotency-Key";

  private static final Pattern FIELD =
      Pattern.compile(Texts.KEY_NAME + "(?:\"\\s*:\\s*\"?|=|>)[^\"&<]*");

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

  static List<String> identity(ClassicHttpRequest request, String eventKey) {
    List<String> identity = new ArrayList<>();
    identity.add(request.getAuthority() + request.getPath());
    for (Header header : request.getHeaders()) {
      if (isKey(header, eventKey)) {
        identity.add(header.getValue());
      }
    }
    HttpEntity body = request.getEntity();
    if (body != null && body.isRepeatable()) {
      try {
        String text = new String(EntityUtils.toByteArray(body), UTF_8);
        FIELD.matcher(text).results().forEach(field -> identity.add(field.group()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return identity;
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

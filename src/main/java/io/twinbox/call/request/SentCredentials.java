package io.twinbox.call.request;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.BaseEncoding;
import io.twinbox.config.SecretNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.Header;

/**
 * Hides a request's credentials in its response. A service may escape, wrap or shorten what it
 * quotes, so this compares only letters and digits, and hides any eight in a row that match.
 */
final class SentCredentials {

  private static final int RUN = 8;
  private static final int MIN_LENGTH = 4;
  private static final int MAX_RUNS = 50_000;

  /** Matches an escape sequence of a URL, JSON or HTML or else, as group 1, a letter or digit. */
  private static final Pattern UNIT =
      Pattern.compile(
          "%(?:25)?\\p{XDigit}{2}|\\\\(?:u\\p{XDigit}{4}|[\\\\nrt])|&(?:amp;)?#?\\w{2,6};|(\\p{Alnum})");

  /** Matches a field of JSON, XML, a form or a query. Group 1 is its name, and 2 its value. */
  private static final Pattern FIELD =
      Pattern.compile(
          "(?<![\\w%.-])([\\w%.-]++)(?=(?:\"\\s*:\\s*\"?|=\"?|(?: [^<>]{0,300})?>|\"\r\n\r\n)"
              + "((?<=\")(?:[^\"\\\\]|\\\\.){1,4096}+|(?<=>)[^<]{1,4096}|[^&\"\r\n]{1,4096}))");

  private static final Pattern ORDINARY_HEADER =
      Pattern.compile("(?i)(accept|content|trace).*|host|connection|user-agent|idempotency-key");

  /** Matches a part of a URL that could be a token, because it is neither short nor a word. */
  private static final Pattern OPAQUE =
      Pattern.compile("(?<![^/?&=])(?![a-z_.-]{1,19}(?![^/?&=]))[^/?&=]{8,}");

  /**
   * Matches a short word or name, such as refund, paymentMethods, invoice.paid or PAYMENT_FAILED.
   */
  private static final Pattern PLAIN_WORD =
      Pattern.compile(
          "(?=.{1,19}$)(?!.*(?:[a-z&&[^aeiouy]]{5}|[A-Z&&[^AEIOUY]]{5}))"
              + "(?:[A-Z]?[a-z]{2,14}(?:(?:[_.-][A-Z]?|[A-Z])[a-z]{2,14})*|[A-Z]{2,14}(?:_[A-Z]{2,14})*)");

  private final Set<String> runs = new HashSet<>();
  private final boolean asksForToken;

  SentCredentials(ClassicHttpRequest request, List<String> secretSettings) throws IOException {
    secretSettings.forEach(this::add);
    for (Header header : request.getHeaders()) {
      if (header.getValue() != null && mayBeCredential(header)) {
        String value = header.getValue().replaceFirst("(?i)^(Basic|Bearer|Token) +", "");
        add(value);
        if (header.getValue().matches("(?i)Basic .*") && BaseEncoding.base64().canDecode(value)) {
          List.of(new String(BaseEncoding.base64().decode(value), UTF_8).split(":", 2))
              .forEach(this::add);
        }
      }
    }
    OPAQUE
        .matcher(request.getPath())
        .results()
        .map(MatchResult::group)
        .filter(part ->
            part.equals(part.toUpperCase(Locale.ROOT)) || !PLAIN_WORD.matcher(part).matches())
        .forEach(this::add);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    if (request.getEntity() != null) {
      request.getEntity().writeTo(body);
    }
    String fields = request.getPath() + "\n" + body.toString(UTF_8);
    FIELD
        .matcher(fields)
        .results()
        .filter(it -> SecretNames.isHidden(it.group(1)))
        .forEach(field -> add(field.group(2)));
    asksForToken =
        fields.contains("grant_type") || request.getPath().matches("(?i)[^?]*token/?(\\?.*)?");
  }

  private static boolean mayBeCredential(Header header) {
    return header.isSensitive()
        || !ORDINARY_HEADER.matcher(header.getName()).matches()
            && (SecretNames.isHidden(header.getName())
                || !PLAIN_WORD.matcher(header.getValue()).matches());
  }

  boolean asksForToken() {
    return asksForToken;
  }

  private void add(String credential) {
    if (credential.length() >= MIN_LENGTH) {
      addForm(credential);
      // A part of the credential may only look like an escape sequence.
      addForm(credential.replaceAll("\\W", ""));
      addForm(BaseEncoding.base16().encode(credential.getBytes(UTF_8)));
      // Base64 depends on the position within the encoded text.
      for (int start = 0; start < 3; start++) {
        addForm(BaseEncoding.base64().encode(credential.substring(start).getBytes(UTF_8)));
      }
    }
  }

  private void addForm(String form) {
    checkState(runs.size() < MAX_RUNS, "The request has too many credentials");
    String letters = join(letters(form));
    int length = Math.min(RUN, letters.length());
    for (int i = 0; i + length <= letters.length(); i++) {
      runs.add(letters.substring(i, i + length));
    }
  }

  /**
   * Returns the first {@code limit} characters of a text, with its credentials hidden. It also
   * searches beyond the limit, so that a credential is recognised even if the limit cuts it in two.
   */
  String hideIn(String text, int limit) {
    List<MatchResult> places = letters(text.substring(0, Math.min(text.length(), 2 * limit)));
    String letters = join(places);
    BitSet hidden = new BitSet();
    for (int i = 0; i < letters.length(); i++) {
      for (int end = i + MIN_LENGTH; end <= Math.min(i + RUN, letters.length()); end++) {
        if (runs.contains(letters.substring(i, end))) {
          hidden.set(places.get(i).start(), places.get(end - 1).end());
        }
      }
    }
    StringBuilder shown = new StringBuilder();
    for (int i = 0;
        i < Math.min(text.length(), limit);
        i = Math.max(i + 1, hidden.nextClearBit(i))) {
      shown.append(hidden.get(i) ? "(hidden)" : text.substring(i, i + 1));
    }
    return shown + (text.length() > limit ? " (truncated)" : "");
  }

  private static List<MatchResult> letters(String text) {
    return UNIT.matcher(text).results().filter(unit -> unit.group(1) != null).toList();
  }

  private static String join(List<MatchResult> letters) {
    return letters.stream()
        .map(MatchResult::group)
        .collect(Collectors.joining())
        .toLowerCase(Locale.ROOT);
  }
}

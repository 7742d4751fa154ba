package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;

/** The idempotency keys that the POST and PATCH requests of one attempt of a call have carried. */
final class SentKeys {
  private static final String SHARED =
      "This request has the same idempotency key as an earlier one, which has succeeded. The service"
          + " might skip it, so it was not sent. Give each request its own Idempotency-Key, in a"
          + " `split` as ${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}";

  /** The keys of one request, and the host or URL at which no other request may have them all. */
  record Use(String scope, Set<String> keys) {}

  private final Set<Use> used = new HashSet<>();
  private final String eventKey;
  private final boolean atMostOnce;
  private final Lookups lookups;

  SentKeys(String eventKey, boolean atMostOnce, Lookups lookups) {
    this.eventKey = eventKey;
    this.atMostOnce = atMostOnce;
    this.lookups = lookups;
  }

  /** Throws if another request had these keys, or this request had others in an earlier attempt. */
  Use check(ClassicHttpRequest request) throws IOException {
    HttpEntity entity = request.getEntity();
    String body = entity == null ? "" : new String(EntityUtils.toByteArray(entity), UTF_8);
    String url = request.getAuthority() + request.getPath();
    boolean needsKey = !atMostOnce && !IdempotencyKeys.fetchesToken(url, body);
    Set<String> keys = IdempotencyKeys.in(List.of(request.getHeaders()), url, body, eventKey);
    Use use = new Use(needsKey ? request.getAuthority().toString() : url, keys);
    if (used.contains(use)) {
      throw new IllegalStateException(SHARED);
    }
    if (needsKey && !keys.stream().allMatch(this::isPlain)) {
      lookups.requireSameKeys(
          IdempotencyKeys.removeFrom(url), IdempotencyKeys.removeFrom(body), keys.toString());
    }
    return use;
  }

  /** Such a key is the same in each attempt, so the usual call need not store it. */
  private boolean isPlain(String key) {
    return key.startsWith(eventKey) && key.substring(eventKey.length()).matches("[a-z/:._-]*");
  }

  /** Records that the service may have acted on a request. */
  void add(Use use) {
    used.add(use);
  }
}

package io.twinbox.call;

import io.twinbox.call.request.CallException;
import io.twinbox.errors.RetryException.Retry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.hc.core5.http.HttpStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The circuit breaker and adaptive rate limit of one host. {@link CallThrottle} synchronises
 * access.
 *
 * <p>If several messages fail and none succeeds, the host counts as unavailable, and gets one probe
 * per second. A message that fails while others succeed backs off alone, and does not slow the
 * host.
 */
final class HostThrottle {
  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");
  private static final int OUTAGE_THRESHOLD = 5;
  private static final int PAUSE_THRESHOLD = 3;
  private static final Duration BETWEEN_PROBES = Duration.ofSeconds(1);

  private final AdaptiveRateLimit limit = new AdaptiveRateLimit();

  /** The keys of messages whose calls have failed since the last successful call to the host. */
  private final Set<String> failing = new HashSet<>();

  /**
   * The retry times that the host has requested with Retry-After since its last success. The map's
   * key is the message's ordering key, or its message key if it has none.
   */
  private final Map<String, Instant> askedToWait = new HashMap<>();

  private Instant lastSuccess = Instant.MIN;
  private Instant nextProbe = Instant.MIN;
  private Instant pausedUntil = Instant.MIN;

  boolean isUnavailable() {
    return failing.size() >= OUTAGE_THRESHOLD;
  }

  Instant nextCall(Instant now) {
    return Collections.max(List.of(limit.nextCall(now), isUnavailable() ? nextProbe : now, now));
  }

  void reserve(Instant now) {
    limit.reserve(now);
    nextProbe = isUnavailable() ? now.plus(BETWEEN_PROBES) : now;
  }

  void cancelReservation(Instant now) {
    limit.cancelReservation(now);
    nextProbe = Instant.MIN;
  }

  void began(Instant now) {
    limit.began(now);
  }

  void responded(Instant now) {
    lastSuccess = now;
    failing.clear();
    askedToWait.clear();
    limit.accepted();
  }

  /** Returns whether a call to this host has succeeded since the given message last failed. */
  boolean failsAlone(MessageInfo message) {
    return message.failedAt() != null && !lastSuccess.isBefore(message.failedAt());
  }

  /** Records a failure for which the host may be to blame. */
  void slowDown(MessageInfo message, CallException failure, Instant began, Instant now) {
    if (failure.isRateLimit()) {
      limit.exceeded(began, now);
    } else if (!isUnavailable()) {
      failing.add(message.key());
    }
  }

  /**
   * Records a response's Retry-After header. All calls to the host are paused only if several
   * unrelated messages get this header, because a single one may concern just one customer.
   */
  void noteRetryAfter(String host, MessageInfo message, CallException failure, Instant now) {
    if (!failure.isRateLimit() && failure.status() != HttpStatus.SC_SERVICE_UNAVAILABLE) {
      return;
    }
    askedToWait.put(
        message.orderingKey() == null ? message.key() : message.orderingKey(),
        now.plus(failure.retryAfter()));
    askedToWait.values().removeIf(end -> !end.isAfter(now));
    if (askedToWait.size() < PAUSE_THRESHOLD) {
      return;
    }
    // Pause only as long as several responses ask, as one long delay may concern just one customer.
    Instant end =
        askedToWait.values().stream().sorted().toList().get(askedToWait.size() - PAUSE_THRESHOLD);
    limit.pauseUntil(end);
    boolean isNew = now.isAfter(pausedUntil);
    pausedUntil = Collections.max(List.of(pausedUntil, end));
    if (isNew) {
      log.warn(
          "All calls to {} are paused until {}, because it has responded to several unrelated messages with status {} and Retry-After.",
          host,
          end.truncatedTo(ChronoUnit.SECONDS),
          failure.status());
    }
  }

  String describePause(Instant now) {
    return now.isAfter(pausedUntil)
        ? ""
        : ". All calls to this host are paused until "
            + pausedUntil.truncatedTo(ChronoUnit.SECONDS);
  }

  Retry retry(MessageInfo message, CallException failure) {
    if (!failure.isOutage() && !isUnavailable()) {
      return Retry.COUNTED;
    }
    if (failsAlone(message)) {
      return Retry.BACKOFF;
    }
    return isUnavailable() || failure.isRateLimit() ? Retry.SOON : Retry.SHORT_BACKOFF;
  }
}

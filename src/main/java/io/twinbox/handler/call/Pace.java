package io.twinbox.handler.call;

import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.handler.request.CallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when the next message may call the service. Until it is their turn, messages stay in
 * Pub/Sub.
 *
 * <p>If several messages fail and none succeeds, the service is unavailable: one message tries each
 * second. A message that fails while others succeed says nothing about the service, and backs off
 * on its own. Calls that are made at most once also have a {@link LossLimit}.
 */
public final class Pace {

  private static final int OUTAGE_THRESHOLD = 5;
  private static final Duration BETWEEN_PROBES = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);
  private static final int FORBIDDEN = 403;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVICE_UNAVAILABLE = 503;

  private final InstantSource clock;
  private final RateLimit limit = new RateLimit();
  private final LossLimit losses = new LossLimit();
  private final RequestSlots slots = new RequestSlots();
  private final boolean atMostOnce;

  /** The keys of messages that have failed since the last success. */
  private final Set<String> failing = new HashSet<>();

  /** The keys of messages that have had a 429. */
  private final Set<String> limitedBefore =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder().maximumSize(10_000).<String, Boolean>build().asMap());

  private Instant lastSuccess = Instant.MIN;
  private Instant nextProbe = Instant.MIN;
  private boolean storedAreNext;
  private boolean probesWithNewest;

  public Pace(InstantSource clock) {
    this(clock, false);
  }

  Pace(InstantSource clock, boolean atMostOnce) {
    this.clock = clock;
    this.atMostOnce = atMostOnce;
  }

  synchronized boolean isUnavailable() {
    return failing.size() >= OUTAGE_THRESHOLD;
  }

  /**
   * During an outage, every other probe is the newest message: the oldest ones may fail for reasons
   * of their own.
   */
  public synchronized boolean newestIsNext() {
    return isUnavailable() && probesWithNewest;
  }

  /** Returns how long a message has to wait. */
  public synchronized long nanosUntilTurn() {
    return nanosUntilTurn(clock.instant());
  }

  private long nanosUntilTurn(Instant now) {
    Instant turn = Collections.max(List.of(limit.nextTurn(now), slots.next(now)));
    if (isUnavailable() && nextProbe.isAfter(turn)) {
      turn = nextProbe;
    }
    if (atMostOnce && losses.nextTurn().isAfter(turn)) {
      turn = losses.nextTurn();
    }
    return turn.isAfter(now) ? Duration.between(now, turn).toNanos() : 0;
  }

  /** Whether a stored message goes next if a fresh one is also waiting. The two kinds alternate. */
  public synchronized boolean storedAreNext() {
    return storedAreNext;
  }

  /** Returns whether a message may begin now. */
  public synchronized boolean takeTurn(boolean stored) {
    Instant now = clock.instant();
    if (nanosUntilTurn(now) > 0) {
      return false;
    }
    slots.take(now);
    limit.takeTurn(now);
    losses.takeTurn(now);
    storedAreNext = !stored;
    nextProbe = isUnavailable() ? now.plus(BETWEEN_PROBES) : now;
    return true;
  }

  /** A message that makes no request has not used its turn. */
  public synchronized void passTurn(boolean stored) {
    passTurn(stored, false);
  }

  /** For a failure that says nothing about the service. A request before it has used its slot. */
  synchronized void passTurn(boolean stored, boolean hasRequested) {
    if (!hasRequested) {
      slots.giveBack(clock.instant());
    }
    storedAreNext = stored;
    limit.passTurn(clock.instant());
    losses.refund();
    nextProbe = Instant.MIN;
  }

  synchronized void share(double perSecond, int pods, int position) {
    slots.share(perSecond, pods, position);
  }

  /** A call that has begun goes ahead of the messages that wait for a turn. */
  void awaitFurtherRequest() {
    Duration wait;
    synchronized (this) {
      Instant now = clock.instant();
      wait = Duration.between(now, slots.take(now));
    }
    Uninterruptibles.sleepUninterruptibly(wait);
  }

  /** Records that a call begins, and returns the time. */
  synchronized Instant began() {
    Instant now = clock.instant();
    limit.began(now);
    return now;
  }

  synchronized void succeeded() {
    losses.succeeded();
    responded();
  }

  private void responded() {
    lastSuccess = clock.instant();
    failing.clear();
    limit.accepted();
  }

  /** Records a failed call, and returns when its message is tried again. */
  synchronized Retry failed(
      Event event, Instant began, CallException failure, boolean hasRequested) {
    if (atMostOnce && failure.isEffective()) {
      limit.pauseUntil(clock.instant().plus(retryAfter(failure)));
      return Retry.NEVER;
    }
    // A revoked API key gets 403, and so may a single forbidden payment.
    if (!failure.isOutage() && failure.status() != FORBIDDEN) {
      recordRejection(event, failure, hasRequested);
      return Retry.COUNTED;
    }
    boolean noSuccessSinceLastFailure =
        event.failedAt() == null || lastSuccess.isBefore(event.failedAt());
    slowDown(event, began, failure, noSuccessSinceLastFailure);
    return retry(failure, noSuccessSinceLastFailure, isUnavailable());
  }

  /** The message is to blame: the service has rejected it, or it has made no request. */
  private void recordRejection(Event event, CallException failure, boolean hasRequested) {
    if (failure.status() == 0) {
      passTurn(event.stored(), hasRequested);
    } else {
      responded();
      losses.refund();
    }
  }

  /** The service may be to blame, unless other messages succeed while this one keeps failing. */
  private void slowDown(
      Event event, Instant began, CallException failure, boolean noSuccessSinceLastFailure) {
    losses.refund();
    probesWithNewest ^= !event.stored();
    Instant now = clock.instant();
    // Stored messages can exceed the limit, too. So a message's first 429 always counts.
    if (failure.status() == TOO_MANY_REQUESTS
        && (limitedBefore.add(event.key()) || noSuccessSinceLastFailure)) {
      limit.exceeded(began, now, retryAfter(failure));
    } else if (noSuccessSinceLastFailure && !isUnavailable()) {
      failing.add(event.key());
    }
    if (noSuccessSinceLastFailure && failure.status() == SERVICE_UNAVAILABLE) {
      limit.pauseUntil(now.plus(retryAfter(failure)));
    }
  }

  private static Retry retry(
      CallException failure, boolean noSuccessSinceLastFailure, boolean isUnavailable) {
    if (!failure.isOutage() && !isUnavailable) {
      return Retry.COUNTED;
    }
    if (!noSuccessSinceLastFailure) {
      return Retry.BACKOFF;
    }
    return isUnavailable || failure.status() == TOO_MANY_REQUESTS
        ? Retry.SOON
        : Retry.SHORT_BACKOFF;
  }

  static Duration retryAfter(CallException failure) {
    return failure.retryAfter().compareTo(MAX_RETRY_AFTER) > 0
        ? MAX_RETRY_AFTER
        : failure.retryAfter();
  }
}

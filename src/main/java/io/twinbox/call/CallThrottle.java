package io.twinbox.call;

import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.twinbox.call.request.CallException;
import io.twinbox.call.request.RequestSequence;
import io.twinbox.call.request.ResponseMemory;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.hc.core5.http.HttpStatus;

/**
 * Limits calls to an external service by handing out {@link Permit}s. A message that waits for a
 * permit occupies no worker, and is not acknowledged.
 *
 * <p>Each host has a {@link HostThrottle}. If the message chooses the host, it is not known in
 * advance, so its limit is checked just before the request. A message over that limit is stored for
 * later. Hosts that the route names share one throttle, so that no call is postponed halfway.
 * At-most-once calls also have a {@link LossLimit}.
 */
public final class CallThrottle {
  private final InstantSource clock;
  private final LossLimit losses = new LossLimit();
  private final RequestSlots slots = new RequestSlots();
  private final HostThrottle onlyHost = new HostThrottle();
  private final Map<String, HostThrottle> hosts = boundedMap();
  private final boolean atMostOnce;

  /** The keys of messages that have hit a rate limit. */
  private final Set<String> limitedBefore = Collections.newSetFromMap(boundedMap());

  private boolean hasSeveralHosts;
  private boolean storedAreNext;
  private boolean probesWithNewest;

  public CallThrottle(InstantSource clock) {
    this(clock, false);
  }

  CallThrottle(InstantSource clock, boolean atMostOnce) {
    this.clock = clock;
    this.atMostOnce = atMostOnce;
  }

  private static <V> Map<String, V> boundedMap() {
    return CacheBuilder.newBuilder().maximumSize(10_000).<String, V>build().asMap();
  }

  synchronized void expectSeveralHosts(boolean several) {
    hasSeveralHosts = several;
  }

  synchronized void share(double perSecond, int pods, int position) {
    slots.share(perSecond, pods, position);
  }

  synchronized boolean isUnavailable() {
    return onlyHost.isUnavailable();
  }

  /**
   * Returns whether to send the newest message next during an outage. Retries alternate between the
   * newest and the oldest message, because the oldest may fail even after the host has recovered.
   */
  public synchronized boolean newestIsNext() {
    return isUnavailable() && probesWithNewest;
  }

  /** Whether it is a stored message's turn to make a call, rather than a new message's. */
  public synchronized boolean storedAreNext() {
    return storedAreNext;
  }

  public synchronized long nanosUntilPermit() {
    return nanosUntilPermit(clock.instant());
  }

  private long nanosUntilPermit(Instant now) {
    Instant next =
        Collections.max(
            List.of(onlyHost.nextCall(now), slots.next(now), atMostOnce ? losses.nextCall() : now));
    return Duration.between(now, next).toNanos();
  }

  /** Returns a permit, or null if no call may begin now. */
  public synchronized Permit tryAcquire(boolean stored) {
    Instant now = clock.instant();
    if (nanosUntilPermit(now) > 0) {
      return null;
    }
    slots.reserve(now);
    onlyHost.reserve(now);
    losses.reserve(now);
    storedAreNext = !stored;
    return new Permit(stored);
  }

  /**
   * The permission for one message to call the external service. If the consumer makes calls,
   * {@link #release} must be called on every permit, even an unused one.
   */
  public final class Permit implements RequestSequence.Throttle {
    private final boolean stored;
    private final ResponseMemory memory = new ResponseMemory();
    private HostThrottle host = onlyHost;
    private String hostName = "the service";
    private Instant began;
    private boolean hasUsedSlot;
    private boolean isSpent;

    Permit(boolean stored) {
      this.stored = stored;
    }

    void beginCall() {
      synchronized (CallThrottle.this) {
        began = clock.instant();
        host.began(began);
      }
    }

    /**
     * Waits until the rate limit allows the call's next HTTP request. The first request need not
     * wait, because it was already counted when the call was allowed to start.
     */
    @Override
    public void awaitSlot() {
      Duration wait;
      synchronized (CallThrottle.this) {
        Instant now = clock.instant();
        wait = Duration.between(now, hasUsedSlot ? slots.reserve(now) : now);
        hasUsedSlot = true;
      }
      Uninterruptibles.sleepUninterruptibly(wait);
    }

    @Override
    public void admit(String name, boolean mayPostpone) {
      synchronized (CallThrottle.this) {
        if (hasSeveralHosts && !name.equals(hostName)) {
          Instant now = clock.instant();
          // Record the previous request's host as available. If it were down, the route would not
          // have reached this request.
          host.responded(now);
          host = hosts.computeIfAbsent(name, unknown -> new HostThrottle());
          Duration wait = Duration.between(now, host.nextCall(now));
          if (mayPostpone && !wait.isZero()) {
            hasUsedSlot = false;
            throw new RetryException(
                Retry.BACKOFF,
                wait,
                "The request was postponed, because %s is unavailable or limits its requests%s"
                    .formatted(name, describePause()));
          }
          host.reserve(now);
          beginCall();
        }
        hostName = name;
      }
    }

    @Override
    public void reserveHeap(long bytes) {
      memory.reserve(bytes);
    }

    String describePause() {
      synchronized (CallThrottle.this) {
        return host.describePause(clock.instant());
      }
    }

    void succeeded() {
      synchronized (CallThrottle.this) {
        isSpent = true;
        losses.succeeded();
        host.responded(clock.instant());
      }
    }

    /** Records a failed call, and returns the retry policy for its message. */
    Retry failed(MessageInfo message, CallException failure) {
      boolean isLost = atMostOnce && failure.mayHaveBeenMade();
      if (!isLost && !failure.isOutage() && failure.status() == 0) {
        // The route itself has failed, so count the failure against the message, not the host.
        return Retry.COUNTED;
      }
      synchronized (CallThrottle.this) {
        Instant now = clock.instant();
        isSpent = true;
        if (isLost) {
          host.noteRetryAfter(hostName, message, failure, now);
          return Retry.NEVER;
        }
        losses.refund();
        // HTTP 403 is ambiguous. It can affect every call (a revoked API key) or just this message
        // (a forbidden payment). So treat it as a possible outage, which is handled below.
        if (!failure.isOutage() && failure.status() != HttpStatus.SC_FORBIDDEN) {
          host.responded(now);
          return Retry.COUNTED;
        }
        probesWithNewest ^= !stored;
        // One failing message should not slow down all calls to the host. Its first HTTP 429 is an
        // exception, because that may mean that the host's rate limit is exceeded.
        if ((failure.isRateLimit() && limitedBefore.add(message.key()))
            || !host.failsAlone(message)) {
          host.noteRetryAfter(hostName, message, failure, now);
          host.slowDown(message, failure, began, now);
        }
        return host.retry(message, failure);
      }
    }

    /**
     * Releases the memory of the call's responses. Also gives the permit back, so that another
     * message can make a call, unless this call's outcome has already been recorded.
     */
    public void release() {
      memory.release();
      synchronized (CallThrottle.this) {
        if (isSpent) {
          return;
        }
        isSpent = true;
        if (!hasUsedSlot) {
          slots.cancelReservation(clock.instant());
        }
        // Stored and new messages take turns to make calls. No outcome was recorded for this call,
        // so give the turn back.
        storedAreNext = stored;
        onlyHost.cancelReservation(clock.instant());
        losses.refund();
      }
    }
  }
}

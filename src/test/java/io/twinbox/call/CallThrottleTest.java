package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.call.CallThrottle.Permit;
import io.twinbox.call.request.CallException;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how fast a process may call an external service, with a fake clock. */
class CallThrottleTest {

  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private CallThrottle throttle = new CallThrottle(() -> now);

  private String host = "provider";
  private String orderingKey;

  private Permit call() {
    Permit permit = throttle.new Permit(false);
    permit.beginCall();
    permit.admit(host, true);
    return permit;
  }

  private Retry fails(String key, Instant failedAt, int status, int retryAfter) {
    now = now.plusNanos(1_000);
    boolean outage = status != 402 && (status != 403 || retryAfter > 0);
    return call()
        .failed(
            new MessageInfo(key, null, failedAt != null, failedAt, orderingKey),
            new CallException(outage, false, "", status, Duration.ofSeconds(retryAfter), false));
  }

  private void outcomeIsUnknown(boolean outage) {
    call()
        .failed(
            new MessageInfo("key " + now, null, false, null, null),
            new CallException(outage, true, "", outage ? 502 : 302, Duration.ZERO, false));
  }

  private void succeeds() {
    call().succeeded();
  }

  private int turns(int seconds, Runnable call) {
    int turns = 0;
    for (int millis = 0; millis < 1_000 * seconds; millis++) {
      now = now.plusMillis(1);
      if (throttle.tryAcquire(false) != null) {
        turns++;
        call.run();
      }
    }
    return turns;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 401, 403, 500, 503})
  void whileAllCallsFailOnlyAboutOneCallPerSecondIsAttempted(int status) {
    assertThat(turns(25, () -> fails("key " + now, null, status, 0))).isBetween(25, 31);
    assertThat(fails("stored", now, status, 0)).as("also after a restart").isEqualTo(Retry.SOON);

    succeeds();

    assertThat(turns(1, () -> {})).isEqualTo(1_000);
  }

  @Test
  void failingMessagesDoNotSlowDownOtherCallsThatSucceed() {
    Instant failedAt = now;
    now = now.plusSeconds(1);
    succeeds();

    assertThat(IntStream.range(0, 100).mapToObj(i -> fails("stuck " + i, failedAt, 500, 0)))
        .containsOnly(Retry.BACKOFF);
    assertThat(fails("busy", failedAt, 503, 60)).isEqualTo(Retry.BACKOFF);
    assertThat(fails("forbidden", failedAt, 403, 0)).isEqualTo(Retry.COUNTED);
    assertThat(turns(1, () -> {})).isEqualTo(1_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void atMostOnceCallsAreThrottledWhileTheirOutcomesKeepBeingUnknown(boolean outage) {
    throttle = new CallThrottle(() -> now, true);
    int calls = 0;
    for (int tick = 0; tick < 4 * 3_600; tick++, now = now.plusMillis(250)) {
      // Simulate a poll for stored messages that finds none, and returns its rate-limit permit.
      Optional.ofNullable(throttle.tryAcquire(true)).ifPresent(Permit::release);
      for (; calls < 1_000 && throttle.tryAcquire(false) != null; calls++) {
        outcomeIsUnknown(outage);
      }
    }
    assertThat(calls).isEqualTo(26);

    now = now.plusSeconds(240);
    assertThat(turns(1, this::succeeds)).isEqualTo(1_000);
  }

  @Test
  void atMostOnceCallsSlowDownWhileTheyHangOrMostOfThemFail() {
    throttle = new CallThrottle(() -> now, true);
    assertThat(turns(20, () -> {})).isEqualTo(9);

    Random random = new Random(1);
    Runnable call =
        () -> {
          if (random.nextInt(10) == 0) {
            succeeds();
          } else {
            outcomeIsUnknown(true);
          }
        };
    assertThat(turns(600, call)).isLessThan(100);
  }

  @Test
  void declinedRequestsDoNotSlowDownAtMostOnceCalls() {
    throttle = new CallThrottle(() -> now, true);

    assertThat(turns(1, () -> fails("declined " + now, null, 402, 0))).isEqualTo(1_000);
    assertThat(turns(25, () -> fails("key " + now, null, 0, 0))).isBetween(25, 31);
  }

  @Test
  void repeatedFailuresOfOneMessageDoNotMarkTheServiceAsUnavailable() {
    for (int i = 0; i < 100; i++) {
      assertThat(fails("stuck", now, 500, 0)).isEqualTo(Retry.SHORT_BACKOFF);
      assertThat(throttle.isUnavailable()).isFalse();
    }
  }

  @Test
  void refusedCallsUseUpAttemptsAndNeverMarkTheServiceAsUnavailable() {
    assertThat(IntStream.range(0, 100).mapToObj(i -> fails("declined " + i, null, 402, 0)))
        .containsOnly(Retry.COUNTED);
    assertThat(throttle.isUnavailable()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 429, 503})
  void allCallsToAHostPauseIfSeveralUnrelatedRequestsGetARetryAfterHeader(int status) {
    orderingKey = "one tenant";
    IntStream.range(0, 4).forEach(i -> fails("event " + i, null, status, 900));
    assertThat(turns(1, () -> {})).isEqualTo(1_000);

    orderingKey = null;
    fails("second", null, status, 60);
    fails("third", null, status, 60);

    assertThat(turns(59, () -> {})).isZero();
    assertThat(turns(3, () -> {})).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 25, 400})
  void theCallRateSettlesJustBelowTheServicesRateLimitAndRisesWhenTheLimitIsLifted(int limit) {
    Map<Long, Integer> requests = new HashMap<>();
    int[] accepted = {0};
    int all =
        turns(
            60,
            () -> {
              if (requests.merge(now.getEpochSecond(), 1, Integer::sum) > limit) {
                fails("key " + now, null, 429, 0);
              } else {
                succeeds();
                accepted[0]++;
              }
            });

    assertThat(accepted[0]).isGreaterThan(60 * limit * 2 / 3);
    assertThat(all - accepted[0]).as("429s").isLessThan(200);
    turns(15, () -> {});
    assertThat(turns(1, () -> {})).isEqualTo(1_000);
  }

  @Test
  void aFewAlwaysRateLimitedMessagesDoNotSlowDownCallsThatSucceed() {
    Instant quiet = now;
    IntStream.range(0, 60).forEach(i -> fails("limited " + i % 6, quiet, 429, 0));
    assertThat(turns(2, this::succeeds)).isBetween(1, 2);

    assertThat(IntStream.range(0, 60).mapToObj(i -> fails("limited " + i % 6, quiet, 429, 60)))
        .containsOnly(Retry.BACKOFF);
    assertThat(turns(10, this::succeeds)).isGreaterThan(100);
  }

  @Test
  void podsTogetherNeverExceedTheConfiguredRequestsPerSecond() {
    List<CallThrottle> pods =
        List.of(throttle, new CallThrottle(() -> now), new CallThrottle(() -> now));
    pods.forEach(pod -> pod.share(5, pods.size(), pods.indexOf(pod)));
    List<Instant> requests = new ArrayList<>();
    Random random = new Random(1);
    for (Instant end = now.plusSeconds(100);
        now.isBefore(end);
        now = now.plusMillis(random.nextInt(8))) {
      CallThrottle pod = pods.get(random.nextInt(pods.size()));
      Permit permit = pod.tryAcquire(false);
      if (permit != null) {
        requests.add(now);
        // Imitate a failed call, such as one whose route rejects an HTTP 200 response.
        permit.awaitSlot();
        permit.release();
      }
    }

    assertThat(requests).hasSizeGreaterThan(400);
    for (int i = 5; i < requests.size(); i++) {
      assertThat(requests.get(i)).isAfter(requests.get(i - 5).plusSeconds(1));
    }
  }

  @Test
  void messagesThatSendNoRequestDoNotCountTowardsTheRateLimit() {
    throttle.share(1, 1, 0);
    now = now.plusNanos(throttle.nanosUntilPermit());
    for (int i = 0; i < 1_000; i++) {
      Permit permit = throttle.tryAcquire(false);
      assertThat(permit).isNotNull();
      assertThat(throttle.tryAcquire(false)).isNull();
      now = now.plusMillis(5);
      permit.release();
    }
  }

  @Test
  void theRateAlsoAdaptsWhenRetriesOfStoredMessagesGet429() {
    Instant outage = now;
    now = now.plusSeconds(1);
    IntStream.range(0, 25).forEach(i -> succeeds());
    IntStream.range(0, 25).forEach(i -> fails("stored " + i, outage, 429, 0));

    assertThat(turns(1, this::succeeds)).isBetween(15, 25);
  }

  @ParameterizedTest
  @CsvSource({"503, 2", "503, 20", "429, 2", "429, 5"})
  void theRateRecoversAfterThrottlingDespiteOccasionalFailures(int status, int percent) {
    IntStream.range(0, 10).forEach(i -> fails("limited " + i, null, 429, 0));
    Random random = new Random(1);
    Runnable call =
        () -> {
          if (random.nextInt(100) < percent) {
            fails("key " + now, null, status, 0);
          } else {
            succeeds();
          }
        };
    turns(20, call);

    assertThat(turns(10, call)).isGreaterThan(6_000);
  }

  @ParameterizedTest
  @CsvSource({"429, 900", "503, 900", "429, 0", "500, 0", "0, 0"})
  void aHostThatFailsDelaysNoOtherHost(int status, int retryAfter) {
    throttle.expectSeveralHosts(true);

    assertThatThrownBy(() ->
            IntStream.range(0, 10).forEach(i -> fails("event " + i, null, status, retryAfter)))
        .hasMessageContaining("postponed", host)
        .isInstanceOfSatisfying(
            RetryException.class,
            e -> assertThat(e.minPause()).isGreaterThan(Duration.ofSeconds(retryAfter - 1)));
    host = "another";
    assertThat(turns(1, this::succeeds)).isEqualTo(1_000);

    host = "provider";
    now = now.plusSeconds(retryAfter + 20);
    assertThat(turns(1, this::succeeds)).isEqualTo(1_000);
  }
}

package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.when;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.CallThrottle;
import io.twinbox.consume.MessageScheduler.Assignment;
import io.twinbox.database.Pause;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the order in which waiting messages are handed to the workers. */
class MessageSchedulerTest {

  private final CallThrottle throttle = spy(new CallThrottle(InstantSource.system()));
  private boolean paused;
  private final Pause pause =
      mock(Pause.class, call -> call.getMethod().getReturnType() == boolean.class ? !paused : null);
  private final Semaphore oversized = new Semaphore(1);
  private MessageScheduler scheduler = new MessageScheduler(throttle, pause, 100, oversized, 0);

  private void add(String key, String orderingKey, long memory) {
    add(key, orderingKey, memory, null);
  }

  private void addStored(String key, String orderingKey) {
    add(key, orderingKey, 0, new Delivery.Row(1, null, false, false));
  }

  private void add(String key, String orderingKey, long memory, Delivery.Row row) {
    Delivery.Source source = mock(Delivery.Source.class);
    when(source.isOpen()).thenReturn(true);
    Delivery delivery =
        new Delivery(
            PubsubMessage.newBuilder().setOrderingKey(orderingKey).build(), key, row, source);
    delivery.needsMemory(memory);
    scheduler.add(delivery);
  }

  private Assignment next(String key) throws InterruptedException {
    Assignment assignment = scheduler.take(1).get(0);
    assertThat(assignment.messages()).extracting(delivery -> delivery.key).containsExactly(key);
    return assignment;
  }

  @Test
  void smallMessagesOvertakeLargeMessagesThatAreWaitingForMemory() throws InterruptedException {
    add("large", "", 60);
    add("larger than the limit", "C", 500);
    add("behind it", "C", 0);
    add("would fit", "", 10);
    add("small", "", 0);
    add("also small", "", 0);

    Assignment large = next("large");
    next("small");
    scheduler.release(large, true);
    Assignment larger = next("larger than the limit");
    next("also small");
    scheduler.release(larger, true);
    next("would fit");
    next("behind it");
  }

  @Test
  void onlyOneConsumerOfAProcessAtATimeMayExceedItsShareOfMemory() throws InterruptedException {
    MessageScheduler ofOtherConsumer = scheduler;
    add("first", "", 500);
    Assignment first = next("first");
    scheduler = new MessageScheduler(throttle, pause, 100, oversized, 0);
    add("second", "", 500);
    add("small", "", 0);

    next("small");
    ofOtherConsumer.release(first, true);
    next("second");
  }

  /**
   * New pods get work only if an existing pod finishes all its messages of some ordering key,
   * because only then can Pub/Sub reassign that key.
   */
  @Test
  void oneWorkerStaysWithAnOrderingKeyWhileAnotherSwitchesKeysAfterEachMessage()
      throws InterruptedException {
    scheduler = new MessageScheduler(throttle, pause, 100, oversized, 1);
    for (int i = 1; i <= 3; i++) {
      for (String orderingKey : List.of("A", "B", "C")) {
        add(orderingKey + i, orderingKey, 0);
      }
    }

    Assignment drained = next("A1");
    Assignment other = next("B1");
    scheduler.release(drained, true);
    drained = next("A2");
    scheduler.release(other, true);
    other = next("C1");
    scheduler.release(drained, true);
    scheduler.release(next("A3"), true);

    scheduler.release(other, true);
    scheduler.release(next("C2"), true);
    scheduler.release(next("C3"), true);
    next("B2");
  }

  /**
   * Claiming a stored message uses up one of its limited attempts. If a pause then kept the message
   * from being processed, that attempt would be wasted.
   */
  @Test
  void pausingAConsumerStillLetsItFinishMessagesAlreadyLoadedFromTheDatabase()
      throws InterruptedException {
    scheduler = new MessageScheduler(throttle, pause, 100, oversized, 1);
    add("first", "A", 0);
    add("second", "A", 0);
    Assignment first = next("first");
    addStored("stored", "B");
    paused = true;
    scheduler.release(first, true);

    next("stored");
    assertThat(scheduler.permitsForStored(1)).isEmpty();
    paused = false;
    next("second");
  }

  @Test
  void newMessagesAndRetriesOfStoredMessagesTakeTurns() throws InterruptedException {
    add("first", "", 0);
    add("second", "", 0);

    next("first");
    assertThat(scheduler.permitsForStored(1)).hasSize(1);
    assertThat(scheduler.permitsForStored(1)).isEmpty();
    next("second");
    assertThat(scheduler.permitsForStored(3)).hasSize(3);
  }

  @Test
  void aNewMessageWaitsForStoredMessagesWithItsOrderingKeyUnlessTheQueueIsTooLong()
      throws InterruptedException {
    addStored("first", "C");
    add("fresh", "C", 0);
    Assignment first = next("first");
    addStored("second", "C");
    add("other key", "D", 0);
    next("other key");
    scheduler.release(first, true);
    Assignment second = next("second");

    IntStream.range(0, 100).forEach(i -> add("later " + i, "C", 0));
    addStored("third", "C");
    scheduler.release(second, true);
    next("third");
    next("fresh");
  }

  @Test
  void postponingAMessageHoldsBackAllQueuedMessagesWithItsOrderingKey()
      throws InterruptedException {
    IntStream.range(0, 4).forEach(i -> add("event " + i, "C", 0));
    Assignment failed = next("event 0");
    failed.messages().get(0).postpone();
    scheduler.release(failed, true);
    add("later", "C", 0);

    Assignment behind = scheduler.take(1).get(0);
    assertThat(behind.messages()).hasSize(3).allMatch(Delivery::isHeldBack);
    scheduler.release(behind, true);
    assertThat(next("later").messages().get(0).isHeldBack()).isFalse();
  }

  /** Throttling can end early, because another thread may return an unused rate limit permit. */
  @Test
  @Timeout(180)
  void aThrottledMessageStartsEarlyIfTheThrottlingEndsSoonerThanExpected()
      throws InterruptedException {
    doReturn(Duration.ofHours(1).toNanos(), Duration.ofHours(1).toNanos(), 0L)
        .when(throttle)
        .nanosUntilPermit();
    add("fresh", "", 0);

    next("fresh");
  }

  @Test
  void theMemoryEstimateForAJsonPayloadDependsOnItsStructure() {
    assertThat(needed("[" + "{\"a\":1},".repeat(1_125_000) + "1]")).isBetween(200L, 300L);
    assertThat(needed("[\"" + "{,:".repeat(3_000_000) + "\"]")).isBetween(50L, 80L);
    assertThat(needed("{\"a\": 1}")).isZero();
  }

  private static long needed(String payload) {
    Delivery delivery =
        new Delivery(
            PubsubMessage.newBuilder().setData(ByteString.copyFromUtf8(payload)).build(),
            "key",
            null,
            null);
    new MessageMemory(null, Optional.empty(), new LastCrash(null)).estimate(delivery, 200);
    return delivery.memory() >> 20;
  }
}

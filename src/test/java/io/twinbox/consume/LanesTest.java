package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.when;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.consume.Lanes.Run;
import io.twinbox.database.Pause;
import io.twinbox.handler.call.Pace;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the order in which waiting messages are handed to the workers. */
class LanesTest {

  private final Pace pace = spy(new Pace(InstantSource.system()));
  private boolean paused;
  private final Pause pause =
      mock(Pause.class, call -> call.getMethod().getReturnType() == boolean.class ? !paused : null);
  private final Semaphore oversized = new Semaphore(1);
  private Lanes lanes = new Lanes(pace, pause, 100, oversized, 0);

  private void add(String key, String orderingKey, long memory) {
    add(key, orderingKey, memory, null);
  }

  private void addStored(String key, String orderingKey) {
    add(key, orderingKey, 0, new Delivery.Row(1, null, false));
  }

  private void add(String key, String orderingKey, long memory, Delivery.Row row) {
    Delivery.Source source = mock(Delivery.Source.class);
    when(source.isOpen()).thenReturn(true);
    Delivery delivery =
        new Delivery(
            PubsubMessage.newBuilder().setOrderingKey(orderingKey).build(), key, row, source);
    delivery.needsMemory(memory);
    lanes.add(delivery);
  }

  private Run next(String key) throws InterruptedException {
    Run run = lanes.take(1).get(0);
    assertThat(run.messages()).extracting(delivery -> delivery.key).containsExactly(key);
    return run;
  }

  @Test
  void largeMessagesWaitForMemoryInOrderWhileSmallMessagesOvertakeThem()
      throws InterruptedException {
    add("large", "", 60);
    add("larger than the limit", "C", 500);
    add("behind it", "C", 0);
    add("would fit", "", 10);
    add("small", "", 0);
    add("also small", "", 0);

    Run large = next("large");
    next("small");
    lanes.release(large, true);
    Run larger = next("larger than the limit");
    next("also small");
    lanes.release(larger, true);
    next("would fit");
    next("behind it");
  }

  @Test
  void onlyOneConsumerOfAProcessAtATimeMayExceedItsShareOfMemory() throws InterruptedException {
    Lanes ofOtherConsumer = lanes;
    add("first", "", 500);
    Run first = next("first");
    lanes = new Lanes(pace, pause, 100, oversized, 0);
    add("second", "", 500);
    add("small", "", 0);

    next("small");
    ofOtherConsumer.release(first, true);
    next("second");
  }

  /** Pods must drain some ordering keys, because Pub/Sub moves only drained keys to new pods. */
  @Test
  void someOrderingKeysAreDrainedFirstWhileTheRestAreServedRoundRobin()
      throws InterruptedException {
    lanes = new Lanes(pace, pause, 100, oversized, 1);
    for (int i = 1; i <= 3; i++) {
      for (String orderingKey : List.of("A", "B", "C")) {
        add(orderingKey + i, orderingKey, 0);
      }
    }

    Run drained = next("A1");
    Run other = next("B1");
    lanes.release(drained, true);
    drained = next("A2");
    lanes.release(other, true);
    other = next("C1");
    lanes.release(drained, true);
    lanes.release(next("A3"), true);

    lanes.release(other, true);
    lanes.release(next("C2"), true);
    lanes.release(next("C3"), true);
    next("B2");
  }

  /** Claiming a stored message counts as an attempt, which a pause must not waste. */
  @Test
  void aStoredMessageThatWasClaimedBeforeAPauseIsStillProcessed() throws InterruptedException {
    lanes = new Lanes(pace, pause, 100, oversized, 1);
    add("first", "A", 0);
    add("second", "A", 0);
    Run first = next("first");
    addStored("stored", "B");
    paused = true;
    lanes.release(first, true);

    next("stored");
    assertThat(lanes.permitsForStored(1)).isEmpty();
    paused = false;
    next("second");
  }

  @Test
  void newAndStoredMessagesGetPermitsAlternately() throws InterruptedException {
    add("first", "", 0);
    add("second", "", 0);

    next("first");
    assertThat(lanes.permitsForStored(1)).hasSize(1);
    assertThat(lanes.permitsForStored(1)).isEmpty();
    next("second");
    assertThat(lanes.permitsForStored(3)).hasSize(3);
  }

  @Test
  void newMessagesWaitForStoredMessagesOfTheirOrderingKeyUnlessTooManyAreWaiting()
      throws InterruptedException {
    addStored("first", "C");
    add("fresh", "C", 0);
    Run first = next("first");
    addStored("second", "C");
    add("other key", "D", 0);
    next("other key");
    lanes.release(first, true);
    Run second = next("second");

    IntStream.range(0, 100).forEach(i -> add("later " + i, "C", 0));
    addStored("third", "C");
    lanes.release(second, true);
    next("third");
    next("fresh");
  }

  @Test
  void messagesBehindAPostponedMessageOfTheirOrderingKeyAreHeldBackInOneBatch()
      throws InterruptedException {
    IntStream.range(0, 4).forEach(i -> add("event " + i, "C", 0));
    Run failed = next("event 0");
    failed.messages().get(0).postpone();
    lanes.release(failed, true);
    add("later", "C", 0);

    Run behind = lanes.take(1).get(0);
    assertThat(behind.messages()).hasSize(3).allMatch(Delivery::isHeldBack);
    lanes.release(behind, true);
    assertThat(next("later").messages().get(0).isHeldBack()).isFalse();
  }

  /** During an outage, the only permit to call is returned unused if no stored message is due. */
  @Test
  @Timeout(180)
  void aWaitingMessageStartsWhenAPermitIsAvailableEarlierThanExpected()
      throws InterruptedException {
    doReturn(Duration.ofHours(1).toNanos(), Duration.ofHours(1).toNanos(), 0L)
        .when(pace)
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
    return new MessageMemory(null, Optional.empty())
            .neededFor(ByteString.copyFromUtf8(payload), 200)
        >> 20;
  }
}

package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BacklogTest extends TwinboxTest {

  private static final int EVENTS = 20_000;

  @Test
  void eachEventIsAppliedOnceDespiteDuplicatesHandlerFailuresAndAKilledPod() {
    createTopicAndSubscription();
    jdbc.execute("ALTER TABLE effect ADD CHECK (what <> 'fails')");
    try (TwinboxProcess killed = pod("killed");
        TwinboxProcess survivor = pod("survivor")) {
      killed.ready();
      survivor.ready();
      pubSub.addBacklog(TOPIC_PATH, eventsWithCopies());

      eventually().until(() -> count("effect") > EVENTS / 3);
      killed.kill9();

      Patience.whileAProcessStarts().until(() -> backlog() == 0);
    }
    assertThat(effects()).hasSize(EVENTS).doesNotHaveDuplicates();
    assertThat(count("inbox_message WHERE state <> 'applied'")).isZero();
  }

  private TwinboxProcess pod(String name) {
    return configure(TwinboxProcess.classes(name), "consume")
        .with("TWINBOX_CONSUME_MAX_ATTEMPTS", "1")
        .start();
  }

  private static List<PubsubMessage> eventsWithCopies() {
    Random random = new Random(1);
    List<PubsubMessage> messages = new ArrayList<>();
    for (int i = 0; i < EVENTS; i++) {
      Map<String, String> key = Map.of("outbox_id", "id-" + i);
      if (i % 5 == 0) {
        int distance = random.nextInt(random.nextBoolean() ? 20 : 5_000);
        messages.add(
            Math.max(0, messages.size() - distance),
            message(i % 200 == 0 ? "fails" : "event " + i, key, ""));
      }
      messages.add(message("event " + i, key, ""));
    }
    return messages;
  }
}

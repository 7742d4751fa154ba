package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.twinbox.testing.TwinboxProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dispatchers that are killed at random, with a Pub/Sub and a database that fail. */
class DispatchUnderFireTest extends OutboxTestBase {

  @Test
  @Tag("slow")
  void everyEventIsPublishedInTheOrderOfItsKeyDespiteCrashes() {
    publishUnderFire(2, 2);
  }

  @Test
  @Tag("long")
  void theOrderOutlastsTenCrashesOfThreeDispatchers() {
    publishUnderFire(3, 10);
  }

  private void publishUnderFire(int dispatchers, int crashes) {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    List<TwinboxProcess> processes = new ArrayList<>();
    try {
      for (int i = 0; i < dispatchers; i++) {
        processes.add(dispatcher("under-fire"));
      }
      processes.forEach(TwinboxProcess::ready);
      for (int round = 1; round <= crashes; round++) {
        for (int i = 0; i < 10; i++) {
          jdbc.queryForList(
              "SELECT outbox_put('orders', 'x', ordering_key => CASE WHEN i % 2 = 0 THEN 'key ' ||"
                  + " i % 50 END) FROM generate_series(1, 60) AS i");
        }
        pubSub.faults().failPublish(2, Status.INVALID_ARGUMENT);
        pubSub.faults().failPublish(2, Status.UNAVAILABLE);
        pubSub.faults().losePublishAnswers(1);
        int victim = random.nextInt(processes.size());
        long enough = (long) (count("pubsub_outbox") * (0.5 + random.nextDouble() / 2));
        eventually().until(() -> count("pubsub_outbox_done") >= enough);
        processes.get(victim).kill9();
        processes.set(victim, dispatcher("under-fire"));
        jdbc.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname ="
                + " current_database() AND pid <> pg_backend_pid() AND random() < 0.2");
      }
      awaitEmptyQueue();
    } finally {
      processes.forEach(TwinboxProcess::close);
    }

    assertThat(publications()).as("seed " + seed).hasSize(600 * crashes);
    assertThat(count("pubsub_outbox_status WHERE state = 'published'")).isEqualTo(600 * crashes);
    assertOrderedWithinKeys();
    System.out.printf(
        "%d events were published more than once%n",
        publications().values().stream().filter(times -> times > 1).count());
  }
}

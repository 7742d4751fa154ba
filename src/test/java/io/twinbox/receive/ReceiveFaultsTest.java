package io.twinbox.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.FreePort;
import io.twinbox.testing.Manual;
import io.twinbox.testing.Patience;
import io.twinbox.testing.Seeds;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.DataAccessException;

/** A sender repeats, reorders and overlaps its requests, while processes and PostgreSQL die. */
@Tag("long")
class ReceiveFaultsTest extends TwinboxTest {

  private static final int REQUESTS = 10_000;
  private static final int EVENTS = 4_000;

  private final int[] ports = {FreePort.next(), FreePort.next()};
  private final TwinboxProcess[] pods = new TwinboxProcess[2];
  private final ExecutorService senders = Executors.newFixedThreadPool(16);
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();

  /** Numbers the beginnings and the ends of requests, in the order in which they happen. */
  private final AtomicLong clock = new AtomicLong();

  private final Map<String, Long> firstAcknowledged = new ConcurrentHashMap<>();

  static LongStream seeds() {
    return Seeds.chosen();
  }

  @AfterEach
  void stopPods() {
    senders.shutdownNow();
    List.of(pods).forEach(TwinboxProcess::close);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyAcknowledgedEventIsBookedOnce(long seed) throws Exception {
    topicFile("topic.properties", Manual.block("receive-webhooks", "Turn it on", "properties"));
    createTopicAndSubscription();
    startPod(0);
    startPod(1);
    List.of(pods).forEach(TwinboxProcess::ready);

    List<Future<?>> requests = new ArrayList<>();
    Random random = new Random(seed);
    for (int event : order(random)) {
      int pod = random.nextInt(2);
      requests.add(senders.submit(() -> sendUntilAcknowledged("evt_" + event, pod)));
    }
    for (int fault = 1; fault <= 6; fault++) {
      int due = fault * REQUESTS / 7;
      Patience.whileAProcessStarts().until(() -> acknowledged.get() >= due);
      if (fault % 2 == 0) {
        crashPostgres();
      } else {
        pods[fault / 2 % 2].kill9();
        startPod(fault / 2 % 2);
      }
    }
    for (Future<?> request : requests) {
      request.get();
    }
    eventually()
        .ignoreExceptions()
        .until(() -> count("effect") >= EVENTS && count("pubsub_outbox_queue") + backlog() == 0);

    System.out.printf("%d requests were acknowledged, and %s failed%n", REQUESTS, failed);
    assertThat(failed).hasPositiveValue();
    assertThat(count("produce_changed")).isZero();
    assertThat(count("effect")).isEqualTo(EVENTS);
    // A repeat must not hide a loss, so the booked request began before the first success.
    for (Map<String, Object> booked :
        jdbc.queryForList(
            "SELECT id, began FROM effect, jsonb_to_record(CAST(what AS jsonb)) AS e (id text, began bigint)")) {
      assertThat((Long) booked.get("began"))
          .isLessThan(firstAcknowledged.remove((String) booked.get("id")));
    }
    assertThat(firstAcknowledged).isEmpty();
  }

  /** Some repeats follow at once, so that they overlap, and the others come at any time. */
  private static List<Integer> order(Random random) {
    List<List<Integer>> bursts = new ArrayList<>();
    for (int event = 0; event < EVENTS; event++) {
      bursts.add(Collections.nCopies(event % 2 == 0 ? 1 : 3, event));
    }
    for (int late = 2 * EVENTS; late < REQUESTS; late++) {
      bursts.add(List.of(random.nextInt(EVENTS)));
    }
    Collections.shuffle(bursts, random);
    return bursts.stream().flatMap(List::stream).toList();
  }

  private void sendUntilAcknowledged(String id, int firstPod) {
    AtomicInteger pod = new AtomicInteger(firstPod);
    if (!send(id, firstPod)) {
      Patience.whileAProcessStarts().until(() -> send(id, pod.incrementAndGet() % 2));
    }
    firstAcknowledged.merge(id, clock.incrementAndGet(), Math::min);
    acknowledged.incrementAndGet();
  }

  private boolean send(String id, int pod) {
    String body =
        "{\"id\": \"%s\", \"type\": \"paid\", \"began\": %d}"
            .formatted(id, clock.incrementAndGet());
    try {
      if (new Sender(ports[pod], TOPIC, "whsec_1").send(body) == 200) {
        return true;
      }
    } catch (IOException | InterruptedException _) {
      // The process is down.
    }
    failed.incrementAndGet();
    return false;
  }

  private void startPod(int pod) {
    pods[pod] =
        configure(TwinboxProcess.classes("receive"), "receive,dispatch,consume")
            .with("SERVER_ADDRESS", "127.0.0.1", "TWINBOX_RECEIVE_PORT", "" + ports[pod])
            .with("TWINBOX_RECEIVE_SECRET", "whsec_1")
            .start();
  }

  /** If one of its processes is killed, PostgreSQL ends the others and recovers from its log. */
  private void crashPostgres() {
    int writer =
        jdbc.queryForObject(
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'", Integer.class);
    try {
      jdbc.execute("COPY (SELECT) TO PROGRAM 'kill -9 %d'".formatted(writer));
    } catch (DataAccessException _) {
      // The crash may end this session too.
    }
    eventually()
        .ignoreExceptions()
        .until(() ->
            count("pg_stat_activity WHERE backend_type = 'walwriter' AND pid <> " + writer) == 1);
  }
}

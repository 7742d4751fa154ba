package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("slow")
class ConsumeInBatchesTest extends ConsumeSpec {

  ConsumeInBatchesTest() {
    super("twinbox.consume.batch-size=20");
  }

  /** Publishes messages while nobody reads them, so that they are waiting together. */
  private void publishTogether(int count, String... first) throws Exception {
    for (ConfigurableApplicationContext pod : running()) {
      pod.getBean(CamelContext.class).getRouteController().stopRoute("consume");
    }
    publish(
        IntStream.range(0, count)
            .mapToObj(i -> message(i < first.length ? first[i] : "event " + i, key("id-" + i), ""))
            .toList());
    // If Pub/Sub has sent them to a stream that was just closing, they would wait for a minute.
    pubSub.expireLeases();
    for (ConfigurableApplicationContext pod : running()) {
      pod.getBean(CamelContext.class).getRouteController().startRoute("consume");
    }
  }

  @Test
  void messagesShareATransaction() throws Exception {
    publishTogether(100);

    eventually().until(() -> count("effect") == 100 && backlog() == 0);
    // On a busy machine, batches do not grow beyond two messages.
    assertThat(jdbc.queryForObject("SELECT count(DISTINCT tx) FROM effect", Integer.class))
        .isLessThan(75);
  }

  @Test
  void messagesOfAnOrderingKeyShareATransaction() {
    publish(
        IntStream.range(100, 300)
            .mapToObj(i -> message("event " + i, key("id-" + i), "customer"))
            .toList());

    eventually().until(() -> count("effect") == 200 && backlog() == 0);
    assertThat(jdbc.queryForList("SELECT what FROM effect ORDER BY seq", String.class)).isSorted();
    assertThat(jdbc.queryForObject("SELECT count(DISTINCT tx) FROM effect", Integer.class))
        .isLessThan(150);
  }

  @Test
  void aFailedMessageDoesNotTakeItsBatchWithIt() throws Exception {
    failing("bad", "P0001", 1_000);

    publishTogether(40, "bad");

    eventually().until(() -> count("transactional_inbox_dead_letter") == 1 && backlog() == 0);
    assertThat(effects()).hasSize(39).doesNotHaveDuplicates().doesNotContain("bad");
    assertThat(count("transactional_inbox")).isEqualTo(39);
  }

  @Test
  void aBatchThatFailsAtTheCommitIsAppliedOneByOne() throws Exception {
    jdbc.execute(
        "ALTER TABLE effect ADD CONSTRAINT once UNIQUE (what) DEFERRABLE INITIALLY DEFERRED");
    try {
      publishTogether(40, "doubled", "doubled");

      eventually().until(() -> count("transactional_inbox_dead_letter") == 1 && backlog() == 0);
      assertThat(effects()).hasSize(39).doesNotHaveDuplicates();
    } finally {
      jdbc.execute("ALTER TABLE effect DROP CONSTRAINT once");
    }
  }
}

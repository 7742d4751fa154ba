package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.Subscription;
import io.twinbox.command.recover.InboxCopy;
import io.twinbox.database.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.camel.CamelContext;
import org.apache.camel.spi.RouteController;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

class PauseTest extends CommandTestBase {

  private final AtomicLong clock = new AtomicLong();

  @BeforeEach
  void consumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  /** Simulates a process, which reads the pause state only when the test calls refresh(). */
  private Pause process() {
    Pause process = new Pause(JdbcClient.create(jdbc), "consume", "ledger", clock::get);
    process.refresh();
    return process;
  }

  private int pauseWithoutWaiting() {
    return run("pause", "--reason=INC-7", "--yes", "--wait=0");
  }

  @Test
  void aProcessConfirmsAPauseOnlyAfterFinishingItsCurrentWork() {
    Pause process = process();
    assertThat(process.tryBegin()).isTrue();
    repair("pause");
    process.refresh();
    process.refresh();
    assertThat(process.tryBegin()).isFalse();
    assertThat(pauseWithoutWaiting()).isEqualTo(4);
    assertThat(err.toString()).contains("still running: " + ProcessHandle.current().pid() + "@");

    process.end();
    process.refresh();
    assertThat(pauseWithoutWaiting()).isZero();
    assertThat(err.toString()).contains("All processes have confirmed");

    repair("resume");
    process.refresh();
    assertThat(process.tryBegin()).isTrue();
    assertThat(pauseWithoutWaiting()).as("its row has the last pause").isEqualTo(4);
    assertThat(jdbc.queryForList("SELECT action FROM twinbox_audit ORDER BY id", String.class))
        .containsExactly("pause", "resume", "pause");
  }

  @Test
  void aProcessThatCannotCheckWhetherItIsPausedStartsNoWork() throws IOException {
    Pause process = process();
    clock.addAndGet(Duration.ofSeconds(15).toNanos());
    assertThat(process.tryBegin()).isFalse();

    jdbc.execute("UPDATE twinbox_process SET seen_at = now() - interval '20 seconds'");
    assertThat(pauseWithoutWaiting()).isEqualTo(4);
    assertThat(err.toString()).contains("(does not respond)");
    assertThat(rows("pauses", "not_responding")).containsExactly("1");
    jdbc.execute("UPDATE twinbox_process SET seen_at = now() - interval '61 seconds'");
    assertThat(pauseWithoutWaiting()).isZero();
    assertThat(err.toString())
        .contains("No process that this pause affects is using this database");
  }

  @Test
  void theOverviewAndTheStatusShowEachPause() throws IOException {
    jdbc.execute(
        "INSERT INTO twinbox_process (id, part, name, process) VALUES (gen_random_uuid(), 'consume', 'ledger', 'pod-1')");

    assertThat(pauseWithoutWaiting()).isEqualTo(4);
    assertThat(err.toString()).contains("still running: pod-1");
    assertThat(run("inbox-history", "--reason=new")).isOne();
    assertThat(err.toString()).contains("paused, but still running: pod-1");
    repair("pause --part=dispatch --wait");

    String why = "postgres/%s: INC-7".formatted(System.getProperty("user.name"));
    assertThat(rows("overview", "step", "state", "detail"))
        .contains("outbox paused " + why, "inbox paused " + why);
    assertThat(rows("status", "name", "state"))
        .containsExactly("orders dispatch paused", "ledger consume paused");
  }

  @Test
  void theMaintenanceDatabaseRoleCanPauseEveryKindOfWorkAndEachPauseIsAudited() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    settings.put("spring.datasource.url", databaseUrl + "?options=-crole=twinbox_maintain");
    List<String> parts = List.of("consume", "dispatch", "produce");

    parts.forEach(part -> repair("pause --wait --part=" + part));
    assertThat(rows("pauses", "part")).isEqualTo(parts);
    assertThat(rows("status", "state")).hasSize(3);
    assertThat(rows("overview", "state")).contains("paused");
    assertThat(repair("inbox-history")).contains("Now resume consume.");
    parts.forEach(part -> repair("resume --part=" + part));

    assertThat(count("twinbox_pause")).isZero();
    assertThat(rows("audit", "action", "name"))
        .containsExactly(
            "resume orders",
            "resume orders",
            "resume ledger",
            "pause orders",
            "pause orders",
            "pause ledger");
  }

  @Test
  void aDryRunOrAMisspelledNamePausesNothing() {
    assertThat(run("pause", "--reason=INC-7", "--wait")).isZero();
    assertThat(err.toString()).contains("dry run");
    assertThat(run("pause", "--name=legder", "--reason=INC-7", "--yes")).isEqualTo(2);
    assertThat(err.toString()).contains("legder is not known", "one of these: ledger");
    assertThat(run("pause", "--part=publish", "--reason=INC-7", "--yes")).isEqualTo(2);
    assertThat(run("pause", "--part=dispatch", "--name=ledger", "--reason=INC-7", "--yes"))
        .isEqualTo(2);
    settings.put("twinbox.consumer", "");
    assertThat(run("pause", "--reason=INC-7", "--yes")).isEqualTo(2);
    assertThat(count("twinbox_pause")).isZero();
  }

  @Test
  void theResumeCommandWaitsForARunningImportOfPastEventsToCommit() throws Exception {
    repair("pause");
    try (Connection history = dataSource(databaseUrl).getConnection()) {
      InboxCopy.inTransaction(history)
          .queryForList("SELECT twinbox_hold_pause('ledger')", Map.of());
      var resumed = CompletableFuture.supplyAsync(() -> repair("resume"));
      awaitBlockedSessions(1);
      history.commit();
      assertThat(resumed.join()).contains("1");
    }
  }

  @Test
  @Tag("slow")
  void aConsumerThatStartsPausedAppliesImportedPastEventsBeforeNewEvents() throws Exception {
    jdbc.execute("ALTER TABLE effect ADD n serial");
    pubSub.createTopic(PROJECT, TOPIC);
    pubSub.createSubscription(PROJECT, "another", TOPIC);
    repair("pause");
    start("dispatch");
    put("old", "{}", "a");
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    pubSub.createSubscription(
        Subscription.newBuilder()
            .setName(SUBSCRIPTION_PATH)
            .setTopic(TOPIC_PATH)
            .setEnableMessageOrdering(true)
            .build());
    put("new", "{}", "a");
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    ConfigurableApplicationContext pod = start("consume");
    RouteController routes = pod.getBean(CamelContext.class).getRouteController();
    for (String route : List.of("consume", "replay")) {
      routes.stopRoute(route);
      routes.startRoute(route);
    }
    // Make Pub/Sub redeliver unacknowledged messages now. A message that it sent while the route
    // was stopping would otherwise come back only after a minute.
    pubSub.expireLeases();

    repair("pause --wait");
    assertThat(repair("inbox-history")).contains("2 stored. Now resume consume.");
    awaitReport("consume");
    assertThat(effects()).isEmpty();
    assertThat(count("transactional_inbox_dead_letter WHERE attempts = 0")).isEqualTo(2);

    repair("resume");
    eventually().until(() -> count("effect") == 2);
    eventually().until(() -> backlog() == 0);
    assertThat(jdbc.queryForList("SELECT what FROM effect ORDER BY n", String.class))
        .containsExactly("old", "new");
    // Make the pod idle and let it reach the database, or it would not deregister when it stops.
    repair("pause --wait");
    pod.getBean("consumePause", Pause.class).refresh();
    stop(pod);
    assertThat(count("twinbox_process WHERE part = 'consume'")).isZero();
  }

  @Test
  @Tag("slow")
  void pausingTheDispatcherStopsBothOrderedAndUnorderedEvents() {
    createTopicAndSubscription(true);
    start("dispatch");
    repair("pause --part=dispatch --wait");
    put("plain");
    put("ordered", "{}", "a");

    awaitReport("dispatch");
    assertThat(published()).isEmpty();
    repair("resume --part=dispatch");
    eventually().until(() -> published().size() >= 2);
  }

  /**
   * Pausing a consumer must not cause redeliveries. After 100 deliveries, Pub/Sub would move the
   * message to its dead-letter topic.
   */
  @Test
  @Tag("long")
  void aPausedConsumerExtendsAckDeadlinesSoThatNoMessageIsRedelivered() {
    createTopicAndSubscription(true);
    repair("pause");
    start("dispatch,consume");
    IntStream.range(0, 50).forEach(i -> put("event " + i, "{}", "key " + i % 5));
    eventually().until(() -> pubSub.stats().deliveries() >= 50);

    // Wait until each message's acknowledgement deadline has been extended four times. The client
    // extends it on receipt, and again whenever it is about to expire.
    eventually().until(() -> pubSub.stats().extendedLeases() >= 4 * 50);
    assertThat(effects()).isEmpty();
    repair("resume");
    eventually().until(() -> effects().size() == 50 && backlog() == 0);
    assertThat(pubSub.stats().deliveries()).isEqualTo(50);
  }

  /** Waits for the process's next heartbeat, which gives its routes time to poll many times. */
  private void awaitReport(String part) {
    jdbc.update("DELETE FROM twinbox_process WHERE part = ?", part);
    eventually().until(() -> count("twinbox_process WHERE part = '%s'".formatted(part)) == 1);
  }
}

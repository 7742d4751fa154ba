package io.twinbox.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.faults.Provider.Charge;
import io.twinbox.faults.Provider.Trouble;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends mails during overlapping faults, to a service that does not support idempotency keys. */
@Tag("long")
@Tag("simulation")
class MailFaultsTest extends Faults {

  private static final int MAILS = 2_000;
  private static final List<Kind> KINDS =
      List.of(
          Kind.DUPLICATES,
          Kind.KILL,
          Kind.REPLAYS,
          Kind.EXPIRED_LEASES,
          Kind.FREEZE,
          Kind.DUPLICATES,
          Kind.KILL,
          Kind.DATABASE_OUTAGE,
          Kind.REPLAYS,
          Kind.KILL);

  @Test
  void underFaultsNoMailIsSentTwiceAndEachIsSentOrBecomesADeadLetter() throws Exception {
    begin(1, 2, Map.of("twinbox.consume.repeat-call", "0s"));
    provider.ignoreKeys();
    List<Runnable> troubles =
        Stream.of(Trouble.SLOW, Trouble.BAD_GATEWAY, Trouble.UNAVAILABLE, Trouble.TOO_MANY_REQUESTS)
            .map(trouble -> provider.fail(trouble, event -> true, 0.04))
            .toList();

    endure();
    troubles.forEach(Runnable::run);
    await(() -> count("inbox_message WHERE state <> 'dead' OR replay OR call_state = 'in flight'"));

    List<Integer> sent = provider.charges().stream().map(Charge::event).map(Event::number).toList();
    List<Integer> applied = jdbc.queryForList("SELECT event FROM entry", Integer.class);
    List<Integer> listed =
        jdbc.queryForList("SELECT CAST(key AS int) FROM inbox_dead", Integer.class);
    assertThat(sent).doesNotHaveDuplicates().containsAll(applied);
    assertThat(Stream.concat(applied.stream(), listed.stream()))
        .doesNotHaveDuplicates()
        .hasSize(MAILS);
    System.out.printf(
        "Mails: %d sent, %d applied, %d listed, of which %d were sent: %s%n",
        sent.size(),
        applied.size(),
        listed.size(),
        listed.stream().filter(sent::contains).count(),
        jdbc.queryForList(
            "SELECT count(*), min(left(error, 70)) AS error FROM twinbox_failure GROUP BY group_id"));

    await(() -> {
      operator.settle();
      return count("inbox_message");
    });
    checker.checkEffects();
  }

  private void endure() {
    Deque<Fault> active = new ArrayDeque<>();
    for (Kind kind : KINDS) {
      long before = count("entry");
      events.send("anybody*", MAILS / KINDS.size());
      if (active.stream().anyMatch(Fault::stopsAll)) {
        endAfterAWhile(active);
      }
      eventually().pollInterval(Duration.ofMillis(10)).until(() -> count("entry") > before + 30);
      active.add(kind == Kind.REPLAYS ? replays() : begin(kind));
      if (active.size() > 1 && !active.getLast().stopsAll()) {
        endAfterAWhile(active);
      }
    }
    endAfterAWhile(active);
  }

  private void endAfterAWhile(Deque<Fault> active) {
    eventually()
        .pollInSameThread()
        .during(Duration.ofSeconds(3))
        .untilAsserted(() -> active.forEach(fault -> fault.meanwhile().run()));
    active.forEach(fault -> fault.end().run());
    active.clear();
    awaitPods();
  }

  private Fault replays() {
    Runnable replay =
        () -> jdbc.execute("SELECT inbox_replay(array_agg(id), 'test') FROM inbox_dead");
    return new Fault("REPLAYS", false, replay, replay);
  }

  private void await(LongSupplier stored) {
    eventually()
        .pollInSameThread()
        .until(() -> {
          operator.letTenMinutesPass();
          return backlog() == 0 && stored.getAsLong() == 0;
        });
  }
}

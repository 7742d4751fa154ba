package io.twinbox.faults;

import io.twinbox.faults.Provider.Trouble;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a consumer with ordering keys and a call under overlapping faults. The seed decides the
 * faults and their order, but not how threads interleave. {@code mvn -Plong test
 * -Dtest=MixedFaultsTest -Dseeds=1-50} runs more seeds.
 */
class MixedFaultsTest extends Faults {

  private static final int MAX_AT_ONCE = 3;

  private final List<Fault> active = new ArrayList<>();
  private final List<String> history = new ArrayList<>();
  private final Instant start = Instant.now();
  private int faults;

  @Test
  @Tag("slow")
  void eventsAreAppliedOnceWhenFaultsOfEveryKindOverlap() throws Exception {
    begin(0, 1);
    List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
    Collections.shuffle(kinds, random);
    // Run KILL after FREEZE, because it could kill the only process that can be frozen.
    kinds.remove(Kind.KILL);
    kinds.add(Math.max(kinds.indexOf(Kind.FREEZE) + 1, kinds.size() - 3), Kind.KILL);
    judge(0, () -> endure(kinds, 500));
  }

  static LongStream seeds() {
    String[] range = System.getProperty("seeds", "1-3").split("-");
    return LongStream.rangeClosed(
        Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
  }

  @Tag("long")
  @Tag("simulation")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void underRandomFaultsEventsAreAppliedOnceAndTheBacklogDrains(long seed) throws Exception {
    begin(seed, 2);
    List<Kind> kinds = Stream.generate(() -> pick(List.of(Kind.values()))).limit(20).toList();
    judge(
        seed,
        () -> {
          provider.fail(Trouble.UNAVAILABLE, event -> true, 0.01);
          double fresh = rate(false);
          endure(kinds, 2_000);
          note(
              "a stored backlog drains at %.2f of a fresh one's rate"
                  .formatted(rate(true) / fresh));
        });
  }

  private void judge(long seed, Runnable run) {
    try {
      run.run();
      checker.checkEffects();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "Seed %d: %s%n%s".formatted(seed, e.getMessage(), String.join("\n", history)), e);
    }
    System.out.printf(
        "Seed %d: %d faults, %,d events, %d discarded. %s%n",
        seed, faults, events.count(), count("inbox_message"), history.getLast());
  }

  private void endure(List<Kind> kinds, int maxMillis) {
    for (Kind kind : kinds) {
      while (active.size() > random.nextInt(MAX_AT_ONCE) && random.nextInt(3) > 0
          || active.size() == MAX_AT_ONCE) {
        end(pick(active));
      }
      Fault fault = begin(kind);
      faults++;
      active.add(fault);
      note("begins: " + fault.name());
      Instant next = Instant.now().plusMillis(maxMillis / 2 + random.nextInt(maxMillis));
      await("the next fault", () -> send() && Instant.now().isAfter(next));
      if (active.stream().noneMatch(Fault::stopsAll)) {
        healthyKeysAdvance();
      }
    }
    List.copyOf(active).forEach(this::end);
    drain();
    note("the backlog has drained");
  }

  /**
   * Waits until the pods have confirmed that they are paused, and then publishes more events.
   * Freezes and database faults are ended first, because they would block the confirmation.
   */
  private void loadAfterConfirmation() {
    active.stream()
        .filter(f -> f.name().matches("FREEZE.*|DATABASE.*"))
        .toList()
        .forEach(this::end);
    await("the confirmation of the pause", () -> send() && atPause != null);
    int first = events.count();
    await("load during the pause", () -> send() && (quiet || events.count() > first + 30));
  }

  private void end(Fault fault) {
    if (!active.contains(fault)) {
      return;
    }
    if (fault.name().equals("PAUSE") && count("twinbox_pause") > 0) {
      loadAfterConfirmation();
    }
    fault.end().run();
    active.remove(fault);
    note("ends: " + fault.name());
  }

  private boolean send() {
    if (!quiet) {
      events.send(CUSTOMERS.get(0), 1);
      events.send(CUSTOMERS.get(events.count() / 2 % CUSTOMERS.size()), 1);
    }
    return true;
  }

  private void healthyKeysAdvance() {
    int first = events.count();
    for (int i = 0; i < 4; i++) {
      events.send("healthy " + events.count(), 10);
    }
    String applied = "entry WHERE event BETWEEN %d AND %d".formatted(first, events.count() - 1);
    await("healthy keys", () -> count(applied) >= 40);
  }

  private void drain() {
    await(
        "the end of the backlog",
        () -> {
          operator.replay();
          return backlog() == 0 && count("inbox_message WHERE state <> 'discarded'") == 0;
        });
  }

  private double rate(boolean stored) {
    List<String> customers = CUSTOMERS.subList(0, 8);
    if (stored) {
      customers.forEach(customer -> events.sendPoison(customer, Checker.MAX_ATTEMPTS, false));
    }
    customers.forEach(customer -> events.send(customer, 75));
    if (stored) {
      await("dead letters", () -> backlog() == 0 && count("inbox_dead") == customers.size());
    }
    long began = System.nanoTime();
    drain();
    return 600e9 / (System.nanoTime() - began);
  }

  private void await(String what, Callable<Boolean> condition) {
    try {
      eventually()
          .pollInterval(Duration.ofMillis(50))
          .pollInSameThread()
          .until(() -> {
            active.forEach(fault -> fault.meanwhile().run());
            checker.checkDeadLetters();
            return condition.call();
          });
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "No progress while waiting for %s. In Pub/Sub: %d. Stored: %s"
              .formatted(
                  what,
                  backlog(),
                  jdbc.queryForList(
                      "SELECT state, call_state, left(last_error, 60) AS error, count(*) FROM inbox_message WHERE state <> 'held back' GROUP BY 1, 2, 3")),
          e);
    }
  }

  private void note(String line) {
    history.add("%3d s  %s".formatted(Duration.between(start, Instant.now()).toSeconds(), line));
  }
}

package io.twinbox.simulation;

import static io.twinbox.simulation.Operator.COMMIT;

import io.twinbox.simulation.Model.Order;
import io.twinbox.simulation.Model.Origin;
import io.twinbox.simulation.Terminal.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Simulates backups and the restore procedure, interleaved with other simulation steps. */
final class Restores {

  private enum Way {
    COPY,
    SNAPSHOT,
    /** The pods are stopped, and then started with the address of a snapshot. */
    NEW_ADDRESS,
    /**
     * A snapshot is restored while all pods are stopped, so Twinbox cannot detect the restore. The
     * operator must run the recovery steps before starting the pods.
     */
    SNAPSHOT_WITHOUT_PODS
  }

  enum Task {
    EMIT_AGAIN,
    PRODUCE,
    REPEAT_REPAIRS,
    END_HOLD,
    REPEAT_HISTORY,
    RUN_PRINTED_COMMANDS,
    DISCARD_AGAIN
  }

  static final List<Task> FORGETTABLE =
      List.copyOf(EnumSet.complementOf(EnumSet.of(Task.DISCARD_AGAIN)));

  private static final Pattern PRINTED = Pattern.compile("events of (\\w+):\\R +(.*)\\R +(.*)");

  private static final String JUST_DIED =
      "twinbox_process, twinbox_hold WHERE seen_at BETWEEN now() - interval '15 seconds' AND held_at";

  private final World world;
  private final Machines machines;
  private final Operator operator;
  private final Changes changes;
  private final Deque<Task> tasks = new ArrayDeque<>();
  private Instant backup;
  private Task forgotten;
  private List<Order> lost;
  private List<String> restoreOptions;
  private String printed;

  Restores(World world, Operator operator, Changes changes) {
    this.world = world;
    this.machines = world.machines;
    this.operator = operator;
    this.changes = changes;
  }

  void backUp() {
    finish();
    world.tick();
    backup = world.now();
    machines.databases().forEach(Database::backUp);
    changes.sinceBackup.clear();
    changes.cancelledSinceBackup.clear();
    changes.history = null;
    world.story.tell(Kind.BACK_UP, "A backup is taken at %s.", backup);
  }

  /**
   * Drops the backup when the topic's source is renamed. Restoring a backup from before the rename
   * could emit events twice (docs/guarantees.md).
   */
  void dropBackup() {
    finish();
    backup = null;
  }

  void restore(int choice) {
    if (backup == null) {
      return;
    }
    List<Database> restored =
        Run.pick(
            List.of(machines.databases(), List.of(machines.inbox), List.of(machines.outbox)),
            choice);
    Way way = Run.pick(List.of(Way.values()), choice / 3);
    int omission = choice / 12 % 12 - 1;
    forgotten = omission >= 0 && omission < FORGETTABLE.size() ? FORGETTABLE.get(omission) : null;
    List<Pod> running = machines.pods.stream().filter(Pod::isRunning).toList();
    world.pass(Duration.ofSeconds(10));
    running.forEach(Pod::heartbeat);
    if (way == Way.NEW_ADDRESS || way == Way.SNAPSHOT_WITHOUT_PODS) {
      running.forEach(Pod::stop);
    }
    world.pass(Duration.ofMinutes(2));
    restored.forEach(database -> database.restore(way == Way.COPY));
    world.story.tell(
        Kind.RESTORE, "The backup is restored (%s), with all tables of %s.", way, restored);
    world.services.confirmedMails.clear();
    world.produceIsDue = true;
    world.tick();
    running.forEach(Pod::reconnect);
    if (way == Way.NEW_ADDRESS) {
      restored.forEach(database -> database.address++);
      running.forEach(Pod::start);
      world.story.count(way);
      if (!operator.hasAlert("twinbox_hold")) {
        throw new Model.Violation("Missing alarm", "the snapshot is not on hold");
      }
    }
    machines.pods.forEach(Pod::heartbeat);
    world.check();
    lost =
        world.model.orders.stream()
            .filter(order -> order.origin() != Origin.QUERY && order.at().isAfter(backup))
            .filter(order -> restored.contains(machines.outbox))
            .toList();
    restoreOptions =
        way != Way.SNAPSHOT_WITHOUT_PODS
            ? List.of("")
            : restored.stream()
                .map(database -> " --backup=" + backup + machines.option(database))
                .toList();
    Instant restoredTo = backup;
    backup = null;
    printed = "";
    tasks.addAll(List.of(Task.values()));
    if (way == Way.SNAPSHOT_WITHOUT_PODS) {
      forgotten = forgotten == Task.END_HOLD ? null : forgotten;
      finish();
      machines.consumers.stream()
          .filter(running::contains)
          .forEach(consumer -> bringBackIfNew(consumer, restoredTo));
      running.forEach(Pod::start);
    } else if (choice / 144 < 2) {
      finish();
    }
  }

  /**
   * Runs {@code inbox-restore} for a consumer that is newer than the backup. The general {@code
   * restore} command recovers messages only for consumers that the backup knows.
   */
  private void bringBackIfNew(Pod consumer, Instant restoredTo) {
    if (operator.hasAlert(
        "transactional_inbox_consumer WHERE consumer = '%s'".formatted(consumer.name))) {
      return;
    }
    if (consumer == machines.billing && changes.history != null) {
      changes.runHistory();
    }
    operator.run(
        consumer,
        "inbox-restore --restored --backup=%s --stopped=%s%s"
            .formatted(restoredTo, world.now(), COMMIT));
    changes.discardAgain(consumer);
  }

  void finish() {
    while (!tasks.isEmpty()) {
      takeNextStep();
    }
  }

  void takeNextStep() {
    Task task = tasks.poll();
    if (task == null) {
      return;
    }
    world.story.count(Kind.GO_ON_RESTORING);
    if (task == forgotten) {
      forget(task);
      return;
    }
    switch (task) {
      case EMIT_AGAIN ->
          lost.stream().filter(o -> !changes.erased.contains(o.number())).forEach(this::emitAgain);
      case PRODUCE -> world.produce();
      case REPEAT_REPAIRS -> changes.repeatDuringHold();
      case END_HOLD -> restoreOptions.forEach(this::endHold);
      case REPEAT_HISTORY -> {
        if (changes.history != null && printed.contains("events of billing:")) {
          machines.billing.heartbeat();
          changes.runHistory();
        }
      }
      case RUN_PRINTED_COMMANDS -> PRINTED.matcher(printed).results().forEach(this::bringBack);
      case DISCARD_AGAIN -> changes.repeatAfterHold();
    }
    world.check();
  }

  private void bringBack(MatchResult commands) {
    Pod consumer = world.consumer(commands.group(1));
    consumer.heartbeat();
    // Test that a command with --consumer also works from another consumer's folder.
    Pod where = commands.group(2).contains("--consumer=") ? machines.ledger : consumer;
    operator.run(where, commands.group(2));
    changes.discardAgain(consumer);
    operator.run(where, commands.group(3));
  }

  /**
   * Simulates an operator who forgets one step of the restore procedure. This must do no harm,
   * apart from the exceptions in docs/guarantees.md.
   */
  private void forget(Task task) {
    world.story.count("forget " + task);
    world.story.tell("The operator forgets the step %s.", task);
    switch (task) {
      case EMIT_AGAIN ->
          lost.forEach(
              o -> machines.consumers.forEach(c -> world.model.excuse(c.name, o.number())));
      case REPEAT_REPAIRS -> changes.forgetRepairs();
      case END_HOLD -> {
        // The operator cannot forget the command `restore` for long, as nothing works without it.
        world.flow();
        forgotten = null;
        tasks.addFirst(task);
      }
      default -> {}
    }
  }

  private void emitAgain(Order order) {
    world.story.tell("The service emits order %d again.", order.number());
    world.emit(order);
  }

  private void endHold(String options) {
    for (int attempt = 0; attempt < 5; attempt++) {
      world.tick();
      machines.pods.forEach(Pod::heartbeat);
      if (operator.hasAlert(JUST_DIED)) {
        // The command restore waits until the heartbeats of crashed pods have expired. The
        // simulated clock does not advance during a command, so advance it beforehand.
        world.pass(Duration.ofSeconds(16));
        machines.pods.forEach(Pod::heartbeat);
      }
      Result result = operator.run(machines.ledger, "restore" + options + COMMIT);
      if (result.exitCode() == 0) {
        printed += result.out();
        return;
      }
      // Run `produce` before retrying, because `restore` can refuse to finish until it has run.
      world.produce();
    }
    throw new Model.Violation("Endless hold", "restore keeps failing");
  }
}

package io.twinbox.simulation;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.twinbox.simulation.Model.Origin;
import io.twinbox.simulation.Model.Violation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** One simulation: runs the steps, ends all faults, and checks that every order is completed. */
final class Run {

  /**
   * Limits, per order, how often the simulated operator tries to repair the remaining failures. One
   * pass is not enough, because a repair can unblock the next message, which may fail too.
   */
  private static final int ROUNDS_PER_ORDER = 4;

  private static final String SCHEDULED =
      "pubsub_outbox_scheduled WHERE event_key NOT LIKE 'reminder%'";

  private final Machines machines;
  private final World world;
  private final Operator operator;
  private final Failures failures;
  private final Changes changes;
  private final Restores restores;

  final List<Step> steps;

  /** The invariant that this simulation has broken, or null if it has passed. */
  final Violation violation;

  Run(Machines machines, Terminal terminal, List<Step> steps) {
    this.machines = machines;
    this.steps = steps;
    world = new World(machines, steps.stream().map(Step::kind).collect(toSet()));
    operator = new Operator(world, terminal);
    failures = new Failures(world, operator);
    changes = new Changes(world, operator);
    restores = new Restores(world, operator, changes);
    violation = takeAll();
  }

  Story story() {
    return world.story;
  }

  @Override
  public String toString() {
    String all = steps.stream().map(Step::toString).collect(joining(" "));
    return "%s%nTo repeat it in a test: assertHolds(\"%s\");%n%s"
        .formatted(violation == null ? "All rules hold" : violation.getMessage(), all, world.story);
  }

  private Violation takeAll() {
    try {
      for (Step step : steps) {
        take(step.kind(), step.choice());
        world.check();
      }
      finish();
      if (steps.stream().anyMatch(step -> step.kind() == Kind.RECONCILE)) {
        // Reconcile once more when no event is in flight, as the next nightly run would.
        take(Kind.RECONCILE, 0);
        world.check();
      }
      return null;
    } catch (Violation e) {
      return e;
    } catch (RuntimeException e) {
      Violation failure = new Violation("Exception", e.toString());
      failure.initCause(e);
      return failure;
    }
  }

  private void take(Kind kind, int choice) {
    Pod consumer = pick(machines.consumers, choice);
    switch (kind) {
      case TWO_DATABASES, TAKEOVER, REMINDERS -> {}
      case ROW -> place(kind, Origin.QUERY, Duration.ZERO, choice);
      case LATE_ROW ->
          place(kind, Origin.QUERY, Duration.ofMinutes(choice / 3 % 2 == 0 ? 180 : 30), choice);
      case EVENT -> place(kind, Origin.SERVICE, Duration.ZERO, choice);
      case EVENT_WITHOUT_KEY -> place(kind, Origin.SERVICE_WITHOUT_KEY, Duration.ZERO, choice);
      case SCHEDULED_EVENT -> place(kind, Origin.SCHEDULE, Duration.ZERO, choice);
      case DELAY_RECEIPTS -> world.delayReceipts();
      case PRODUCE -> world.produce();
      case PUBLISH -> world.publish(choice % 3 < 2 ? machines.orders : machines.mail);
      case DELIVER -> world.deliver(consumer, choice / 3);
      case ATTEMPT_STORED -> world.attemptStored(consumer);
      case FLOW -> {
        world.story.count(kind);
        world.flow();
      }
      case MINUTES_PASS -> pass(kind, Duration.ofMinutes(pick(List.of(20, 2, 130), choice)));
      case DAYS_PASS -> pass(kind, Duration.ofHours(pick(List.of(25, 12, 72, 192), choice)));
      case DELIVER_AGAIN -> world.broker.loseLastAcknowledgement(consumer);
      case PUBSUB_REJECTS -> world.broker.rejectsNext = true;
      case TOO_MANY_REQUESTS,
          BAD_REQUEST,
          FAIL_BEFORE_ACTING,
          FAIL_AFTER_ACTING,
          CRASH_BEFORE_REQUEST,
          CRASH_AFTER_REQUEST ->
          world.services.arm(pick(Services.REQUESTS, choice % 4), kind);
      case CRASH_BEFORE_COMMIT, CRASH_AFTER_COMMIT, CRASH_ANYWHERE ->
          world.armCrash(pick(machines.pods, choice), kind, choice / 4 % 6);
      case BREAK_HANDLER -> world.breakHandler(consumer);
      case FIX_HANDLERS -> world.fixHandlers();
      case EDIT_CALL -> changes.editCall();
      case CHANGE_SETTING -> changes.changeSetting(choice);
      case OUTAGE -> {
        world.services.arm(
            Model.Effect.CHARGE,
            choice / 12 % 2 == 0 ? Kind.FAIL_AFTER_ACTING : Kind.FAIL_BEFORE_ACTING);
        place(kind, Origin.SERVICE, Duration.ZERO, choice / 24);
        world.flow();
        take(choice % 4 == 3 ? Kind.EDIT_CALL : Kind.CHANGE_SETTING, choice);
        if (choice / 72 % 2 == 0) {
          pass(Kind.MINUTES_PASS, Duration.ofMinutes(2));
          world.flow();
          failures.settle(choice / 144);
        }
      }
      case SETTLE_FAILURES -> failures.settle(choice);
      case RECONCILE -> {
        // Usually let time pass first. reconcile gives no final result for a recent time range,
        // because late BigQuery rows could still arrive in it.
        if (choice / 8 % 3 < 2) {
          pass(Kind.MINUTES_PASS, Duration.ofMinutes(130));
          world.produce();
        }
        operator.reconcile(choice);
      }
      case REPLAY_ALL -> operator.replayAll(consumer, choice / 3);
      case REFUSED_ORDER -> {
        world.services.arm(Model.Effect.CHARGE, Kind.BAD_REQUEST);
        place(kind, Origin.SERVICE, Duration.ZERO, choice);
        world.flow();
        failures.settle(choice);
        world.flow();
      }
      case HASTE -> failures.isHasty = true;
      case BAD_EXPORT -> failures.exports.flaw = pick(List.of(Exports.Flaw.values()), choice);
      case PUT_OFF -> operator.putsOff = true;
      case RUN_OLD_REPAIR -> operator.runOldRepair(choice);
      case PAUSE -> operator.pause(choice);
      case RESUME -> operator.resume(changes.pausedForDiscards);
      case CANCEL -> changes.cancel(choice);
      case MOVE_SCHEDULE -> changes.moveSchedule(choice);
      case DISCARD -> changes.discard(choice);
      case ERASE -> changes.erase(choice);
      case REPUBLISH -> changes.republish(choice);
      case RENAME_SOURCE -> {
        restores.dropBackup();
        changes.renameSource();
      }
      case ADD_BILLING -> {
        restores.finish();
        changes.addBilling(choice);
      }
      case ADD_LEDGER -> changes.addLedger();
      case GO_ON_RESTORING -> restores.takeNextStep();
      case BACK_UP -> restores.backUp();
      case RESTORE -> restores.restore(choice);
    }
  }

  static <T> T pick(List<T> alternatives, int choice) {
    return alternatives.get(choice % alternatives.size());
  }

  private void place(Kind kind, Origin origin, Duration delay, int choice) {
    world.tick();
    Instant at = world.now().minus(delay);
    world.place(origin, at.isBefore(world.earliestRow) ? world.now() : at, choice);
    world.story.count(kind);
  }

  private void pass(Kind kind, Duration time) {
    world.pass(time);
    world.produceIsDue |= world.model.orders.stream().anyMatch(o -> o.origin() == Origin.QUERY);
    world.story.tell(kind, "Time passes until %s.", world.now());
  }

  private void finish() {
    world.story.tell("The faults end.");
    world.endFaults();
    operator.putsOff = false;
    restores.finish();
    operator.resume(List.of());
    int fruitless = 0;
    int reminders = world.model.hasReminders ? 2 * Model.REMINDER_DAYS.size() : 0;
    for (int round = 0;
        round < ROUNDS_PER_ORDER * (3 + world.model.orders.size() + reminders);
        round++) {
      boolean isScheduled = operator.hasAlert(SCHEDULED);
      if (operator.hasAlert(SCHEDULED + " AND due_at > now() + interval '20 minutes'")) {
        world.flow();
        world.pass(Duration.ofDays(3));
      }
      world.pass(Duration.ofMinutes(20));
      machines.consumers.forEach(Pod::wake);
      world.flow();
      // The clock jump looks like a consumer outage. Erase the record of that outage, or
      // `reconcile` would wait for the consumers to catch up.
      machines.inbox.jdbc.update("UPDATE transactional_inbox_consumer SET returned_at = NULL");
      world.check();
      // Twinbox suggests several repairs for a failure. Add 1 to test the riskier ones too.
      boolean foundFailures = failures.settle(round + 1);
      if (isScheduled || operator.hasAlert(SCHEDULED)) {
        continue;
      }
      if (!foundFailures && world.model.firstMissing().isEmpty()) {
        if (world.passUntilNextReminder()) {
          continue;
        }
        if (world.model.firstMissingReminder().isEmpty()) {
          return;
        }
      }
      if (!foundFailures) {
        world.produce();
        if (!operator.reconcileEverything() && ++fruitless == 2) {
          break;
        }
      }
    }
    throw world
        .model
        .firstMissing()
        .or(world.model::firstMissingReminder)
        .orElse(new Violation("Endless failures", "no repair ends them"));
  }
}

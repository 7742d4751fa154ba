package io.twinbox.simulation;

import static io.twinbox.simulation.Operator.COMMIT;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.simulation.Machines.Login;
import io.twinbox.simulation.Model.Order;
import io.twinbox.simulation.Model.Origin;
import io.twinbox.simulation.Terminal.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.NestedExceptionUtils;

/** The simulated operator's planned changes, such as erasing an order or adding a consumer. */
final class Changes {

  private static final Pattern FROM = Pattern.compile("twinbox\\.produce\\.from=(\\S+Z)");
  private static final Pattern ACCEPT = Pattern.compile("`(accept-name .*?)`");
  private static final Pattern ACCEPT_CHANGED = Pattern.compile("(accept-changed --.*?)`");

  /** A discarded or erased order. {@code erase} is the erase command, or null for a discard. */
  record Drop(List<Pod> consumers, int order, String erase) {}

  /** The discards and erasures since the backup, which have to be repeated after a restore. */
  final List<Drop> sinceBackup = new ArrayList<>();

  final List<Integer> cancelledSinceBackup = new ArrayList<>();
  final List<Integer> erased = new ArrayList<>();
  final List<Pod> pausedForDiscards = new ArrayList<>();

  /** The {@code inbox-history} command to repeat after a restore, or null if there is none. */
  String history;

  private Instant historyAt;

  private final World world;
  private final Machines machines;
  private final Operator operator;

  Changes(World world, Operator operator) {
    this.world = world;
    this.machines = world.machines;
    this.operator = operator;
  }

  void editCall() {
    machines.editCall();
    world.story.tell(Kind.EDIT_CALL, "billing is deployed with another idempotency key.");
  }

  void changeSetting(int choice) {
    Login old = machines.login;
    world.tick();
    machines.deploy(
        Run.pick(
            List.of(
                new Login(old.path().isEmpty() ? "/standby" : "", old.account(), old.secret()),
                new Login(
                    old.path(), old.account().equals("shop") ? "holding" : "shop", old.secret()),
                new Login(old.path(), old.account(), old.secret() + 1)),
            choice));
    world.story.tell(Kind.CHANGE_SETTING, "billing is deployed with %s.", machines.login);
  }

  void cancel(int choice) {
    List<Order> scheduled =
        world.model.orders.stream()
            .filter(order -> order.origin() == Model.Origin.SCHEDULE)
            .toList();
    if (scheduled.isEmpty()) {
      return;
    }
    Order order = Run.pick(scheduled, choice / 2);
    int number = order.number();
    Duration untilDue = Duration.between(world.now(), order.at().plus(order.delay()));
    if (choice % 2 == 1 && !untilDue.isNegative()) {
      world.pass(untilDue.plusSeconds(1));
    }
    world.tick();
    if (!machines.outbox.jdbc.queryForObject(
        "SELECT outbox_cancel('orders', ?)", Boolean.class, Integer.toString(number))) {
      world.story.tell("The service cannot cancel order %d.", number);
      return;
    }
    world.story.tell(Kind.CANCEL, "The service cancels order %d.", number);
    if (!erased.contains(number)) {
      world.model.cancel(number);
      cancelledSinceBackup.add(number);
    }
  }

  /** The order must keep its first time. During a hold, a known key raises no alarm. */
  void moveSchedule(int choice) {
    List<String> ids = List.copyOf(world.scheduled("true").keySet());
    if (ids.isEmpty() || operator.hasAlert("twinbox_hold")) {
      return;
    }
    world.tick();
    String order =
        machines.outbox.jdbc.queryForObject(
            "SELECT event_key FROM pubsub_outbox_scheduled, outbox_schedule(topic_name, payload, '{}', ordering_key, event_key, source, now() + interval '1 year') WHERE id = CAST(? AS uuid)",
            String.class,
            Run.pick(ids, choice));
    world.story.tell(Kind.MOVE_SCHEDULE, "The service schedules order %s for next year.", order);
    Matcher advice =
        ACCEPT_CHANGED.matcher(operator.look(machines.orders, "overview --json").out());
    if (!advice.find()) {
      throw new Model.Violation("Missing alarm", "order " + order + " was not moved");
    }
    operator.run(machines.orders, advice.group(1) + " --yes");
    if (operator.hasAlert("produce_changed_summary()")) {
      throw new Model.Violation("Endless alarm", advice.group(1));
    }
  }

  void discard(int choice) {
    List<Pod> consumers = machines.consumers.stream().filter(c -> !stored(c).isEmpty()).toList();
    if (!consumers.isEmpty()) {
      Pod consumer = Run.pick(consumers, choice);
      int order = Run.pick(List.copyOf(stored(consumer).values()), choice / 3);
      discard(consumer, order);
      if (!stored(consumer).containsValue(order)) {
        world.story.count(Kind.DISCARD);
        world.model.discard(consumer.name, order);
        sinceBackup.add(new Drop(List.of(consumer), order, null));
      } else {
        world.model.excuse(consumer.name, order);
      }
    }
  }

  private void discard(Pod consumer, int order) {
    List<String> keys = keysOf(order, stored(consumer));
    if (!keys.isEmpty()) {
      operator.run(consumer, "inbox-discard --ids=" + String.join(",", keys) + COMMIT);
    }
  }

  /**
   * Repeats the cancellations and erasures that a database restore has undone. Discards can only be
   * repeated later, so it pauses their consumers to keep the messages from being applied.
   */
  void repeatDuringHold() {
    cancelledSinceBackup.forEach(
        order -> operator.run(machines.orders, "outbox-discard --ids=event:" + order + COMMIT));
    for (Drop drop : sinceBackup) {
      if (drop.erase != null) {
        erase(drop);
      } else {
        pausedForDiscards.addAll(drop.consumers);
        operator.run(drop.consumers.get(0), "pause" + COMMIT);
      }
    }
  }

  void discardAgain(Pod consumer) {
    sinceBackup.stream()
        .filter(drop -> drop.erase == null && drop.consumers.contains(consumer))
        .forEach(drop -> discard(consumer, drop.order));
  }

  void repeatAfterHold() {
    for (Pod consumer : pausedForDiscards) {
      discardAgain(consumer);
      operator.run(consumer, "resume" + COMMIT);
    }
    pausedForDiscards.clear();
  }

  void forgetRepairs() {
    cancelledSinceBackup.forEach(
        order -> machines.consumers.forEach(c -> world.model.allow(c.name, order)));
    cancelledSinceBackup.clear();
    sinceBackup.forEach(drop -> drop.consumers.forEach(c -> world.model.allow(c.name, drop.order)));
    sinceBackup.clear();
  }

  private Map<String, Integer> stored(Pod consumer) {
    return world.stored(consumer, "true");
  }

  private static List<String> keysOf(int order, Map<String, Integer> orders) {
    return orders.keySet().stream().filter(key -> orders.get(key) == order).toList();
  }

  /** Erases an order by following the section "Erase a customer" of the runbook. */
  void erase(int choice) {
    Map<String, Integer> events = world.inOutbox("true");
    events.putAll(world.scheduled("true"));
    if (events.isEmpty()) {
      return;
    }
    int order = Run.pick(List.copyOf(events.values()), choice);
    String command = "erase --json --ids=" + String.join(",", keysOf(order, events)) + COMMIT;
    Drop drop = new Drop(List.of(machines.ledger, machines.billing), order, command);
    erase(drop);
    erased.add(order);
    sinceBackup.add(drop);
  }

  private void erase(Drop drop) {
    world.story.tell(Kind.ERASE, "The operator erases order %d.", drop.order);
    for (Pod consumer : drop.consumers) {
      world.model.excuse(consumer.name, drop.order);
      JsonNode lines = operator.look(consumer, drop.erase + machines.option(machines.inbox)).json();
      if (lines.findValuesAsText("result").stream().allMatch("erased"::equals)) {
        world.model.forbid(consumer.name, drop.order, Model.DROPPED);
      }
    }
    if (machines.hasTwoDatabases()) {
      operator.look(machines.orders, drop.erase);
    }
  }

  void republish(int choice) {
    world.story.count(Kind.REPUBLISH);
    operator.repair(
        choice % 2 == 0 ? machines.orders : machines.mail,
        "outbox-republish --since=" + World.START + COMMIT);
  }

  /** Renames twinbox.source after a last run of {@code produce}, as the docs require. */
  void renameSource() {
    if (!world.produce()) {
      return;
    }
    world.story.tell(Kind.RENAME_SOURCE, "twinbox.source is renamed.");
    for (Order order : world.model.orders) {
      // Orders that are still only in BigQuery may never arrive, because `produce` skips rows from
      // before the source was renamed (docs/change-a-running-system.md).
      if (order.origin() == Origin.QUERY && !world.inOutbox("true").containsValue(order.number())) {
        machines.consumers.forEach(consumer -> world.model.excuse(consumer.name, order.number()));
      }
    }
    world.earliestRow = world.now();
    machines.configureTopic("twinbox.source", "webshop");
    start(machines.orders);
  }

  /**
   * Starts a pod. If it refuses to start because something was renamed, runs the accept-name
   * command that the error suggests, and starts the pod again.
   */
  void start(Pod pod) {
    try {
      pod.start();
    } catch (RuntimeException e) {
      String error = NestedExceptionUtils.getMostSpecificCause(e).getMessage();
      Matcher accept = ACCEPT.matcher(error);
      if (!accept.find()) {
        throw e;
      }
      Matcher from = FROM.matcher(error);
      if (from.find()) {
        world.story.tell("As the error says, the operator sets %s.", from.group());
        machines.configureTopic("twinbox.produce.from", Instant.parse(from.group(1)));
      }
      operator.run(pod, accept.group(1));
      pod.start();
    }
  }

  void addBilling(int choice) {
    Pod billing = machines.billing;
    if (world.broker.isSubscribed(billing)) {
      return;
    }
    world.story.tell(Kind.ADD_BILLING, "billing is added.");
    operator.run(billing, "pause" + COMMIT);
    world.broker.subscribe(billing);
    billing.start();
    billing.heartbeat();
    world.tick();
    history = "inbox-history" + COMMIT;
    historyAt = world.now();
    if (choice % 2 == 0) {
      world.inOutbox("id IN (SELECT id FROM pubsub_outbox_done)").values().forEach(this::waive);
    } else {
      history += " --calls-from=" + world.now();
      // Expect no charges for the orders due so far: a legacy system is assumed to have made them.
      world.model.orders.stream()
          .map(Order::number)
          .filter(order ->
              !world.scheduled("due_at > now()").containsValue(order)
                  || world.broker.published.contains(order))
          .forEach(this::waive);
      world.earliestRow = world.now();
    }
    if (runHistory().exitCode() != 0) {
      // `inbox-history` refuses to run while a renamed source may still get late rows under its old
      // name. So let time pass, and then run the command that the error suggests.
      world.pass(Duration.ofHours(2));
      billing.heartbeat();
      runHistory()
          .err()
          .lines()
          .filter(line -> line.contains("java -jar"))
          .forEach(line -> operator.run(billing, line.strip()));
      if (runHistory().exitCode() != 0) {
        throw new Model.Violation("Refused history", history);
      }
    }
    operator.run(billing, "resume" + COMMIT);
  }

  Result runHistory() {
    Result result = operator.run(machines.billing, history);
    return result.err().contains("--waive-until")
        ? operator.run(machines.billing, history + " --waive-until=" + historyAt)
        : result;
  }

  private void waive(int order) {
    world.model.forbid("billing", order, "is history");
  }

  void addLedger() {
    if (!world.broker.isSubscribed(machines.ledger)) {
      world.story.tell(Kind.ADD_LEDGER, "The ledger is added, without the past.");
      world.broker.published.forEach(world.model::predatesLedger);
      // Add the consumer more than 15 minutes after the topic's first event. Otherwise, reconcile
      // would report the events from before the consumer existed as missing (docs/guarantees.md).
      world.pass(Duration.ofMinutes(16));
      world.broker.subscribe(machines.ledger);
      machines.ledger.start();
    }
  }
}

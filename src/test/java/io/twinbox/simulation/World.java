package io.twinbox.simulation;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.simulation.Model.Effect;
import io.twinbox.simulation.Model.Order;
import io.twinbox.simulation.Model.Origin;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.jdbc.core.RowCallbackHandler;

/** The simulated shop with its consumers and services, and all actions that need no operator. */
final class World {

  /** The simulation's start time, a few days before the end of a billing period. */
  static final Instant START = Instant.parse("2026-03-27T09:00:00Z");

  final Machines machines;
  final Story story = new Story();
  final Services services = new Services(this);
  final Broker broker = new Broker(this);
  final Model model = new Model(this::count);

  /** The earliest timestamp that a new BigQuery row may have (see docs/guarantees.md). */
  Instant earliestRow = START.minus(Duration.ofHours(5));

  /** Whether BigQuery may have new rows. If not, {@link #flow} skips the slow query run. */
  boolean produceIsDue;

  private final Map<String, Integer> rows = new HashMap<>();
  private volatile Instant now = START.minus(Duration.ofHours(1));

  World(Machines machines, Set<Kind> kinds) {
    this.machines = machines;
    machines.reset(kinds.contains(Kind.TWO_DATABASES));
    machines.services = services;
    machines.orders.publisher =
        events -> broker.publish(events, List.of(machines.ledger, machines.billing));
    machines.mail.publisher = events -> broker.publish(events, List.of(machines.mail));
    tick();
    if (machines.hasTwoDatabases()) {
      story.tell(Kind.TWO_DATABASES, "The consumers have a database of their own.");
    }
    if (kinds.contains(Kind.TAKEOVER)) {
      takeOverFromOldSystem();
    }
    if (kinds.contains(Kind.REMINDERS)) {
      story.tell(Kind.REMINDERS, "Each mail of the first two orders schedules a reminder.");
      model.hasReminders = true;
      machines.inbox.jdbc.update(
          "INSERT INTO simulation.reminder SELECT * FROM unnest(ARRAY%s) WITH ORDINALITY"
              .formatted(Model.REMINDER_DAYS));
    }
    endFaults();
    machines.orders.start();
    for (Pod consumer : machines.consumers) {
      if (!(consumer == machines.billing && kinds.contains(Kind.ADD_BILLING))
          && !(consumer == machines.ledger && kinds.contains(Kind.ADD_LEDGER))) {
        broker.subscribe(consumer);
        consumer.start();
      }
    }
    pass(Duration.ofHours(1));
  }

  private void takeOverFromOldSystem() {
    story.tell(Kind.TAKEOVER, "The topic takes over from an old system at %s.", earliestRow);
    machines.configureTopic("twinbox.produce.from", earliestRow);
    for (Duration before : List.of(Duration.ofDays(2), Duration.ofHours(1))) {
      int order = place(Origin.QUERY, earliestRow.minus(before), 0);
      model.predatesLedger(order);
      machines.consumers.forEach(
          c -> model.forbid(c.name, order, "is from before the topic's start"));
    }
  }

  Instant now() {
    return now;
  }

  /** Advances the clock by 1 ms before an action, so that no two actions have the same time. */
  void tick() {
    now = now.plusMillis(1);
    machines.databases().forEach(database -> database.setClock(now));
  }

  /**
   * Advances the simulated clock. Pods with a backlog write no heartbeat, because they would appear
   * to have been running without making progress.
   */
  void pass(Duration time) {
    now = now.plus(time);
    tick();
    broker.timeHasPassed();
    machines.pods.forEach(pod -> pod.heartbeatIsDue = true);
    machines.pods.stream().filter(pod -> broker.backlog(pod).isEmpty()).forEach(Pod::heartbeat);
  }

  Pod consumer(String name) {
    return machines.consumers.stream().filter(pod -> pod.name.equals(name)).findAny().orElseThrow();
  }

  int place(Origin origin, Instant at, int choice) {
    String orderingKey = choice % 3 == 0 ? null : "customer-" + choice % 3;
    Order order = new Order(model.orders.size() + 1, origin, at, orderingKey);
    model.orders.add(order);
    story.tell(
        "Order %d comes from %s%s.",
        order.number(),
        switch (origin) {
          case QUERY -> "BigQuery, dated " + at;
          case SERVICE -> "the service";
          case SCHEDULE -> "the service, scheduled for " + at.plus(order.delay());
          case SERVICE_WITHOUT_KEY -> "the service, without an event_key";
        },
        orderingKey == null ? "" : ", for " + orderingKey);
    if (origin == Origin.QUERY) {
      String row =
          Terminal.JSON
              .createObjectNode()
              .put("order_id", order.number())
              .put("payload", payload(order))
              .put("ordering_key", orderingKey)
              .put("ordered_at", at.toString())
              .toString();
      produceIsDue = true;
      machines.bigQuery.append("shop", "orders", List.of(row));
    } else {
      emit(order);
    }
    return order.number();
  }

  void emit(Order order) {
    tick();
    if (order.origin() == Origin.SCHEDULE) {
      machines.outbox.jdbc.queryForList(
          "SELECT outbox_schedule('orders', CAST(? AS text), ordering_key => ?, event_key => ?, due_at => now() + CAST(? AS interval))",
          payload(order),
          order.orderingKey(),
          Integer.toString(order.number()),
          order.delay().toString());
      return;
    }
    machines.outbox.jdbc.queryForList(
        "SELECT outbox_put('orders', CAST(? AS text), ordering_key => ?, event_key => ?)",
        payload(order),
        order.orderingKey(),
        order.origin() == Origin.SERVICE ? Integer.toString(order.number()) : null);
  }

  private static String payload(Order order) {
    return "{\"order\": %d, \"origin\": \"%s\", \"at\": \"%s\"}"
        .formatted(order.number(), order.origin(), order.at());
  }

  static int orderIn(String payload) {
    return Integer.parseInt(payload.replaceFirst("(?s).*\"order\": ?(\\d+).*", "$1"));
  }

  Map<String, Integer> stored(Pod consumer, String condition) {
    return orders(
        machines.inbox,
        "idempotency_key",
        "transactional_inbox_dead_letter WHERE discarded_at IS NULL AND consumer = '%s' AND %s"
            .formatted(consumer.name, condition));
  }

  Map<String, Integer> inOutbox(String condition) {
    return orders(
        machines.outbox, "id", "pubsub_outbox WHERE topic_name = 'orders' AND " + condition);
  }

  Map<String, Integer> scheduled(String condition) {
    return orders(
        machines.outbox,
        "id",
        "pubsub_outbox_scheduled WHERE topic_name = 'orders' AND " + condition);
  }

  private static Map<String, Integer> orders(Database database, String id, String rows) {
    Map<String, Integer> orders = new TreeMap<>();
    RowCallbackHandler add = row -> orders.put(row.getString(1), orderIn(row.getString(2)));
    database.jdbc.query("SELECT %s, encode(payload, 'escape') FROM %s".formatted(id, rows), add);
    return orders;
  }

  boolean produce() {
    tick();
    boolean succeeded = machines.orders.produce("produce");
    if (succeeded) {
      produceIsDue = false;
      story.tell(Kind.PRODUCE, "produce runs.");
    }
    return succeeded;
  }

  void publish(Pod dispatcher) {
    tick();
    dispatcher.dispatch();
  }

  /** Delivers one message from the consumer's backlog, and returns whether it was acknowledged. */
  boolean deliver(Pod consumer, int choice) {
    List<PubsubMessage> messages = broker.deliverable(consumer);
    if (messages.isEmpty()) {
      return false;
    }
    PubsubMessage message = messages.get(choice % messages.size());
    tick();
    boolean acknowledged = consumer.deliver(message);
    if (acknowledged) {
      broker.acknowledge(consumer, message);
      story.tell(Kind.DELIVER, "%s acknowledges order %d.", consumer.name, Broker.orderIn(message));
    }
    return acknowledged;
  }

  boolean attemptStored(Pod consumer) {
    tick();
    boolean wasDue = consumer.attemptStored();
    if (wasDue) {
      story.tell(Kind.ATTEMPT_STORED, "%s has attempted a stored message.", consumer.name);
    }
    return wasDue;
  }

  /** Lets each process work until it has nothing to do, or crashes. */
  void flow() {
    if (produceIsDue) {
      produce();
    }
    publish(machines.orders);
    for (Pod consumer : machines.consumers) {
      if (consumer == machines.mail) {
        publish(consumer);
      }
      while (deliver(consumer, 0) || attemptStored(consumer)) {
        check();
      }
    }
  }

  void armCrash(Pod pod, Kind kind, int statements) {
    AtomicInteger left = new AtomicInteger(statements);
    pod.wire =
        sql -> {
          if (kind == Kind.CRASH_ANYWHERE
              ? left.getAndDecrement() == 0
              : sql.startsWith("COMMIT")) {
            pod.wire = next -> {};
            pod.crash();
            story.tell(kind, "  In %s, %s.", pod.name, kind.words);
            if (kind != Kind.CRASH_AFTER_COMMIT) {
              throw Pod.died();
            }
          }
        };
  }

  boolean passUntilNextReminder() {
    Timestamp due =
        machines.inbox.jdbc.queryForObject(
            "SELECT min(greatest(due_at, now())) FROM pubsub_outbox_scheduled", Timestamp.class);
    if (due != null) {
      pass(Duration.between(now, due.toInstant()));
    }
    return due != null;
  }

  void delayReceipts() {
    machines.inbox.jdbc.update("INSERT INTO simulation.receipt_delay VALUES ('15 minutes')");
    story.tell(Kind.DELAY_RECEIPTS, "The ledger now schedules its receipts.");
  }

  void breakHandler(Pod consumer) {
    machines.inbox.jdbc.update("INSERT INTO simulation.faulty_handler VALUES (?)", consumer.name);
    story.tell(Kind.BREAK_HANDLER, "The handler of %s now fails for odd orders.", consumer.name);
  }

  void fixHandlers() {
    if (machines.inbox.jdbc.update("DELETE FROM simulation.faulty_handler") > 0) {
      story.tell(Kind.FIX_HANDLERS, "The handlers are fixed.");
    }
  }

  void endFaults() {
    fixHandlers();
    services.endFaults();
    broker.rejectsNext = false;
    machines.pods.forEach(pod -> pod.wire = sql -> {});
  }

  void check() {
    rows.clear();
    machines
        .inbox
        .jdbc
        .queryForList(
            "SELECT 'booking' || order_id FROM booking UNION ALL SELECT 'payment' || order_id FROM payment WHERE charge IS NOT NULL",
            String.class)
        .forEach(row -> rows.merge(row, 1, Integer::sum));
    model.checkSafety();
    for (Order order : model.orders) {
      if (order.at().plus(order.delay()).isAfter(now)
          && broker.published.contains(order.number())) {
        throw new Model.Violation("Early event", "order " + order.number());
      }
    }
  }

  private int count(Effect effect, int order) {
    return Services.REQUESTS.contains(effect)
        ? services.count(effect, order)
        : rows.getOrDefault(effect.toString() + order, 0);
  }
}

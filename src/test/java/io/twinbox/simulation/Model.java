package io.twinbox.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;

/** What may become of each order. It knows nothing of Twinbox, only what the business has seen. */
final class Model {

  /** A rule has been broken. Shrinking keeps the rule, and may change the order. */
  static final class Violation extends AssertionError {
    final String rule;

    Violation(String rule, String details) {
      super(rule + ": " + details);
      this.rule = rule;
    }
  }

  enum Origin {
    QUERY,
    SERVICE,
    SERVICE_WITHOUT_KEY,
    SCHEDULE
  }

  /**
   * @param orderingKey null if it has none
   */
  record Order(int number, Origin origin, Instant at, String orderingKey) {

    /** For how long the service schedules it, also when it does so again after a restore. */
    Duration delay() {
      return Duration.ofMinutes(
          origin == Origin.SCHEDULE ? Run.pick(List.of(0, 1, 100, 4000), number) : 0);
    }
  }

  enum Effect {
    BOOKING("ledger"),
    CHARGE("billing"),
    /** The record of a charge in billing's table. */
    PAYMENT("billing"),
    MAIL_TO_CUSTOMER("mail"),
    MAIL_TO_SELLER("mail");

    final String consumer;

    Effect(String consumer) {
      this.consumer = consumer;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private record Case(String consumer, int order) {}

  private record Outcome(Effect effect, int order) {}

  static final String DROPPED = "was cancelled, discarded or erased";

  /**
   * The days from each mail to the next. A reminder has the number of the mail before it + 1000.
   */
  static final List<Integer> REMINDER_DAYS = List.of(1, 1, 30, 60, 90, 1);

  boolean hasReminders;
  final List<Order> orders = new ArrayList<>();
  private final ToIntBiFunction<Effect, Integer> count;
  private final Set<Case> excused = new HashSet<>();
  private final Set<Case> discarded = new HashSet<>();
  private final Set<Integer> notForLedger = new HashSet<>();
  private final Map<Outcome, String> forbidden = new HashMap<>();

  /**
   * @param count how often an order has an effect at the services or in the current tables
   */
  Model(ToIntBiFunction<Effect, Integer> count) {
    this.count = count;
  }

  /** From now on, a consumer owes the order nothing, and must not add to what it has done. */
  void forbid(String consumer, int order, String why) {
    excuse(consumer, order);
    for (Effect effect : Effect.values()) {
      if (effect.consumer.equals(consumer)
          && effect != Effect.PAYMENT
          && count.applyAsInt(effect, order) == 0) {
        forbidden.putIfAbsent(new Outcome(effect, order), why);
      }
    }
  }

  void discard(String consumer, int order) {
    discarded.add(new Case(consumer, order));
    forbid(consumer, order, DROPPED);
  }

  /** outbox_cancel has promised that the order has had no effect, and will have none. */
  void cancel(int order) {
    for (Effect effect : Effect.values()) {
      excuse(effect.consumer, order);
      forbidden.putIfAbsent(new Outcome(effect, order), DROPPED);
    }
  }

  /** The order may or may not take effect. */
  void excuse(String consumer, int order) {
    excused.add(new Case(consumer, order));
  }

  /** The order is from before the ledger's time, so the ledger is right without it. */
  void predatesLedger(int order) {
    excuse("ledger", order);
    notForLedger.add(order);
  }

  /** The operator books the order by hand, which sends no receipt. It may be booked only once. */
  void correct(int order) {
    forbidden.remove(new Outcome(Effect.BOOKING, order));
    excuse("mail", order);
  }

  /** A restore has undone a discard or an erasure, and nobody repeats it. */
  void allow(String consumer, int order) {
    forbidden
        .entrySet()
        .removeIf(
            it ->
                it.getKey().order == order
                    && it.getKey().effect.consumer.equals(consumer)
                    && it.getValue().equals(DROPPED));
  }

  boolean isDropped(String consumer, int order) {
    return forbidden.entrySet().stream()
        .anyMatch(
            it ->
                it.getKey().order == order
                    && it.getKey().effect.consumer.equals(consumer)
                    && it.getValue().equals(DROPPED));
  }

  boolean isForbidden(String consumer, int order) {
    return forbidden.keySet().stream()
        .anyMatch(o -> o.order == order && o.effect.consumer.equals(consumer));
  }

  /** Returns the order's own number, and those of its reminders. */
  private List<Integer> withReminders(Order order) {
    int reminders = hasReminders && order.number <= 2 ? REMINDER_DAYS.size() : 0;
    return IntStream.rangeClosed(0, reminders).mapToObj(i -> order.number + 1000 * i).toList();
  }

  /** The last reminder is due months after any restore. */
  void checkDoubt(int number) {
    if (number / 1000 == REMINDER_DAYS.size()) {
      throw new Violation("Endless doubt", "reminder " + number);
    }
  }

  Optional<Violation> firstMissingReminder() {
    return orders.stream()
        .filter(order -> isDue(Effect.MAIL_TO_SELLER, order.number))
        .flatMap(order -> withReminders(order).stream().takeWhile(n -> !isExcused("mail", n)))
        .filter(number -> count.applyAsInt(Effect.MAIL_TO_SELLER, number) == 0)
        .findFirst()
        .map(number -> new Violation("Missing reminder", "number " + number));
  }

  /** Holds after every step. */
  void checkSafety() {
    for (int number : orders.stream().flatMap(order -> withReminders(order).stream()).toList()) {
      for (Effect effect : Effect.values()) {
        int times = count.applyAsInt(effect, number);
        String why = forbidden.get(new Outcome(effect, number));
        if (times > 1) {
          throw new Violation(
              "Second " + effect, "order %d has had it %d times".formatted(number, times));
        }
        if (times == 1 && why != null) {
          throw new Violation("Forbidden " + effect, "order %d %s".formatted(number, why));
        }
      }
    }
  }

  /** Is empty once the faults have ended and the operator has finished. */
  Optional<Violation> firstMissing() {
    for (Order order : orders) {
      for (Effect effect : Effect.values()) {
        if (isDue(effect, order.number) && count.applyAsInt(effect, order.number) == 0) {
          return Optional.of(new Violation("Missing " + effect, "order " + order.number));
        }
      }
    }
    return Optional.empty();
  }

  boolean isExcused(String consumer, int order) {
    return excused.contains(new Case(consumer, order));
  }

  private boolean hasReachedLedger(int order) {
    return count.applyAsInt(Effect.BOOKING, order) > 0
        || discarded.contains(new Case("ledger", order));
  }

  private boolean isDue(Effect effect, int order) {
    return !isExcused(effect.consumer, order)
        && (!effect.consumer.equals("mail") || count.applyAsInt(Effect.BOOKING, order) > 0);
  }

  /**
   * Compares a verdict of reconcile with the ledger.
   *
   * @param isDefaultSpan false if the operator has chosen where the span begins
   * @param onlyWaits whether an order will be booked without anybody's help
   */
  void checkVerdict(
      String verdict, Instant since, Instant until, boolean isDefaultSpan, IntPredicate onlyWaits) {
    // inbox-restore can give the ledger its past after all. What that lacks is then a difference.
    boolean pastCounts =
        !isDefaultSpan
            || (verdict.equals("different")
                && notForLedger.stream().anyMatch(this::hasReachedLedger));
    Collection<Integer> unbooked =
        orders.stream()
            .filter(o -> o.origin == Origin.QUERY && !o.at.isBefore(since) && o.at.isBefore(until))
            .map(Order::number)
            .filter(n -> count.applyAsInt(Effect.BOOKING, n) == 0)
            .filter(n -> pastCounts || !notForLedger.contains(n))
            .toList();
    if (verdict.equals("balanced") && !unbooked.isEmpty()) {
      throw new Violation("Wrongly balanced", "orders %s are not booked".formatted(unbooked));
    }
    if (verdict.equals("different") && unbooked.stream().allMatch(onlyWaits::test)) {
      throw new Violation(
          "Wrongly different",
          unbooked.isEmpty()
              ? "the ledger is right"
              : "orders %s only have to wait".formatted(unbooked));
    }
  }
}

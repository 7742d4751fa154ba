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

/** The test oracle: which bookings, charges and mails each order must, may and must not cause. */
final class Model {

  /**
   * Thrown when a simulation breaks an invariant. When {@link Shrinker} shortens a failed
   * simulation, it compares only {@code rule}, so the details may differ.
   */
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

  /** An order in the simulated shop. Its {@code orderingKey} may be null. */
  record Order(int number, Origin origin, Instant at, String orderingKey) {

    /** The delay is not random, so that an order placed again after a restore gets the same one. */
    Duration delay() {
      return Duration.ofMinutes(
          origin == Origin.SCHEDULE ? Run.pick(List.of(0, 1, 100, 4000), number) : 0);
    }
  }

  enum Effect {
    BOOKING("ledger"),
    CHARGE("billing"),
    /** A database row that records a charge. */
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

  /** The days between reminder mails. An order's nth reminder has the id order + 1000 * n. */
  static final List<Integer> REMINDER_DAYS = List.of(1, 1, 30, 60, 90, 1);

  boolean hasReminders;
  final List<Order> orders = new ArrayList<>();
  private final ToIntBiFunction<Effect, Integer> count;
  private final Set<Case> excused = new HashSet<>();
  private final Set<Case> discarded = new HashSet<>();
  private final Set<Integer> notForLedger = new HashSet<>();
  private final Map<Outcome, String> forbidden = new HashMap<>();

  Model(ToIntBiFunction<Effect, Integer> count) {
    this.count = count;
  }

  /** Records that the consumer must not book, charge or mail this order from now on. */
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

  /** Records that an order was cancelled, so any booking, charge or mail for it is an error. */
  void cancel(int order) {
    for (Effect effect : Effect.values()) {
      excuse(effect.consumer, order);
      forbidden.putIfAbsent(new Outcome(effect, order), DROPPED);
    }
  }

  /** Lets the simulation pass even if this consumer never applies this order. */
  void excuse(String consumer, int order) {
    excused.add(new Case(consumer, order));
  }

  void predatesLedger(int order) {
    excuse("ledger", order);
    notForLedger.add(order);
  }

  /** Allows a manual booking of the order. No mail is expected, because no handler runs. */
  void correct(int order) {
    forbidden.remove(new Outcome(Effect.BOOKING, order));
    excuse("mail", order);
  }

  /** Lets the consumer apply a discarded or erased order, because a restore has brought it back. */
  void allow(String consumer, int order) {
    forbidden
        .entrySet()
        .removeIf(it ->
            it.getKey().order == order
                && it.getKey().effect.consumer.equals(consumer)
                && it.getValue().equals(DROPPED));
  }

  boolean isDropped(String consumer, int order) {
    return forbidden.entrySet().stream()
        .anyMatch(it ->
            it.getKey().order == order
                && it.getKey().effect.consumer.equals(consumer)
                && it.getValue().equals(DROPPED));
  }

  boolean isForbidden(String consumer, int order) {
    return forbidden.keySet().stream()
        .anyMatch(o -> o.order == order && o.effect.consumer.equals(consumer));
  }

  private List<Integer> withReminders(Order order) {
    int reminders = hasReminders && order.number <= 2 ? REMINDER_DAYS.size() : 0;
    return IntStream.rangeClosed(0, reminders).mapToObj(i -> order.number + 1000 * i).toList();
  }

  /**
   * Fails if Twinbox suspects an order's last reminder of being a duplicate. That reminder is due
   * months after any restore, so it cannot have been sent already.
   */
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
   * Checks that the result of {@code reconcile} agrees with what the ledger really contains.
   *
   * @param isDefaultSpan whether {@code reconcile} ran without {@code --from}
   * @param onlyWaits tests whether an order is missing only because it is still being delivered
   */
  void checkVerdict(
      String verdict, Instant since, Instant until, boolean isDefaultSpan, IntPredicate onlyWaits) {
    // By default, `reconcile` ignores orders that are older than the ledger consumer. It may report
    // them as missing only if the ledger has received some of them, through `inbox-restore`.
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

package io.twinbox.simulation;

import static java.util.Comparator.naturalOrder;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import io.twinbox.simulation.Project.Ledger;
import io.twinbox.simulation.Project.Order;
import io.twinbox.simulation.Project.Part;
import io.twinbox.simulation.Project.Source;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.boot.convert.DurationStyle;

/** What is really wrong in a project, going by its orders and bookings, and not by any alarm. */
final class Truth {
  /**
   * Everything that is wrong. The value is false if docs/guarantees.md promises no alarm for it.
   */
  final Map<String, Boolean> wrong = new TreeMap<>();

  /** The orders of on-demand queries that no repair may bill. */
  final Set<Integer> unapproved = new HashSet<>();

  private final Map<Source, Instant> comparedBefore = new HashMap<>();

  Truth(Project project) {
    for (Source source : project.all(Source.class)) {
      findUnbilled(project, source);
      if (source.hasIgnoredSchedule) {
        wrong.put(source.name + " believes that it has moved an event", true);
      }
      if (project.running(Source.class).stream()
          .anyMatch(it -> it != source && it.topic.equals(source.topic))) {
        wrong.put(source.topic + " has a frequent and a rare query", false);
      }
    }
    if (project.hasUnconfirmedAddress) {
      wrong.put("the database may be a snapshot", true);
    }
    String due = "SELECT FROM pubsub_outbox_scheduled WHERE due_at < now()";
    if (!project.database.jdbc.queryForList(due).isEmpty()) {
      wrong.put("scheduled events are overdue", true);
    }
    for (Part part : project.parts) {
      if (!part.isRetired) {
        boolean isStuck =
            part.settings.containsKey("twinbox.reconcile.timeout")
                || (part instanceof Ledger ledger && ledger.isStopped);
        if (part.pod == null || isStuck) {
          wrong.put(part.name + " does not work", true);
        }
        if (part instanceof Ledger ledger) {
          compare(project, ledger);
        }
      }
    }
  }

  private void findUnbilled(Project project, Source source) {
    Map<String, Object> runs =
        project.database.jdbc.queryForMap(
            "SELECT coalesce(max(started_at), 'epoch') AS at, coalesce(max(newest), 'epoch') AS newest FROM produce_run WHERE source = ? AND backfill = '' AND error IS NULL",
            source.name);
    Duration lookback =
        DurationStyle.detectAndParse(
            (String) source.settings.getOrDefault("twinbox.produce.lookback", "1h"));
    Instant run = ((Timestamp) runs.get("at")).toInstant();
    Instant nextRunReadsFrom = ((Timestamp) runs.get("newest")).toInstant().minus(lookback);
    Instant dueBefore = source.schedule == null ? project.now : run.minus(lookback);
    List<Order> unread =
        source.orders.stream().filter(it -> !project.published.contains(it.number())).toList();
    Instant oldest = unread.stream().map(Order::at).min(naturalOrder()).orElse(project.now);
    comparedBefore.put(source, Comparators.min(dueBefore, oldest));

    if (Project.ON_DEMAND.equals(source.schedule)) {
      Instant overdue = project.now.minus(Project.MAX_WAIT);
      dueBefore = Comparators.max(nextRunReadsFrom, overdue);
      // An operator may start a run that is overdue, and fill a gap in an approved run.
      if (!oldest.isBefore(overdue)) {
        unread.stream()
            .filter(it -> it.at().isAfter(run) || !oldest.isBefore(nextRunReadsFrom))
            .forEach(it -> unapproved.add(it.number()));
      }
    }
    for (Order order : unread) {
      if (!source.isRetired
          && (order.at().isBefore(dueBefore) || project.withoutKey.contains(order))) {
        wrong.put("order %d is unbilled".formatted(order.number()), true);
      }
    }
  }

  private void compare(Project project, Ledger ledger) {
    boolean isUnwatched = project.hasOwnDatabase(ledger) && !ledger.hasTotals();
    if (isUnwatched) {
      wrong.put("nothing would show that %s has lost an event".formatted(ledger.name), false);
    }
    if (ledger.sumsByCustomer()) {
      wrong.put("%s has a sum that is never compared".formatted(ledger.name), true);
    }
    Map<Integer, Integer> booked = new HashMap<>();
    project.database.jdbc.query(
        "SELECT order_id, amount FROM booking WHERE starts_with(origin, ?)",
        row -> {
          assertThat(booked.put(row.getInt(1), row.getInt(2)))
              .as("A second booking in " + ledger.name)
              .isNull();
        },
        ledger.name + "/");
    assertThat(booked.keySet()).as("The orders in " + ledger.name).allMatch(ledger.owed::contains);
    for (int number : ledger.owed) {
      Order order = project.orders.get(number);
      // Right after a rare query's run, it takes two more nights until it counts as rare.
      Duration delay = Duration.ofDays(project.sourcesOf(ledger).length > 1 ? 2 : 0);
      boolean isCompared =
          ledger.hasTotals()
              && order.at().plus(delay).isBefore(comparedBefore.get(order.source()))
              && order.at().isAfter(ledger.began);
      if (!booked.containsKey(number)) {
        boolean mayBeMissed =
            ledger.publishedWhileGone.contains(number)
                && order.at().plus(Duration.ofDays(28)).isBefore(project.now);
        wrong.put(
            "%s lacks order %d".formatted(ledger.name, number),
            !mayBeMissed && (!ledger.hasFilter || isCompared));
      } else if (booked.get(number) != 10) {
        wrong.put("%s has booked order %d wrongly".formatted(ledger.name, number), isCompared);
      }
    }
  }

  List<String> promised() {
    return wrong.keySet().stream().filter(wrong::get).toList();
  }
}

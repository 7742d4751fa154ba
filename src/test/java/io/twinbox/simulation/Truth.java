package io.twinbox.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.simulation.Project.Ledger;
import io.twinbox.simulation.Project.Order;
import io.twinbox.simulation.Project.Part;
import io.twinbox.simulation.Project.Source;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What is really wrong in a project, going by its orders and bookings, and not by any alarm. */
final class Truth {
  private static final Duration LOOKBACK = Duration.ofHours(1);

  /**
   * Everything that is wrong. The value is false if docs/guarantees.md promises no alarm for it.
   */
  final Map<String, Boolean> wrong = new TreeMap<>();

  private final Map<Source, Instant> dueBefore = new HashMap<>();

  Truth(Project project) {
    for (Source source : project.all(Source.class)) {
      Timestamp run =
          project.database.jdbc.queryForObject(
              "SELECT coalesce(max(started_at), 'epoch') FROM produce_run WHERE source = ? AND backfill = '' AND error IS NULL",
              Timestamp.class,
              source.name);
      dueBefore.put(
          source, source.schedule == null ? project.now : run.toInstant().minus(LOOKBACK));
      if (project.running(Source.class).stream()
          .anyMatch(it -> it != source && it.topic.equals(source.topic))) {
        wrong.put(source.topic + " has a frequent and a rare query", false);
      }
    }
    for (Order order : project.orders) {
      boolean hasWaited =
          Project.ON_DEMAND.equals(order.source().schedule)
              && order.at().plus(Project.MAX_WAIT).isBefore(project.now);
      if (!project.published.contains(order.number()) && !order.source().isRetired) {
        if (isDue(order) || hasWaited || project.withoutKey.contains(order)) {
          wrong.put("order %d is unbilled".formatted(order.number()), true);
        }
      }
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

  private boolean isDue(Order order) {
    return order.at().isBefore(dueBefore.get(order.source()));
  }

  private void compare(Project project, Ledger ledger) {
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
      boolean isCompared = ledger.hasTotals() && isDue(order) && order.at().isAfter(ledger.began);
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

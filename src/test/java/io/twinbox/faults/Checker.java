package io.twinbox.faults;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.faults.Provider.Charge;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/** Checks that the published events, the provider's charges and the consumer's tables agree. */
final class Checker {

  static final int MAX_ATTEMPTS = 3;

  private final JdbcTemplate jdbc;
  private final Events events;
  private final Provider provider;

  /**
   * For each discarded event, how many requests the payment provider had received for it at the
   * time of the discard.
   */
  private final Map<Event, Integer> discarded = new ConcurrentHashMap<>();

  /**
   * Has one entry for each time that a pod was killed or frozen. The entry is the number of events
   * that had been published by then.
   */
  private final List<Integer> interruptions = new CopyOnWriteArrayList<>();

  Checker(JdbcTemplate jdbc, Events events, Provider provider) {
    this.jdbc = jdbc;
    this.events = events;
    this.provider = provider;
  }

  void discarded(Event event) {
    discarded.put(event, provider.requests(event));
  }

  void podInterrupted() {
    interruptions.add(events.count());
  }

  void checkDeadLetters() {
    jdbc.query(
        "SELECT key FROM inbox_dead",
        row -> {
          Event event = events.get(row.getInt("key"));
          int own = provider.refusals(event) + events.handlerErrors(event);
          long interrupted = interruptions.stream().filter(sent -> sent > event.number()).count();
          assertThat(own + interrupted >= MAX_ATTEMPTS || provider.hasGivenUpOn(event))
              .withFailMessage(() ->
                  "%s is dead after %d failures of its own:%n%s"
                      .formatted(event, own, attempts(event)))
              .isTrue();
        });
  }

  private String attempts(Event event) {
    return jdbc.queryForObject(
        "SELECT string_agg(CAST(attempt AS text), chr(10) ORDER BY at) FROM attempt WHERE key = ?",
        String.class,
        "" + event.number());
  }

  void checkEffects() {
    List<Charge> entries =
        jdbc.query(
            "SELECT event, response FROM entry ORDER BY seq",
            (row, number) -> new Charge(events.get(row.getInt(1)), row.getString(2)));
    Map<Event, List<String>> applied = responses(entries);
    Map<Event, List<String>> charged = responses(provider.charges());
    for (Event event : events.all()) {
      List<String> charges = charged.getOrDefault(event, List.of());
      assertThat(charges).as("charges of %s", event).hasSizeLessThan(2);
      if (discarded.containsKey(event)) {
        checkDiscarded(event, applied.containsKey(event), !charges.isEmpty());
      } else {
        assertThat(applied.get(event)).as("entries of %s", event).hasSize(1).isEqualTo(charges);
      }
    }
    assertThat(provider.changedRequests()).as("keys that were sent with other values").isEmpty();
    checkOrder("entries", entries.stream());
    checkOrder("charges", provider.charges().stream());
    assertThat(jdbc.queryForObject("SELECT sum(entries) FROM balance", Integer.class))
        .as("entries in the balances")
        .isEqualTo(entries.size());
    assertThat(
            jdbc.queryForList(
                "SELECT idempotency_key FROM transactional_inbox_call EXCEPT SELECT key FROM inbox_message",
                String.class))
        .as("calls without a message")
        .isEmpty();
  }

  private void checkDiscarded(Event event, boolean applied, boolean charged) {
    assertThat(applied).as("%s is discarded and applied", event).isFalse();
    assertThat(provider.requests(event))
        .as("requests for %s, which must end when it is discarded", event)
        .isEqualTo(discarded.get(event));
    if (charged) {
      assertThat(
              jdbc.queryForObject(
                  "SELECT call_state FROM inbox_message WHERE key = ?",
                  String.class,
                  "" + event.number()))
          .as("the record of the charge for %s, which is discarded", event)
          .isIn("carried out", "unknown", "in flight");
    }
  }

  private static Map<Event, List<String>> responses(List<Charge> charges) {
    return charges.stream().collect(groupingBy(Charge::event, mapping(Charge::response, toList())));
  }

  private static void checkOrder(String what, Stream<Charge> charges) {
    charges
        .map(Charge::event)
        .filter(event -> !event.orderingKey().isEmpty())
        .collect(groupingBy(Event::orderingKey, mapping(Event::number, toList())))
        .forEach((key, numbers) -> assertThat(numbers).as("%s of %s", what, key).isSorted());
  }
}

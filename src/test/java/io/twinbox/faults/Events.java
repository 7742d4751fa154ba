package io.twinbox.faults;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;

/** Publishes the events of a fault test, and remembers them for the checks. */
final class Events {

  private final Map<Integer, Event> sent = new ConcurrentHashMap<>();
  private final Map<Event, Integer> poisoned = new ConcurrentHashMap<>();
  private final JdbcTemplate jdbc;
  private final Consumer<List<PubsubMessage>> topic;

  Events(JdbcTemplate jdbc, Consumer<List<PubsubMessage>> topic) {
    this.jdbc = jdbc;
    this.topic = topic;
  }

  synchronized void send(String customer, int count) {
    topic.accept(IntStream.range(0, count).mapToObj(i -> message(next(customer))).toList());
  }

  synchronized void sendPoison(String customer, int failures, boolean atCommit) {
    Event event = next(customer);
    jdbc.execute("CREATE SEQUENCE runs_" + event.number());
    jdbc.update("INSERT INTO poison VALUES (?, ?, ?)", event.number(), failures, atCommit);
    poisoned.put(event, failures);
    topic.accept(List.of(message(event)));
  }

  private Event next(String customer) {
    Event event = new Event(sent.size(), customer);
    sent.put(event.number(), event);
    return event;
  }

  private static PubsubMessage message(Event event) {
    String payload = "{\"number\": %d, \"customer\": \"%s\"}";
    return PubsubMessage.newBuilder()
        .setData(ByteString.copyFromUtf8(payload.formatted(event.number(), event.customer())))
        .putAttributes("outbox_id", "" + event.number())
        .setOrderingKey(event.orderingKey())
        .build();
  }

  int handlerErrors(Event event) {
    String runs = "SELECT least(last_value - CAST(NOT is_called AS int), ?) FROM runs_";
    return poisoned.containsKey(event)
        ? jdbc.queryForObject(runs + event.number(), Integer.class, poisoned.get(event))
        : 0;
  }

  Event get(int number) {
    return sent.get(number);
  }

  int count() {
    return sent.size();
  }

  List<Event> all() {
    return List.copyOf(sent.values());
  }
}

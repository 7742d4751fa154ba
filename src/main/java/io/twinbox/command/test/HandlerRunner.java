package io.twinbox.command.test;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.IdempotentCaller;
import io.twinbox.check.Rules;
import io.twinbox.config.KeyProperties;
import io.twinbox.config.SettingsCheck;
import io.twinbox.consume.DeadLetters;
import io.twinbox.consume.MessageKey;
import io.twinbox.errors.Causes;
import io.twinbox.pubsub.Messages;
import io.twinbox.route.Booking;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import io.twinbox.route.UnsetSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.builder.ExpressionBuilder;
import org.apache.camel.support.processor.idempotent.MemoryIdempotentRepository;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.jdbc.core.ConnectionCallback;

/** Runs a consumer's handler in isolation, in a transaction that is never committed. */
final class HandlerRunner implements AutoCloseable {

  final Sandbox database;
  private final CamelContext camel;
  private final TestedCall call;
  private final MessageKey keys;
  private String role = "none";

  HandlerRunner(Path topicDir, ConfigurableEnvironment settings, Sandbox database) {
    SettingsCheck.requireValidFile(settings);
    this.database = database;
    keys = new MessageKey(KeyProperties.of(settings));
    camel = TopicCamel.create(settings, database.connection);
    camel.getRegistry().bind("silentLog", silentLog());
    ConsumerFolder folder = new ConsumerFolder(camel, topicDir);
    UnsetSettings.of(folder, settings).fillForTest(settings);
    call = folder.callRoutes().isEmpty() ? null : new TestedCall(camel, folder, settings);

    folder.read(database.connection, null);
    ConnectionCallback<Object> check =
        session -> {
          folder.readSql(session);
          return Rules.check(folder);
        };
    database.jdbc.getJdbcOperations().execute(check);
    bindBeansOfApply();
    folder.loadApply();
    folder.startWithCamel();
  }

  /**
   * Returns a logger that is enabled but writes nothing. Commands turn logging off, so Camel would
   * skip a {@code log} step whose expression fails the message in production.
   */
  private static Logger silentLog() {
    Logger log = new LoggerContext().getLogger("handler");
    log.setLevel(Level.INFO);
    return log;
  }

  private void bindBeansOfApply() {
    camel.getRegistry().bind("transactionManager", new SavepointTransactions(database));
    // The caller skips duplicates, so the route treats each attempt as a new message.
    camel.getRegistry().bind("inbox", new MemoryIdempotentRepository());
    camel.getRegistry().bind("messageKey", ExpressionBuilder.exchangeIdExpression());
  }

  private PubsubMessage message(Map<String, Object> event) {
    PubsubMessage.Builder message =
        PubsubMessage.newBuilder()
            .setMessageId((String) event.get("message_id"))
            .setOrderingKey(Objects.toString(event.get("ordering_key"), ""))
            .setData(ByteString.copyFrom((byte[]) event.get("payload")));
    Rows.read((String) event.get("attributes"))
        .properties()
        .forEach(a -> message.putAttributes(a.getKey(), a.getValue().asText()));
    return keys.withKey(message.build(), (String) event.get("key"));
  }

  String key(Map<String, Object> event) {
    String key = event.get("key") instanceof String stored ? stored : keys.of(message(event));
    if (key == null) {
      throw new IllegalStateException(keys.requirement());
    }
    return key;
  }

  boolean makesCalls() {
    return call != null;
  }

  /** Runs call.camel.yaml against a fake response, and returns what the handler would receive. */
  String call(
      Map<String, Object> event, TestedCall.Response response, List<TestedCall.Request> requests) {
    try {
      return call.run(message(event), key(event), response, requests, this::read);
    } catch (RuntimeException e) {
      throw new IllegalStateException(Causes.describe(e), e);
    }
  }

  private String read(ConnectionCallback<String> query) {
    return database.undo(() -> {
      setRole(role);
      return database.jdbc.getJdbcOperations().execute(query);
    });
  }

  /** Runs the work with the consumer's SQL under this PostgreSQL role ("none" for no change). */
  <T> T as(String name, Supplier<T> work) {
    role = name;
    try {
      return work.get();
    } finally {
      role = "none";
    }
  }

  private void setRole(String name) {
    if (!role.equals("none")) {
      database.execute("SET LOCAL ROLE " + name);
    }
  }

  /**
   * Runs call.camel.yaml against a stub service, and returns the response for the handler. If the
   * route sends a request, the response that the test defines overrides the route's result.
   *
   * @param response the test's response, or null to answer requests with an empty JSON object
   */
  String responseIfRequested(Map<String, Object> event, String response) {
    List<TestedCall.Request> requests = new ArrayList<>();
    try {
      String own =
          call(
              event,
              new TestedCall.Response(200, Map.of(), Objects.toString(response, "{}")),
              requests);
      return requests.isEmpty() || response == null ? own : response;
    } catch (IllegalStateException e) {
      if (requests.isEmpty()) {
        throw e;
      }
      // Once a request has been sent, ignore the route's failure. It may only be caused by the
      // test, which gives the same stub response to every request.
      return Objects.toString(response, "{}");
    }
  }

  /**
   * Runs the handler on an event, in the same way as in production.
   *
   * @param event a row of take-events.sql or last-events.sql
   * @param response the result of call.camel.yaml, or null if there is no call
   * @throws IllegalStateException if the handler rejects the event
   */
  void apply(Map<String, Object> event, String response) {
    Exchange exchange = camel.getEndpoint("direct:apply").createExchange();
    Messages.copy(message(event), exchange.getMessage());
    exchange.setVariable(IdempotentCaller.RESPONSE, response);
    Booking.expect(exchange, makesCalls() && call.needsBooking());
    setRole(role);
    Exception failure =
        camel.createProducerTemplate().send("direct:apply", exchange).getException();
    setRole("none");
    if (failure != null) {
      throw new IllegalStateException(DeadLetters.reason(exchange, failure), failure);
    }
  }

  @Override
  public void close() {
    camel.stop();
  }
}

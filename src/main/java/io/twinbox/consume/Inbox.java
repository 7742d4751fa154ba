package io.twinbox.consume;

import io.twinbox.call.IdempotentCaller;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.FirstQuery;
import io.twinbox.database.RestoreCheck;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.route.Booking;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.spi.IdempotentRepository;
import org.apache.camel.spi.InterceptStrategy;
import org.apache.camel.support.service.ServiceSupport;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.ColumnMapRowMapper;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The table {@code transactional_inbox} as the repository of Camel's {@code idempotentConsumer}.
 *
 * <p>A key is only ever inserted, in the transaction of its message's effect, and a rollback takes
 * both away. Nothing is removed: Camel would remove a key after a failure, when another instance
 * may already have committed it.
 */
@Component
@ConditionalOnRouteSet("consume")
public class Inbox extends ServiceSupport implements IdempotentRepository {

  private final FirstQuery takeKey = new FirstQuery(statement("take-key"));
  private final FirstQuery takeKeyInOrder = new FirstQuery(statement("take-key-in-order"));
  private final FirstQuery takeKeyOfCall = new FirstQuery(statement("take-key-of-call"));
  private final String takeKeys = statement("take-keys");
  private final String forget = SqlResources.read("sql/consume/forget.sql");
  private final String dropUnordered = SqlResources.read("sql/consume/drop-unordered.sql");
  private final String allKept = SqlResources.read("sql/consume/all-kept.sql");
  private final String takeStored = statement("take-stored");
  private final NamedParameterJdbcTemplate jdbc;
  private final Turns turns;
  private final IdempotentCaller calls;
  private final RestoreCheck restoreCheck;
  private final Doubts doubts;
  private final SessionReset sessionReset;
  private final String consumer;

  Inbox(
      NamedParameterJdbcTemplate jdbc,
      Turns turns,
      IdempotentCaller calls,
      RestoreCheck restoreCheck,
      Doubts doubts,
      SessionReset sessionReset,
      @Value("${twinbox.consumer}") String consumer) {
    this.jdbc = jdbc;
    this.turns = turns;
    this.calls = calls;
    this.restoreCheck = restoreCheck;
    this.doubts = doubts;
    this.sessionReset = sessionReset;
    this.consumer = consumer;
  }

  /**
   * A handler's {@code currval} or {@code lastval} must not return what the session has drawn for
   * another message or for Twinbox, so each statement that takes keys makes the session forget it.
   */
  private static String statement(String name) {
    return SqlResources.read("sql/consume/" + name + ".sql") + "\n;DISCARD SEQUENCES";
  }

  /** Runs the opening of the turn with the SQL, and reads the rows of its first statement. */
  private <T> List<T> query(
      Delivery delivery, String sql, MapSqlParameterSource parameters, RowMapper<T> reader) {
    return turns.open(
        delivery,
        opening ->
            jdbc.execute(
                FirstQuery.join(opening, sql),
                parameters,
                statement -> {
                  statement.execute();
                  return new RowMapperResultSetExtractor<>(reader)
                      .extractData(FirstQuery.skip(opening.size(), statement));
                }));
  }

  /** Takes the keys of messages that share a transaction, and returns those that need not wait. */
  List<Delivery> takeKeys(List<Delivery> messages) {
    sessionReset.afterTransaction();
    return query(
        null,
        takeKeys,
        new MapSqlParameterSource("consumer", consumer)
            .addValue("keys", messages.stream().map(message -> message.key).toArray(String[]::new))
            .addValue(
                "orderingKeys", messages.stream().map(Delivery::waitsFor).toArray(String[]::new)),
        (row, number) -> {
          if (row.getBoolean("has_call")) {
            throw new RetryException(Retry.IN_TURN, "A message with a call is applied alone");
          }
          Delivery delivery = messages.get(row.getInt("position") - 1);
          TakenKey.register(delivery).inserted(row.getBoolean("is_new"));
          return delivery;
        });
  }

  @Override
  public boolean add(Exchange exchange, String key) {
    Delivery delivery = Delivery.of(exchange);
    doubts.admit(delivery);
    // A shared transaction has taken it already.
    if (TakenKey.of(delivery) == null) {
      takeKey(delivery);
    }
    if (!TakenKey.of(delivery).awaitsHandler()) {
      return false;
    }
    if (delivery.call.began == null && calls.hasRoute()) {
      throw new RetryException(Retry.SOON, "The call was left to another delivery of the message");
    }
    if (delivery.callUnfinished) {
      throw Delivery.mishandled();
    }
    if (delivery.call.response != null) {
      exchange.setVariable(IdempotentCaller.RESPONSE, delivery.call.response);
    }
    Booking.expect(exchange, delivery.call.needsBooking);
    afterCommit(() -> restoreCheck.applied(key));
    return true;
  }

  @Bean
  static InterceptStrategy handlerNeedsKey() {
    return (camel, step, target, next) ->
        step instanceof ToDefinition to && to.getUri().matches("direct:(//)?handle(\\?.*)?")
            ? TakenKey.guardHandler(target)
            : target;
  }

  private void takeKey(Delivery delivery) {
    Connection connection = transaction();
    // Before the insert, because a route may catch what is thrown after it.
    TakenKey key = TakenKey.register(delivery);
    key.inserted(
        delivery.isStored()
            ? takeStored(delivery)
            : turns.open(delivery, opening -> takeFresh(delivery, connection, opening)));
    if (key.awaitsHandler()) {
      sessionReset.afterTransaction();
    }
  }

  private boolean takeFresh(Delivery delivery, Connection connection, List<String> opening) {
    String orderingKey = delivery.waitsFor();
    ResultSetExtractor<Boolean> isNew = row -> isNew(row, delivery);
    try {
      if (calls.hasRoute()) {
        return takeKeyOfCall.run(connection, opening, isNew, consumer, delivery.key, orderingKey);
      }
      return orderingKey == null
          ? takeKey.run(connection, opening, isNew, consumer, delivery.key)
          : takeKeyInOrder.run(connection, opening, isNew, consumer, delivery.key, orderingKey);
    } catch (SQLException e) {
      throw new UncategorizedSQLException("Taking the key", null, e);
    }
  }

  private boolean isNew(ResultSet row, Delivery delivery) throws SQLException {
    if (!row.next()) {
      return false;
    }
    if (delivery.waitsFor() != null && row.getBoolean("held_back")) {
      throw delivery.notInTurn();
    }
    if (row.getBoolean("has_leftovers")) {
      jdbc.queryForList(forget, Map.of("consumer", consumer, "key", delivery.key))
          .forEach(call -> readCall(call, delivery));
    }
    return true;
  }

  private boolean takeStored(Delivery delivery) {
    Map<String, Object> row =
        query(
                delivery,
                takeStored,
                new MapSqlParameterSource("consumer", consumer)
                    .addValue("key", delivery.key, Types.VARCHAR)
                    .addValue("id", delivery.row.id())
                    .addValue("orderingKey", delivery.message.getOrderingKey())
                    .addValue("takeNext", delivery.source.mayTakeNext()),
                new ColumnMapRowMapper())
            .get(0);
    readCall(row, delivery);
    if (row.get("id") != null) {
      afterCommit(() -> delivery.source.tookNext(row));
    }
    return (boolean) row.get("is_new");
  }

  private void readCall(Map<String, Object> row, Delivery delivery) {
    if (!calls.hasRoute() && row.get("is_open") instanceof Boolean isOpen) {
      delivery.call.ofRemovedRoute((String) row.get("answer"), isOpen);
    }
  }

  /** Deletes the waiting copy of an event that has now been republished in order. */
  void dropUnorderedCopy(Delivery delivery) {
    if (delivery.key != null
        && delivery.waitsFor() != null
        && delivery.message.containsAttributes("outbox_created_at")
        && !delivery.message.containsAttributes(OrderingKeys.LOST)) {
      jdbc.update(dropUnordered, Map.of("consumer", consumer, "key", delivery.key));
    }
  }

  /** Whether each of these fresh messages is stored or has taken effect. */
  boolean keepsAll(List<Delivery> messages) {
    return jdbc.queryForObject(
        allKept,
        Map.of(
            "consumer", consumer,
            "keys", messages.stream().map(fresh -> fresh.key).toArray(String[]::new),
            "messageIds",
                messages.stream()
                    .map(fresh -> fresh.message.getMessageId())
                    .toArray(String[]::new)),
        Boolean.class);
  }

  private static void afterCommit(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            action.run();
          }
        });
  }

  private Connection transaction() {
    if (!TransactionSynchronizationManager.isActualTransactionActive()) {
      throw new IllegalStateException(
          "idempotentConsumer must be inside transacted, so that the key is committed together with"
              + " the message's effect.");
    }
    return DataSourceUtils.getConnection(jdbc.getJdbcTemplate().getDataSource());
  }

  @Override
  public boolean add(String key) {
    throw new UnsupportedOperationException("The message's ordering key is needed too.");
  }

  @Override
  public boolean contains(String key) {
    throw new UnsupportedOperationException(
        "Checking for a key before inserting it would let duplicates run at the same time. Keep"
            + " idempotentConsumer's `eager` option on.");
  }

  @Override
  public boolean remove(String key) {
    return false;
  }

  @Override
  public boolean confirm(String key) {
    return true;
  }

  @Override
  public void clear() {
    throw new UnsupportedOperationException(
        "Without its keys the inbox would let every redelivered message be applied again.");
  }
}

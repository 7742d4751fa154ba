package io.twinbox.call;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Causes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;

/** What is known of calls whose messages have not taken effect, over all pods. */
@Component
@ConditionalOnRouteSet("consume")
class CallTable implements DisposableBean {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.call");

  private final NamedParameterJdbcTemplate jdbc;
  private final String consumer;
  private final long repeatSeconds;
  private final String answer = SqlResources.read("sql/call/answer.sql");
  private final String begin = SqlResources.read("sql/call/begin.sql");
  private final String end = SqlResources.read("sql/call/end.sql");
  private final String makesNoCall = SqlResources.read("sql/call/makes-no-call.sql");
  private final String keepPauseShort = SqlResources.read("sql/call/keep-pause-short.sql");
  private final String wake = SqlResources.read("sql/call/wake.sql");
  private final BlockingQueue<Beginning> beginning = new LinkedBlockingQueue<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new CustomizableThreadFactory("calls-begin-"));

  CallTable(
      NamedParameterJdbcTemplate jdbc,
      CallProperties properties,
      @Value("${twinbox.consumer}") String consumer) {
    this.jdbc = jdbc;
    this.consumer = consumer;
    this.repeatSeconds = properties.repeatCall().toSeconds();
  }

  /**
   * @param key what the service knows the call by
   * @param answer of an earlier call, or null
   * @param firstMade when the first call was made whose outcome is unknown
   * @param forgotten whether the service may have forgotten that one
   * @param maybeBusy whether the service may still be at an earlier one
   */
  record Known(String key, String answer, String firstMade, boolean forgotten, boolean maybeBusy) {}

  private record Beginning(String key, String orderingKey, CompletableFuture<Known> known) {}

  /**
   * Records that a message's call begins. Calls that begin at the same time share a statement, and
   * so a commit. Returns null if the message has nothing to call.
   */
  Known begin(String key, String orderingKey) {
    Beginning mine = new Beginning(key, orderingKey, new CompletableFuture<>());
    beginning.add(mine);
    thread.execute(this::beginWaiting);
    return mine.known.join();
  }

  private void beginWaiting() {
    List<Beginning> all = new ArrayList<>();
    beginning.drainTo(all);
    if (all.isEmpty()) {
      return;
    }
    try {
      Map<String, Known> known = new HashMap<>();
      jdbc.query(
          begin,
          new MapSqlParameterSource("consumer", consumer)
              .addValue("keys", all.stream().map(Beginning::key).toArray(String[]::new))
              .addValue(
                  "orderingKeys", all.stream().map(Beginning::orderingKey).toArray(String[]::new))
              .addValue("repeatSeconds", repeatSeconds),
          row -> {
            known.put(
                row.getString("idempotency_key"),
                new Known(
                    row.getString("call_key"),
                    row.getString("answer"),
                    row.getString("called_at"),
                    row.getBoolean("forgotten"),
                    row.getBoolean("maybe_busy")));
          });
      // Of two deliveries of a message, one makes the call.
      all.forEach(message -> message.known.complete(known.remove(message.key)));
    } catch (RuntimeException | Error e) {
      all.forEach(message -> message.known.completeExceptionally(e));
    }
  }

  boolean makesNoCall(String key, String orderingKey) {
    return jdbc.queryForObject(
        makesNoCall,
        Map.of("consumer", consumer, "key", key, "orderingKey", orderingKey),
        Boolean.class);
  }

  /** Returns null if no operator has given an answer. */
  String answer(String key) {
    return jdbc.queryForObject(answer, Map.of("consumer", consumer, "key", key), String.class);
  }

  /**
   * @param answer null if the call has certainly not taken effect
   */
  void end(String key, String answer) {
    update(end, new MapSqlParameterSource("key", key).addValue("answer", answer));
  }

  /** Makes messages due that wait for the service, first those that have waited longest. */
  void wake(int most) {
    update(wake, new MapSqlParameterSource("most", most));
  }

  /** Has a stored message that is being tried follow soon after the service is back. */
  void keepPauseShort(Object id) {
    update(keepPauseShort, new MapSqlParameterSource("id", id));
  }

  /** If this fails, a call counts as one that may have taken effect, and messages wait longer. */
  private void update(String statement, MapSqlParameterSource parameters) {
    try {
      jdbc.update(statement, parameters.addValue("consumer", consumer));
    } catch (DataAccessException e) {
      log.warn("The state of calls was not recorded: {}", Causes.describe(e));
    }
  }

  @Override
  public void destroy() {
    thread.shutdownNow();
  }
}

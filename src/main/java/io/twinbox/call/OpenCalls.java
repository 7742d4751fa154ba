package io.twinbox.call;

import io.twinbox.call.request.Lookups;
import io.twinbox.call.request.ResponseMemory;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Reads and writes the table of calls whose messages have not been applied yet. */
@Component
@ConditionalOnRouteSet("consume")
class OpenCalls {

  private final JdbcClient jdbc;
  private final String consumer;
  private final long repeatSeconds;
  private final boolean obeysHold;
  private final String begin = SqlResources.read("sql/call/begin.sql");
  private final String response = SqlResources.read("sql/call/response.sql");
  private final String keepRows = SqlResources.read("sql/call/keep-rows.sql");
  private final String releaseRows = SqlResources.read("sql/call/release-rows.sql");
  private final String partlyDone = SqlResources.read("sql/call/partly-done.sql");
  private final String republished = SqlResources.read("sql/call/republished.sql");

  OpenCalls(
      JdbcClient jdbc,
      CallProperties properties,
      @Value("${twinbox.consumer}") String consumer,
      @Value("${twinbox.restore.hold}") boolean obeysHold) {
    this.obeysHold = obeysHold;
    this.jdbc = jdbc;
    this.consumer = consumer;
    this.repeatSeconds = properties.repeatCall().toSeconds();
  }

  /**
   * What the database knows about a call when a new attempt begins. The "open attempt" is the first
   * earlier attempt whose outcome is unknown.
   *
   * @param key the idempotency key
   * @param response the response to an earlier attempt, or null if there is none or it is large
   * @param responseSize that response's size in bytes, or 0
   * @param firstMade the time of the open attempt
   * @param forgotten whether the service may not remember the open attempt's idempotency key
   * @param routeChanged whether another version of the route or of Twinbox made the open attempt
   * @param settingsChanged whether the open attempt may have gone to another service or account
   * @param maybeBusy whether the service may still be processing an earlier attempt
   * @param began the start time, which identifies the new attempt
   * @param waived whether an operator has decided to apply the message without its call
   * @param atMostOnce whether the new attempt or the open attempt has repeat-call=0s
   * @param finalError the error that has left an at-most-once call to an operator, or null
   * @param partlyDone whether a request of an earlier attempt has succeeded
   * @param keptRows the saved lookup results of earlier attempts as JSON, or null
   * @param doubt why the call is in doubt after a restore, or null
   * @param hostWasLongDown whether the host that the message chooses has been unavailable for
   *     repeat-call, and for at least a day
   */
  record CallRecord(
      String key,
      String response,
      long responseSize,
      String firstMade,
      boolean forgotten,
      boolean routeChanged,
      boolean settingsChanged,
      boolean maybeBusy,
      Timestamp began,
      boolean waived,
      boolean atMostOnce,
      String finalError,
      boolean partlyDone,
      String keptRows,
      String doubt,
      boolean hostWasLongDown) {}

  /** Records the start of a call. Returns null if it must not be made, as for a duplicate. */
  CallRecord begin(MessageInfo message, RouteVersion routeVersion, String settingsVersion) {
    return jdbc.sql(begin)
        .param("consumer", consumer)
        .param("key", message.key())
        .param("waitsFor", message.waitsFor(), Types.VARCHAR)
        .param("stored", message.stored())
        .param("routeVersion", routeVersion.hash())
        .param("filesVersion", routeVersion.files(), Types.VARCHAR)
        .param("settingsVersion", settingsVersion)
        .param("smallResponse", ResponseMemory.SMALL)
        .param("obeysHold", obeysHold)
        .param("repeatSeconds", repeatSeconds)
        .query((row, number) ->
            new CallRecord(
                row.getString("call_key"),
                row.getString("response"),
                row.getLong("response_size"),
                row.getString("first_made"),
                row.getBoolean("forgotten"),
                row.getBoolean("route_changed"),
                row.getBoolean("settings_changed"),
                row.getBoolean("maybe_busy"),
                row.getTimestamp("began"),
                row.getBoolean("waived"),
                row.getBoolean("at_most_once"),
                row.getString("final_error"),
                row.getBoolean("partly_done"),
                row.getString("kept_rows"),
                row.getString("doubt"),
                row.getBoolean("host_was_long_down")))
        .optional()
        .orElse(null);
  }

  String response(String key) {
    return jdbc.sql(response)
        .params(Map.of("consumer", consumer, "key", key))
        .query(String.class)
        .optional()
        .orElseThrow(
            () -> new RetryException(Retry.SOON, "Another delivery has overtaken this call"));
  }

  Lookups.Database database(String key, CallRecord attempt, Lookups.Database tables) {
    Map<String, Object> call = Map.of("consumer", consumer, "key", key, "began", attempt.began());
    return new Lookups.Database() {
      @Override
      public String query(ConnectionCallback<String> query) {
        return tables.query(query);
      }

      @Override
      public String kept() {
        return Objects.requireNonNullElse(attempt.keptRows(), "{}");
      }

      @Override
      public void keep(String lookups) {
        if (jdbc.sql(keepRows).params(call).param("lookups", lookups).update() == 0) {
          throw new RetryException(Retry.SOON, "Another delivery has overtaken this call");
        }
      }

      @Override
      public void release(Set<String> names) {
        jdbc.sql(releaseRows).params(call).param("names", names.toArray(String[]::new)).update();
      }

      @Override
      public void partlyDone() {
        try {
          jdbc.sql(partlyDone).params(call).update();
        } catch (DataAccessException _) {
          // Ignore this database error, because throwing would abort the call between two HTTP
          // requests. If the call fails later, end.sql still records its partial success.
        }
      }
    };
  }

  void republished(String key, String since, String routeVersion) {
    jdbc.sql(republished)
        .params(Map.of("consumer", consumer, "key", key, "since", since))
        .param("routeVersion", routeVersion, Types.VARCHAR)
        .update();
  }
}

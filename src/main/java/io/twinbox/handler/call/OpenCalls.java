package io.twinbox.handler.call;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.handler.request.Lookups;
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

/** The table of calls whose messages have not taken effect yet. All pods share it. */
@Component
@ConditionalOnRouteSet("consume")
class OpenCalls {

  private final JdbcClient jdbc;
  private final String consumer;
  private final long repeatSeconds;
  private final boolean obeysHold;
  private final String begin = SqlResources.read("sql/call/begin.sql");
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
   * @param key the idempotency key
   * @param answer the response to an earlier attempt, or null
   * @param firstMade the time of the first attempt whose outcome is unknown
   * @param forgotten whether the service may have forgotten that attempt's key, or never knew it
   * @param routeChanged whether another version of the route made that attempt
   * @param settingsChanged whether that attempt may have gone to another service or account
   * @param maybeBusy whether the service may still be processing an earlier attempt
   * @param began identifies this attempt
   * @param waived whether the event is history, for which no call is made
   * @param atMostOnce whether this process, or the one that made that attempt, repeats no call
   * @param finalError the error that has left the call to an operator, or null
   * @param partlyDone whether a request of an earlier attempt has succeeded
   * @param keptRows the lookups of earlier attempts as JSON, or null
   * @param doubt why a restore has left the call to an operator, or null
   */
  record Known(
      String key,
      String answer,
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
      String doubt) {}

  /** Records that a message's call begins. Returns null if the message has nothing to call. */
  Known begin(Event event, RouteVersion routeVersion, String settingsVersion) {
    return jdbc.sql(begin)
        .param("consumer", consumer)
        .param("key", event.key())
        .param("waitsFor", event.waitsFor(), Types.VARCHAR)
        .param("stored", event.stored())
        .param("routeVersion", routeVersion.hash())
        .param("filesVersion", routeVersion.files(), Types.VARCHAR)
        .param("settingsVersion", settingsVersion)
        .param("oneSuffix", routeVersion.oneSuffix())
        .param("obeysHold", obeysHold)
        .param("repeatSeconds", repeatSeconds)
        .query(
            (row, number) ->
                new Known(
                    row.getString("call_key"),
                    row.getString("response"),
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
                    row.getString("doubt")))
        .optional()
        .orElse(null);
  }

  /** Returns the consumer's tables and the call's kept rows, as one attempt uses them. */
  Lookups.Database database(String key, Known attempt, Lookups.Database tables) {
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
        } catch (DataAccessException ignored) {
          // Stopping now would leave the call half done. If it fails, end.sql records this too.
        }
      }
    };
  }

  void republished(String key, String since) {
    jdbc.sql(republished).params(Map.of("consumer", consumer, "key", key, "since", since)).update();
  }
}

package io.twinbox.call;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Pause;
import io.twinbox.database.SqlResources;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Divides twinbox.consume.requests-per-second among the consumer's live pods. */
@Component
@ConditionalOnRouteSet("consume")
class RateShare {

  private static final String LIVE_PODS = SqlResources.read("sql/call/live-pods.sql");

  private final JdbcClient jdbc;
  private final IdempotentCaller calls;
  private final Double perSecond;
  private final Map<String, Object> names;

  RateShare(
      JdbcClient jdbc,
      IdempotentCaller calls,
      CallProperties properties,
      Pause consumePause,
      @Value("${twinbox.consumer}") String consumer) {
    this.jdbc = jdbc;
    this.calls = calls;
    this.perSecond = properties.requestsPerSecond();
    this.names = Map.of("consumer", consumer, "process", consumePause.process());
    divide();
  }

  @Scheduled(fixedDelay = 1_000)
  void follow() {
    try {
      divide();
    } catch (DataAccessException _) {
      // The database is unavailable, so keep this pod's current share of the request rate. No call
      // can begin without the database anyway, and the routes already log the outage.
    }
  }

  private void divide() {
    if (perSecond != null && calls.hasRoute()) {
      RowCallbackHandler share =
          pods ->
              calls.throttle().share(perSecond, pods.getInt("others") + 1, pods.getInt("before"));
      jdbc.sql(LIVE_PODS).params(names).query(share);
    }
  }
}

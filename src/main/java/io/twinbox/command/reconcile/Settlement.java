package io.twinbox.command.reconcile;

import io.twinbox.database.SqlResources;
import io.twinbox.operate.SqlOperations;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/**
 * How far a consumer has got with the rows in BigQuery. It is known without the topic's query.
 *
 * @param until every row from before this time has been applied, or is stuck or lost
 * @param isRecent false if something has held that time back for two days
 * @param produceFails whether the last run of produce that has ended has failed
 * @param paused such as "dispatch of orders"; null if nothing on the events' way is paused
 * @param moving how many events are on their way
 * @param stuck how many are dead or keep failing, or wait for such an event
 */
record Settlement(
    Instant until, boolean isRecent, boolean produceFails, String paused, long moving, long stuck) {

  /**
   * @param databases the outbox's, and then the consumer's if that is another one. In this order,
   *     an event that moves on meanwhile is not missed
   */
  static Settlement read(List<NamedParameterJdbcTemplate> databases, Environment settings) {
    MapSqlParameterSource parameters = SqlOperations.settings(settings);
    long moving = 0;
    long stuck = 0;
    String paused = null;
    Instant since = Instant.MAX;
    for (NamedParameterJdbcTemplate database : databases) {
      Map<String, Object> events =
          database.queryForMap(SqlResources.read("sql/reconcile/unapplied.sql"), parameters);
      moving += (long) events.get("moving");
      stuck += (long) events.get("stuck");
      paused = paused == null ? (String) events.get("paused") : paused;
      Instant oldest = ((Timestamp) events.get("since")).toInstant();
      since = oldest.isBefore(since) ? oldest : since;
    }
    parameters.addValue("moving_since", since.atOffset(ZoneOffset.UTC));
    parameters.addValue("lookback", settings.getProperty("twinbox.produce.lookback"));
    Map<String, Object> settled =
        databases.get(0).queryForMap(SqlResources.read("sql/reconcile/settled.sql"), parameters);
    return new Settlement(
        ((Timestamp) settled.get("until")).toInstant(),
        (boolean) settled.get("is_recent"),
        (boolean) settled.get("produce_fails"),
        paused,
        moving,
        stuck);
  }
}

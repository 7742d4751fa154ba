package io.twinbox.command.reconcile;

import io.twinbox.config.SubscriptionProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.operate.SqlOperations;
import java.sql.Connection;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;

/**
 * Finds the time range in which a consumer has finished processing events, using only PostgreSQL.
 * {@code facts} collects the results of each query, so that later queries can use them.
 */
public record Settlement(MapSqlParameterSource facts) {

  /** Determines the time range to reconcile. {@code from} is the value of --from, or null. */
  public static Settlement begin(
      Environment settings, Connection outbox, Connection inbox, Instant from, Instant until) {
    Instant period = ReconcileProperties.of(settings).startOfPreviousPeriod(until.minusNanos(1));
    return new Settlement(
            SqlOperations.settings(settings)
                .addValue("has_query", Folders.hasQuery(TopicSettings.folder(settings)))
                .addValue(
                    "pairs", Folders.totals(TopicSettings.folder(settings)).toArray(String[]::new))
                .addValue("lookback", settings.getProperty("twinbox.produce.lookback"))
                .addValue("retention_days", SubscriptionProperties.of(settings).days())
                .addValue("period", period, Types.OTHER)
                .addValue("chosen_from", from, Types.OTHER))
        .read(inbox, "consumer")
        .read(outbox, "start")
        .read(inbox, "span");
  }

  /**
   * Finds the time before which all events have been processed. The outbox is read before the
   * inbox, so that an event that moves from one to the other meanwhile is not missed.
   */
  public void settle(Connection outbox, Connection inbox, boolean isSeparate) {
    facts.addValue("is_separate", isSeparate);
    read(outbox, "backlog").read(outbox, "unapplied");
    if (isSeparate) {
      read(inbox, "unapplied");
    }
    read(outbox, "settled");
  }

  private Settlement read(Connection database, String statement) {
    String sql = SqlResources.read("sql/reconcile/" + statement + ".sql");
    facts.addValues(TotalsReconciler.jdbc(database).queryForMap(sql, facts));
    return this;
  }

  public boolean is(String fact) {
    return (boolean) facts.getValue(fact);
  }

  public long count(String fact) {
    return ((Number) facts.getValue(fact)).longValue();
  }

  public Instant time(String fact) {
    return ((Timestamp) facts.getValue(fact)).toInstant();
  }
}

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
 * Where a consumer has started, and how far it has got. It is known without the topic's query. The
 * columns that a statement returns become parameters of the later ones.
 */
public record Settlement(MapSqlParameterSource facts) {

  /**
   * Finds the span's beginning, and that of the topic and the consumer.
   *
   * @param from null unless the operator has chosen the beginning
   */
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

  /** Looks in the outbox first, so that an event that moves on meanwhile is not missed. */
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

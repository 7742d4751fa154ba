package io.twinbox.command.reconcile;

import io.twinbox.config.SubscriptionProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.files.Snapshot;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import io.twinbox.operate.SqlOperations;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;

/**
 * Finds the time range in which a consumer has finished processing events, using only PostgreSQL.
 * {@code facts} collects the results of each query, so that later queries can use them.
 */
public record Settlement(MapSqlParameterSource facts) {

  /** Matches the recipe for a small table, whose watermark says nothing about a row's age. */
  private static final Pattern NO_ROW_TIMES =
      Pattern.compile("(?i)@since\\s+(AS\\s+)?`?watermark\\b");

  /** Matches the recipe for a DATE column, whose rows arrive up to a day after their watermark. */
  private static final Pattern DAYS = Pattern.compile("(?i)\\bDATE\\s*\\(\\s*@since");

  /** Determines the time range to reconcile. {@code from} and {@code until} are null by default. */
  public static Settlement begin(
      Environment settings, Connection outbox, Connection inbox, Instant from, Instant until) {
    Timestamp now =
        TotalsReconciler.jdbc(outbox).queryForObject("SELECT now()", Map.of(), Timestamp.class);
    Instant end = until == null ? now.toInstant() : until;
    Instant period = ReconcileProperties.of(settings).startOfPreviousPeriod(end.minusNanos(1));
    Path file = TopicSettings.folder(settings).resolve("query.sql");
    String query =
        Snapshot.exists(file)
            ? new SqlText(TopicFile.read(file), SqlText.Dialect.BIGQUERY).uncommented()
            : "";
    return new Settlement(
            SqlOperations.settings(settings)
                .addValue("now", now)
                .addValue("folder", TopicSettings.reconciledAs(settings))
                .addValue("has_row_times", !NO_ROW_TIMES.matcher(query).find())
                .addValue("reads_days", DAYS.matcher(query).find())
                .addValue("max_wait", settings.getProperty("twinbox.produce.max-wait"))
                .addValue(
                    "receives_all",
                    !Boolean.FALSE.equals(SubscriptionProperties.of(settings).receivesAll()))
                .addValue("has_query", Folders.hasQuery(TopicSettings.folder(settings)))
                .addValue(
                    "pairs", Folders.totals(TopicSettings.folder(settings)).toArray(String[]::new))
                .addValue("lookback", settings.getProperty("twinbox.produce.lookback"))
                .addValue("retention_days", SubscriptionProperties.of(settings).days())
                .addValue("period", period, Types.OTHER)
                .addValue("has_chosen_until", until != null)
                .addValue("chosen_from", from, Types.OTHER))
        .read(inbox, "consumer")
        .read(outbox, "start")
        .read(inbox, "span")
        .read(outbox, "due");
  }

  /**
   * Finds the time before which all events have been processed. The outbox is read before the
   * inbox, so that an event that moves from one to the other meanwhile is not missed.
   *
   * @param needsNewest whether to include amounts that may belong to rows which nobody has seen
   * @param unread the time of the oldest unread row of each topic/source that was just reconciled
   */
  public void settle(
      Connection outbox,
      Connection inbox,
      boolean isSeparate,
      boolean needsNewest,
      Map<String, String> unread) {
    facts
        .addValue("is_separate", isSeparate)
        .addValue("needs_newest", needsNewest)
        .addValue("checked_queries", unread.keySet().toArray(String[]::new))
        .addValue("unread_times", unread.values().toArray(String[]::new));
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
    return facts.getValue(fact) instanceof Timestamp time ? time.toInstant() : null;
  }
}

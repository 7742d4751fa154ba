package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Heartbeat;
import io.twinbox.database.SqlResources;
import io.twinbox.produce.Progress;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;

/**
 * Recovers the events that a consumer lost when its database was restored from a backup. They are
 * copied from the outbox directly into the consumer's database. Publishing them again would break
 * their order, and deliver them to every other consumer too.
 */
final class LostEvents {

  /**
   * A batch of the events that a consumer lost when its database was restored from a backup.
   *
   * @param total the number of lost events in all batches
   * @param hasOld whether the oldest lost event was published more than a minute before the backup
   */
  record Batch(String events, long size, long total, boolean hasOld) {}

  private final RestoredDatabase inbox;
  private final MapSqlParameterSource parameters;
  private final Heartbeat report;

  /** The caller must already have begun a transaction on {@code inbox}. */
  LostEvents(RestoredDatabase inbox, MapSqlParameterSource parameters, Heartbeat report) {
    this.inbox = inbox;
    this.parameters = parameters;
    this.report = report;
  }

  /**
   * Copies the events that the restored consumer lacks from the outbox into its database.
   *
   * @param from the time at which the search for events starts, or null for the default
   * @param accepts decides from the first batch of events whether to go ahead
   * @return false if {@code accepts} refused, in which case nothing is stored
   */
  boolean store(
      RestoredDatabase outbox, Databases databases, Instant from, Predicate<Batch> accepts)
      throws SQLException, IOException {
    Instant since = from == null ? inbox.backup().minus(retention()) : from;
    parameters.addValue("from", since, Types.OTHER);
    if (outbox == inbox) {
      return copy(outbox, accepts);
    }
    outbox.connection().setAutoCommit(false);
    Savepoint withoutCopies = outbox.connection().setSavepoint();
    databases.exposeInboxTo(outbox.connection(), since);
    boolean stored = copy(outbox, accepts);
    outbox.connection().rollback(withoutCopies);
    return stored;
  }

  /**
   * Returns how far before the backup to search for lost events. A message that was still waiting
   * in Pub/Sub at the time of the backup can be this old.
   */
  private Duration retention() {
    return Duration.ofDays(
        inbox.jdbc().queryForObject(statement("retention"), parameters, Long.class));
  }

  private boolean copy(RestoredDatabase outbox, Predicate<Batch> accepts) {
    Progress progress = progress("lost events stored");
    try (Stream<Batch> lost =
        outbox
            .jdbc()
            .queryForStream(
                statement("lost-events"), parameters, new DataClassRowMapper<>(Batch.class))) {
      for (Iterator<Batch> batches = lost.iterator(); batches.hasNext(); ) {
        Batch batch = batches.next();
        if (progress.rows() == 0 && !accepts.test(batch)) {
          return false;
        }
        inbox
            .jdbc()
            .queryForMap(
                "SELECT inbox_restore(:consumer, :events, :reason)",
                parameters.addValue("events", batch.events, Types.OTHER));
        progress.add(batch.size, batch.total);
      }
    }
    return true;
  }

  void putInDoubt() {
    Progress progress = progress("stored messages checked");
    RowCallbackHandler report =
        batch -> progress.add(batch.getLong("size"), batch.getLong("total"));
    inbox.jdbc().query(statement("doubt"), parameters, report);
  }

  List<Map<String, Object>> summary() {
    return inbox.jdbc().queryForList(statement("summary"), parameters);
  }

  private Progress progress(String what) {
    return new Progress(report, what + " for " + parameters.getValue("consumer"));
  }

  static String statement(String name) {
    return SqlResources.read("sql/commands/restore/" + name + ".sql");
  }
}

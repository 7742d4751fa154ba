package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.database.SqlResources;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** A connection to a possibly restored database, in which the restore commands do their work. */
final class RestoredDatabase implements AutoCloseable {

  /** When and why the database was put on hold. {@code backup} is null if its time is unknown. */
  record Hold(Instant heldAt, Instant backup, String cause, String why) {}

  /**
   * How long to wait for running processes to notice that the database is on hold. Waiting longer
   * is unnecessary: a process that has written no heartbeat for 15 seconds starts no new work.
   */
  private static final Duration MAX_WAIT = Duration.ofSeconds(16);

  private final Connection connection;
  private final NamedParameterJdbcTemplate jdbc;
  private boolean isSeparateOutbox;
  private Hold hold;
  private Instant backup;
  private Instant until;

  /**
   * The end of the period for which the restore may have erased records of external calls. {@link
   * #commit} moves it forward. Null if the operator has given a fixed end with --stopped.
   */
  private Instant doubtUntil;

  /** Runs the restore detection itself, because no Twinbox process may have run it yet. */
  RestoredDatabase(Connection connection) throws SQLException {
    this.connection = connection;
    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    jdbc = Databases.jdbc(connection);
    // Fetch one row at a time, because a row may be 10 MB.
    jdbc.getJdbcTemplate().setFetchSize(1);
    check(null);
  }

  static RestoredDatabase outboxIfSeparate(Databases databases) throws SQLException {
    if (!databases.hasSeparateInbox()) {
      return null;
    }
    RestoredDatabase outbox = new RestoredDatabase(databases.primary().getConnection());
    outbox.isSeparateOutbox = true;
    return outbox;
  }

  boolean isSeparateOutbox() {
    return isSeparateOutbox;
  }

  /**
   * Returns the database that has the topic's outbox: this one, {@code other}, or null for neither.
   * Consumers' databases are searched too, because handlers can emit events.
   */
  RestoredDatabase findOutbox(String topic, RestoredDatabase other) {
    for (String test :
        List.of(LostEvents.statement("has-topic"), "SELECT twinbox_has_run('outbox', :topic)")) {
      for (RestoredDatabase database : other == null ? List.of(this) : List.of(other, this)) {
        if (database.jdbc.queryForObject(test, Map.of("topic", topic), Boolean.class)) {
          return database;
        }
      }
    }
    return null;
  }

  private void check(String finding) {
    jdbc.getJdbcOperations().queryForMap("SELECT twinbox_check_database(NULL, NULL, ?)", finding);
    hold =
        DataAccessUtils.singleResult(
            jdbc.query("TABLE twinbox_hold", new DataClassRowMapper<>(Hold.class)));
  }

  /** Puts the database on hold after a restore that Twinbox did not detect. Commits at once. */
  void beginHold() {
    check("operator");
  }

  /** Returns the details of the hold, or null if the database is not on hold. */
  Hold hold() {
    return hold;
  }

  boolean holds(String consumer) {
    return jdbc.queryForObject(
        "SELECT twinbox_is_held(:consumer)", Map.of("consumer", consumer), Boolean.class);
  }

  /** Waits until running processes have noticed that the restored database is on hold. */
  void awaitProcesses(String consumer) throws InterruptedException {
    Instant end = Instant.now().plus(MAX_WAIT);
    while (true) {
      List<String> unaware =
          jdbc.queryForList(
              SqlResources.read("sql/commands/restore/unaware-processes.sql"),
              new MapSqlParameterSource().addValue("consumer", consumer, Types.VARCHAR),
              String.class);
      if (unaware.isEmpty()) {
        return;
      }
      if (Instant.now().isAfter(end)) {
        throw new IllegalStateException(
            "These processes ignore the hold, because they have twinbox.restore.hold=false: %s. Stop them, and try again."
                .formatted(String.join(", ", unaware)));
      }
      Thread.sleep(250);
    }
  }

  void begin() throws SQLException {
    connection.setAutoCommit(false);
    InboxCopy.recordOperator(jdbc);
  }

  /**
   * Begins the transaction of the {@code restore} command. Records that the database has lost all
   * changes from the backup until {@code stopped} (null means now). Outbox events that may have
   * been handled in that period are marked as possible duplicates.
   */
  void begin(Instant given, Instant stopped) throws SQLException {
    begin();
    backup =
        given == null || (hold != null && hold.backup != null && hold.backup.isBefore(given))
            ? hold.backup
            : given;
    until =
        jdbc.queryForObject(
            "SELECT twinbox_begin_restore(:backup, :stopped)",
            new MapSqlParameterSource()
                .addValue("backup", backup, Types.OTHER)
                .addValue("stopped", stopped, Types.OTHER),
            Instant.class);
    doubtUntil = stopped == null ? until : null;
    jdbc.getJdbcOperations().execute("SET LOCAL jit = off");
  }

  List<String> unreadTopics() {
    return jdbc.queryForList(
        LostEvents.statement("unread-topics"), Map.of("backup", backup.toString()), String.class);
  }

  void pause(String consumer, String why) {
    jdbc.getJdbcOperations()
        .queryForList("SELECT FROM twinbox_pause('consume', ?, ?)", consumer, why);
  }

  List<String> pauses() {
    return jdbc.getJdbcOperations()
        .queryForList("SELECT part || ' of ' || name FROM twinbox_pause ORDER BY 1", String.class);
  }

  Instant backup() {
    return backup;
  }

  /**
   * Returns the time from which to check events after a restore: the time of the backup or of the
   * oldest unapplied message, whichever is earlier.
   */
  Instant firstEvent() {
    return jdbc.queryForObject(
        "SELECT least(min(published_at) - interval '1 minute', :backup) FROM transactional_inbox_dead_letter WHERE discarded_at IS NULL",
        new MapSqlParameterSource().addValue("backup", backup, Types.OTHER),
        Instant.class);
  }

  Instant until() {
    return until;
  }

  /**
   * Lets a consumer (or all, if null) resume work after a restore. Call this last in the
   * transaction, because its lock blocks the heartbeats of running processes.
   */
  void endHold(String consumer, Object reason) {
    if (hold != null) {
      jdbc.queryForMap(
          "SELECT twinbox_end_hold(:began, :consumer, :reason)",
          new MapSqlParameterSource("reason", reason)
              .addValue("began", hold.heldAt, Types.OTHER)
              .addValue("consumer", consumer, Types.VARCHAR));
    }
  }

  /**
   * Commits the restore, and records that external calls up to this moment may already have been
   * made. The commit time is not known in advance, so a first commit stores a time one minute
   * ahead, and a second commit corrects it.
   */
  void commit() throws SQLException {
    for (Duration margin : List.of(Duration.ofMinutes(1), Duration.ZERO)) {
      if (doubtUntil != null) {
        doubtUntil =
            jdbc.queryForObject(
                "SELECT twinbox_extend_doubt(:until, :margin)",
                new MapSqlParameterSource()
                    .addValue("until", doubtUntil, Types.OTHER)
                    .addValue("margin", margin, Types.OTHER),
                Instant.class);
      }
      connection.commit();
    }
  }

  Connection connection() {
    return connection;
  }

  NamedParameterJdbcTemplate jdbc() {
    return jdbc;
  }

  /** Closes the connection, which rolls back whatever is not committed, such as a dry run. */
  @Override
  public void close() throws SQLException {
    connection.close();
  }
}

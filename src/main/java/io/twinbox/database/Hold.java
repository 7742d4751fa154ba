package io.twinbox.database;

import io.twinbox.errors.SqlState;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Follows, for one route set, whether the database is held because it may have been restored. */
public final class Hold {

  private record Row(String why, Instant doubtUntil) {}

  /**
   * @param holdsFound what {@link RestoreCheck} had counted before the row was read
   * @param holdsRead how many holds have shown in rows
   */
  private record State(boolean isHeld, Instant doubtUntil, int holdsFound, int holdsRead) {}

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.hold");
  private static final String READ = SqlResources.read("sql/hold/read.sql");

  private final JdbcClient jdbc;
  private final RestoreCheck check;
  private final boolean obeys;
  private final String consumer;
  private volatile State state = new State(false, null, 0, 0);
  private String instance;
  private long beat;

  /**
   * @param consumer empty for dispatch
   */
  Hold(JdbcClient jdbc, RestoreCheck check, RestoreProperties settings, String consumer) {
    this.jdbc = jdbc;
    this.check = check;
    this.obeys = settings.hold();
    this.instance = settings.instance();
    this.consumer = consumer;
  }

  static Hold ignored(JdbcClient jdbc) {
    return new Hold(jdbc, new RestoreCheck(null), new RestoreProperties(false, ""), "");
  }

  /**
   * Checks the database, has the process report to it, and reads the hold. In this order, a report
   * that is later than a hold means that the process knows of it.
   *
   * @param report gets the number of the heartbeat, or null if the process ignores holds
   */
  void refresh(UUID process, Consumer<Long> report) {
    State before = state;
    int found = check.holdsFound();
    if (obeys) {
      checkDatabase(process);
    }
    report.accept(obeys ? ++beat : null);
    Row row = jdbc.sql(READ).param("consumer", consumer).query(Row.class).single();
    boolean isHeld = obeys && row.why != null;
    if (isHeld) {
      check.forget();
    } else if (obeys && found == check.holdsFound()) {
      check.reported(process, beat);
    }
    boolean begins = isHeld && !before.isHeld;
    state = new State(isHeld, row.doubtUntil, found, before.holdsRead + (begins ? 1 : 0));
    String part = consumer.isEmpty() ? "dispatch" : "consume of " + consumer;
    if (begins) {
      log.error("{} is held. {}", part, row.why);
    } else if (before.isHeld && !isHeld) {
      log.info("The hold has ended, and {} goes on", part);
    }
  }

  private void checkDatabase(UUID process) {
    try {
      jdbc.sql("SELECT twinbox_check_database(nullif(?, ''), ?, NULL)")
          .params(instance, process)
          .query()
          .singleRow();
      // Only once: during a rollout, pods may have two names for one server.
      instance = "";
    } catch (DataAccessException e) {
      if (!SqlState.isSerializationFailure(e)) {
        throw e;
      }
      checkDatabase(process);
    }
  }

  /** Whether a new connection has found a hold since the last {@link #refresh}. */
  boolean isUnread() {
    return state.holdsFound != check.holdsFound();
  }

  public boolean isHeld() {
    State read = state;
    return read.isHeld || read.holdsFound != check.holdsFound();
  }

  /** Grows whenever a hold begins. */
  public int count() {
    return state.holdsRead + check.holdsFound();
  }

  /** Events from before this time are in doubt. Null if none are. */
  public Instant doubtUntil() {
    return state.doubtUntil;
  }
}

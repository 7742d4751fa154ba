package io.twinbox.database;

import io.twinbox.errors.SqlState;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Tracks whether the database is on hold, which stops work after a suspected restore. */
public final class Hold {

  private record Row(String why, Instant doubtUntil) {}

  /**
   * Whether work is suspended (on hold) after a database restore, as of the last refresh.
   *
   * @param holdsFound how many times {@link RestoreCheck} has detected a hold
   * @param holdsRead how many times {@link Hold#refresh} has detected a new hold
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
  private final String address;
  private boolean isAddressRecorded;
  private long beat;

  /** Tracks the hold for a consumer, or for the dispatcher if {@code consumer} is empty. */
  Hold(JdbcClient jdbc, RestoreCheck check, RestoreProperties settings, String consumer) {
    this.jdbc = jdbc;
    this.check = check;
    this.obeys = settings.hold();
    this.instance = settings.instance();
    this.address = settings.address();
    this.consumer = consumer;
  }

  static Hold ignored(JdbcClient jdbc) {
    return new Hold(jdbc, new RestoreCheck(null), new RestoreProperties(false, "", null), "");
  }

  /**
   * Writes this process's heartbeat, and checks whether a restore has put the database on hold. The
   * hold is read last, so that a process cannot miss a hold that began before its heartbeat.
   *
   * @param report writes the heartbeat with the given sequence number (null if holds are ignored)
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
      log.error("{} has stopped, because the database is on hold. {}", part, row.why);
    } else if (before.isHeld && !isHeld) {
      // The command restore forgets the addresses, because the database may have moved.
      isAddressRecorded = false;
      log.info("The hold has ended, and {} continues", part);
    }
  }

  private void checkDatabase(UUID process) {
    try {
      if (address != null && !isAddressRecorded) {
        jdbc.sql("SELECT twinbox_check_address(?)").param(address).query().singleRow();
        isAddressRecorded = true;
      }
      jdbc.sql("SELECT twinbox_check_database(nullif(?, ''), ?, NULL)")
          .params(instance, process)
          .query()
          .singleRow();
      // Twinbox suspects a restore if the database server's name changes. Compare the name only
      // once per process, because old and new pods may use different names during a rollout.
      instance = "";
    } catch (DataAccessException e) {
      if (!SqlState.isSerializationFailure(e)) {
        throw e;
      }
      checkDatabase(process);
    }
  }

  /** Returns whether a new connection has detected a restore since {@link #refresh} last ran. */
  boolean isUnread() {
    return state.holdsFound != check.holdsFound();
  }

  public boolean isHeld() {
    State read = state;
    return read.isHeld || read.holdsFound != check.holdsFound();
  }

  /** Returns a counter that increases whenever the database is put on hold. */
  public int count() {
    return state.holdsRead + check.holdsFound();
  }

  /**
   * Returns when the last database restore ended, or null if no restore affects this consumer.
   * Older events may already have been handled, even if the database has no record of it.
   */
  public Instant doubtUntil() {
    return state.doubtUntil;
  }
}

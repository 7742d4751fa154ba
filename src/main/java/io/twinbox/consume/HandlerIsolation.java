package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.HandlerSql;
import io.twinbox.route.RunMode;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import io.twinbox.route.sql.tree.TableVersions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Knows how the handler has to run, and decides again when it or one of its tables has changed. */
@Component
@ConditionalOnRouteSet("consume")
class HandlerIsolation {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");

  private record Decision(ConsumerFolder folder, RunMode mode, TableVersions.Snapshot tables) {}

  private final Environment settings;
  private final JdbcTemplate jdbc;
  private volatile ConsumerFolder folder;
  private volatile Decision decision;

  HandlerIsolation(Environment settings, JdbcTemplate jdbc) {
    this.settings = settings;
    this.jdbc = jdbc;
  }

  @EventListener
  void loaded(ConsumerFolder loaded) {
    folder = loaded;
  }

  /** Returns how the handler has to run now. Call this outside a transaction. */
  RunMode current() {
    TableVersions versions = TableVersions.of(folder.camel());
    if (versions.areDue()) {
      jdbc.execute((Connection session) -> {
        versions.renew(session);
        return null;
      });
    }
    RunMode mode = isCurrent() ? decision.mode : decideOnce();
    if (mode.mode() == Mode.REFUSED) {
      throw new RetryException(Retry.SHORT_BACKOFF, "The handler " + mode.description());
    }
    return mode;
  }

  /** Returns the last decision in words, or null before the first. */
  String describe() {
    return decision == null ? null : "The handler %s.".formatted(decision.mode.summary());
  }

  private boolean isCurrent() {
    Decision known = decision;
    return known != null && known.folder.equals(folder) && !known.tables.isOutdated();
  }

  private synchronized RunMode decideOnce() {
    ConsumerFolder of = folder;
    return isCurrent()
        ? decision.mode
        : jdbc.execute(
            (Connection session) -> decide(of, new HandlerSql(of.statements(), session)));
  }

  synchronized RunMode decide(ConsumerFolder of, HandlerSql sql) throws SQLException {
    RunMode mode = of.runMode(sql, settings);
    if (mode.mode() != Mode.REFUSED
        && (decision == null || !decision.mode.description().equals(mode.description()))) {
      log.info(
          "The handler of {} {}.", settings.getProperty("twinbox.consumer"), mode.description());
    }
    decision = new Decision(of, mode, TableVersions.of(of.camel()).snapshot(sql.catalog));
    return mode;
  }

  /**
   * Runs work that applies or stores messages. Beside a serializable handler, storing must be
   * serializable too. Otherwise, the handler would miss a message that is stored behind its own
   * after its snapshot, and not wake it.
   */
  void run(Runnable work) {
    Runnable restore = GuardedTransactionManager.use(this::setLevel);
    try {
      work.run();
    } finally {
      restore.run();
    }
  }

  /** Sets the level for one transaction. Spring would need three round trips for the session. */
  private void setLevel(Connection transaction) throws SQLException {
    if (decision != null && decision.mode.mode() == Mode.SERIALIZABLE) {
      try (Statement set = transaction.createStatement()) {
        set.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
      }
    }
  }
}

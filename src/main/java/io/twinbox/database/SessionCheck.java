package io.twinbox.database;

import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.database.OwnSessions.Pooling;
import io.twinbox.errors.DatabaseFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Role;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;

/**
 * Keeps the connection pool empty while a pooler such as PgBouncer is in transaction mode. The
 * routes see a database outage, so they stop until the pooler is in session mode again.
 */
@Component("sessions")
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
class SessionCheck implements HealthIndicator, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.database");
  private static final int SECONDS_BETWEEN_CHECKS = 5;
  private static final String REASON =
      "%s. Work has stopped until the pooler is in session mode again. %s"
          .formatted(OwnSessions.PROBLEM, DatabaseFailure.USE_SESSION_MODE);

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new CustomizableThreadFactory("session-check-"));
  private volatile Pooling pooling = Pooling.NONE;

  @SuppressWarnings("FutureReturnValueIgnored") // The task ends with its executor.
  OwnSessions watch(HikariDataSource pool) {
    OwnSessions sessions =
        new OwnSessions(
            pool.getJdbcUrl(), pool.getUsername(), pool.getPassword(), now -> follow(now, pool));
    sessions.setConnectionProperties(pool.getDataSourceProperties());
    thread.scheduleWithFixedDelay(
        () -> checkAgain(pool, sessions),
        SECONDS_BETWEEN_CHECKS,
        SECONDS_BETWEEN_CHECKS,
        TimeUnit.SECONDS);
    return sessions;
  }

  /** Rechecks an open connection, because PgBouncer's RELOAD can change its pooling mode. */
  private void checkAgain(HikariDataSource pool, OwnSessions sessions) {
    if (pooling == Pooling.NONE || !pool.isRunning()) {
      return;
    }
    try (Connection connection = pool.getConnection()) {
      sessions.check(connection);
    } catch (SQLException e) {
      log.debug("No connection has a session of its own", e);
    }
  }

  private synchronized void follow(Pooling now, HikariDataSource pool) {
    boolean wasStopped = pooling == Pooling.TRANSACTION;
    pooling = now;
    // Log only if the pool is running. During startup, the process exits with the same error.
    if (now == Pooling.TRANSACTION && !wasStopped && pool.isRunning()) {
      pool.getHikariPoolMXBean().softEvictConnections();
      log.error("{}", REASON);
    } else if (now != Pooling.TRANSACTION && wasStopped) {
      log.info("Connections have their own database sessions again. Work continues.");
    }
  }

  @Override
  public Health health() {
    return pooling == Pooling.TRANSACTION
        ? Health.down().withDetail("reason", REASON).build()
        : Health.up().build();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}

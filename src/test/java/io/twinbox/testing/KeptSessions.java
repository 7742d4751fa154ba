package io.twinbox.testing;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/** Reuses database sessions for a test's repeated queries, as opening one takes about 10 ms. */
final class KeptSessions {

  private final Map<JdbcTemplate, Deque<Connection>> idle = new ConcurrentHashMap<>();

  <T> T run(JdbcTemplate database, Function<JdbcTemplate, T> statement) {
    Deque<Connection> sessions =
        idle.computeIfAbsent(database, first -> new ConcurrentLinkedDeque<>());
    Connection session = sessions.poll();
    if (session == null || !isAlive(session)) {
      JdbcUtils.closeConnection(session);
      session = DataSourceUtils.getConnection(database.getDataSource());
    }
    try {
      return statement.apply(new JdbcTemplate(new SingleConnectionDataSource(session, true)));
    } finally {
      sessions.push(session);
    }
  }

  /** Checks a session before it is reused, because the test may have terminated it. */
  private static boolean isAlive(Connection session) {
    try {
      return session.isValid(0);
    } catch (SQLException e) {
      return false;
    }
  }

  void close() {
    idle.values().forEach(sessions -> sessions.forEach(JdbcUtils::closeConnection));
    idle.clear();
  }
}

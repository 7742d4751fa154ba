package io.twinbox.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.stereotype.Component;

/**
 * Detects lost commits: remembers this process's latest commits, and checks after a reconnect that
 * they still exist. There is no other way to tell a restored snapshot from a crash, or a lossy
 * failover from a clean one.
 */
@Component
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public class RestoreCheck {

  private record Heartbeat(UUID process, long beat, long nanoTime) {}

  private record Work(String key, String kind) {}

  private static final String IDENTIFY = SqlResources.read("sql/hold/identify-database.sql");
  private static final String FIND_KEY = SqlResources.read("sql/hold/find-key.sql");
  private static final String RECONNECT = SqlResources.read("sql/hold/reconnect.sql");

  private final AtomicInteger holdsFound = new AtomicInteger();
  private final Environment settings;
  private volatile Heartbeat heartbeat;
  private volatile Work event;
  private volatile Work call;
  private String database;

  RestoreCheck(Environment settings) {
    this.settings = settings;
  }

  public void applied(String key) {
    event = new Work(key, "applied");
  }

  public void stored(String key) {
    event = new Work(key, "stored");
  }

  public void called(String key) {
    call = new Work(key, "called");
  }

  void reported(UUID process, long beat) {
    heartbeat = new Heartbeat(process, beat, System.nanoTime());
  }

  /** Stops checking for the loss of earlier writes. Called once a restore has been detected. */
  void forget() {
    heartbeat = null;
    event = null;
    call = null;
  }

  int holdsFound() {
    return holdsFound.get();
  }

  synchronized Connection checked(Connection connection) throws SQLException {
    JdbcClient jdbc = JdbcClient.create(new SingleConnectionDataSource(connection, true));
    Heartbeat last = heartbeat;
    try {
      String current = jdbc.sql(IDENTIFY).query(String.class).single();
      // Check that our latest writes still exist, but only after a database restart or restore.
      // Otherwise, a row that an operator has deleted would be mistaken for data loss.
      if (last != null && !current.equals(database) && isHeld(jdbc, last)) {
        holdsFound.incrementAndGet();
        forget();
      }
      database = current;
      return connection;
    } catch (DataAccessException e) {
      connection.close();
      throw new SQLException(e);
    }
  }

  private boolean isHeld(JdbcClient jdbc, Heartbeat last) {
    boolean hasLostWork =
        Stream.of(event, call).filter(Objects::nonNull).anyMatch(work -> !has(jdbc, work));
    return jdbc.sql(RECONNECT)
        .params(Map.of("process", last.process, "beat", last.beat, "hasLostWork", hasLostWork))
        .param("secondsAway", (System.nanoTime() - last.nanoTime) / 1e9)
        .query(Boolean.class)
        .single();
  }

  private boolean has(JdbcClient jdbc, Work work) {
    return jdbc.sql(FIND_KEY)
        .param("consumer", settings.getProperty("twinbox.consumer"))
        .params(Map.of("key", work.key, "kind", work.kind))
        .query(Boolean.class)
        .single();
  }
}

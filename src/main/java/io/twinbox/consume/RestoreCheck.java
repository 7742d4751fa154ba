package io.twinbox.consume;

import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.stereotype.Component;

/**
 * Refuses connections to a database that has lost the last event that this process applied or
 * stored. A restore then looks like an outage: nothing is called, applied or acknowledged, and
 * later events stay in Pub/Sub until an operator has brought back the lost ones.
 */
@Component
@ConditionalOnRouteSet("consume")
class RestoreCheck implements BeanPostProcessor {

  private record Committed(String key, boolean stored) {}

  private final String identify = SqlResources.read("sql/consume/identify-database.sql");
  private final String findKey = SqlResources.read("sql/consume/find-key.sql");
  private final Environment settings;
  private volatile Committed last;
  private volatile String database;

  RestoreCheck(Environment settings) {
    this.settings = settings;
  }

  void applied(String key) {
    last = new Committed(key, false);
  }

  void stored(String key) {
    last = new Committed(key, true);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof HikariDataSource pool && pool.getDataSource() != null) {
      pool.setDataSource(
          new DelegatingDataSource(pool.getDataSource()) {
            @Override
            public Connection getConnection() throws SQLException {
              return checked(super.getConnection());
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
              return checked(super.getConnection(user, password));
            }
          });
    }
    return bean;
  }

  private Connection checked(Connection connection) throws SQLException {
    JdbcClient jdbc = JdbcClient.create(new SingleConnectionDataSource(connection, true));
    Committed event = last;
    try {
      String current = jdbc.sql(identify).query(String.class).single();
      // In the same database, an operator may have deleted the key on purpose.
      if (event == null
          || current.equals(database)
          || jdbc.sql(findKey)
              .param("consumer", settings.getProperty("twinbox.consumer"))
              .param("key", event.key)
              .param("stored", event.stored)
              .query(Boolean.class)
              .single()) {
        database = current;
        return connection;
      }
    } catch (DataAccessException e) {
      connection.close();
      throw new SQLException(e);
    }
    connection.close();
    throw new SQLException(
        "The database has lost event %s, which this process %s, so it has been restored or has failed over. Stop consume and follow docs/restore.md"
            .formatted(event.key, event.stored ? "stored" : "applied"),
        "08004");
  }
}

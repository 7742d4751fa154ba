package io.twinbox.database;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.stereotype.Component;

/** Checks each new pool connection for a transaction-mode pooler, and for a database restore. */
@Component
class PoolConnections implements BeanPostProcessor {

  private final SessionCheck sessions;
  private final RestoreCheck restores;

  PoolConnections(SessionCheck sessions, RestoreCheck restores) {
    this.sessions = sessions;
    this.restores = restores;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof HikariDataSource pool && pool.getJdbcUrl() != null) {
      pool.setDataSource(
          new DelegatingDataSource(sessions.watch(pool)) {
            @Override
            public Connection getConnection() throws SQLException {
              return restores.checked(super.getConnection());
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
              return restores.checked(super.getConnection(user, password));
            }
          });
    }
    return bean;
  }
}

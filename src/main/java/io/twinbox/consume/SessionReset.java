package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.database.SqlResources;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Resets the database session after each transaction, so that a search path or role that a handler
 * has set does not leak to the next transaction. The reset also follows a rollback, because a
 * rollback alone would keep advisory locks.
 */
@Component
@ConditionalOnRouteSet("consume")
class SessionReset {

  private final String sql;

  SessionReset(
      DataSource pool, @Value("${spring.datasource.hikari.connection-init-sql}") String init) {
    String reset = SqlResources.read("sql/consume/reset-session.sql");
    // Repeat connection-init-sql, which may set custom settings that pg_settings does not list.
    sql =
        "DISCARD TEMP;"
            + JdbcClient.create(pool).sql(reset).query(String.class).single()
            + ";"
            + init;
  }

  void afterTransaction() {
    GuardedTransactionManager.resetSessionWith(sql);
  }
}

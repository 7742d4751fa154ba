package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.database.SqlResources;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Undoes what a handler has set for its session, such as a tenant's search path or role, so that
 * the next event does not get it. A rollback alone would keep its advisory locks.
 */
@Component
@ConditionalOnRouteSet("consume")
class SessionReset {

  private final String sql;

  SessionReset(
      DataSource pool, @Value("${spring.datasource.hikari.connection-init-sql}") String init) {
    String reset = SqlResources.read("sql/consume/reset-session.sql");
    // The pool's statement may set what pg_settings does not list, such as app.tenant.
    sql =
        "DISCARD TEMP;"
            + JdbcClient.create(pool).sql(reset).query(String.class).single()
            + ";"
            + init;
  }

  /** Has the session reset when the current transaction ends. */
  void afterTransaction() {
    GuardedTransactionManager.resetSessionWith(sql);
  }
}

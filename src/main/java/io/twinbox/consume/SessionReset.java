package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.GuardedTransactionManager.AfterCommit;
import io.twinbox.database.SqlResources;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Undoes what a handler has set for its session, such as a tenant's search path or role, so that
 * the next event does not get it. A rollback does that by itself.
 */
@Component
@ConditionalOnRouteSet("consume")
class SessionReset implements AfterCommit {

  private final String sql;

  SessionReset(
      JdbcClient jdbc, @Value("${spring.datasource.hikari.connection-init-sql}") String init) {
    String reset =
        jdbc.sql(SqlResources.read("sql/consume/reset-session.sql")).query(String.class).single();
    // The pool's statement may set what pg_settings does not list, such as app.tenant.
    sql = reset + ";" + init;
  }

  @Override
  public String sql() {
    return sql;
  }
}

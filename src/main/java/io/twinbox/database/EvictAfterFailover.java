package io.twinbox.database;

import com.zaxxer.hikari.SQLExceptionOverride;
import io.twinbox.errors.SqlState;
import java.sql.SQLException;

/**
 * Takes a connection out of the pool if its server is read-only. After a failover the old primary
 * may go on as a standby. The pool would keep its connections, and every write would fail. The same
 * goes for a connection whose session a pooler has replaced.
 *
 * <p>The pool would also close a connection after {@code feature_not_supported}, or if a function
 * raised one of its codes. There is nothing wrong with the connection then.
 */
public class EvictAfterFailover implements SQLExceptionOverride {

  private static final String FEATURE_NOT_SUPPORTED = "0A000";

  @java.lang.Override
  public Override adjudicate(SQLException exception) {
    if (SqlState.isRaised(exception) || FEATURE_NOT_SUPPORTED.equals(exception.getSQLState())) {
      return Override.DO_NOT_EVICT;
    }
    return SqlState.isReadOnly(exception) || SqlState.isForeignSession(exception)
        ? Override.MUST_EVICT
        : Override.CONTINUE_EVICT;
  }
}

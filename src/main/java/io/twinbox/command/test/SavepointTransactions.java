package io.twinbox.command.test;

import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.database.SqlResources;
import java.sql.Connection;
import java.util.Map;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * A transaction manager that uses a savepoint in place of each message's transaction, because a
 * {@link Sandbox} must never commit.
 */
final class SavepointTransactions extends GuardedTransactionManager {

  private static final long serialVersionUID = 1;

  private final transient Sandbox database;
  private final String end;

  SavepointTransactions(Sandbox database) {
    super(database.connection);
    this.database = database;
    end =
        String.join(
            ";",
            SqlResources.read("sql/commands/test/end-message.sql"),
            value(SqlResources.read("sql/consume/reset-session.sql")),
            value("SELECT format('SET LOCAL lock_timeout = %L', current_setting('lock_timeout'))"),
            "RELEASE twinbox_message");
  }

  private String value(String query) {
    return database.strings(query, Map.of()).get(0);
  }

  @Override
  protected void prepareTransactionalConnection(Connection session, TransactionDefinition unused) {
    database.execute("SAVEPOINT twinbox_message; DISCARD SEQUENCES");
  }

  @Override
  protected void sendCommit(DefaultTransactionStatus status) {
    database.execute(end);
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    database.rollBackTo("twinbox_message");
  }
}

package io.twinbox.errors;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.postgresql.util.PSQLException;
import org.springframework.transaction.TransactionSystemException;

/** What PostgreSQL's error codes mean to Twinbox. */
public final class SqlState {

  /** Twinbox's own code, in the class of connection failures: a pooler shares the session. */
  public static final String SHARED_SESSION = "08T01";

  private static final String READ_ONLY_TRANSACTION = "25006";
  private static final String PERMISSION_DENIED = "42501";

  /**
   * Lost connection, refused login, too few resources, server stopping or starting, I/O error,
   * serialization failure, deadlock, or a timeout: a lock was taken or the server busy for too
   * long.
   */
  private static final Predicate<String> TRANSIENT =
      Pattern.compile(
              "08...|28...|53[013]..|57...|580..|40001|40P01|55P03|25P0[34]|"
                  + READ_ONLY_TRANSACTION)
          .asMatchPredicate();

  private static final Predicate<String> DATA_EXCEPTION =
      Pattern.compile("22...").asMatchPredicate();

  private static final Pattern DRIVERS_STATEMENT = Pattern.compile("\\bS_\\d+");

  private SqlState() {}

  /** Whether the database is to blame, and the same statements will succeed later. */
  public static boolean isTransient(Throwable failure) {
    return !isRaised(failure)
        && (any(failure, TRANSIENT)
            || isForeignSession(failure)
            || Causes.any(failure, SqlState::isOutOfPredicateLocks)
            || Causes.any(failure, SQLTransientConnectionException.class::isInstance)
            || Causes.any(failure, SqlState::isEvicted)
            // The commit on a lost connection has no code. One that a trigger refused has.
            || Causes.any(failure, TransactionSystemException.class::isInstance)
                && !any(failure, state -> true));
  }

  /** The pool has no code for the use of a connection that it has found to be lost. */
  private static boolean isEvicted(Throwable cause) {
    return cause instanceof SQLException && "Connection is closed".equals(cause.getMessage());
  }

  /**
   * Whether the session lacks a statement that the driver has prepared, because a pooler has
   * replaced it. A handler's own EXECUTE would fail with the same code, but another name.
   */
  public static boolean isForeignSession(Throwable failure) {
    return Causes.any(
        failure,
        cause ->
            cause instanceof SQLException e
                && "26000".equals(e.getSQLState())
                && DRIVERS_STATEMENT.matcher(e.getMessage()).find());
  }

  /** Whether a function raised the error itself, under whatever code. */
  public static boolean isRaised(Throwable failure) {
    return isFrom("exec_stmt_raise", failure);
  }

  public static boolean isTemporaryTableDenied(Throwable failure) {
    return isPermissionDenied(failure) && isFrom("InitTempTableNamespace", failure);
  }

  /** Unlike its message, the name of the server's routine is the same in every language. */
  private static boolean isFrom(String routine, Throwable failure) {
    return Causes.any(
        failure,
        cause ->
            cause instanceof PSQLException e
                && e.getServerErrorMessage() != null
                && routine.equals(e.getServerErrorMessage().getRoutine()));
  }

  /** Whether a value could not be read, for example as a number. */
  public static boolean isDataException(Throwable failure) {
    return any(failure, DATA_EXCEPTION);
  }

  /** Whether the server accepts no writes, as a primary after a failover. */
  public static boolean isReadOnly(Throwable failure) {
    return any(failure, READ_ONLY_TRANSACTION::equals);
  }

  public static boolean isSerializationFailure(Throwable failure) {
    return any(failure, "40001"::equals);
  }

  /** Whether PostgreSQL has no room left to track what serializable transactions have read. */
  public static boolean isOutOfPredicateLocks(Throwable failure) {
    return failure instanceof PSQLException e
        && "53200".equals(e.getSQLState())
        && e.getServerErrorMessage() != null
        && "predicate.c".equals(e.getServerErrorMessage().getFile());
  }

  public static boolean isLockTimeout(Throwable failure) {
    return any(failure, "55P03"::equals);
  }

  /** Whether a savepoint, or its whole transaction, no longer exists. */
  public static boolean isMissingSavepoint(Throwable failure) {
    return any(failure, state -> state.equals("3B001") || state.equals("25P01"));
  }

  public static boolean isCancelled(Throwable failure) {
    return any(failure, "57014"::equals);
  }

  public static boolean isDuplicateFunction(Throwable failure) {
    return any(failure, "42723"::equals);
  }

  public static boolean isPermissionDenied(Throwable failure) {
    return any(failure, PERMISSION_DENIED::equals);
  }

  private static boolean any(Throwable failure, Predicate<String> state) {
    return Causes.any(
        failure,
        cause ->
            cause instanceof SQLException e
                && e.getSQLState() != null
                && state.test(e.getSQLState()));
  }
}

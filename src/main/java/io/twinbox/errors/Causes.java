package io.twinbox.errors;

import com.fasterxml.jackson.core.JacksonException;
import com.google.common.base.Throwables;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.postgresql.util.PSQLException;

/** Looks through an exception's causes. */
public final class Causes {

  /** Exchange property that names the file and line of the handler's step that failed last. */
  public static final String FAILED_STEP = "failedStep";

  public static final String NO_TEMPORARY_TABLES =
      "The database user may not create temporary tables. As the database's owner, run `GRANT TEMPORARY ON DATABASE DATABASE_NAME TO \"USER_NAME\"`";

  private Causes() {}

  /** A value in the quotes of any language in which PostgreSQL may answer. */
  private static final Pattern QUOTED = Pattern.compile("([\"'»«„“]).*([\"'«»“”])");

  /** Camel's id would make each message's error differ. Jackson says that it quotes nothing. */
  private static final Pattern NOISE =
      Pattern.compile("\\.? Exchange\\[[\\w-]*]|Source: REDACTED \\([^)]*\\); ");

  /** Returns the root cause's message, or its class if it has none, in one line. */
  public static String describe(Throwable exception) {
    Throwable root = Throwables.getRootCause(exception);
    String line = message(exception, root).replaceAll("\\s*[\\r\\n]+\\s*", " ");
    line = NOISE.matcher(line).replaceAll("");
    // These quote the value that could not be read, which may be from a payload.
    boolean quotesValue =
        SqlState.isDataException(root) && !refusesConnection(root)
            || root instanceof NumberFormatException
            || root instanceof JacksonException;
    return quotesValue ? QUOTED.matcher(line).replaceAll("$1...$2") : line;
  }

  /** Describes the failure of a step that cannot follow the advice to parse the payload first. */
  public static String withoutAdvice(Throwable exception) {
    return describe(exception).replace(ExpressionErrors.REMEDY, "");
  }

  private static String message(Throwable exception, Throwable root) {
    if (root instanceof UnknownHostException) {
      return "unknown host " + root.getMessage();
    }
    if (SqlState.isForeignSession(root)) {
      return "PgBouncer or another pooler has given the connection another database session";
    }
    if (SqlState.isTemporaryTableDenied(root)) {
      return NO_TEMPORARY_TABLES;
    }
    if (SqlState.isOutOfPredicateLocks(root)) {
      return "PostgreSQL is out of shared memory for serializable transactions, which it has to remember while an earlier one is open. Find that one with `SELECT pid, usename, application_name, xact_start FROM pg_stat_activity WHERE backend_xmin IS NOT NULL ORDER BY xact_start`, and end it. If none is old, raise max_pred_locks_per_transaction";
    }
    if (root instanceof PSQLException
        && SqlState.isDataException(root)
        && String.valueOf(root.getMessage()).startsWith("Bad value for type double")) {
      return "A column of the type money cannot be read. Name the columns, and write CAST(amount AS numeric) for that one";
    }
    if (root instanceof StackOverflowError) {
      return "something is nested too deeply, or calls itself (StackOverflowError)";
    }
    if (root instanceof ClassNotFoundException) {
      return "there is no class " + root.getMessage();
    }
    String message = ExpressionErrors.describe(exception).orElse(root.getMessage());
    if (message != null) {
      return message;
    }
    // The driver says more than an EOFException.
    return Throwables.getCausalChain(exception).stream()
        .filter(cause -> cause instanceof SQLException && cause.getMessage() != null)
        .reduce((outer, inner) -> inner)
        .map(cause -> "%s (%s)".formatted(cause.getMessage(), root.getClass().getSimpleName()))
        .orElse(root.getClass().getName());
  }

  /** There is no payload yet. */
  private static boolean refusesConnection(Throwable failure) {
    return failure instanceof PSQLException refused
        && refused.getServerErrorMessage() != null
        && "FATAL".equals(refused.getServerErrorMessage().getSeverity());
  }

  /** Whether the exception or one of its causes passes. */
  public static boolean any(Throwable exception, Predicate<Throwable> test) {
    return Throwables.getCausalChain(exception).stream().anyMatch(test);
  }
}

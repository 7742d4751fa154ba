package io.twinbox.errors;

import com.google.common.base.Throwables;
import java.sql.SQLException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/**
 * Explains a failed database connection: the error from the server or driver, and how to fix it.
 *
 * @param cause the database's URL (without parameters, which may hold a password) and the error
 * @param advice the fix, or null if the error explains itself or is not a connection error
 */
public record DatabaseFailure(String cause, String advice) {

  private static final String CLOUD_SQL_POOLER =
      "In Cloud SQL, the Auth Proxy leads to the pooler if Managed Connection Pooling is on: run"
          + " `gcloud sql instances patch INSTANCE --no-enable-connection-pooling`.";

  public static final String USE_SESSION_MODE =
      "Connect to PostgreSQL itself, or set `pool_mode = session` in PgBouncer. "
          + CLOUD_SQL_POOLER;

  /** Advice for known errors. Prefer matching the SQL state, as messages may be translated. */
  private enum Advice {
    SHARED_SESSION(SqlState.SHARED_SESSION, USE_SESSION_MODE),
    POOLER(
        "unsupported startup parameter",
        "The connection goes through PgBouncer. Connect to PostgreSQL itself, or set `pool_mode = session`"
            + " and `ignore_startup_parameters = options` in PgBouncer. "
            + CLOUD_SQL_POOLER),
    SCHEMA(
        "^3F000|^22023 .*search_path",
        "In SPRING_DATASOURCE_URL, put a schema's name in double quotes if it is more than lower-case"
            + " letters: `?currentSchema=%22Billing%22`."),
    TIME_ZONE(
        "^22023 .*TimeZone",
        "PostgreSQL does not know the time zone of this process. Set another one, for example with"
            + " JAVA_TOOL_OPTIONS=-Duser.timezone=UTC."),
    IAM(
        "^28000 .*Cloud SQL IAM|^28P01 .*@\\S+\\.iam\\b",
        "The pod's service account needs roles/cloudsql.instanceUser, and must be an IAM user of the"
            + " instance. SPRING_DATASOURCE_USERNAME must be its address without .gserviceaccount.com."
            + " A new permission can take several minutes to work."),
    LOGIN(
        "^28P01|^08004|password authentication failed",
        "Check SPRING_DATASOURCE_USERNAME and SPRING_DATASOURCE_PASSWORD."),
    HOST_BASED_ACCESS(
        "^28000",
        "If the server requires SSL, add sslmode=require to SPRING_DATASOURCE_URL. Otherwise, allow"
            + " this user and address in its pg_hba.conf."),
    DATABASE(
        "^3D000|no such database",
        "Create the database, or correct its name in SPRING_DATASOURCE_URL."),
    TOO_MANY(
        "^53300",
        "Raise the limit in PostgreSQL, or lower SPRING_DATASOURCE_HIKARI_MAXIMUM_POOL_SIZE or the"
            + " number of processes. Under serve, lower --connections."),
    ARGUMENTS(
        "^42883 .*\\Woutbox_schedule\\(",
        "Check the names and types of the arguments (docs/emit-from-a-service.md#schedule-an-event), and that the database is migrated. If due_at is in Unix seconds, write to_timestamp(seconds)."),
    TABLES(
        "^42(P01|883) .*\\W(pubsub_outbox|outbox_|transactional_inbox|inbox_|produce_|twinbox_)",
        "Twinbox's tables are missing here, or are those of an earlier version. To create or migrate them, start Twinbox with TWINBOX_MIGRATIONS=only and no command, as the migration job does."
            + " If they are in another schema, add `?currentSchema=NAME` to SPRING_DATASOURCE_URL."),
    READ_ONLY(
        "^08001 .*targetServerType",
        "The server is a read replica or a standby, or has default_transaction_read_only on. Point"
            + " SPRING_DATASOURCE_URL at the primary, or promote this server."),
    UNREACHABLE(
        "^(08|57P)\\w+ ",
        "Check that the database is running and reachable, and that SPRING_DATASOURCE_URL,"
            + " SPRING_DATASOURCE_USERNAME and SPRING_DATASOURCE_PASSWORD are correct.");

    private final Pattern failure;
    private final String text;

    Advice(String failure, String text) {
      this.failure = Pattern.compile(failure);
      this.text = text;
    }
  }

  public static DatabaseFailure of(Throwable failure, Environment environment) {
    String database =
        environment.getProperty("spring.datasource.url", "").replaceFirst("\\?.*", "");
    String said =
        Throwables.getCausalChain(failure).stream()
            .filter(SQLException.class::isInstance)
            .map(SQLException.class::cast)
            .reduce((outer, inner) -> inner)
            .map(e -> "%s %s".formatted(e.getSQLState(), e.getMessage()))
            .orElse("");
    return new DatabaseFailure(
        "%s: %s".formatted(database, Causes.describe(failure)),
        Stream.of(Advice.values())
            .filter(advice -> advice.failure.matcher(said).find())
            .map(advice -> advice == Advice.LOGIN ? forLogin(environment) : advice.text)
            .findFirst()
            .orElse(null));
  }

  private static String forLogin(Environment environment) {
    String password = environment.getProperty("spring.datasource.password", "");
    if (password.matches("(?s).*\\R.*")) {
      return "The password contains a line break. Create its secret with `echo -n`, not `echo`.";
    }
    // An IAM user is named by an address, and has no password.
    boolean isIam =
        password.isEmpty()
            && environment.getProperty("spring.datasource.username", "").contains("@");
    return isIam
        ? "With an IAM login, SPRING_DATASOURCE_USERNAME must be the account that the Auth Proxy runs as, in lower case and without .gserviceaccount.com. It must be an IAM user of the instance, and the proxy needs --auto-iam-authn."
        : Advice.LOGIN.text;
  }

  @Override
  public String toString() {
    return advice == null ? cause : "%s. %s".formatted(cause.replaceFirst("\\.$", ""), advice);
  }
}

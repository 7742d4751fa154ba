package io.twinbox.database;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfoService;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Stops an upgrade, or the first start on a restored dump, while a role has access that nobody gave
 * it on purpose. It revokes nothing, because an application may emit events as that role.
 */
final class UnaskedAccess {
  private record Role(String role, String schema, String revoke, String revokeEmit) {}

  private static final Pattern CREATED =
      Pattern.compile("CREATE (?:OR REPLACE )?(?:TABLE|VIEW|FUNCTION) (\\w+)");

  private static final String IS_COPY =
      "SELECT EXISTS (SELECT FROM twinbox_database WHERE tables <> twinbox_tables() OR cause = 'copy')";

  private static final String REMEDY =
      """
      Run one of the following as the tables' owner, and start again (SECURITY.md#default-privileges).
      -- To keep all its access:
      GRANT SELECT (id) ON %2$s.pubsub_outbox TO %1$s;
      -- To revoke its access:
      SET search_path TO %2$s;
      %3$s""";

  private UnaskedAccess() {}

  static void refuse(Flyway flyway) {
    JdbcClient jdbc = JdbcClient.create(flyway.getConfiguration().getDataSource());
    MigrationInfoService migrations = flyway.info();
    if (migrations.pending().length > 0 || jdbc.sql(IS_COPY).query(Boolean.class).single()) {
      StartupException.throwIfAny(
          jdbc
              .sql(SqlResources.read("sql/startup/unasked-access.sql"))
              .param("names", objectNames(migrations))
              .query(Role.class)
              .list()
              .stream()
              .map(UnaskedAccess::describe)
              .toList());
    }
  }

  /** Takes the names from the migrations, because the schema may have the team's objects too. */
  private static String[] objectNames(MigrationInfoService migrations) {
    Stream<String> created =
        Stream.of(migrations.all())
            .filter(
                migration ->
                    migration.getPhysicalLocation() != null
                        && !migration.getPhysicalLocation().isEmpty())
            .map(migration -> SqlResources.read("sql/schema/" + migration.getScript()))
            .flatMap(script -> CREATED.matcher(script).results())
            .map(name -> name.group(1));
    return Stream.concat(created, Stream.of("twinbox_schema_history")).toArray(String[]::new);
  }

  private static Finding describe(Role role) {
    return new Finding(
        "Default privileges or a grant on a whole schema let the role %s use Twinbox's tables or functions, so it may read payloads and emit events"
            .formatted(role.role),
        REMEDY.formatted(role.role, role.schema, role.revoke)
            + (role.revokeEmit == null
                ? ""
                : "\n-- Leave out this line if your application emits events as this role:\n"
                    + role.revokeEmit));
  }
}

package io.twinbox.database;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.flywaydb.core.Flyway;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Stops an upgrade, or the first start on a restored dump, if a role has access that nobody meant
 * to give it. It revokes nothing, because an application may emit events as that role.
 */
final class UnaskedAccess {
  private record Role(String role, String schema, String revoke, String revokeEmit) {}

  private static final Pattern CREATED =
      Pattern.compile("CREATE (?:OR REPLACE )?(?:TABLE|VIEW|FUNCTION) (\\w+)");

  private static final String IS_NEW_OR_COPY =
      "SELECT NOT EXISTS (SELECT FROM twinbox_database WHERE tables = twinbox_tables() AND cause IS DISTINCT FROM 'copy')";

  private static final String REMEDY =
      """
      Run the following as the tables' owner, and start again (SECURITY.md#default-privileges).
      -- To keep all its access instead, run only: GRANT REFERENCES (id) ON %2$s.pubsub_outbox TO %1$s;
      SET search_path TO %2$s;
      %3$s\
      """;

  private UnaskedAccess() {}

  static void refuse(Flyway flyway) {
    JdbcClient jdbc = JdbcClient.create(flyway.getConfiguration().getDataSource());
    if (flyway.info().pending().length > 0
        || jdbc.sql(IS_NEW_OR_COPY).query(Boolean.class).single()) {
      StartupException.throwIfAny(
          jdbc
              .sql(SqlResources.read("sql/startup/unasked-access.sql"))
              .param("names", objectNames())
              .query(Role.class)
              .list()
              .stream()
              .map(UnaskedAccess::describe)
              .toList());
    }
  }

  /** Takes the names from the migrations, because the schema may have the team's objects too. */
  private static String[] objectNames() {
    List<String> names = new ArrayList<>(List.of("twinbox_schema_history"));
    try {
      for (Resource script :
          new PathMatchingResourcePatternResolver(UnaskedAccess.class.getClassLoader())
              .getResources("classpath*:sql/schema/V*.sql")) {
        CREATED
            .matcher(script.getContentAsString(StandardCharsets.UTF_8))
            .results()
            .forEach(name -> names.add(name.group(1)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return names.toArray(String[]::new);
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

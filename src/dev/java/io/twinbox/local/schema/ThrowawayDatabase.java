package io.twinbox.local.schema;

import io.twinbox.command.test.Tables;
import io.twinbox.command.test.TestDatabase;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.handler.Statement;
import io.twinbox.local.schema.PsqlScript.Step;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** A temporary database with one consumer's tables and grants. Closing it drops the database. */
public final class ThrowawayDatabase implements TestDatabase {

  /**
   * Matches the SET statements in business-tables.sql that stay in effect during {@code twinbox
   * check} and {@code twinbox test}, for compatibility with version 0.5.0.
   */
  private static final Pattern SETTING =
      PsqlScript.pattern(
          "SET (SESSION )?((TIME ?ZONE|\\w+\\.\\w+)\\b"
              + "|search_path ?(=|TO)(?!([ ,'\"]|\\$user|public|pg_catalog|DEFAULT)*$))");

  private final ThrowawayServer server;
  private final String name;
  private final List<Step> settings;

  /** Checks the handler's database permissions. It is null if they cannot be checked. */
  private final Rights rights;

  /** Creates the database, or throws an exception with the file and line of a failed statement. */
  public ThrowawayDatabase(
      ThrowawayServer server, Path folder, Consumer<Object> warnings, Consumer<Object> notes) {
    this.server = server;
    List<Path> files = Folders.tables(folder);
    TeamSchema schema = new TeamSchema(files, server);
    name = server.copy(template(server, schema.home()));
    try {
      schema.loadInto(name);
      rights = files.isEmpty() ? null : Rights.grant(folder, server, name, warnings, notes);
    } catch (RuntimeException e) {
      server.drop(name);
      throw e;
    }
    settings =
        schema.script.sessions.stream()
            .flatMap(List::stream)
            .filter(step -> files.contains(step.file()) && step.is(SETTING))
            .toList();
    for (Step step : settings) {
      warnings.accept(
          new Finding(
              step.file().toString(),
              step.line(),
              "tests get this setting, but production's handlers do not",
              "Remove it, or set it for the whole database, both here and in production: ALTER DATABASE NAME SET ..."));
    }
  }

  /** Creates the template with Twinbox's tables, of which a folder's database will be a copy. */
  public static void prepareTemplate(ThrowawayServer server, Path folder) {
    template(server, new TeamSchema(Folders.tables(folder), server).home());
  }

  private static String template(ThrowawayServer server, String home) {
    return server.template(home, name -> createTwinboxTables(server.dataSource(name), home));
  }

  /** Runs Twinbox's migrations directly, because Flyway would take a second to start. */
  private static void createTwinboxTables(DataSource template, String home) {
    JdbcTemplate jdbc = new JdbcTemplate(template);
    jdbc.execute(
        (Connection session) -> {
          JdbcTemplate one = jdbc(session);
          one.execute(
              "CREATE SCHEMA IF NOT EXISTS \"%1$s\"; SET search_path = \"%1$s\"; CREATE TABLE twinbox_schema_history ()"
                  .formatted(home));
          Tables.migrations().forEach(one::execute);
          return null;
        });
  }

  static JdbcTemplate jdbc(Connection session) {
    return new JdbcTemplate(new SingleConnectionDataSource(session, true));
  }

  @Override
  public DataSource dataSource() {
    return server.dataSource(name);
  }

  @Override
  public void prepare(Connection session) {
    JdbcTemplate jdbc = jdbc(session);
    Tables.createFunctions(jdbc);
    jdbc.execute(SqlResources.read("io/twinbox/local/schema/functions.sql"));
    String path = jdbc.queryForObject("SHOW search_path", String.class);
    settings.forEach(step -> jdbc.execute(step.sql()));
    // If the user's SQL has changed the search path, put Twinbox's schema back in front.
    jdbc.queryForList(
        "SELECT set_config('search_path', ? || ', ' || current_setting('search_path'), false) WHERE current_setting('search_path') <> ?",
        path,
        path);
  }

  @Override
  public List<String> test(
      DataSource session, String place, Function<String, List<String>> attempt) {
    return rights == null
        ? attempt.apply("none")
        : rights.test(new JdbcTemplate(session), place, attempt);
  }

  @Override
  public void check(Connection session, Statement statement) {
    if (rights != null) {
      rights.check(session, statement);
    }
  }

  @Override
  public void close() {
    server.drop(name);
  }
}

package io.twinbox.local.schema;

import io.twinbox.command.test.Tables;
import io.twinbox.command.test.TestDatabase;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.route.Statement;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** A temporary database with one consumer's tables and grants. Closing it drops the database. */
public final class ThrowawayDatabase implements TestDatabase {

  private final ThrowawayServer server;
  private final String name;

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
    jdbc.execute((Connection session) -> {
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

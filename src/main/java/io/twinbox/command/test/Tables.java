package io.twinbox.command.test;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.operate.SqlOperations;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.flywaydb.core.api.MigrationVersion;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Creates a folder's tables in an uncommitted schema, so that a test leaves nothing behind. */
public record Tables(DataSource dataSource, Path topicDir) implements TestDatabase {

  @Override
  public void prepare(Connection session) {
    JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(session, true));
    jdbc.execute(SqlResources.read("sql/commands/test/create-schema.sql"));
    migrations().forEach(jdbc::execute);
    createFunctions(jdbc);
    Folders.tables(topicDir).forEach(file -> run(file, jdbc));
  }

  /** Returns the SQL that Flyway runs in each migration's transaction, with its callbacks. */
  public static List<String> migrations() {
    String before = callbacks("beforeEachMigrate");
    String after = callbacks("afterEachMigrate");
    return SqlResources.names("classpath:sql/schema/V*.sql").stream()
        .sorted(
            Comparator.comparing(
                name -> MigrationVersion.fromVersion(name.replaceAll("V|__.*", ""))))
        .map(name -> before + SqlResources.read("sql/schema/" + name) + after)
        .toList();
  }

  private static String callbacks(String event) {
    return SqlResources.names("classpath:sql/schema/" + event + "*.sql").stream()
        .sorted()
        .map(name -> SqlResources.read("sql/schema/" + name))
        .collect(Collectors.joining());
  }

  /** Creates the SQL helper functions that tests use. Twinbox's tables must already exist. */
  public static void createFunctions(JdbcOperations session) {
    session.execute(SqlResources.read("sql/commands/test/functions.sql"));
    session.execute(SqlResources.read("sql/commands/test/comparable.sql"));
  }

  private static void run(Path file, JdbcOperations database) {
    String sql = TopicFile.read(file);
    try {
      database.queryForList("SELECT pg_temp.run(?)", sql);
    } catch (DataAccessException e) {
      ServerErrorMessage error =
          e.getMostSpecificCause() instanceof PSQLException refused
              ? refused.getServerErrorMessage()
              : null;
      int line = error == null ? 1 : Finding.line(sql, error.getInternalPosition() - 1);
      throw new IllegalArgumentException(
          "%s:%d: %s".formatted(file, line, SqlOperations.message(e)), e);
    }
  }
}

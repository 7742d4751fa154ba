package io.twinbox.topictest;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.operate.SqlOperations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Arrays;
import java.util.Comparator;
import javax.sql.DataSource;
import org.flywaydb.core.api.MigrationVersion;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Creates the tables that a folder's statements use. */
public final class Tables {

  private Tables() {}

  /** Creates Twinbox's tables and the folder's, in a schema that only this transaction sees. */
  static void createAll(Sandbox database, Path topicDir) throws IOException {
    database.execute(SqlResources.read("sql/test/create-schema.sql"));
    Resource[] migrations =
        new PathMatchingResourcePatternResolver().getResources("classpath:sql/schema/V*.sql");
    Arrays.sort(
        migrations,
        Comparator.comparing(
            file -> MigrationVersion.fromVersion(file.getFilename().replaceAll("V|__.*", ""))));
    for (Resource migration : migrations) {
      database.execute(migration.getContentAsString(StandardCharsets.UTF_8));
    }
    database.execute(SqlResources.read("sql/test/functions.sql"));
    database.execute(SqlResources.read("sql/test/comparable.sql"));
    for (Path file : Folders.tables(topicDir)) {
      run(file, database.jdbc.getJdbcOperations());
    }
  }

  /**
   * Runs a business-tables.sql as a test does, but commits it. Twinbox's tables must exist.
   *
   * @throws IllegalArgumentException with the file and line of a mistake
   */
  public static void create(Path file, DataSource database) {
    new JdbcTemplate(database)
        .execute(
            (Connection session) -> {
              JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(session, true));
              jdbc.execute(SqlResources.read("sql/test/functions.sql"));
              run(file, jdbc);
              return null;
            });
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

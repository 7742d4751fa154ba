package io.twinbox.dev;

import io.twinbox.local.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Backs up and restores by copying the database, because the embedded server has no pg_dump. */
@Command(
    name = "rewind",
    description =
        "Restores the local run's database from a backup, so that you can rehearse a restore. Make the backup first, with --save.")
final class RewindCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private RunningProject project;

  @Option(names = "--save", description = "Make the backup, instead of restoring it")
  private boolean save;

  @Override
  public Integer call() throws SQLException {
    JdbcTemplate server = server();
    if (save) {
      save(server);
    } else {
      rewind(server);
    }
    spec.commandLine()
        .getOut()
        .println(
            save
                ? "Saved. Emit some events, and then run: " + TwinboxDev.command("rewind")
                : "The database is back at the backup. Now run: " + TwinboxDev.command("restore"));
    return 0;
  }

  private JdbcTemplate server() throws SQLException {
    try (Connection database = project.connect()) {
      String url = database.getMetaData().getURL();
      if (!url.endsWith("/postgres")) {
        throw new IllegalArgumentException(
            "This run uses your own PostgreSQL server. Rehearse with pg_dump and pg_restore instead.");
      }
      return new JdbcTemplate(
          new DriverManagerDataSource(
              url.replaceFirst("postgres$", "template1"),
              LocalPostgres.USER,
              LocalPostgres.PASSWORD));
    }
  }

  private static void save(JdbcTemplate server) {
    server.execute("DROP DATABASE IF EXISTS backup");
    server.execute("ALTER DATABASE postgres ALLOW_CONNECTIONS false");
    try {
      server.execute(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'postgres'");
      server.execute("CREATE DATABASE backup TEMPLATE postgres");
    } finally {
      server.execute("ALTER DATABASE postgres ALLOW_CONNECTIONS true");
    }
  }

  private static void rewind(JdbcTemplate server) {
    if (server.queryForList("SELECT oid FROM pg_database WHERE datname = 'backup'").isEmpty()) {
      throw new IllegalArgumentException("This run has no backup yet. Add --save to make one.");
    }
    server.execute("CREATE DATABASE restored TEMPLATE backup");
    // CREATE DATABASE does not copy settings such as search_path, so move them to the copy.
    server.execute(
        """
        UPDATE pg_db_role_setting
        SET setdatabase = (SELECT oid FROM pg_database WHERE datname = 'restored')
        WHERE setdatabase = (SELECT oid FROM pg_database WHERE datname = 'postgres')
        """);
    server.execute("DROP DATABASE postgres (FORCE)");
    server.execute("ALTER DATABASE restored RENAME TO postgres");
  }
}

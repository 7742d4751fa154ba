package io.twinbox.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.local.LocalPostgres;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A new server whose administrator, {@code admin}, has only CREATEROLE and CREATEDB. The manual's
 * roles have fixed names, so they cannot go on the server that other tests share.
 */
public final class ManagedPostgres implements AutoCloseable {

  /** The password of every user, as in the manual. */
  public static final String PASSWORD = "change-me";

  private final LocalPostgres postgres = TwinboxTest.startServer();

  public ManagedPostgres() {
    superuser("postgres")
        .execute("CREATE USER admin CREATEROLE CREATEDB PASSWORD '%s'".formatted(PASSWORD));
  }

  public String address() {
    return "127.0.0.1:" + postgres.port();
  }

  public JdbcTemplate superuser(String database) {
    return new JdbcTemplate(TwinboxTest.dataSource(postgres.url(database)));
  }

  /** The database's name may be followed by the parameters of a URL. */
  public JdbcTemplate as(String user, String database) {
    return new JdbcTemplate(new DriverManagerDataSource(postgres.url(database), user, PASSWORD));
  }

  /** Creates Twinbox's tables without starting Twinbox. */
  public void migrate(String user, String database) {
    Flyway.configure()
        .dataSource(as(user, database).getDataSource())
        .locations("classpath:sql/schema")
        .table("twinbox_schema_history")
        .baselineOnMigrate(true)
        .baselineVersion("0")
        .load()
        .migrate();
  }

  /** Lists the schema's tables, views, sequences and functions. */
  public List<String> objectsIn(String database, String schema) {
    return superuser(database)
        .queryForList(
            """
            SELECT relname FROM pg_class WHERE relnamespace = to_regnamespace(?) AND relkind <> 'i'
            UNION
            SELECT proname FROM pg_proc WHERE pronamespace = to_regnamespace(?)
            """,
            String.class,
            schema,
            schema);
  }

  /** Runs a script in the administrator's shell, and returns its errors and warnings. */
  public String shell(Path folder, String script) {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", script)
            .directory(folder.toFile())
            .redirectOutput(Redirect.DISCARD);
    String choice = System.getProperty("postgres", "");
    String tools = choice.contains("/") ? choice + "/bin" + File.pathSeparator : "";
    Map<String, String> variables = shell.environment();
    variables.clear();
    variables.put("PATH", tools + System.getenv("PATH"));
    variables.put("PGHOST", "127.0.0.1");
    variables.put("PGPORT", String.valueOf(postgres.port()));
    variables.put("PGUSER", "admin");
    variables.put("PGPASSWORD", PASSWORD);
    variables.put("PGOPTIONS", "-c client_min_messages=warning");
    try {
      return new String(shell.start().getErrorStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void assumePsql() {
    assumeTrue(shell(Path.of("."), "psql --version").isEmpty(), "psql is not installed");
  }

  /**
   * A newer pg_restore works only from PostgreSQL 17 on, as docs/restore-special-cases.md explains.
   */
  public void assumePgDump() {
    int server = superuser("postgres").queryForObject("SHOW server_version_num", int.class) / 10000;
    String check =
        "[ \"$(pg_dump --version | grep -oE '[0-9]+' | head -1)\" %s %d ] || echo no >&2"
            .formatted(server < 17 ? "-eq" : "-ge", server);
    assumeTrue(shell(Path.of("."), check).isEmpty(), "pg_dump is missing or has another version");
  }

  @Override
  public void close() {
    postgres.close();
  }
}

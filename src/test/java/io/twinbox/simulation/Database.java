package io.twinbox.simulation;

import io.twinbox.database.SqlResources;
import io.twinbox.local.LocalPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Deque;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.util.HostSpec;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** A real database with a simulated clock. It reuses sessions, because opening one is slow. */
final class Database {

  /** Intercepts each statement and commit of a connection before it reaches the database. */
  interface Wire {
    void send(String sql) throws SQLException;
  }

  final JdbcTemplate jdbc;
  final String url;

  /** Where the pods find this database at their next start. */
  int address;

  private final String name;
  private final int port;
  private final Deque<Session> idleOfPods = new ConcurrentLinkedDeque<>();
  private final Deque<Session> idleOfCommands = new ConcurrentLinkedDeque<>();

  Database(LocalPostgres server, String name) {
    url = server.url(name);
    this.name = name;
    port = server.port();
    new JdbcTemplate(server.dataSource())
        .execute("CREATE DATABASE %1$s TEMPLATE simulation".formatted(name));
    jdbc =
        new JdbcTemplate(
            new SingleConnectionDataSource(url, LocalPostgres.USER, LocalPostgres.PASSWORD, true));
  }

  static void createTemplate(LocalPostgres server) {
    JdbcTemplate admin = new JdbcTemplate(server.dataSource());
    admin.execute("ALTER ROLE ALL SET jit = off");
    admin.execute("CREATE DATABASE simulation");
    DataSource template =
        new DriverManagerDataSource(
            server.url("simulation"), LocalPostgres.USER, LocalPostgres.PASSWORD);
    new JdbcTemplate(template).execute(SqlResources.read("simulation/before-migrations.sql"));
    new JdbcTemplate(template).execute(Machines.read(Path.of("sql/roles/create-roles.sql")));
    Flyway.configure()
        .dataSource(template)
        .locations("classpath:sql/schema")
        .table("twinbox_schema_history")
        .load()
        .migrate();
    new JdbcTemplate(template).execute(SqlResources.read("simulation/after-migrations.sql"));
  }

  @Override
  public String toString() {
    return "the database " + name;
  }

  void setClock(Instant now) {
    jdbc.queryForList("SELECT setval('simulation.millis', ?)", now.toEpochMilli());
  }

  void empty() {
    jdbc.execute(
        "CALL simulation.restore('empty'); DELETE FROM simulation.faulty_handler; DELETE FROM simulation.receipt_delay; DELETE FROM simulation.reminder; SELECT setval('simulation.uuids', 1), setval('simulation.started', 1)");
  }

  void backUp() {
    jdbc.execute("CALL simulation.back_up('latest')");
  }

  /** Restores the latest backup. {@code isCopy} simulates restoring it into a new database. */
  void restore(boolean isCopy) {
    jdbc.execute("CALL simulation.restore('latest')");
    jdbc.update("UPDATE twinbox_database SET tables = 'of the old database' WHERE ?", isCopy);
  }

  /** Opens a connection for a simulated pod, or for the operator if {@code wire} is null. */
  Connection connect(Wire wire) throws SQLException {
    Deque<Session> idle = wire == null ? idleOfCommands : idleOfPods;
    Session session = idle.poll();
    // The deadline of reconcile may have aborted a session just as it was returned.
    if (session == null || session.isClosed()) {
      Properties properties = Driver.parseURL(url, new Properties());
      PGProperty.USER.set(properties, wire == null ? "operator" : LocalPostgres.USER);
      PGProperty.PASSWORD.set(properties, wire == null ? "operator" : LocalPostgres.PASSWORD);
      // Turn off server-side prepared statements for commands. Such a statement would keep using a
      // regular table after a command has created a temporary table of the same name.
      PGProperty.PREPARE_THRESHOLD.set(properties, wire == null ? 0 : 5);
      session = new Session(properties, idle);
    }
    session.wire = wire == null ? sql -> {} : wire;
    return session;
  }

  private final class Session extends PgConnection {
    private final Deque<Session> idle;

    /** Intercepts this session's SQL statements. Null while the session is not in use. */
    private volatile Wire wire;

    Session(Properties properties, Deque<Session> idle) throws SQLException {
      super(new HostSpec[] {new HostSpec("127.0.0.1", port)}, properties, url);
      this.idle = idle;
    }

    @Override
    public PreparedStatement prepareStatement(String sql) throws SQLException {
      wire.send(sql);
      return super.prepareStatement(sql);
    }

    @Override
    public void commit() throws SQLException {
      wire.send("COMMIT");
      super.commit();
    }

    @Override
    public void close() throws SQLException {
      if (wire != null) {
        wire = sql -> {};
        if (!getAutoCommit()) {
          rollback();
          setAutoCommit(true);
        }
        setReadOnly(false);
        execSQLUpdate("DISCARD TEMP; RESET ALL");
        wire = null;
        idle.push(this);
      }
    }
  }
}

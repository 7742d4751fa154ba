package io.twinbox.command.cli;

import com.zaxxer.hikari.util.UtilityElf;
import io.twinbox.config.SettingsCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.OwnSessions;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Causes;
import io.twinbox.errors.SqlState;
import io.twinbox.errors.UnreachableException;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyInputStream;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.IsolationLevelDataSourceAdapter;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.StringUtils;

/** The databases that a command connects to. The outbox and the inbox may be in different ones. */
public final class Databases {

  private static final String INBOX = "twinbox.reconcile.inbox";

  private final Environment environment;
  private final String inboxUrl;

  public Databases(Environment environment) {
    this(environment, environment.getProperty(INBOX + ".url", ""));
  }

  private Databases(Environment environment, String inboxUrl) {
    this.environment = environment;
    this.inboxUrl = inboxUrl;
  }

  /**
   * Treats the outbox and the inbox as one database if their URLs are equal. A user's script may
   * set both URLs even though there is only one database.
   */
  public Databases distinct() {
    return inboxUrl.equals(environment.getProperty("spring.datasource.url"))
        ? new Databases(environment, "")
        : this;
  }

  public DataSource primary() {
    String url = environment.getProperty("spring.datasource.url");
    if (url == null) {
      LocalRunSettings.require(environment);
      throw new IllegalArgumentException("SPRING_DATASOURCE_URL is not set");
    }
    return dataSource(url, "spring.datasource");
  }

  public boolean hasSeparateInbox() {
    return StringUtils.hasText(inboxUrl);
  }

  /**
   * Returns the databases for the selected topic. Its outbox may be in the consumer's database,
   * because a handler emits events into its own database.
   */
  public Databases forTopic() throws SQLException {
    String topic = environment.getProperty("topic.name", "");
    if (!hasSeparateInbox() || hasEvents(primary(), topic) || !hasEvents(inbox(), topic)) {
      return this;
    }
    Map<String, Object> own = new HashMap<>(Map.of(INBOX + ".url", ""));
    for (String name : List.of(".url", ".username", ".password")) {
      own.put("spring.datasource" + name, environment.getProperty(INBOX + name, ""));
    }
    return new Databases(TopicSettings.with(environment, own));
  }

  private static boolean hasEvents(DataSource outbox, String topic) {
    return new NamedParameterJdbcTemplate(outbox)
        .queryForObject(
            SqlResources.read("sql/commands/restore/has-topic.sql"),
            Map.of("topic", topic),
            Boolean.class);
  }

  /** Returns the consumer's database, which may be the primary one. */
  public DataSource inbox() throws SQLException {
    if (!hasSeparateInbox()) {
      return primary();
    }
    // Connect once now, so that a connection error names the setting for the inbox's URL.
    connectToInbox().close();
    return dataSource(inboxUrl, INBOX);
  }

  public Connection connectToInbox() throws SQLException {
    if (!hasSeparateInbox()) {
      return primary().getConnection();
    }
    try {
      return dataSource(inboxUrl, INBOX).getConnection();
    } catch (SQLException e) {
      String problem =
          "The consumer's database (TWINBOX_RECONCILE_INBOX_URL): " + Causes.describe(e);
      throw SqlState.isTransient(e)
          ? new UnreachableException(problem)
          : new IllegalStateException(problem);
    }
  }

  /** Creates a data source with Twinbox's isolation level, whatever the database's default is. */
  private DataSource dataSource(String url, String login) {
    if (url.matches("(?s)[^?]*@.*") || !hasDriver(url)) {
      SettingsCheck.checkUrl(login + ".url", url)
          .ifPresent(mistake -> {
            throw new IllegalArgumentException(mistake.toString());
          });
    }
    IsolationLevelDataSourceAdapter database = new IsolationLevelDataSourceAdapter();
    database.setTargetDataSource(
        new OwnSessions(
            url,
            environment.getProperty(login + ".username"),
            environment.getProperty(login + ".password")));
    database.setIsolationLevel(
        UtilityElf.getTransactionIsolation(
            environment.getProperty(
                "spring.datasource.hikari.transaction-isolation", "TRANSACTION_READ_COMMITTED")));
    return database;
  }

  private static boolean hasDriver(String url) {
    try {
      return DriverManager.getDriver(url) != null;
    } catch (SQLException e) {
      return false;
    }
  }

  /** Returns a template that runs all statements on this connection, and leaves it open. */
  public static NamedParameterJdbcTemplate jdbc(Connection connection) {
    return new NamedParameterJdbcTemplate(new SingleConnectionDataSource(connection, true));
  }

  /**
   * Makes the consumer's inbox tables readable on the outbox connection. If they are in another
   * database, they are copied into temporary tables, which shadow the tables of the same name.
   */
  public void exposeInboxTo(Connection outbox, Instant since) throws SQLException, IOException {
    if (!hasSeparateInbox()) {
      return;
    }
    try (Connection inbox = connectToInbox()) {
      // Copy from one snapshot, or a message that moves between the tables could be missed.
      inbox.setAutoCommit(false);
      inbox.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      copy(
          inbox,
          outbox,
          "transactional_inbox",
          "idempotency_key, created_at",
          "created_at >= '%s'".formatted(since));
      copy(inbox, outbox, "transactional_inbox_failure", "idempotency_key, last_failed_at", "true");
      copy(
          inbox,
          outbox,
          "inbox_message",
          "key, id, state, call_state, replay, attempts, last_failed_at, ordering_key",
          "true");
    }
  }

  private void copy(
      Connection inbox, Connection outbox, String table, String columns, String condition)
      throws SQLException, IOException {
    PGConnection source = inbox.unwrap(PGConnection.class);
    String select = "SELECT consumer, %s FROM %s".formatted(columns, table);
    String consumer = source.escapeLiteral(environment.getProperty("twinbox.consumer", ""));
    try (Statement statement = outbox.createStatement();
        InputStream rows =
            new PGCopyInputStream(
                source,
                "COPY (%s WHERE consumer = '%s' AND %s) TO STDOUT"
                    .formatted(select, consumer, condition))) {
      statement.execute("CREATE TEMPORARY TABLE %s AS %s WITH NO DATA".formatted(table, select));
      // Create the index before the copy. Building it afterwards would need large temporary files.
      statement.execute(
          "CREATE INDEX ON pg_temp.%s (%s)".formatted(table, columns.split(",", 2)[0]));
      outbox
          .unwrap(PGConnection.class)
          .getCopyAPI()
          .copyIn("COPY pg_temp.%s FROM STDIN".formatted(table), rows);
      statement.execute("ANALYZE pg_temp." + table);
    }
  }
}

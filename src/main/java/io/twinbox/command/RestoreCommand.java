package io.twinbox.command;

import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Copies what a restored consumer has lost from the outbox to its stored messages. Through Pub/Sub,
 * these events would arrive after later ones of their ordering keys, and at every other consumer.
 */
@Command(
    name = "inbox-restore",
    description =
        "After a restore of the consumer's database: stores the events that it has lost, in their"
            + " order, and makes dead letters of those whose call may have been made. Follow the"
            + " steps in docs/restore.md.")
final class RestoreCommand implements Callable<Integer> {

  /** A message that was waiting in Pub/Sub at the time of the backup can be this old. */
  static final Duration PUB_SUB_RETENTION = Duration.ofDays(7);

  private final Environment environment;

  @Spec private CommandSpec spec;

  @Mixin private InboxCopy copy;

  @Option(
      names = "--backup",
      required = true,
      paramLabel = "TIME",
      description = "The time that the database was set back to")
  private Instant backup;

  @Option(
      names = "--stopped",
      paramLabel = "TIME",
      description =
          "When consume last worked with the old database. Later events have only waited in Pub/Sub")
  private Instant stopped;

  @Option(
      names = "--with-outbox",
      description = "Instead of --stopped: the outbox was set back, too")
  private boolean withOutbox;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description =
          "Leave out events that were published earlier, for example before the subscription existed (default: 7 days before the backup)")
  private Instant from;

  @Option(
      names = "--restored",
      description = "Continue even if no event is missing and the database seems to be the old one")
  private boolean restored;

  RestoreCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, IOException {
    requireTimes();
    boolean calls = Folders.hasCall(copy.consumersFolder(environment));
    Databases databases = new Databases(environment);
    Instant since = from == null ? backup.minus(PUB_SUB_RETENTION) : from;
    MapSqlParameterSource parameters = parameters(since);
    List<Map<String, Object>> summary;
    try (Connection outbox = databases.primary().getConnection();
        Connection inbox = databases.connectToInbox()) {
      NamedParameterJdbcTemplate toInbox = InboxCopy.inTransaction(inbox);
      if (!copy.requireStopped(toInbox, parameters)) {
        copy.warnOfUnknownConsumer();
      }
      copy.warnIfEmpty(outbox, parameters);
      databases.exposeInboxTo(outbox, since);
      InboxCopy.recordOperator(toInbox);
      RowCallbackHandler store =
          batch ->
              toInbox.queryForMap(
                  "SELECT inbox_restore(:consumer, :events, :reason)",
                  parameters.addValue("events", batch.getString(1), Types.OTHER));
      InboxCopy.inTransaction(outbox)
          .query(SqlResources.read("sql/restore/lost-events.sql"), parameters, store);
      requireRestored(toInbox, parameters);
      if (calls) {
        toInbox.queryForMap(
            "SELECT inbox_restore_calls(:consumer, :backup, :with_outbox, :repeat_call, :reason)",
            parameters);
      }
      summary = summarize(toInbox, parameters);
      copy.end(inbox);
    }
    Table.print(spec.commandLine().getOut(), summary);
    return 0;
  }

  private void requireTimes() {
    if (withOutbox == (stopped != null)) {
      throw new ParameterException(spec.commandLine(), "Give either --stopped or --with-outbox");
    }
    if (!backup.isBefore(Instant.now()) || (stopped != null && stopped.isBefore(backup))) {
      throw new ParameterException(
          spec.commandLine(), "--backup must be in the past, and not later than --stopped");
    }
  }

  private MapSqlParameterSource parameters(Instant since) {
    return copy.parameters(environment)
        .addValue("backup", backup, Types.OTHER)
        .addValue("stopped", stopped, Types.OTHER)
        .addValue("from", since, Types.OTHER)
        .addValue(
            "repeat_call",
            DurationStyle.detectAndParse(
                environment.getRequiredProperty("twinbox.consume.repeat-call")),
            Types.OTHER)
        .addValue("with_outbox", withOutbox);
  }

  /** A restore may make a new server, while this command still connects to the old one. */
  private void requireRestored(NamedParameterJdbcTemplate inbox, MapSqlParameterSource parameters) {
    List<String> activity =
        inbox.queryForList(
            SqlResources.read("sql/restore/last-activity.sql"), parameters, String.class);
    if (restored || activity.isEmpty()) {
      return;
    }
    String doubt =
        "consume worked with this database until %s, which is after --backup. It may be the old database instead of the restored one."
            .formatted(activity.get(0));
    if (summarize(inbox, parameters).isEmpty()) {
      throw new IllegalStateException(
          "No event is missing here, and %s Connect to the restored one, or add --restored if this is it."
              .formatted(doubt));
    }
    spec.commandLine().getErr().printf("Warning: %s Check that before consume starts.%n", doubt);
  }

  private static List<Map<String, Object>> summarize(
      NamedParameterJdbcTemplate inbox, MapSqlParameterSource parameters) {
    return inbox.queryForList(SqlResources.read("sql/restore/summary.sql"), parameters);
  }
}

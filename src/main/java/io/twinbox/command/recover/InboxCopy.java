package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Selector;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.operate.SqlOperations;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and steps that the commands inbox-history and inbox-restore share. */
public final class InboxCopy {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--attributes",
      paramLabel = "JSON",
      description =
          "For a subscription with a filter: only events with these attributes, such as {\"type\": \"issued\"}")
  private String attributes = "{}";

  @Mixin private CommitOptions commit;

  private boolean isPaused;

  boolean commits() {
    return commit.isConfirmed();
  }

  MapSqlParameterSource parameters(Environment environment) {
    return SqlOperations.settings(environment)
        .addValue("attributes", attributes)
        .addValue("reason", commit.requireReason());
  }

  /**
   * Returns the selected consumer's folder, or throws if its files are not available. The files
   * show whether the consumer calls an external service, so another folder would not do.
   */
  Path consumersFolder(Environment environment) {
    Path folder = TopicSettings.folder(environment);
    String consumer = environment.getRequiredProperty("twinbox.consumer");
    String named =
        TopicSettings.inFile(environment, "twinbox.consumer")
            .map(environment::resolvePlaceholders)
            .orElse(consumer);
    if (consumer.isEmpty() || environment.getRequiredProperty("topic.name").isEmpty()) {
      throw new IllegalArgumentException(
          "This needs a consumer that has a topic.name. Select one with --consumer.");
    }
    if (!Folders.hasHandler(folder) || Selector.isRecorded(environment)) {
      throw new IllegalArgumentException(
          "%s has no handle.camel.yaml of %s. Run this in that consumer's pod, or in its project with --consumer."
              .formatted(folder, consumer));
    }
    if (!named.equals(consumer) && !Folders.hasCall(folder)) {
      spec.commandLine()
          .getErr()
          .printf(
              "%s is the folder of the consumer %s, and has no call.camel.yaml. If %s makes calls, run this with its folder before consume starts.%n",
              folder, named, consumer);
    }
    return folder;
  }

  /**
   * Throws unless the consumer is stopped or fully paused. Nobody can end the pause until this
   * transaction ends. Returns whether the consumer has ever run in this database.
   */
  boolean requireStoppedOrPaused(
      NamedParameterJdbcTemplate inbox, MapSqlParameterSource parameters) {
    List<String> pause =
        inbox.queryForList(
            SqlResources.read("sql/commands/history/pause.sql"), parameters, String.class);
    isPaused = !pause.isEmpty();
    if (isPaused && pause.get(0) != null) {
      throw new IllegalStateException(
          "consume is paused, but still running: %s. Run pause --wait, and try again."
              .formatted(pause.get(0)));
    }
    Boolean running =
        inbox.queryForObject(
            SqlResources.read("sql/commands/restore/consumer-is-running.sql"),
            parameters,
            Boolean.class);
    if (!isPaused && Boolean.TRUE.equals(running)) {
      throw new IllegalStateException(
          "consume was running during the last 15 seconds. Pause it with pause --wait, and try again.");
    }
    return running != null;
  }

  String nextStep() {
    return isPaused ? "Now resume consume." : "Now start consume.";
  }

  void warnOfUnknownConsumer() {
    spec.commandLine()
        .getErr()
        .println(
            "This consumer has never run in this database. If its inbox is in another one, set TWINBOX_RECONCILE_INBOX_URL.");
  }

  /**
   * Warns if the outbox never had the topic. Every database has outbox tables, so connecting to the
   * wrong database would silently find no events.
   */
  void warnIfEmpty(Connection outbox, MapSqlParameterSource parameters) {
    if (!Databases.jdbc(outbox)
        .queryForObject(
            SqlResources.read("sql/commands/restore/has-topic.sql"), parameters, Boolean.class)) {
      spec.commandLine()
          .getErr()
          .printf(
              "Warning: this outbox has never had an event of the topic %s. If they are in another database, see docs/restore-special-cases.md#two-databases.%n",
              parameters.getValue("topic"));
    }
  }

  /** Passes the operating system's user name to the audit trail. */
  static void recordOperator(NamedParameterJdbcTemplate inbox) {
    inbox.queryForMap(
        "SELECT set_config('application_name', :who, true)",
        Map.of("who", System.getProperty("user.name")));
  }

  void end(Connection inbox) throws SQLException {
    if (commits()) {
      inbox.commit();
    } else {
      inbox.rollback();
      spec.commandLine().getErr().println("This was a dry run. Add --yes to commit.");
    }
  }

  /** Begins a transaction. Rows are fetched one at a time, because each may be 10 MB. */
  public static NamedParameterJdbcTemplate inTransaction(Connection connection)
      throws SQLException {
    connection.setAutoCommit(false);
    NamedParameterJdbcTemplate jdbc = Databases.jdbc(connection);
    jdbc.getJdbcTemplate().setFetchSize(1);
    return jdbc;
  }
}

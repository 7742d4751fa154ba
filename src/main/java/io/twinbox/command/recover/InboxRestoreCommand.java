package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Heartbeat;
import io.twinbox.command.cli.Selector;
import io.twinbox.config.KeyProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Restores one consumer's lost events, with more options than {@link RestoreCommand} has. */
@Command(
    name = "inbox-restore",
    description =
        "Brings back the lost events of a consumer that the command restore has left paused. The events are stored in order. If an event's call may already have been made, its message becomes a dead letter.")
public final class InboxRestoreCommand implements Callable<Integer> {

  private final Environment environment;
  private final BiConsumer<PrintWriter, List<Map<String, Object>>> printTable;

  @Spec private CommandSpec spec;

  @Mixin private InboxCopy copy;

  @Option(
      names = "--backup",
      required = true,
      paramLabel = "TIME",
      description = "The point in time to which the database was restored")
  private Instant backup;

  @Option(
      names = "--stopped",
      paramLabel = "TIME",
      description =
          "The time at which consume last used the old database. Later events are not lost, because they are still in Pub/Sub")
  private Instant stopped;

  @Option(
      names = "--with-outbox",
      description = "Pass this instead of --stopped if the outbox was restored too")
  private boolean withOutbox;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description =
          "Leave out events that were published before this time, for example before the subscription existed. By default, this is the backup's time minus the subscription's retention period, or minus 7 days if that is longer")
  private Instant from;

  @Option(
      names = "--restored",
      description = "Continue even if no event is missing and the database seems to be the old one")
  private boolean restored;

  public InboxRestoreCommand(
      Environment environment, BiConsumer<PrintWriter, List<Map<String, Object>>> printTable) {
    this.environment = environment;
    this.printTable = printTable;
  }

  @Override
  public Integer call() throws SQLException, IOException, InterruptedException {
    requireTimes();
    Databases databases = new Databases(environment);
    try (Heartbeat progress = new Heartbeat(spec.commandLine().getErr());
        RestoredDatabase inbox = new RestoredDatabase(databases.connectToInbox());
        RestoredDatabase second = RestoredDatabase.outboxIfSeparate(databases)) {
      String consumer = environment.getRequiredProperty("twinbox.consumer");
      MapSqlParameterSource parameters = parameters(inbox, consumer);
      String topic = (String) parameters.getValue("topic");
      RestoredDatabase found = inbox.findOutbox(topic, second);
      RestoredDatabase other = found == inbox ? null : second;
      RestoredDatabase outbox = other == null ? inbox : other;
      boolean isHeld = inbox.holds(consumer);
      if (isHeld) {
        inbox.awaitProcesses(consumer);
      }
      // Ignore --stopped if the outbox was also restored. Old events may then be emitted again
      // after that time, and treating them as new would repeat their external calls.
      Instant until = outbox.hold() == null ? stopped : null;
      if (other != null && (withOutbox || other.hold() != null)) {
        other.begin(backup, null);
      }
      inbox.begin(backup, until);
      if (!isHeld && !copy.requireStoppedOrPaused(inbox.jdbc(), parameters)) {
        copy.warnOfUnknownConsumer();
      }
      if (found == null
          && KeyProperties.OUTBOX_ID.equals(parameters.getValue("key_parts"))
          && RecordedConsumer.in(inbox).stream().anyMatch(it -> it.name().equals(consumer))) {
        throw new IllegalStateException(
            "The outbox of %s is not here, so no lost event can be found. Connect to both databases (docs/restore-special-cases.md#two-databases). If its events come from other publishers, run restore and resume instead."
                .formatted(topic));
      }
      copy.warnIfEmpty(outbox.connection(), parameters);
      LostEvents lost =
          new LostEvents(inbox, parameters.addValue("stopped", until, Types.OTHER), progress);
      lost.store(outbox, databases, from, batch -> true);
      if (inbox.hold() == null) {
        requireRestored(inbox.jdbc(), parameters, lost);
      }
      lost.putInDoubt();
      printTable.accept(spec.commandLine().getOut(), lost.summary());
      inbox.endHold(consumer, parameters.getValue("reason"));
      if (other != null && withOutbox) {
        other.endHold(consumer, parameters.getValue("reason"));
      }
      if (other != null && copy.commits()) {
        other.commit();
      }
      if (copy.commits()) {
        inbox.commit();
      } else {
        copy.end(inbox.connection());
      }
    }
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

  /** Returns the consumer's settings. Outside its folder, they are read from the database. */
  private MapSqlParameterSource parameters(RestoredDatabase inbox, String consumer) {
    MapSqlParameterSource parameters =
        copy.parameters(environment).addValue("backup", backup, Types.OTHER);
    for (RecordedConsumer recorded : RecordedConsumer.in(inbox)) {
      if (recorded.name().equals(consumer) && recorded.isCertain() && !isInFolderOf(recorded)) {
        return recorded.addTo(parameters);
      }
    }
    Duration repeatCall =
        DurationStyle.detectAndParse(
            environment.getRequiredProperty("twinbox.consume.repeat-call"));
    boolean calls = Folders.hasCall(copy.consumersFolder(environment));
    return parameters.addValue("repeat_call", calls ? repeatCall : null, Types.OTHER);
  }

  private boolean isInFolderOf(RecordedConsumer consumer) {
    return !Selector.isRecorded(environment)
        && Folders.hasHandler(TopicSettings.folder(environment))
        && consumer.topic().equals(environment.getProperty("topic.name"))
        && TopicSettings.inFile(environment, "twinbox.consumer")
            .map(environment::resolvePlaceholders)
            .orElse(consumer.name())
            .equals(consumer.name());
  }

  /**
   * Throws or warns if the command seems to be connected to the original database instead of the
   * restored copy. That is an easy mistake, because restoring a backup may create a new server.
   */
  private void requireRestored(
      NamedParameterJdbcTemplate inbox, MapSqlParameterSource parameters, LostEvents lost) {
    List<String> activity =
        inbox.queryForList(
            SqlResources.read("sql/commands/restore/last-activity.sql"), parameters, String.class);
    if (restored || activity.isEmpty()) {
      return;
    }
    String doubt =
        "consume worked with this database until %s, which is after --backup. It may be the old database instead of the restored one."
            .formatted(activity.get(0));
    if (lost.summary().isEmpty()) {
      throw new IllegalStateException(
          "No event is missing here, and %s Connect to the restored one, or add --restored if this is it."
              .formatted(doubt));
    }
    spec.commandLine().getErr().printf("Warning: %s Check that before consume starts.%n", doubt);
  }
}

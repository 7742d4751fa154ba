package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Heartbeat;
import io.twinbox.command.cli.Lines;
import io.twinbox.command.cli.Target.Side;
import io.twinbox.command.recover.RestoredDatabase.Hold;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "restore",
    description =
        "Run this after the database was restored from a backup. It stores the events that the consumers have lost, marks their calls as in doubt, and ends the hold. Follow the steps in docs/restore.md.")
public final class RestoreCommand implements Callable<Integer> {

  private final Environment environment;

  @Spec private CommandSpec spec;

  @Option(
      names = "--backup",
      paramLabel = "TIME",
      description =
          "The point in time to which the database was restored. Needed only if the database is not on hold, or if Twinbox cannot tell the time of the backup")
  private Instant backup;

  @Option(
      names = "--database",
      paramLabel = "outbox|inbox",
      description =
          "Which of the two databases was restored. Needed with --backup if TWINBOX_RECONCILE_INBOX_URL is set")
  private Side side;

  @Option(
      names = "--nothing-lost",
      description =
          "Only end the hold. Use this if no data was lost, for example after a planned move or a PostgreSQL upgrade")
  private boolean nothingLost;

  @Mixin private CommitOptions commit;

  public RestoreCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, IOException, InterruptedException {
    Databases databases = new Databases(environment).distinct();
    requireValidOptions(databases);
    RestoreAdvice advice = new RestoreAdvice(commit.requireReason());
    try (RestoredDatabase inbox = new RestoredDatabase(databases.connectToInbox());
        RestoredDatabase outbox = RestoredDatabase.outboxIfSeparate(databases)) {
      // Commit the outbox's database first. It marks the events that may be duplicates, and a
      // consumer that resumed before then could repeat their external calls.
      List<RestoredDatabase> both = outbox == null ? List.of(inbox) : List.of(outbox, inbox);
      RestoredDatabase named = backup == null ? null : side == Side.outbox ? both.get(0) : inbox;
      List<RestoredDatabase> held =
          both.stream().filter(it -> it.hold() != null || it == named).toList();
      if (held.isEmpty()) {
        say(
            "The database is not on hold, so restore changes nothing. If you have restored it and have not run restore yet, check that you are connected to the restored database, and add --backup.");
        advice.settleCalls(inbox, false);
      } else if (nothingLost) {
        for (RestoredDatabase database : held) {
          requireNoLoss(database);
        }
      } else {
        for (RestoredDatabase database : held) {
          String name = outbox == null ? "" : database == outbox ? "The outbox: " : "The inbox: ";
          begin(database, name, database == named ? backup : null);
        }
        restore(held, both, advice);
      }
      both.forEach(advice::expectScheduledEvents);
      end(held, advice);
    }
    advice.print(spec.commandLine().getOut());
    return 0;
  }

  private void requireValidOptions(Databases databases) {
    if (backup != null && (nothingLost || !backup.isBefore(Instant.now()))) {
      throw new ParameterException(
          spec.commandLine(),
          "--backup must be in the past, and cannot be combined with --nothing-lost");
    }
    if (backup != null && databases.hasSeparateInbox() && side == null) {
      throw new ParameterException(
          spec.commandLine(), "Two databases are set, so --backup needs --database");
    }
  }

  private void requireNoLoss(RestoredDatabase database) throws SQLException {
    say(database.hold().why() + ".");
    if (database.hold().cause().equals("lost work")) {
      throw new IllegalStateException("This database has lost data, so leave out --nothing-lost.");
    }
    database.begin();
  }

  private void begin(RestoredDatabase database, String name, Instant given)
      throws SQLException, InterruptedException {
    Hold hold = database.hold();
    say(
        name
            + (hold == null
                ? "The database is not on hold, so restore puts it on hold first"
                : hold.why())
            + ".");
    if (given == null && hold.backup() == null) {
      throw new IllegalStateException(
          "Twinbox cannot tell the time of the backup. Add --backup. If you are not sure of the time, choose an earlier one.");
    }
    if (commit.isConfirmed() && hold == null) {
      database.beginHold();
    }
    if (commit.isConfirmed()) {
      database.awaitProcesses(null);
    }
    database.begin(given, null);
    say(
        "The database has lost everything after %s."
            .formatted(database.backup().truncatedTo(ChronoUnit.SECONDS)));
    List<String> unread = database.unreadTopics();
    if (!unread.isEmpty()) {
      String problem =
          "produce has yet to read the lost rows of %s again. Wait for its next run, or start a run with the command produce. If the runs fail, for example because they exceed twinbox.produce.max-events, the command produce-runs says what to do. But a run also emits rows that were never emitted before. So if none of a topic's queries has run since the backup, as may be true of an on-demand query, or if they no longer exist, use pause --part=produce instead, and resume it after the restore."
              .formatted(String.join(", ", unread));
      if (commit.isConfirmed()) {
        throw new IllegalStateException(problem + " The database stays on hold.");
      }
      say(problem);
    }
  }

  /**
   * Recovers the lost events of every consumer that is on hold after a database restore.
   *
   * @param held the databases that were restored from a backup
   * @param both all databases (one or two), with the outbox's database first
   */
  private void restore(
      List<RestoredDatabase> held, List<RestoredDatabase> both, RestoreAdvice advice)
      throws SQLException, IOException {
    for (RestoredDatabase database : held) {
      for (RecordedConsumer consumer : RecordedConsumer.in(database)) {
        // Skip a consumer that has already been recovered with the command `inbox-restore`.
        if (database.hold() == null || database.holds(consumer.name())) {
          restore(consumer, database, database == both.get(0) ? null : both.get(0), advice);
        }
      }
    }
    held.forEach(advice::finishBackfills);
    if (commit.isConfirmed()) {
      both.forEach(database -> advice.settleCalls(database, true));
      advice.check(Collections.min(held.stream().map(RestoredDatabase::firstEvent).toList()));
    } else {
      advice.repeatWhatWasLost(
          Collections.min(held.stream().map(RestoredDatabase::backup).toList()));
    }
  }

  private void restore(
      RecordedConsumer consumer,
      RestoredDatabase database,
      RestoredDatabase outbox,
      RestoreAdvice advice)
      throws SQLException, IOException {
    MapSqlParameterSource parameters =
        consumer
            .addTo(
                new MapSqlParameterSource(
                    Map.of("attributes", "{}", "reason", commit.requireReason())))
            .addValue("backup", database.backup(), Types.OTHER)
            .addValue("stopped", null, Types.OTHER);
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%n%s%n", consumer.name());
    try (Heartbeat progress = new Heartbeat(spec.commandLine().getErr())) {
      LostEvents lost = new LostEvents(database, parameters, progress);
      String problem = consumer.store(lost, database, outbox, environment);
      lost.putInDoubt();
      List<Map<String, Object>> summary = lost.summary();
      summary.forEach(
          row -> out.printf("%,12d  %s%n", (Long) row.get("messages"), row.get("outcome")));
      if (problem == null && summary.isEmpty()) {
        Lines.wrap(
            out,
            "  ",
            "Nothing to store for now. This consumer may still have lost events. If they came from a service, that service has to emit them again. If they came from another consumer's handler, they are emitted again automatically.",
            2);
      } else if (problem != null) {
        Lines.wrap(out, "  ", "This consumer stays paused, because %s.".formatted(problem), 2);
      }
      if (problem != null && commit.isConfirmed()) {
        database.pause(
            consumer.name(),
            "restore: its lost events are not stored, because %s. Its commands: %s"
                .formatted(problem, advice.bringBack(consumer, database)));
      }
    }
  }

  private void end(List<RestoredDatabase> held, RestoreAdvice advice) throws SQLException {
    if (!held.isEmpty() && commit.isConfirmed()) {
      held.forEach(database -> database.endHold(null, commit.requireReason()));
      for (RestoredDatabase database : held) {
        database.commit();
      }
      List<String> paused = held.stream().flatMap(database -> database.pauses().stream()).toList();
      say(
          "%nThe hold has ended. %s"
              .formatted(
                  paused.isEmpty()
                      ? "consume and dispatch continue within 5 seconds."
                      : "These stay paused until you resume them: %s."
                          .formatted(String.join(", ", paused))));
    } else if (!held.isEmpty()) {
      say("%nThis was a dry run. The next steps:".formatted());
      advice.commit(
          (nothingLost ? " --nothing-lost" : "")
              + (backup == null ? "" : " --backup=" + backup)
              + (side == null ? "" : " --database=" + side));
    }
  }

  private void say(String text) {
    spec.commandLine().getOut().println(text);
  }
}

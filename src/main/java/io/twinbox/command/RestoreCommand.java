package io.twinbox.command;

import io.twinbox.command.RestoredDatabase.Hold;
import io.twinbox.command.Target.Side;
import io.twinbox.config.TopicSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Brings back what the consumers of a restored database have lost, and ends its hold. */
@Command(
    name = "restore",
    description =
        "After a restore of the database: stores the events that its consumers have lost, puts their"
            + " calls in doubt, and ends the hold. Follow the steps in docs/restore.md.")
final class RestoreCommand implements Callable<Integer> {

  private final Environment environment;
  private final List<String> nextSteps = new ArrayList<>();

  @Spec private CommandSpec spec;

  @Option(
      names = "--backup",
      paramLabel = "TIME",
      description =
          "The time that the database was set back to. Needed only if it is not held, or does not know")
  private Instant backup;

  @Option(
      names = "--database",
      paramLabel = "outbox|inbox",
      description = "With --backup and TWINBOX_RECONCILE_INBOX_URL: the one that was restored")
  private Side side;

  @Option(
      names = "--nothing-lost",
      description = "Only end the hold, as after a planned move or an upgrade of PostgreSQL")
  private boolean nothingLost;

  @Option(
      names = "--reason",
      paramLabel = "VALUE",
      description = "With --yes: why, for example an incident number; kept in the audit trail")
  private String reason;

  @Option(names = "--yes", description = "Commit. Without it, changes are rolled back")
  private boolean commit;

  RestoreCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, IOException, InterruptedException {
    requireValidOptions();
    Databases databases = new Databases(environment);
    try (Heartbeat progress = new Heartbeat(spec.commandLine().getErr());
        RestoredDatabase inbox = new RestoredDatabase(databases.connectToInbox());
        RestoredDatabase outbox = RestoredDatabase.outboxIfSeparate(databases)) {
      RestoredDatabase named = named(inbox, outbox);
      // The outbox commits first: a second run would not find it again if it was only named.
      List<RestoredDatabase> both = Stream.of(outbox, inbox).filter(Objects::nonNull).toList();
      List<RestoredDatabase> restored =
          both.stream().filter(it -> it.hold() != null || it == named).toList();
      for (RestoredDatabase database : restored) {
        String name = outbox == null ? "" : database == outbox ? "The outbox: " : "The inbox: ";
        prepare(database, name, database == named ? backup : null);
      }
      if (restored.isEmpty()) {
        say(
            "The database is not held, so there is nothing to do. If it was restored all the same, check that this is the restored one, and add --backup.");
      }
      for (RestoredDatabase database : nothingLost ? List.<RestoredDatabase>of() : restored) {
        restoreConsumers(database, database == inbox ? outbox : null, progress);
      }
      both.forEach(database -> adviseOnCalls(database, !nothingLost && !restored.isEmpty()));
      restored.forEach(database -> database.endHold(null, reason));
      for (RestoredDatabase database : commit ? restored : List.<RestoredDatabase>of()) {
        database.connection().commit();
      }
      printNextSteps(restored);
    }
    return 0;
  }

  private void requireValidOptions() {
    if (commit && reason == null) {
      throw new ParameterException(spec.commandLine(), "--yes needs --reason");
    }
    if (backup != null && (nothingLost || !backup.isBefore(Instant.now()))) {
      throw new ParameterException(
          spec.commandLine(), "--backup must be in the past, and does not go with --nothing-lost");
    }
    reason = Objects.requireNonNullElse(reason, "WHY");
  }

  /** Returns the database that --backup is for, or null. */
  private RestoredDatabase named(RestoredDatabase inbox, RestoredDatabase outbox) {
    if (backup != null && outbox != null && side == null) {
      throw new ParameterException(
          spec.commandLine(), "Two databases are set, so --backup needs --database");
    }
    return backup == null ? null : outbox != null && side == Side.outbox ? outbox : inbox;
  }

  /** Says what has happened, refuses what would be unsafe, and begins the transaction. */
  private void prepare(RestoredDatabase database, String name, Instant given)
      throws SQLException, InterruptedException {
    Hold hold = database.hold();
    say(
        name
            + (hold == null
                ? "The database is not held, so this holds it first."
                : hold.why() + "."));
    if (nothingLost) {
      if (hold.cause().equals("lost work")) {
        throw new IllegalStateException("Something was lost, so leave out --nothing-lost.");
      }
      database.connection().setAutoCommit(false);
      InboxCopy.recordOperator(database.jdbc());
      return;
    }
    if (given == null && hold.backup() == null) {
      throw new IllegalStateException(
          "It does not know the time of its backup. Add --backup, and if in doubt choose an earlier time.");
    }
    if (commit && hold == null) {
      database.beginHold();
    }
    if (commit) {
      database.awaitProcesses(null);
    }
    database.begin(given, null);
    say(
        "It has lost what happened after %s."
            .formatted(database.backup().truncatedTo(ChronoUnit.SECONDS)));
    requireQueriesRead(database);
  }

  private void requireQueriesRead(RestoredDatabase database) {
    List<String> topics =
        database
            .jdbc()
            .queryForList(
                LostEvents.statement("unread-topics"),
                Map.of("backup", database.backup().toString()),
                String.class);
    String problem =
        "produce has yet to read the lost rows of %s again. Wait for its next run, or start one. If it no longer exists, pause it with pause --part=produce."
            .formatted(String.join(", ", topics));
    if (!topics.isEmpty() && commit) {
      throw new IllegalStateException(problem + " The database stays held.");
    } else if (!topics.isEmpty()) {
      say(problem);
    }
  }

  private void restoreConsumers(
      RestoredDatabase database, RestoredDatabase outbox, Heartbeat progress)
      throws SQLException, IOException {
    PrintWriter out = spec.commandLine().getOut();
    MapSqlParameterSource parameters =
        new MapSqlParameterSource(Map.of("attributes", "{}", "reason", reason))
            .addValue("backup", database.backup(), Types.OTHER)
            .addValue("stopped", null, Types.OTHER);
    for (RecordedConsumer consumer : RecordedConsumer.in(database)) {
      if (database.hold() != null && !database.holds(consumer.name())) {
        continue;
      }
      LostEvents lost = new LostEvents(database, consumer.addTo(parameters), progress);
      String problem = consumer.store(lost, database, outbox, environment);
      lost.putInDoubt();
      List<Map<String, Object>> summary = lost.summary();
      out.printf("%n%s%n", consumer.name());
      summary.forEach(
          row -> out.printf("%,12d  %s%n", (Long) row.get("messages"), row.get("outcome")));
      if (problem != null) {
        Table.wrap(out, "  ", "It is left paused, because %s.".formatted(problem), 2);
        pause(database, consumer, problem);
      } else if (summary.isEmpty()) {
        out.println("  has lost none of the events that are in the outbox now");
      }
    }
  }

  private void pause(RestoredDatabase database, RecordedConsumer consumer, String problem) {
    String program = consumer.isCertain() ? programFor(consumer.name()) : "java -jar twinbox.jar";
    String commands =
        "%1$s inbox-restore --backup=%2$s --stopped=%3$s --restored --reason=%4$s --yes%n  %1$s resume --reason=%4$s --yes"
            .formatted(program, database.backup(), database.until(), Shell.quote(reason));
    database
        .jdbc()
        .queryForMap(
            "SELECT count(*) FROM twinbox_pause('consume', :consumer, :why)",
            Map.of(
                "consumer",
                consumer.name(),
                "why",
                "restore has not stored its lost events, because %s. Its commands: %s"
                    .formatted(problem, commands.replaceAll("\\R +", " && "))));
    nextSteps.add("Bring back the events of %s:%n  %s".formatted(consumer.name(), commands));
  }

  private void adviseOnCalls(RestoredDatabase database, boolean hasRestored) {
    for (Map<String, Object> row :
        database
            .jdbc()
            .queryForList(LostEvents.statement("to-settle"), Map.of("has_restored", hasRestored))) {
      nextSteps.add(
          "Settle the calls of %s. %s Then run this, and again whenever failures shows more:%n  %s call-settle --made=FILE --others=make --reason=%s --yes"
              .formatted(
                  row.get("consumer"),
                  row.get("advice"),
                  programFor(row.get("consumer")),
                  Shell.quote(reason)));
    }
  }

  private void printNextSteps(List<RestoredDatabase> restored) {
    if (!restored.isEmpty() && !commit) {
      nextSteps.clear();
      adviseOnCommit(restored.get(0));
    } else if (!restored.isEmpty()) {
      say("%nThe hold has ended. consume and dispatch go on within 5 seconds.".formatted());
      if (!nothingLost) {
        Instant first =
            restored.stream().map(RestoredDatabase::backup).min(Instant::compareTo).orElseThrow();
        nextSteps.add(
            "Run failures, and follow its advice. Do that for consumers in other databases, too.");
        nextSteps.add(
            "Check each consumer, in its maintain pod:%n  %s reconcile --from=%s --final"
                .formatted(program(), first.truncatedTo(ChronoUnit.SECONDS)));
      }
    }
    nextSteps.forEach(step -> say("%n- %s".formatted(step)));
  }

  private void adviseOnCommit(RestoredDatabase database) {
    say("%nThis was a dry run. The next steps:".formatted());
    if (!nothingLost) {
      nextSteps.add(
          "If this database has an outbox, have its services emit again what they have emitted since then. After the hold, those events would look new.");
      nextSteps.add(
          "Repeat the discards, erasures and pauses of that time. In the old database, this lists them:%n  SELECT at, action, name, coalesce(keys, ids) FROM twinbox_audit WHERE at > '%s' ORDER BY id;"
              .formatted(database.backup().truncatedTo(ChronoUnit.SECONDS)));
    }
    nextSteps.add(
        "Look at the dry run again, and then run:%n  %s restore%s%s%s --reason=%s --yes"
            .formatted(
                program(),
                nothingLost ? " --nothing-lost" : "",
                backup == null ? "" : " --backup=" + backup,
                side == null ? "" : " --database=" + side,
                Shell.quote(reason)));
  }

  private String programFor(Object consumer) {
    return "TWINBOX_CONSUMER=%s %s".formatted(Shell.quote(consumer), program());
  }

  private String program() {
    return Shell.program(TopicSettings.folder(environment), Path.of("."));
  }

  private void say(String text) {
    spec.commandLine().getOut().println(text);
  }
}

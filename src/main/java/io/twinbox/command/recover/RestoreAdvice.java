package io.twinbox.command.recover;

import io.twinbox.command.cli.Selection;
import io.twinbox.command.cli.Shell;
import java.io.PrintWriter;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The next steps that {@code restore} suggests, as commands for a shell or kubectl exec. */
final class RestoreAdvice {

  private static final String PROGRAM = Shell.program();

  private final List<String> steps = new ArrayList<>();
  private final String reason;
  private final String commit;

  RestoreAdvice(String reason) {
    this.reason = "--reason=" + Shell.quote(reason);
    commit = this.reason + " --yes";
  }

  void repeatWhatWasLost(Instant backup) {
    steps.add(
        "If this database has an outbox, have your services emit again every event that they have emitted or scheduled since the backup, and have webhooks sent again. Do that before you end the hold. Otherwise the events will look new, and their calls will be made again. The counts above include only events that are already back in the outbox.");
    steps.add(
        "Repeat the backfills, discards, erasures and pauses that were made after the backup. To list them, run this in the old database:%n  SELECT at, action, name, coalesce(keys, ids), reason FROM twinbox_audit WHERE at > '%s' ORDER BY id;"
            .formatted(backup.truncatedTo(ChronoUnit.SECONDS)));
    steps.add(
        "If you use outbox_cancel, repeat the cancellations with outbox-discard (docs/restore-special-cases.md#cancelled-events). To list them, run this in the old database:%n  SELECT topic_name, id, event_key FROM pubsub_outbox WHERE is_cancelled AND created_at > '%s' ORDER BY seq;"
            // Start an hour before the backup, to include cancellations that had not committed yet
            // when it was taken. Repeating a cancellation does no harm.
            .formatted(backup.minus(1, ChronoUnit.HOURS).truncatedTo(ChronoUnit.SECONDS)));
  }

  void finishBackfills(RestoredDatabase database) {
    for (Map<String, Object> row :
        database
            .jdbc()
            .queryForList(
                LostEvents.statement("unfinished-backfills"),
                Map.of("backup", database.backup().toString()))) {
      steps.add(
          "A backfill is unfinished in this database, so its remaining rows are missing. Unless you had stopped it for good before the backup, run it again, with its other options. If the hold has ended, first read docs/restore-special-cases.md#you-find-more-lost-events-after-step-4:%n  %s backfill %s --from=%s --until=%s"
              .formatted(
                  PROGRAM,
                  new Selection((String) row.get("topic_name"), null, (String) row.get("source")),
                  ((Timestamp) row.get("beginning")).toInstant(),
                  ((Timestamp) row.get("until")).toInstant()));
    }
  }

  void commit(String options) {
    steps.add(
        "Look at the dry run again, and then run:%n  %s restore%s %s"
            .formatted(PROGRAM, options, commit));
  }

  /** Adds a consumer's recovery commands to the advice, and returns them as one shell line. */
  String bringBack(RecordedConsumer consumer, RestoredDatabase database) {
    String program =
        programFor(consumer.isCertain() ? consumer.name() : null, database.isSeparateOutbox());
    String restore =
        "%s inbox-restore --backup=%s --stopped=%s --restored %s"
            .formatted(program, database.backup(), database.until(), commit);
    String resume = "%s resume --pause=restore %s".formatted(program, commit);
    steps.add(
        "Bring back the events of %s:%n  %s%n  %s".formatted(consumer.name(), restore, resume));
    return restore + " && " + resume;
  }

  /**
   * Tells the operator to run {@code call-settle} for each consumer with calls of unknown outcome.
   *
   * @param hasRestored true directly after a restore. All consumers that make calls are then
   *     listed, because it is too early to tell which are affected
   */
  void settleCalls(RestoredDatabase database, boolean hasRestored) {
    for (Map<String, Object> row :
        database
            .jdbc()
            .queryForList(LostEvents.statement("to-settle"), Map.of("has_restored", hasRestored))) {
      steps.add(
          "Settle the calls of %s. %s Then look at this dry run, which prints the next command:%n  %s call-settle --made=FILE --others=make %s"
              .formatted(
                  row.get("consumer"),
                  row.get("advice"),
                  programFor(row.get("consumer"), database.isSeparateOutbox()),
                  reason));
    }
  }

  void expectScheduledEvents(RestoredDatabase database) {
    for (Map<String, Object> row :
        database.jdbc().queryForList(LostEvents.statement("scheduled"), Map.of())) {
      steps.add(
          "Scheduled events of %s that may have been emitted before: %,d. Each of their calls becomes a dead letter when it is due, and the last is due at %s. Run doubts whenever you get such a dead letter. If their handlers schedule further events, each such chain stays in doubt up to and including its first event that is due after %s. That time moves if a call turns out to have been made, or if a message waits for more than a day (docs/restore-special-cases.md#scheduled-events)."
              .formatted(
                  row.get("topic_name"),
                  (Long) row.get("events"),
                  row.get("last_due_at"),
                  row.get("doubt_ends")));
    }
  }

  void check(Instant from) {
    steps.add(
        "List what is still in doubt, and follow the advice until the list stays empty. Once a call is settled, its handler may emit follow-up events, which are in doubt too. Do the same in the databases of other consumers:%n  %s doubts"
            .formatted(PROGRAM));
    steps.add(
        "Check each consumer, in its folder or, in Kubernetes, its maintain pod:%n  %s reconcile --from=%s --final"
            .formatted(PROGRAM, from.truncatedTo(ChronoUnit.SECONDS)));
    steps.add(
        "If a topic reads from BigQuery, also reconcile the whole topic, to find older rows that were emitted after the backup. Leave out --from or, if there was a backfill, use the start of its range. Rows of that range that are listed as \"before the start\" are missing too. Before you backfill any, read docs/restore-special-cases.md#you-find-more-lost-events-after-step-4.");
  }

  void print(PrintWriter out) {
    steps.forEach(step -> out.printf("%n- %s%n", step));
  }

  /** Starts a suggested command. With {@code isWithOutbox}, it uses only the outbox's database. */
  private static String programFor(Object consumer, boolean isWithOutbox) {
    return Shell.program(variables(isWithOutbox))
        + (consumer == null ? "" : " " + new Selection(null, consumer.toString()));
  }

  static String[] variables(boolean isWithOutbox) {
    return isWithOutbox ? new String[] {"TWINBOX_RECONCILE_INBOX_URL="} : new String[0];
  }
}

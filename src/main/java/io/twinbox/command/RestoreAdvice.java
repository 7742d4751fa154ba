package io.twinbox.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The next steps that {@code restore} prints. Its commands work in a shell and in kubectl exec. */
final class RestoreAdvice {

  private static final String PROGRAM = Shell.program(Path.of("."), Path.of("."));

  private final List<String> steps = new ArrayList<>();
  private final String commit;

  RestoreAdvice(String reason) {
    commit = "--reason=%s --yes".formatted(Shell.quote(reason));
  }

  void repeatWhatWasLost(Instant backup) {
    steps.add(
        "If this database has an outbox, have its services emit again what they have emitted since then. The counts above include those events only then. After the hold, they would look new.");
    steps.add(
        "Repeat the discards, erasures and pauses of that time. In the old database, this lists them:%n  SELECT at, action, name, coalesce(keys, ids) FROM twinbox_audit WHERE at > '%s' ORDER BY id;"
            .formatted(backup.truncatedTo(ChronoUnit.SECONDS)));
  }

  void commit(String options) {
    steps.add(
        "Look at the dry run again, and then run:%n  %s restore%s %s"
            .formatted(PROGRAM, options, commit));
  }

  /** Returns the commands in one line. */
  String bringBack(RecordedConsumer consumer, RestoredDatabase database) {
    String program = programFor(consumer.isCertain() ? consumer.name() : null, database);
    String restore =
        "%s inbox-restore --backup=%s --stopped=%s --restored %s"
            .formatted(program, database.backup(), database.until(), commit);
    String resume = "%s resume %s".formatted(program, commit);
    steps.add(
        "Bring back the events of %s:%n  %s%n  %s".formatted(consumer.name(), restore, resume));
    return restore + " && " + resume;
  }

  /**
   * @param hasRestored whether consumers that have no call in doubt yet may still get some
   */
  void settleCalls(RestoredDatabase database, boolean hasRestored) {
    for (Map<String, Object> row :
        database
            .jdbc()
            .queryForList(LostEvents.statement("to-settle"), Map.of("has_restored", hasRestored))) {
      steps.add(
          "Settle the calls of %s. %s Then run this, and again whenever failures shows more:%n  %s call-settle --made=FILE --others=make %s"
              .formatted(
                  row.get("consumer"),
                  row.get("advice"),
                  programFor(row.get("consumer"), database),
                  commit));
    }
  }

  void check(Instant from) {
    steps.add(
        "Run failures, and follow its advice. Do that for consumers in other databases, too.");
    steps.add(
        "Check each consumer, in its maintain pod or its folder:%n  %s reconcile --from=%s --final"
            .formatted(PROGRAM, from.truncatedTo(ChronoUnit.SECONDS)));
  }

  void print(PrintWriter out) {
    steps.forEach(step -> out.printf("%n- %s%n", step));
  }

  /**
   * @param consumer null if the command has to run in its folder
   */
  private static String programFor(Object consumer, RestoredDatabase database) {
    // The outbox's database may have consumers, too.
    String variables =
        (database.isSeparateOutbox() ? "TWINBOX_RECONCILE_INBOX_URL= " : "")
            + (consumer == null ? "" : "TWINBOX_CONSUMER=%s ".formatted(Shell.quote(consumer)));
    return variables.isEmpty() ? PROGRAM : "env " + variables + PROGRAM;
  }
}

package io.twinbox.command;

import io.twinbox.operate.SqlOperations.Result;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Implements {@code pause --wait}: waits until all processes have confirmed the pause. */
final class PauseWait {

  private static final String RUNNING = "still_running";

  private final Map<String, Object> pause;

  private final PrintWriter err;
  private String lastReport = "";
  private boolean wasSilent;

  PauseWait(Result result, PrintWriter err) {
    this.pause = result.rows().get(0);
    this.err = err;
  }

  void await(Supplier<List<Map<String, Object>>> pauses, int seconds) throws InterruptedException {
    Instant end = Instant.now().plusSeconds(seconds);
    // Start by rereading which processes are still running. The previous list dates from before the
    // pause was committed, so it may miss a process that has started since.
    for (read(pauses); pause.get(RUNNING) != null && Instant.now().isBefore(end); read(pauses)) {
      wasSilent = pause.get("not_responding") instanceof Long processes && processes > 0;
      if (!lastReport.equals(pause.get(RUNNING))) {
        lastReport = (String) pause.get(RUNNING);
        err.printf("Waiting for %s ...%n", lastReport);
      }
      Thread.sleep(250);
    }
  }

  private void read(Supplier<List<Map<String, Object>>> pauses) {
    pause.putAll(
        pauses.get().stream()
            .filter(row -> row.get("part").equals(pause.get("part")))
            .filter(row -> row.get("name").equals(pause.get("name")))
            .findAny()
            .orElseThrow(
                () -> new IllegalStateException("Somebody has ended the pause in the meantime.")));
  }

  /** Prints what is still running despite the pause, and returns true if nothing is. */
  boolean report() {
    if (pause.get(RUNNING) != null) {
      err.printf("The pause is in place, but this is still running: %s.%n", pause.get(RUNNING));
    } else if (wasSilent) {
      err.printf(
          "No process is known to be running. A process that is silent for a minute counts as ended: %s.%n",
          lastReport);
    } else if (pause.get("confirmed").equals(0L)) {
      err.println(
          "No process that this pause affects is using this database. If such a process starts, it will wait.");
    } else {
      err.println("All processes have confirmed the pause.");
    }
    return pause.get(RUNNING) == null;
  }
}

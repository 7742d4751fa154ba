package io.twinbox.command.cli;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Consumer;

/** Prints progress messages, and "Still working" whenever there has been none for 15 seconds. */
public final class Heartbeat implements Consumer<String>, AutoCloseable {

  private static final Duration MAX_SILENCE = Duration.ofSeconds(15);

  private final PrintWriter out;
  private final Timer timer = new Timer("heartbeat", true);
  private final long start = System.nanoTime();
  private volatile long lastLine = start;

  public Heartbeat(PrintWriter out) {
    this.out = out;
    TimerTask beat =
        new TimerTask() {
          @Override
          public void run() {
            long now = System.nanoTime();
            if (now - lastLine > MAX_SILENCE.toNanos()) {
              accept(
                  "Still working, after %d s."
                      .formatted(Duration.ofNanos(now - start).toSeconds()));
            }
          }
        };
    timer.schedule(beat, 1_000, 1_000);
  }

  @Override
  public void accept(String line) {
    lastLine = System.nanoTime();
    out.println(line);
  }

  @Override
  public void close() {
    timer.cancel();
  }
}

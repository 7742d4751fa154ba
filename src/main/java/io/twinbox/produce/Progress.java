package io.twinbox.produce;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/** Reports every ten seconds how many rows have been read. */
public final class Progress {

  private final Consumer<String> report;
  private final String what;
  private final long interval;
  private long lastReport = System.nanoTime();
  private long rows;

  public Progress(Consumer<String> report) {
    this(report, "rows read");
  }

  public Progress(Consumer<String> report, String what) {
    this(report, what, Duration.ofSeconds(10));
  }

  Progress(Consumer<String> report, String what, Duration interval) {
    this.what = what;
    this.report = report;
    this.interval = interval.toNanos();
  }

  public void add(long read, long total) {
    rows += read;
    if (System.nanoTime() - lastReport > interval) {
      report.accept(String.format(Locale.ROOT, "%,d of %,d %s", rows, total, what));
      lastReport = System.nanoTime();
    }
  }

  public long rows() {
    return rows;
  }
}

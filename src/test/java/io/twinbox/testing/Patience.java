package io.twinbox.testing;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/** The timeouts of tests. They only detect hangs, so they are long enough for a busy machine. */
public final class Patience {

  public static final Duration LIMIT = Duration.ofSeconds(Long.getLong("patience", 180));

  /** The longer timeout for a JVM's start, which is single-threaded and slow on a busy machine. */
  public static final Duration FOR_A_START = LIMIT.multipliedBy(4);

  private Patience() {}

  public static ConditionFactory eventually() {
    return await().atMost(LIMIT).pollInterval(Duration.ofMillis(20));
  }

  public static ConditionFactory whileAProcessStarts() {
    return await().atMost(FOR_A_START).pollInterval(Duration.ofMillis(100));
  }
}

package io.twinbox.serve;

import io.twinbox.project.Folder;
import java.time.Instant;
import java.util.Map;
import org.springframework.boot.health.contributor.Health;
import org.springframework.context.ConfigurableApplicationContext;

/** What /actuator/health/attention would say about folders that a test runs itself. */
public final class UptimePath {
  private UptimePath() {}

  /** Looks as a service that has just started would, so no alarm can depend on its memory. */
  public static Health look(Map<Folder, ConfigurableApplicationContext> folders, Instant now) {
    Attention attention = new Attention(() -> now);
    attention.update(Attention.problemsOf(folders));
    return attention.health();
  }
}

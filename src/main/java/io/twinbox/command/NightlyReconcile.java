package io.twinbox.command;

import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.Ticks;
import io.twinbox.errors.Causes;
import io.twinbox.errors.SqlState;
import io.twinbox.errors.UnreachableException;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/** Runs the nightly reconcile inside {@code serve}, where there is no CronJob to start it. */
public final class NightlyReconcile {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.reconcile");
  private static final Schedule NIGHTLY = new Schedule("10 4 * * * Etc/UTC");
  private static final String FAILED = "The nightly reconcile of {} failed: {}";

  private NightlyReconcile() {}

  /**
   * Runs reconcile if it is due, and blocks until the run ends. The run opens connections outside
   * the pool. A failure is logged, not thrown.
   */
  public static void runIfDue(Environment folderSettings, DataSource folderPool) {
    String consumer = TopicSettings.reconciledAs(folderSettings);
    try {
      new Ticks(folderPool, "reconcile", consumer, "", NIGHTLY)
          .runIfDue(() -> reconcile(folderSettings, consumer));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      log.warn(FAILED, consumer, Causes.describe(e));
    }
  }

  private static boolean reconcile(Environment settings, String consumer) throws Exception {
    Path dir = TopicSettings.folder(settings);
    try (ReconciledFolder folder = new ReconciledFolder(dir, "twinbox", true, progress -> {})) {
      folder.reconcile(settings, null, null, 1, true);
      if (folder.needsRepair()
          || folder.lacksVerdict()
          || (folder.readNothing && folder.balances.isEmpty())) {
        log.warn(
            "The nightly reconcile of {} {}. For details, run twinbox reconcile {}",
            consumer,
            folder.needsRepair() ? "found something to repair" : "has no final result",
            dir);
      } else {
        log.info("The nightly reconcile of {} found nothing to repair.", consumer);
      }
    } catch (RuntimeException e) {
      // Rethrowing makes reconcile run again, and BigQuery bills every run. So rethrow only
      // temporary errors, such as an outage, and just log the others.
      if (SqlState.isTransient(e) || e instanceof UnreachableException) {
        throw e;
      }
      log.warn(FAILED, consumer, Causes.describe(e));
    }
    return true;
  }
}

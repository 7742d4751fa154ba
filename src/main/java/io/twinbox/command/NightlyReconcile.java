package io.twinbox.command;

import io.twinbox.command.reconcile.Balance;
import io.twinbox.command.reconcile.ReconcileProperties;
import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.database.Ticks;
import io.twinbox.errors.Causes;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Runs the nightly reconcile inside {@code serve}, where there is no CronJob to start it. */
public final class NightlyReconcile {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.reconcile");
  private static final Schedule NIGHTLY = new Schedule("10 4 * * * Etc/UTC");
  private static final String FAILED = "The reconcile of {} failed: {}";
  private static final String TIMED_OUT =
      "The run took longer than twinbox.reconcile.timeout. Make the totals faster, or raise that setting.";

  private NightlyReconcile() {}

  /**
   * Runs reconcile if it is due or requested, and blocks until the run ends. The run opens
   * connections outside the pool. A failure is logged, not thrown.
   */
  public static void runIfDue(Environment folderSettings, DataSource folderPool) {
    String consumer = TopicSettings.reconciledAs(folderSettings);
    try {
      boolean isScheduled =
          folderSettings.getRequiredProperty("twinbox.reconcile.scheduled", Boolean.class);
      Ticks ticks =
          new Ticks(
              folderPool,
              "reconcile",
              consumer,
              "",
              isScheduled ? NIGHTLY : new Schedule("on-demand"));
      ticks.runIfRequested(() -> reconcile(folderSettings, folderPool, consumer, isScheduled));
      ticks.runIfDue(() -> {
        reconcile(folderSettings, folderPool, consumer, true);
        return true;
      });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      log.warn(FAILED, consumer, Causes.describe(e));
    }
  }

  /** Throws after an error, so that a nightly run is tried again like that of a query. */
  private static Ticks.Outcome reconcile(
      Environment settings, DataSource pool, String consumer, boolean isScheduled)
      throws Exception {
    Path dir = TopicSettings.folder(settings);
    Deadline deadline =
        new Deadline(Instant.now().plus(ReconcileProperties.of(settings).timeout()));
    ReconciledFolder folder = new ReconciledFolder(dir, "twinbox", true, progress -> {});
    try (folder;
        deadline) {
      folder.deadline = deadline;
      folder.isDeployed = true;
      folder.reconcile(deadline.limitJobs(settings), null, null, 1, isScheduled);
      for (Balance balance : folder.balances) {
        if (balance.result() == Balance.Result.FAILED) {
          throw new IllegalStateException(balance.reason());
        }
      }
      return report(folder, consumer);
    } catch (RuntimeException | SQLException e) {
      if (!deadline.hasPassed()) {
        throw e;
      } else if (!isScheduled) {
        throw new IllegalStateException(TIMED_OUT);
      }
      // Do not try again, because the other folders would have to wait as long again.
      JdbcClient.create(pool)
          .sql(SqlResources.read("sql/reconcile/timed-out.sql"))
          .params(
              Map.of(
                  "topic",
                  settings.getProperty("topic.name", ""),
                  "folder",
                  consumer,
                  "reason",
                  TIMED_OUT))
          .param("bytes", folder.unrecordedBytes())
          .param("pairs", Folders.totals(dir).toArray(String[]::new))
          .query()
          .listOfRows();
      log.warn(FAILED, consumer, TIMED_OUT);
      return Ticks.Outcome.failed(TIMED_OUT);
    }
  }

  private static Ticks.Outcome report(ReconciledFolder folder, String consumer) {
    if (folder.needsRepair()
        || folder.lacksVerdict()
        || (folder.readNothing && folder.balances.isEmpty())) {
      String verdict = folder.needsRepair() ? "found something to repair" : "has no final result";
      log.warn(
          "The reconcile of {} {}. For details, run twinbox reconcile {}",
          consumer,
          verdict,
          folder.dir);
      String summary =
          "The run %s. For details, see overview or reconcile-results.".formatted(verdict);
      return folder.needsRepair() ? Ticks.Outcome.failed(summary) : Ticks.Outcome.notFinal(summary);
    }
    log.info("The reconcile of {} found nothing to repair.", consumer);
    return Ticks.Outcome.succeeded(
        folder.balances.isEmpty()
            ? "Nothing to repair. No amounts were compared."
            : folder.balances.stream()
                .map(NightlyReconcile::describe)
                .collect(Collectors.joining(" ")));
  }

  private static String describe(Balance balanced) {
    return "Balanced: %s, %s.".formatted(balanced.name(), balanced.period());
  }
}

package io.twinbox.command;

import io.twinbox.command.Reconciliation.State;
import io.twinbox.command.reconcile.Balance;
import io.twinbox.command.reconcile.TotalsFiles;
import io.twinbox.command.reconcile.TotalsReconciler;
import io.twinbox.config.KeyProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.operate.SqlOperations;
import io.twinbox.produce.Progress;
import io.twinbox.produce.SourceEvents;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * What reconcile finds for a topic or a consumer. Its differences can be read until it is closed.
 */
final class ReconciledFolder implements AutoCloseable {

  /** They take longer than a few seconds. */
  private static final long MANY_EVENTS = 100_000;

  final Path dir;
  final List<State> states = new ArrayList<>();
  final List<Balance> balances = new ArrayList<>();

  /** What was not compared, and why. */
  final List<String> notes = new ArrayList<>();

  /** What has kept the folder from being reconciled, or null. */
  String error;

  private final String program;
  private final Consumer<String> progress;
  private Connection inbox;

  /**
   * @param ownFolder the folder that a command would use if it were run as reconcile was
   */
  ReconciledFolder(Path dir, Path ownFolder, Consumer<String> progress) {
    this.dir = dir;
    this.program = Shell.program(dir, ownFolder);
    this.progress = progress;
  }

  /**
   * @param until null for where events have settled
   */
  void compareAmounts(Environment settings, Instant from, Instant until, boolean scheduled)
      throws SQLException, InterruptedException {
    MisnamedFiles.totalsIn(dir).forEach(file -> notes.add(file.toString()));
    List<TotalsFiles> pairs = TotalsFiles.in(dir);
    if (pairs.isEmpty()) {
      if (Folders.hasHandler(dir)) {
        notes.add(
            "No amounts were compared, because the folder has no totals (docs/reconcile.md).");
      }
      return;
    }
    Databases databases = new Databases(settings);
    inbox = databases.connectToInbox();
    TotalsReconciler ledger;
    try (Connection outbox =
        databases.hasSeparateInbox() ? databases.primary().getConnection() : null) {
      ledger = new TotalsReconciler(settings, outbox, inbox, from, until, progress);
    }
    for (TotalsFiles pair : pairs) {
      balances.add(ledger.compare(pair, scheduled));
    }
  }

  /** Follows the events as far as the keys and the database allow, and notes where that ends. */
  void followEventsIfPossible(Environment settings, Instant from, Instant until, int limit)
      throws SQLException, IOException, InterruptedException {
    if (!isConsumer(settings)) {
      followEvents(settings, from, until, limit);
    } else if (!hasOutbox(settings)) {
      notes.add(
          "No events were followed, because the outbox of this database has none of the topic.");
    } else if (hasOwnKey(settings)) {
      notes.add(
          "Events were followed only as far as Pub/Sub, because the consumer has a key of its own.");
      followEvents(
          TopicSettings.with(settings, Map.of("twinbox.consumer", "")), from, until, limit);
    } else {
      followEvents(settings, from, until, limit);
    }
  }

  static boolean isConsumer(Environment settings) {
    return StringUtils.hasText(settings.getProperty("twinbox.consumer"));
  }

  static boolean hasOwnKey(Environment settings) {
    return !KeyProperties.of(settings).parts().equals(List.of(KeyProperties.OUTBOX_ID));
  }

  private static boolean hasOutbox(Environment settings) throws SQLException {
    try (Connection outbox = new Databases(settings).primary().getConnection()) {
      return Databases.jdbc(outbox)
          .queryForObject(
              SqlResources.read("sql/reconcile/has-topic.sql"),
              SqlOperations.settings(settings),
              Boolean.class);
    }
  }

  void followEvents(Environment settings, Instant from, Instant until, int limit)
      throws SQLException, IOException, InterruptedException {
    Databases databases = new Databases(settings);
    try (Connection outbox = databases.primary().getConnection()) {
      Reconciliation reconciliation = new Reconciliation(outbox);
      if (Folders.hasQuery(dir)) {
        readBigQuery(settings, from, until, reconciliation);
      }
      databases.exposeInboxTo(outbox, from);
      states.addAll(
          reconciliation.run(settings, from, until, limit, databases.pausedAt(), program));
    }
    if (states.isEmpty()) {
      notes.add("No events were compared, because this span has none.");
    }
  }

  private void readBigQuery(
      Environment settings, Instant from, Instant until, Reconciliation reconciliation)
      throws InterruptedException {
    long maxBytes = settings.getRequiredProperty("twinbox.produce.max-bytes-billed", Long.class);
    SourceEvents events =
        new SourceEvents(settings, dir.resolve("query.sql"), from, until, maxBytes);
    events.announceCost(progress);
    Progress read = new Progress(progress);
    events.read(read, progress, reconciliation::add);
    if (read.rows() == 0) {
      notes.add(
          "No events were compared with BigQuery, because query.sql returns no rows for this span. If its watermarks are ids, set --from=1970-01-01.");
    } else if (read.rows() > MANY_EVENTS) {
      progress.accept("Looking up %,d events in the outbox and the inbox.".formatted(read.rows()));
    }
  }

  /** How many events are on their way. */
  long pending() {
    return states.stream().filter(State::pending).mapToLong(State::events).sum();
  }

  boolean needsRepair() {
    return error != null
        || states.stream().anyMatch(state -> !state.names().isEmpty())
        || has(Balance.Result.DIFFERENT)
        || has(Balance.Result.FAILED);
  }

  boolean lacksVerdict() {
    return has(Balance.Result.NOT_FINAL) || has(Balance.Result.NOTHING_COMPARED);
  }

  private boolean has(Balance.Result result) {
    return balances.stream().anyMatch(balance -> balance.result() == result);
  }

  @Override
  public void close() throws SQLException {
    if (inbox != null) {
      inbox.close();
    }
  }
}

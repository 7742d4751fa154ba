package io.twinbox.command;

import io.twinbox.check.TotalsFiles;
import io.twinbox.command.Reconciliation.State;
import io.twinbox.command.cli.Databases;
import io.twinbox.command.reconcile.Balance;
import io.twinbox.command.reconcile.Settlement;
import io.twinbox.command.reconcile.TotalsReconciler;
import io.twinbox.config.KeyProperties;
import io.twinbox.config.SubscriptionProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.produce.Progress;
import io.twinbox.produce.SourceEvents;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Reconciles one topic or consumer. Its differences are readable until this object is closed. */
final class ReconciledFolder implements AutoCloseable {

  /** Reconciling more events than this is slow enough to need a progress message. */
  private static final long MANY_EVENTS = 100_000;

  final Path dir;
  final List<State> states = new ArrayList<>();
  final List<Balance> balances = new ArrayList<>();

  final List<String> notes = new ArrayList<>();

  String error;

  /** True if events went unchecked, because query.sql or the outbox unexpectedly had no rows. */
  boolean readNothing;

  /** True if a consumer with a custom message key lacks events, which a filter may explain. */
  boolean mayHaveLostEvents;

  /** When this run must end, or null if it may take any time. */
  Deadline deadline;

  /** Whether the service itself makes this run, with its own files. */
  boolean isDeployed;

  /** Whether the caller takes success as proof, so the newest amounts must be compared too. */
  boolean requiresFinal;

  /** True if a result that has to be final ends before rows that the query has yet to read. */
  boolean awaitsQuery;

  /** The folders of one command share the time of each query's oldest unread row. */
  Map<String, String> unread = new HashMap<>();

  private final String program;
  private final Consumer<String> progress;
  private final boolean mayLackOutbox;
  private Connection inbox;
  private Settlement settled;
  private TotalsReconciler ledger;
  private String topic;

  /** Events from this time onwards may not have been applied yet, so their totals can change. */
  private Instant openSince = Instant.MIN;

  /**
   * Prepares to reconcile a folder.
   *
   * @param program the program name for suggested commands, such as "twinbox"
   * @param mayLackOutbox whether the topic's outbox may be in another database
   */
  ReconciledFolder(Path dir, String program, boolean mayLackOutbox, Consumer<String> progress) {
    this.mayLackOutbox = mayLackOutbox;
    this.dir = dir;
    this.program = program;
    this.progress = progress;
  }

  /**
   * Traces events from their source to the inbox, and compares amounts even if tracing fails.
   *
   * @param from the start of the time range, or null to cover the previous billing period and any
   *     older amounts that have not been confirmed
   * @param until the end of the time range, or null for as late as possible
   */
  void reconcile(Environment settings, Instant from, Instant until, int limit, boolean scheduled)
      throws SQLException, IOException, InterruptedException {
    reconcile(settings, TotalsFiles.in(dir), from, until, limit, scheduled);
    if (settled.is("query_had_faults")) {
      // These faults were found before the query shared a folder with this consumer. Only a run
      // under the query's own name can end them, because the consumer may have begun later.
      try (ReconciledFolder query = new ReconciledFolder(dir, program, mayLackOutbox, progress)) {
        query.deadline = deadline;
        query.isDeployed = isDeployed;
        query.reconcile(
            TopicSettings.withoutConsumer(settings), List.of(), from, until, limit, scheduled);
        query.states.stream()
            .filter(it -> !it.names().isEmpty() && !states.contains(it))
            .forEach(states::add);
      }
    }
  }

  private void reconcile(
      Environment settings,
      List<TotalsFiles> pairs,
      Instant from,
      Instant until,
      int limit,
      boolean scheduled)
      throws SQLException, IOException, InterruptedException {
    topic = settings.getProperty("topic.name");
    MisnamedFiles.totalsIn(dir).forEach(file -> notes.add(file.toString()));
    if (pairs.isEmpty() && Folders.hasHandler(dir)) {
      notes.add("No amounts were compared, because the folder has no totals (docs/reconcile.md).");
    }
    Databases databases = new Databases(settings).forTopic();

    inbox = databases.connectToInbox();
    try (Connection outbox = databases.primary().getConnection()) {
      if (deadline != null) {
        deadline.limit(outbox);
        deadline.limit(inbox);
      }
      settled = Settlement.begin(settings, outbox, inbox, from, until);
      if (scheduled && settled.is("is_held")) {
        readNothing = true;
        notes.add("Nothing was compared, because the database is on hold. Run restore first.");
        return;
      }
      Instant end = until == null ? settled.time("now") : until;
      databases.exposeInboxTo(outbox, settled.time("from"));
      boolean needsNewest = until != null || requiresFinal;
      settled.settle(outbox, inbox, databases.hasSeparateInbox(), needsNewest, unread);
      if (requiresFinal && until == null && !pairs.isEmpty() && settled.is("ends_before_unread")) {
        awaitsQuery = true;
        notes.add("This result is not final, because the topic's query has unread rows.");
      }
      ledger = new TotalsReconciler(settings, inbox, settled, isDeployed, progress);
      RuntimeException failure = null;
      try {
        followEvents(settings, outbox, end, limit);
      } catch (RuntimeException e) {
        failure = e;
        error = TotalsReconciler.describe(e);
      }
      if (scheduled
          && pairs.isEmpty()
          && settled.is("has_received")
          && !settled.is("has_outbox")
          && settled.is("receives_all")) {
        readNothing = true;
        notes.add(
            "Add totals, or run reconcile with both databases (docs/restore-special-cases.md#two-databases).");
        // Events that carry an outbox_id come from an outbox, where reconcile can find lost ones.
        if (hasOwnKey(settings)) {
          notes.add(
              "Only if Twinbox does not publish its events, set twinbox.subscription.receives-all=false instead.");
        }
      }
      EventVerdict events = new EventVerdict(this, settled, inbox);
      events.record(ledger, until, scheduled, !pairs.isEmpty());
      for (TotalsFiles pair : pairs) {
        balances.add(ledger.compare(pair, until, error, events.lacksEvents(), scheduled));
      }
      if (failure != null) {
        throw failure;
      }
    }
    if (pairs.isEmpty()) {
      close();
    }
  }

  /** Returns what BigQuery has billed for this run since its last recorded result. */
  long unrecordedBytes() {
    return ledger == null ? 0 : ledger.unrecordedBytes();
  }

  static boolean followsOwnKey(Environment settings) {
    return isConsumer(settings)
        && hasOwnKey(settings)
        && Objects.requireNonNullElse(SubscriptionProperties.of(settings).receivesAll(), true);
  }

  static boolean isConsumer(Environment settings) {
    return StringUtils.hasText(settings.getProperty("twinbox.consumer"));
  }

  static boolean hasOwnKey(Environment settings) {
    return !KeyProperties.of(settings).parts().equals(List.of(KeyProperties.OUTBOX_ID));
  }

  /** Checks that the source's events have reached the outbox and, where possible, the inbox. */
  private void followEvents(Environment settings, Connection outbox, Instant until, int limit)
      throws InterruptedException {
    boolean followsOwnKey = followsOwnKey(settings) && !settled.is("is_separate");
    settled.facts().addValue("follows_own_key", followsOwnKey);
    if (isConsumer(settings)
        && !settled.is("has_outbox")
        && !settled.is("has_schedule")
        && mayLackOutbox) {
      notes.add(
          "No events were followed, because the outbox of this database has no events of this topic.");
      openSince = Instant.MAX;
      return;
    } else if (isConsumer(settings) && hasOwnKey(settings)) {
      notes.add(
          followsOwnKey
              ? "The consumer has a custom message key, so events that have reached it are listed as published, and so are those whose payload was deleted."
              : "Events were followed only as far as Pub/Sub, because the consumer has a custom message key.");
      mayHaveLostEvents = !followsOwnKey && settled.is("receives_all") && settled.count("lost") > 0;
      if (mayHaveLostEvents) {
        notes.add(
            "It has not received %d of the recent events. If its subscription has no filter, they are lost: set twinbox.subscription.receives-all=true, and run reconcile again."
                .formatted(settled.count("lost")));
      }
      settled.facts().addValue("consumer", "");
    }
    Reconciliation reconciliation = new Reconciliation(outbox, inbox);
    Progress read = new Progress(progress);
    if (Folders.hasQuery(dir)) {
      Path query = dir.resolve("query.sql");
      SourceEvents events =
          new SourceEvents(settings, query, settled.time("from"), until, ledger.limit());
      ledger.run(events.job());
      events.read(read, reconciliation::add);
    }
    if (read.rows() > MANY_EVENTS) {
      progress.accept("Looking up %,d events in the outbox and the inbox.".formatted(read.rows()));
    }
    states.addAll(reconciliation.run(settled.facts(), until, limit, program));
    openSince = reconciliation.openSince;
    if (settled.facts().getValues().get("unread_since") instanceof String time) {
      unread.put(topic + "/" + settings.getProperty("twinbox.source"), time);
    }
    if (Folders.hasQuery(dir) && read.rows() == 0) {
      readNothing = !states.isEmpty();
      notes.add(
          "No events were compared with BigQuery, because query.sql returns no rows for this time range%s. If its rows are older, or it computes its watermark from an id, set --from=1970-01-01."
              .formatted(readNothing ? ", although the topic has events in that time" : ""));
    }
    if (states.isEmpty()) {
      notes.add("There are no events in this time range.");
    }
  }

  /**
   * Returns why it is unsafe to correct the ledger with the reported differences, or null if it is
   * safe. For example, a missing event may still be applied, which would book its amount twice.
   */
  String whyUnsafe(Balance balance, List<ReconciledFolder> all, List<String> ignoredTopics) {
    if (balance.result() != Balance.Result.DIFFERENT || balance.reason() != null) {
      return balance.result() == Balance.Result.BALANCED ? null : balance.reason();
    }
    List<ReconciledFolder> path = all.stream().filter(f -> f == this || f.reads(topic)).toList();
    Instant origin = settled.time("origin");
    String scheduled =
        Stream.of(((String) settled.facts().getValue("scheduled_topics")).split(","))
            .filter(name -> !name.isEmpty() && !ignoredTopics.contains(name))
            .distinct()
            .sorted()
            .collect(Collectors.joining(","));
    if (settled.is("is_held")) {
      return "The database is on hold, and lost events may still be applied. Run restore first.";
    } else if (settled.count("lost") > 0
        || path.stream().anyMatch(f -> f.openSince.isBefore(balance.until()))) {
      return "Events in this time range may still be applied. Repair the events that reconcile reports, and run it again.";
    } else if (settled.is("has_source") && path.stream().noneMatch(f -> f.reads(topic))) {
      return "Rows may not have been emitted yet. Run reconcile on the folder that has the topic's query.sql.";
    } else if (!scheduled.isEmpty()) {
      return "Scheduled events may still add some of these amounts to the ledger. If you are sure that they cannot, add --ignore-scheduled="
          + scheduled;
    }
    Stream<State> found = path.stream().flatMap(f -> f.states.stream());
    return balance.since().isBefore(origin) && found.anyMatch(s -> s.state().startsWith("before"))
        ? "The time range has rows from before the topic or the consumer started. Set --from="
            + origin
        : null;
  }

  private boolean reads(String name) {
    return name.equals(topic) && Folders.hasQuery(dir);
  }

  long pending() {
    return states.stream().filter(State::pending).mapToLong(State::events).sum();
  }

  /**
   * Returns whether the folder had no events or amounts to compare. Returns false if an error or a
   * misnamed SQL file may have prevented the comparison.
   */
  boolean isEmpty() {
    return error == null
        && !readNothing
        && states.isEmpty()
        && balances.isEmpty()
        && MisnamedFiles.totalsIn(dir).isEmpty();
  }

  boolean needsRepair() {
    return error != null
        || states.stream().anyMatch(state -> !state.names().isEmpty())
        || has(Balance.Result.DIFFERENT)
        || has(Balance.Result.FAILED);
  }

  /** Returns whether the ledger lacks groups that began after the period. */
  boolean hasLaterGroups() {
    return balances.stream().anyMatch(balance -> balance.period().laterGroups() > 0);
  }

  boolean lacksVerdict() {
    return has(Balance.Result.NOT_FINAL) || has(Balance.Result.NOTHING_COMPARED);
  }

  boolean has(Balance.Result result) {
    return balances.stream().anyMatch(balance -> balance.result() == result);
  }

  @Override
  public void close() throws SQLException {
    if (inbox != null) {
      inbox.close();
    }
  }
}

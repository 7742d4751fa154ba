package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Input;
import io.twinbox.command.cli.LocalRunSettings;
import io.twinbox.command.cli.Shell;
import io.twinbox.command.recover.History.Batch;
import io.twinbox.command.recover.History.Counts;
import io.twinbox.command.recover.History.Doubts;
import io.twinbox.config.SubscriptionProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.produce.Progress;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "inbox-history",
    description =
        "Gives a new consumer the events that its topic has already published, by storing them in order. Run it before the consumer applies its first event. Follow the steps in docs/change-a-running-system.md.")
public final class HistoryCommand implements Callable<Integer> {

  private static final String RUN_WITH_QUERY =
      "Run this in the consumer's folder on your computer, with the topic's query.sql in that folder or the one above it.";

  private final Environment environment;
  private final LocalRunSettings run;

  @Spec private CommandSpec spec;

  @Mixin private InboxCopy copy;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description =
          "Leave out events before this time. The time must be further back than twinbox.subscription.retention, which is 7 days by default")
  private Instant from;

  @Option(
      names = "--step",
      paramLabel = "DURATION",
      description =
          "With --from: the time range that each query reads, for example 30d (default: the whole range in one query)")
  private String step;

  @Option(
      names = "--calls-from",
      paramLabel = "TIME",
      description =
          "The time at which the system that this consumer replaces stopped making calls. Calls are made only for events from this time on (default: make no calls for the history)")
  private Instant callsFrom;

  @Option(
      names = "--waive-until",
      paramLabel = "TIME",
      description =
          "After a restore: the time at which you first ran this command. Only events that were published before then are applied without a call")
  private Instant waiveUntil;

  @Option(
      names = "--incomplete",
      description =
          "Continue even if some past events no longer exist, so that the consumer will not get them")
  private boolean incomplete;

  public HistoryCommand(Environment environment, LocalRunSettings run) {
    this.run = run;
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, InterruptedException {
    if (step != null && (from == null || !Input.STEP.matcher(step).matches())) {
      throw new ParameterException(
          spec.commandLine(), "--step needs --from, and a number with a unit, such as 30d");
    }
    if (from != null && mayBeInPubSub(from)) {
      throw new ParameterException(
          spec.commandLine(),
          "--from must be at least %d days ago. The subscription may hold events of that time, which would arrive after later ones"
              .formatted(SubscriptionProperties.of(environment).days()));
    }
    if (callsFrom != null && callsFrom.isAfter(Instant.now())) {
      throw new ParameterException(
          spec.commandLine(),
          "--calls-from is in the future, so events until then would cause a call from both systems. Stop the old system first, and pass the time at which it stopped");
    }
    if (callsFrom != null && waiveUntil != null) {
      throw new ParameterException(
          spec.commandLine(), "Pass either --calls-from or --waive-until, not both");
    }
    Path folder = copy.consumersFolder(environment);
    boolean calls = Folders.hasCall(folder);
    boolean takesOver = calls && callsFrom != null;
    MapSqlParameterSource parameters =
        copy.parameters(environment)
            .addValue("from", Objects.toString(from, "-infinity"), Types.OTHER)
            .addValue("calls_from", calls ? Objects.toString(callsFrom, "infinity") : null);
    Databases databases = new Databases(environment).forTopic();
    try (Connection outbox = databases.primary().getConnection();
        Connection inbox = databases.connectToInbox()) {
      copy.warnIfEmpty(outbox, parameters);
      NamedParameterJdbcTemplate toInbox = InboxCopy.inTransaction(inbox);
      parameters.addValues(toInbox.queryForMap(History.statement("consumer"), parameters));
      parameters.addValue(
          "waive_until", calls && !takesOver ? endOfWaivers(toInbox, parameters) : "infinity");
      History history = new History(outbox, parameters);
      Counts counts = history.list();
      if (!requireNew(toInbox, parameters, counts, calls)) {
        copy.warnOfUnknownConsumer();
      }
      // End the transaction now, because reading BigQuery may take a long time.
      inbox.rollback();
      Path queryDir = Folders.withQuery(folder);
      boolean hasQuery = Folders.hasQuery(queryDir);
      if (hasQuery && (takesOver || counts.missing() > 0)) {
        history.dropList();
        readBigQuery(history, queryDir, queryDir.equals(folder), takesOver);
        counts = history.list();
      }
      requireNew(toInbox, parameters, counts, calls);
      if (calls) {
        history.listUnpublished();
      }
      if (takesOver) {
        requireCertainty(history.date(), hasQuery);
      }
      report(counts);
      spec.commandLine()
          .getErr()
          .printf(
              "The subscription %s must exist already. The consumer never receives events that are published before its subscription exists.%n",
              environment.getProperty("subscription.name"));
      // If the consumer calls an external service, the command reports how many calls the events
      // would cause. That needs stored events, so even a dry run stores them, then rolls back.
      if (copy.commits() || calls) {
        HistoryInbox target = new HistoryInbox(toInbox, parameters);
        long stored = store(history, counts, target);
        // Check again that the consumer is not running, as it may have started during the import.
        copy.requireStoppedOrPaused(toInbox, parameters);
        PrintWriter out = spec.commandLine().getOut();
        if (calls) {
          target.reportCalls(out);
        }
        out.printf(
            "%,12d  %s%n", stored, copy.commits() ? "stored. " + copy.nextStep() : "to store");
      }
      copy.end(inbox);
    }
    return 0;
  }

  private boolean mayBeInPubSub(Instant published) {
    return published.isAfter(
        Instant.now().minus(Duration.ofDays(SubscriptionProperties.of(environment).days())));
  }

  /**
   * Returns the time after which published events count as new, so that their external calls are
   * made. A second run of {@code inbox-history} must use the same time, or it would skip the calls
   * of events that were published between the two runs.
   */
  private String endOfWaivers(NamedParameterJdbcTemplate inbox, MapSqlParameterSource parameters) {
    if (waiveUntil != null) {
      return waiveUntil.toString();
    }
    if ((Boolean) parameters.getValue("is_restored")) {
      throw new IllegalStateException(
          """
          This database was restored, so Twinbox cannot tell whether this consumer has had its history before. Calls are made for the events that were published after that.
          If it has, add --waive-until=TIME with the time at which inbox-history was started then. If you are not sure, choose an earlier time: the calls since then stay in doubt.
          If this is its first history, add --waive-until=%s\
          """
              .formatted(inbox.queryForObject("SELECT now()", Map.of(), Instant.class)));
    }
    return Objects.toString(parameters.getValue("running_since"), "infinity");
  }

  private void readBigQuery(History history, Path queryDir, boolean isOwn, boolean takesOver)
      throws InterruptedException {
    Environment topic = isOwn ? environment : TopicSettings.read(queryDir, Map.of());
    String source = topic.getRequiredProperty("twinbox.source");
    // --from refers to the time of publishing, but BigQuery is filtered by each row's own
    // timestamp, which is earlier. So start reading one day before --from.
    Instant since = from == null ? Instant.EPOCH : from.minus(Duration.ofDays(1));
    if (takesOver) {
      // Read BigQuery as far back as `produce` does, because even a very old row may have been
      // published after --from, or may not be published yet.
      Instant start =
          history.beginDating(source, topic.getRequiredProperty("twinbox.produce.from"));
      since = start.isBefore(since) ? start : since;
    }
    new SourceRows(
            TopicSettings.with(environment, run.bigQuery()),
            queryDir.resolve("query.sql"),
            topic.getRequiredProperty("twinbox.produce.max-bytes-billed", Long.class),
            spec.commandLine().getErr()::println)
        .read(
            since,
            step == null ? null : DurationStyle.SIMPLE.parse(step),
            page -> history.addRows(source, page));
  }

  /** Throws if an external call that the previous system has made could be made again. */
  private void requireCertainty(Doubts doubts, boolean hasQuery) {
    if (doubts.undated() > 0) {
      throw new IllegalStateException(
          "Cannot tell whether the old system has made the calls of %,d events from BigQuery, such as %s. %s"
              .formatted(doubts.undated(), doubts.example(), explainUndated(doubts, hasQuery)));
    }
    if (doubts.unreadSource() != null) {
      throw new IllegalStateException(
          "produce may still read rows of the source %s from before --calls-from, and their calls would be made again. %s If that source is no longer read, wait until its lookback has passed since --calls-from, and move it to the present:%n  %s produce-set-watermark --value=%s --reason=history --yes"
              .formatted(
                  doubts.unreadSource(),
                  hasQuery
                      ? "The query.sql here has another twinbox.source, so let produce catch up first."
                      : RUN_WITH_QUERY,
                  Shell.program(
                      environment, "TWINBOX_SOURCE=" + Shell.quote(doubts.unreadSource())),
                  Instant.now()));
    }
    if (!hasQuery && !doubts.hasEvents()) {
      throw new IllegalStateException(
          "The topic has no events yet. If produce later reads rows from before --calls-from, their calls would be made again. "
              + RUN_WITH_QUERY
              + " If the topic has no query and this is the right outbox, there is no history: start consume.");
    }
    if (doubts.withoutKey() > 0) {
      throw new IllegalStateException(
          "%,d events from before --calls-from are not published yet, and have no message key (twinbox.consume.key) by which to waive their call. Leave consume stopped, let produce and dispatch publish them, and try again. outbox-dead and produce-rejects show those that are stuck."
              .formatted(doubts.withoutKey()));
    }
  }

  private String explainUndated(Doubts doubts, boolean hasQuery) {
    String advice =
        hasQuery
            ? "query.sql no longer returns their rows as they were emitted, or returns no watermark. Restore the rows or the query"
                + (from == null ? "." : ", or leave out --from.")
            : "These events were emitted after --calls-from, but their rows may be older. "
                + RUN_WITH_QUERY;
    return doubts.datedFrom() == null
        ? advice
        : "%s If that is impossible, --calls-from=%s makes no call for any event before that time, and you must make the missing ones yourself."
            .formatted(advice, doubts.datedFrom());
  }

  private void report(Counts counts) {
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%,12d  events from the outbox%n", counts.inOutbox());
    if (counts.inBigQuery() > 0) {
      out.printf("%,12d  events from BigQuery%n", counts.inBigQuery());
    }
    if (counts.changed() > 0) {
      out.printf(
          "%,12d  of these differ from what was published: the row or the query has changed%n",
          counts.changed());
    }
    if (counts.missing() > 0) {
      out.printf("%,12d  are missing%n", counts.missing());
      if (!incomplete) {
        throw new IllegalStateException(
            "Retention has deleted the payloads of the missing events, and no query.sql in the consumer's folder or the one above it returns them. To continue without them, add --incomplete."
                + (mayBeInPubSub(Instant.parse(counts.completeFrom()))
                    ? ""
                    : " To begin after the last of them, add --from=" + counts.completeFrom()));
      }
    }
  }

  /**
   * Throws if the consumer is running, or if past events would be applied out of order. Returns
   * whether a process of the consumer has ever run in this database.
   */
  private boolean requireNew(
      NamedParameterJdbcTemplate inbox,
      MapSqlParameterSource parameters,
      Counts counts,
      boolean calls) {
    Map<String, Object> consumer = inbox.queryForMap(History.statement("consumer"), parameters);
    boolean hasRun = copy.requireStoppedOrPaused(inbox, parameters);
    if (counts.ordered() > 0 && (Boolean) consumer.get("has_begun")) {
      throw new IllegalStateException(
          "This consumer has applied or stored events already, so older events with the same ordering keys would be applied out of order. If it has its history, start consume. Otherwise empty the tables that its handler writes, give it a new twinbox.consumer and a new subscription, and begin again."
              + (calls
                  ? " This run has not changed for which events calls are made. To change that, begin again, too. If this consumer has made calls, set --calls-from to the time when it stopped making them."
                  : ""));
    }
    return hasRun || (Boolean) consumer.get("has_maintain");
  }

  private long store(History history, Counts counts, HistoryInbox inbox) {
    Progress progress = new Progress(spec.commandLine().getErr()::println, "events copied");
    long stored = 0;
    for (long number = 0; number <= counts.lastBatch(); number++) {
      Batch batch = history.read(number);
      if (batch.size() > 0) {
        stored += inbox.add(batch, true);
        progress.add(batch.size(), counts.events());
      }
    }
    try (Stream<Batch> unpublished = history.readUnpublished()) {
      unpublished.forEach(batch -> inbox.add(batch, false));
    }
    return stored;
  }
}

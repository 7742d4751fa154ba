package io.twinbox.command;

import io.twinbox.command.History.Batch;
import io.twinbox.command.History.Counts;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.files.Folders;
import io.twinbox.produce.Progress;
import io.twinbox.produce.SourceRows;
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

/**
 * Copies a topic's past events to a new consumer's stored messages, as {@link RestoreCommand} does
 * with lost ones.
 */
@Command(
    name = "inbox-history",
    description =
        "Before a new consumer first starts: stores the events that its topic has published, in"
            + " their order. Follow the steps in docs/change-a-running-system.md.")
final class HistoryCommand implements Callable<Integer> {

  private final Environment environment;

  @Spec private CommandSpec spec;

  @Mixin private InboxCopy copy;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "Leave out earlier events. It must be at least 7 days ago")
  private Instant from;

  @Option(
      names = "--step",
      paramLabel = "DURATION",
      description = "With --from: how much one query reads, for example 30d (default: all of it)")
  private String step;

  @Option(
      names = "--calls-from",
      paramLabel = "TIME",
      description = "Make calls for events from this time on (default: make no calls)")
  private Instant callsFrom;

  @Option(names = "--incomplete", description = "Continue even if some events no longer exist")
  private boolean incomplete;

  HistoryCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, InterruptedException {
    if (step != null && (from == null || !BackfillCommand.STEP.matcher(step).matches())) {
      throw new ParameterException(
          spec.commandLine(), "--step needs --from, and a number with a unit, such as 30d");
    }
    if (from != null && mayBeInPubSub(from)) {
      throw new ParameterException(
          spec.commandLine(),
          "--from must be at least 7 days ago. The subscription may hold events of that time, which would arrive after later ones");
    }
    Path folder = copy.consumersFolder(environment);
    boolean calls = Folders.hasCall(folder);
    MapSqlParameterSource parameters =
        copy.parameters(environment)
            .addValue("from", Objects.toString(from, "-infinity"), Types.OTHER)
            .addValue("calls_from", calls ? Objects.toString(callsFrom, "infinity") : "-infinity");
    Databases databases = new Databases(environment);
    try (Connection outbox = databases.primary().getConnection();
        Connection inbox = databases.connectToInbox()) {
      copy.warnIfEmpty(outbox, parameters);
      History history = new History(outbox, parameters);
      Counts counts = history.list();
      NamedParameterJdbcTemplate toInbox = InboxCopy.inTransaction(inbox);
      if (!requireNew(toInbox, parameters, counts)) {
        copy.warnOfUnknownConsumer();
      }
      // Reading BigQuery may take long, so no transaction stays open.
      inbox.rollback();
      Path queryDir = Folders.withQuery(folder);
      if (counts.missing() > 0 && Folders.hasQuery(queryDir)) {
        history.forgetList();
        readBigQuery(history, queryDir, queryDir.equals(folder));
        counts = history.list();
        requireNew(toInbox, parameters, counts);
      }
      report(counts, calls);
      spec.commandLine()
          .getErr()
          .printf(
              "The subscription %s must exist already. Otherwise the events that are published until it does are lost.%n",
              environment.getProperty("subscription.name"));
      if (copy.commits()) {
        long stored = store(history, counts, toInbox, parameters);
        // consume must not have started meanwhile.
        copy.requireStopped(toInbox, parameters);
        spec.commandLine().getOut().printf("%,12d  stored. Now start consume.%n", stored);
      }
      copy.end(inbox);
    }
    return 0;
  }

  private static boolean mayBeInPubSub(Instant published) {
    return published.isAfter(Instant.now().minus(RestoreCommand.PUB_SUB_RETENTION));
  }

  private void readBigQuery(History history, Path queryDir, boolean isOwn)
      throws InterruptedException {
    Environment topic = isOwn ? environment : TopicSettings.read(queryDir, Map.of());
    String source = topic.getRequiredProperty("twinbox.source");
    new SourceRows(
            environment,
            queryDir.resolve("query.sql"),
            topic.getRequiredProperty("twinbox.produce.max-bytes-billed", Long.class),
            spec.commandLine().getErr()::println)
        .read(
            // A row is published some time after its watermark.
            from == null ? Instant.EPOCH : from.minus(Duration.ofDays(1)),
            step == null ? null : DurationStyle.SIMPLE.parse(step),
            page -> history.addRows(source, page));
  }

  private void report(Counts counts, boolean calls) {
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
    if (calls) {
      out.printf("%,12d  take effect without a call%n", counts.waived());
      out.printf("%,12d  get their call%n", counts.events() - counts.waived());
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

  /** Returns whether a process of the consumer has run in this database. */
  private boolean requireNew(
      NamedParameterJdbcTemplate inbox, MapSqlParameterSource parameters, Counts counts) {
    Map<String, Object> consumer =
        inbox.queryForMap(SqlResources.read("sql/history/consumer.sql"), parameters);
    boolean hasRun = copy.requireStopped(inbox, parameters);
    if (counts.ordered() > 0 && (Boolean) consumer.get("has_begun")) {
      throw new IllegalStateException(
          "This consumer has applied or stored events already, so older ones of their ordering keys would come too late. If it has its history, start consume. Otherwise empty its tables, give it a new twinbox.consumer and a new subscription, and begin again.");
    }
    return hasRun || (Boolean) consumer.get("has_maintain");
  }

  private long store(
      History history,
      Counts counts,
      NamedParameterJdbcTemplate inbox,
      MapSqlParameterSource parameters) {
    InboxCopy.nameOperator(inbox);
    Progress progress = new Progress(spec.commandLine().getErr()::println, "events copied");
    long stored = 0;
    for (long number = 0; number <= counts.lastBatch(); number++) {
      Batch batch = history.read(number);
      if (batch.size() > 0) {
        stored +=
            inbox.queryForObject(
                "SELECT inbox_store_history(:consumer, :events, :reason)",
                parameters.addValue("events", batch.events(), Types.OTHER),
                Long.class);
        progress.add(batch.size(), counts.events());
      }
    }
    return stored;
  }
}

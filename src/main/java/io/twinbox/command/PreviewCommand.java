package io.twinbox.command;

import io.twinbox.check.DeployedVariables;
import io.twinbox.check.InvalidSetting;
import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Heartbeat;
import io.twinbox.command.cli.LocalRunSettings;
import io.twinbox.command.cli.Shell;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.NameCheck;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.operate.SqlOperations;
import io.twinbox.produce.BigQueryConfiguration;
import io.twinbox.produce.EventLimit;
import io.twinbox.produce.Pages;
import io.twinbox.produce.RangeQuery;
import io.twinbox.produce.RunLimit;
import io.twinbox.produce.RunSize;
import io.twinbox.produce.Tally;
import io.twinbox.serve.CommandSettings;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "preview",
    description =
        "Shows what the next run of produce would do. Runs the topic's query, and counts the rows that are new, known, changed or rejected. Nothing is written to the outbox, but BigQuery bills the query.",
    footer =
        "Exits with 1 if the run would fail, for example because of twinbox.produce.max-events.")
final class PreviewCommand implements Callable<Integer> {

  private Environment environment;
  private final LocalRunSettings run;

  @Spec private CommandSpec spec;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "With --until: preview a backfill from this time on, for example 2026-01-01")
  private Instant from;

  @Option(names = "--until", paramLabel = "TIME", description = "End of the backfill, exclusive")
  private Instant until;

  @Option(
      names = "--step",
      paramLabel = "DURATION",
      description =
          "The time range that each query of the backfill reads, for example 1d (default: the whole range in one query)")
  private String step;

  @Mixin private PreviewReport report;

  PreviewCommand(Environment environment, LocalRunSettings run) {
    this.environment = environment;
    this.run = run;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, SQLException {
    DeployedVariables.missing(environment, "query.sql", "twinbox.produce.lookback").stream()
        .filter(missing -> !run.isInUse())
        .forEach(missing -> spec.commandLine().getErr().println("warning: " + missing));
    environment = CommandSettings.withOwnVariables(environment);
    validate();
    Environment settings = TopicSettings.with(environment, run.bigQuery());
    MapSqlParameterSource parameters =
        SqlOperations.settings(settings)
            .addValue("lookback", settings.getProperty("twinbox.produce.lookback"), Types.OTHER)
            .addValue(
                "max_bytes", settings.getProperty("twinbox.produce.max-bytes-billed", Long.class))
            .addValue(
                "max_bytes_per_day",
                settings.getProperty("twinbox.produce.max-bytes-billed-per-day", Long.class));
    try (OutputFile csv = report.openCsv();
        Connection outbox = new Databases(settings).primary().getConnection();
        Heartbeat progress = new Heartbeat(spec.commandLine().getErr());
        Tally tally = new Tally(outbox, settings, report.fields(), csv != null)) {
      NamedParameterJdbcTemplate jdbc = Databases.jdbc(outbox);
      jdbc.getJdbcOperations().execute("SET work_mem = '64MB'; SET jit = off");
      RangeQuery query =
          new RangeQuery(TopicSettings.folder(settings).resolve("query.sql"), settings);
      Map<String, Object> range;
      Instant end = from;
      do {
        parameters.addValue("since", end, Types.OTHER);
        end =
            step == null
                ? until
                : Collections.min(List.of(until, end.plus(DurationStyle.SIMPLE.parse(step))));
        range =
            jdbc.queryForMap(
                Tally.statement("start"), parameters.addValue("until", end, Types.OTHER));
        read(query, range, jdbc, progress).forEachRemaining(tally::add);
      } while (!Objects.equals(end, until));
      if (from != null) {
        jdbc.queryForList(Tally.statement("refuse-copies"), parameters);
      }
      List<Tally.Count> counts = tally.count();
      report.print(counts, jdbc, spec.commandLine());
      if (csv != null) {
        report.writeCsv(outbox, csv.writer);
        csv.save();
      }
      requireAcceptedNames(JdbcClient.create(jdbc));

      jdbc.queryForList(Tally.statement("refuse-early-start"), parameters);
      RunSize allowed =
          new RunSize(
              (Long) range.get("allowed_events"), (BigDecimal) range.get("allowed_amount"), 0);
      requireWithinLimit(tally, counts.get(0).rows(), allowed, jdbc.getJdbcTemplate());
    }
    return 0;
  }

  private void validate() {
    if ((from == null) != (until == null) || (step != null && from == null)) {
      throw new ParameterException(
          spec.commandLine(), "To preview a backfill, give both --from and --until");
    } else if (from != null) {
      BackfillCommand.requireRange(spec, from, until, step);
    }
    if (!Folders.hasQuery(TopicSettings.folder(environment))) {
      throw new IllegalArgumentException(
          "The folder %s has no query.sql. preview needs a topic that reads from BigQuery: name one with --topic=NAME."
              .formatted(Folders.absolute(TopicSettings.folder(environment))));
    }
    if (Stream.of("topic.name", "twinbox.source")
        .map(environment::getProperty)
        .anyMatch(String::isBlank)) {
      throw new IllegalArgumentException(
          "Set topic.name and twinbox.source to the values that produce uses. preview needs them to tell known events from new events.");
    }
    List<Finding> mistakes = InvalidSetting.check(environment);
    if (!mistakes.isEmpty()) {
      throw new StartupException(mistakes);
    }
  }

  private Pages read(
      RangeQuery query,
      Map<String, Object> range,
      NamedParameterJdbcTemplate jdbc,
      Heartbeat progress)
      throws InterruptedException {
    progress.accept(
        "Reading %s from %s %s."
            .formatted(
                environment.getProperty("topic.name"),
                ((Timestamp) range.get("since")).toInstant(),
                from != null
                    ? "until " + ((Timestamp) range.get("until")).toInstant()
                    : "on, as its %s run would"
                        .formatted((boolean) range.get("is_first") ? "first" : "next")));
    Consumer<Long> cost =
        bytes -> {
          report.costs.put(range.get("id"), bytes);
          jdbc.queryForList(
              "SELECT produce_record_preview(:id, :topic, :source, :max_bytes_billed, :bytes)",
              SqlOperations.settings(environment)
                  .addValues(range)
                  .addValue("bytes", bytes, Types.BIGINT));
        };
    return query.run(range, cost, progress, progress);
  }

  /**
   * Throws if {@code produce} would refuse to start, for example after a topic was renamed. Print
   * the preview first, because the user needs its row counts to judge whether the rename is safe.
   */
  private void requireAcceptedNames(JdbcClient jdbc) {
    List<Finding> refusals =
        NameCheck.preview(jdbc, environment, new BigQueryConfiguration().tableFinder());
    if (!refusals.isEmpty()) {
      spec.commandLine().getErr().println("produce would refuse to start.");
      throw new StartupException(refusals);
    }
  }

  private void requireWithinLimit(Tally tally, long events, RunSize allowed, JdbcTemplate jdbc) {
    RunLimit limit = RunLimit.of(environment);
    RunSize size = limit.amount() == null ? new RunSize(events, BigDecimal.ZERO, 0) : tally.size();
    if (from == null) {
      String excess = limit.excess(size, allowed);
      if (excess != null) {
        throw new IllegalStateException(
            "produce would emit none of these events, because %s.%n%s"
                .formatted(excess, limit.remedy(Shell.program(environment), size)));
      }
    } else if (events > 0) {
      RunSize total =
          size.plus(EventLimit.queued(jdbc, environment, from.toString(), until.toString()));
      String excess = limit.excess(total, RunSize.NONE);
      if (excess != null) {
        throw new IllegalStateException(
            "The backfill would stop, because %s.%n%s"
                .formatted(excess, limit.backfillRemedy(total)));
      }
    }
  }
}

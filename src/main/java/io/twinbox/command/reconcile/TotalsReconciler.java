package io.twinbox.command.reconcile;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.command.reconcile.Balance.Result;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.operate.SqlOperations;
import io.twinbox.produce.QueryJob;
import java.sql.Connection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Compares what a consumer has booked with BigQuery, and records each result. */
public final class TotalsReconciler {

  private static final String QUERY_LIMIT_SETTING = "twinbox.produce.max-bytes-billed";
  private static final String DAILY_LIMIT_SETTING = "twinbox.produce.max-bytes-billed-per-day";
  private static final int RECORDED_DIFFERENCES = 10;

  private final Environment settings;
  private final NamedParameterJdbcTemplate jdbc;
  private final Consumer<String> report;
  private final Settlement settled;
  private final Instant since;
  private final Instant until;
  private final boolean isBehind;
  private long bytesBilled;

  /**
   * @param outbox null if the outbox is in the consumer's database, or cannot be reached
   * @param inbox the consumer's database. Differences can be read until it is closed
   * @param until null for where events have settled
   */
  public TotalsReconciler(
      Environment settings,
      Connection outbox,
      Connection inbox,
      Instant since,
      Instant until,
      Consumer<String> report) {
    this.settings = settings;
    this.jdbc = jdbc(inbox);
    this.report = report;
    this.since = since;
    jdbc.getJdbcOperations().execute(SqlResources.read("sql/reconcile/create-amounts.sql"));
    settled =
        Settlement.read(outbox == null ? List.of(jdbc) : List.of(jdbc(outbox), jdbc), settings);
    boolean endsWhereSettled = until == null && settled.until().isAfter(since);
    isBehind = endsWhereSettled && !settled.isRecent();
    if (endsWhereSettled) {
      this.until = settled.until();
    } else {
      this.until = until == null ? Instant.now().truncatedTo(ChronoUnit.SECONDS) : until;
    }
  }

  static NamedParameterJdbcTemplate jdbc(Connection connection) {
    JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    jdbc.setFetchSize(10_000);
    return new NamedParameterJdbcTemplate(jdbc);
  }

  /** A mistake in the pair, or an error of BigQuery, is a result too. */
  public Balance compare(TotalsFiles pair, boolean scheduled) throws InterruptedException {
    Balance balance;
    bytesBilled = 0;
    try {
      balance = judge(pair, run(pair));
    } catch (StartupException | IllegalArgumentException | IllegalStateException e) {
      Comparison nothing = new Comparison(jdbc, pair.name(), Columns.of(List.of()));
      balance = balance(pair, Result.FAILED, e.getMessage(), nothing);
    }
    record(balance, scheduled);
    return balance;
  }

  private Comparison run(TotalsFiles pair) throws InterruptedException {
    List<Finding> mistakes = pair.check();
    if (!mistakes.isEmpty()) {
      throw new StartupException(mistakes);
    }
    PostgresTotals postgres = new PostgresTotals(pair.postgres(), jdbc, since, until);
    long perQuery = settings.getRequiredProperty(QUERY_LIMIT_SETTING, Long.class);
    long leftToday =
        settings.getRequiredProperty(DAILY_LIMIT_SETTING, Long.class)
            - jdbc.queryForObject(
                SqlResources.read("sql/reconcile/billed-today.sql"),
                SqlOperations.settings(settings),
                Long.class);
    // To BigQuery, 0 would mean no limit.
    long limit = Math.max(1, Math.min(perQuery, leftToday));
    BigQueryTotals bigQuery = new BigQueryTotals(pair.bigQuery(), settings, since, until, limit);
    Columns columns = Columns.of(pair, bigQuery.columns(), postgres.columns());
    QueryJob job = bigQuery.job();
    job.announceCost(
        report,
        leftToday < perQuery ? "What is left of " + DAILY_LIMIT_SETTING : QUERY_LIMIT_SETTING);
    Long billed = job.run(report);
    bytesBilled = billed == null ? limit : billed;
    Comparison comparison = new Comparison(jdbc, pair.name(), columns);
    comparison.run(bigQuery, postgres, report);
    return comparison;
  }

  private Balance judge(TotalsFiles pair, Comparison amounts) {
    boolean differs = amounts.differing() > 0;
    // Rows that produce has not read yet would be a difference, so equal sides have none.
    boolean isFinal = !until.isAfter(settled.until()) || (settled.moving() == 0 && !differs);
    if (isFinal && differs) {
      String stuck =
          "%,d %s dead or failing, which may explain the difference. Run the command failures to see why."
              .formatted(settled.stuck(), settled.stuck() == 1 ? "event is" : "events are");
      return balance(pair, Result.DIFFERENT, settled.stuck() > 0 ? stuck : null, amounts);
    }
    if (!isFinal || isBehind) {
      return balance(pair, Result.NOT_FINAL, whyNotFinal(), amounts);
    }
    return amounts.hasAmounts()
        ? balance(pair, Result.BALANCED, null, amounts)
        : balance(
            pair,
            Result.NOTHING_COMPARED,
            "Neither statement returns an amount for this span. Check their filters, or set an earlier --from.",
            amounts);
  }

  private String whyNotFinal() {
    String cause =
        settled.moving() > 0
            ? "Events on their way: %,d.".formatted(settled.moving())
            : "produce may not have read the newest rows yet.";
    if (settled.paused() != null) {
      cause = settled.paused() + " is paused.";
    } else if (settled.produceFails()) {
      cause = "The last run of produce has failed. Run the command produce-runs to see why.";
    }
    return settled.until().isAfter(since)
        ? "%s Only rows from before %s have settled.".formatted(cause, settled.until())
        : cause + " No part of this span has settled.";
  }

  private Balance balance(TotalsFiles pair, Result result, String reason, Comparison comparison) {
    String consumer = settings.getRequiredProperty("twinbox.consumer");
    return new Balance(consumer, pair.name(), since, until, result, reason, comparison);
  }

  private void record(Balance balance, boolean scheduled) {
    Map<String, Object> row = new HashMap<>(balance.summary());
    row.put("topic_name", settings.getRequiredProperty("topic.name"));
    row.put("consumer", balance.consumer());
    row.put("scheduled", scheduled);
    row.put("examples", balance.comparison().firstDifferences(RECORDED_DIFFERENCES));
    row.put("bytes_billed", bytesBilled);
    jdbc.queryForList(
        "SELECT reconcile_record(CAST(:row AS jsonb))",
        Map.of("row", new ObjectMapper().valueToTree(row).toString()));
  }
}

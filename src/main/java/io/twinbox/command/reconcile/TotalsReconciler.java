package io.twinbox.command.reconcile;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Comparators;
import io.twinbox.check.TotalsFiles;
import io.twinbox.command.reconcile.Balance.Result;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.errors.SqlState;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.operate.SqlOperations;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.query.Token;
import java.sql.Connection;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Compares the amounts in a consumer's ledger with the expected ones, and records each result. */
public final class TotalsReconciler {

  private static final String QUERY_LIMIT = "twinbox.produce.max-bytes-billed";
  private static final String DAILY_LIMIT = "twinbox.produce.max-bytes-billed-per-day";
  private static final int RECORDED_DIFFERENCES = 100;
  private static final String WAS_BALANCED = SqlResources.read("sql/reconcile/was-balanced.sql");
  private static final String ENDS_NO_ALARM = SqlResources.read("sql/reconcile/ends-no-alarm.sql");
  private static final String HELD_BACK =
      "The query with the source %s runs more rarely than this topic gets other events. The totals differ, either by its unread rows or by wrong amounts. To find out, look at those rows with preview, run the query if they may be billed, and reconcile again. To prevent this, run it every day, or move it to a topic of its own. That is a rename: follow docs/reconcile.md#a-frequent-and-a-rare-query, or its old rows are billed again.";
  private static final String LEFT_OUT =
      "Groups that differ, and were left out because their newest rows may still be in flight: %,d. Run reconcile again later.";
  private static final String STUCK =
      "The same group has been left out for three nights, because it differs and keeps getting new rows. Group the totals by a business date too (docs/reconcile.md#totals-by-business-date).";

  private final Environment settings;
  private final NamedParameterJdbcTemplate jdbc;
  private final Consumer<String> report;
  private final Settlement settled;
  private final boolean isDeployed;
  private final Instant since;
  private Instant until;
  private Period period;
  private long bytesBilled;

  /**
   * Creates temporary tables for the results, which last until {@code inbox} is closed.
   *
   * @param isDeployed whether the service itself makes this run, with its own files
   */
  public TotalsReconciler(
      Environment settings,
      Connection inbox,
      Settlement settled,
      boolean isDeployed,
      Consumer<String> report) {
    this.isDeployed = isDeployed;
    this.settings = settings;
    this.jdbc = jdbc(inbox);
    this.settled = settled;
    this.report = report;
    this.since = settled.time("from");
    jdbc.getJdbcOperations().execute(SqlResources.read("sql/reconcile/create-amounts.sql"));
  }

  static NamedParameterJdbcTemplate jdbc(Connection connection) {
    JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    jdbc.setFetchSize(10_000);
    return new NamedParameterJdbcTemplate(jdbc);
  }

  public long limit() {
    long leftToday =
        settings.getRequiredProperty(DAILY_LIMIT, Long.class)
            - bytesBilled
            - jdbc.queryForObject(
                SqlResources.read("sql/reconcile/billed-today.sql"),
                SqlOperations.settings(settings),
                Long.class);
    // Return at least 1, because BigQuery treats a limit of 0 bytes as no limit.
    return Math.min(settings.getRequiredProperty(QUERY_LIMIT, Long.class), Math.max(1, leftToday));
  }

  /**
   * Runs a BigQuery query that may bill at most {@link #limit} bytes. The billed bytes are added
   * up, and saved in the database with the result of the next comparison.
   */
  public void run(QueryJob job) throws InterruptedException {
    long limit = limit();
    boolean isAll = limit >= settings.getRequiredProperty(QUERY_LIMIT, Long.class);
    job.announceCost(report, isAll ? QUERY_LIMIT : "What is left of " + DAILY_LIMIT);
    try {
      bytesBilled += Objects.requireNonNullElse(job.run(report), limit);
    } catch (IllegalStateException e) {
      Long estimate = job.plan().getTotalBytesProcessed();
      bytesBilled += job.failedForFree() ? 0 : Objects.requireNonNullElse(estimate, limit);
      throw e;
    }
  }

  /**
   * Compares the source's totals with the ledger's, and records the result, even if a query fails.
   *
   * @param end the end of the time range, or null to compare as far as events have been processed
   * @param followError why the earlier check of the individual events failed, or null
   * @param lacksEvents whether that check has found events that are lost or were never emitted
   */
  public Balance compare(
      TotalsFiles pair, Instant end, String followError, boolean lacksEvents, boolean scheduled)
      throws InterruptedException {
    Instant settledAt = settled.time(pair.isInPostgres() ? "settled_in_postgres" : "settled");
    boolean endsWhereSettled = end == null && settledAt.isAfter(since);
    Instant now = settled.time("now").truncatedTo(ChronoUnit.SECONDS);
    until = endsWhereSettled ? settledAt : Objects.requireNonNullElse(end, now);
    period = null;
    Instant ahead = settled.time("ahead");
    boolean isOnTime = end == null && !settled.is("is_behind");
    boolean isHeldBack =
        isOnTime
            && settled.facts().getValue("rare_query") != null
            && ahead.isAfter(since)
            && ahead.isAfter(settledAt);
    Balance balance;
    try {
      balance =
          isHeldBack
              ? comparePastRareQuery(pair, settledAt, ahead)
              : endsWhereSettled
                  ? compareSettled(pair, settledAt)
                  : compare(pair, settledAt, false);
      if (followError != null && balance.result() != Result.DIFFERENT) {
        throw new IllegalStateException(
            "No amounts were found to differ, but the events could not be followed: "
                + followError);
      } else if (lacksEvents && balance.result() == Result.BALANCED) {
        String reason =
            "The amounts are equal, but events are lost or were never emitted. Repair them first.";
        balance = balance(pair, Result.NOT_FINAL, reason, balance.comparison());
      }
    } catch (RuntimeException e) {
      period = null;
      Comparison nothing = new Comparison(jdbc, pair, Columns.of(List.of()));
      balance = balance(pair, Result.FAILED, describe(e), nothing);
    }
    Comparison.Counts counts = balance.comparison().counts();
    record(
        balance,
        scheduled,
        isDeployed ? null : Folders.totalsHash(pair.folder(), pair.name()),
        switch (balance.result()) {
          // A left-out group can differ by more tomorrow, so no acceptance covers a later run.
          case DIFFERENT ->
              Map.of(
                  "findings",
                  Stream.concat(
                          Stream.of(since + " " + counts.hash()),
                          Stream.ofNullable(counts.stuckSince())
                              .map(_ -> "left out " + settled.time("now")))
                      .toList());
          case NOTHING_COMPARED ->
              nothingCompared(
                  settled.is("has_applied") && !ask(WAS_BALANCED, balance, Boolean.class));
          // It is no reason for an alarm if no row has been due yet, or if some groups have to wait
          // for a later run.
          case NOT_FINAL ->
              Map.of(
                  "is_excused",
                  isOnTime
                      && !isHeldBack
                      && counts.stuckSince() == null
                      && (!endsWhereSettled || counts.leftOut() + counts.later() > 0));
          default -> Map.of();
        });
    return balance;
  }

  /** Returns the columns that say whether a run that compared nothing needs an operator. */
  public static Map<String, Object> nothingCompared(boolean hadEvents) {
    return hadEvents ? Map.of("findings", List.of("nothing compared")) : Map.of("is_excused", true);
  }

  /**
   * The settled range can shrink, as with a longer lookback. A difference beyond its end could then
   * not be resolved, so try its range first. Equal totals are final if nothing is in flight.
   */
  private Balance compareSettled(TotalsFiles pair, Instant settledAt) throws InterruptedException {
    Instant open = settled.time("different_until");
    if (open != null && open.isAfter(settledAt) && settled.is("is_idle")) {
      until = open;
      Balance longer = compare(pair, settledAt, settled.is("is_behind"));
      if (longer.result() == Result.BALANCED) {
        return longer;
      }
      until = settledAt;
    }
    return compare(pair, settledAt, settled.is("is_behind"));
  }

  /**
   * Equal totals up to a rare query's last run say nothing about what other queries have billed
   * since. So they count only if they are also equal up to {@code ahead}.
   */
  private Balance comparePastRareQuery(TotalsFiles pair, Instant settledAt, Instant ahead)
      throws InterruptedException {
    if (settledAt.isAfter(since)) {
      Balance early = compare(pair, settledAt, false);
      if (early.comparison().counts().differing() > 0) {
        return early;
      }
    }
    until = ahead;
    Balance whole = compare(pair, ahead, false);
    String reason = HELD_BACK.formatted(settled.facts().getValue("rare_query"));
    return whole.comparison().counts().differing() + whole.comparison().counts().leftOut() == 0
        ? whole
        : balance(pair, Result.NOT_FINAL, reason, whole.comparison());
  }

  /** Records what following the events has shown, as a result with an empty name. */
  public void recordEvents(
      Result result, String reason, Instant end, boolean scheduled, Map<String, Object> columns) {
    String name = TopicSettings.reconciledAs(settings);
    Comparison nothing =
        new Comparison(
            jdbc, new TotalsFiles(TopicSettings.folder(settings), "", true), Columns.of(List.of()));
    if (!name.isEmpty()) {
      record(
          new Balance(
              name, "", since, end, new Period(since, end, Map.of(), 0), result, reason, nothing),
          scheduled,
          null,
          columns);
    }
  }

  /** Describes a failure. Rethrows a database outage, which must not be recorded as a result. */
  public static String describe(RuntimeException e) {
    if (SqlState.isTransient(e)) {
      throw e;
    }
    return e instanceof DataAccessException ? SqlOperations.message(e) : e.getMessage();
  }

  private Balance compare(TotalsFiles pair, Instant settledAt, boolean isBehind)
      throws InterruptedException {
    List<Finding> mistakes = pair.check();
    if (!mistakes.isEmpty()) {
      throw new StartupException(mistakes);
    }
    PostgresTotals booked = new PostgresTotals(pair.postgres(), jdbc, since, until);
    boolean isSettled = !until.isAfter(settledAt);
    Comparison amounts;
    Predicate<String> isUsed = booked::uses;
    if (pair.isInPostgres()) {
      PostgresTotals expected = new PostgresTotals(pair.expected(), jdbc, since, until);
      Columns columns = Columns.of(pair, expected.columns(), booked.columns());
      amounts = new Comparison(jdbc, pair, columns);
      load(columns, Map.of("bigquery", expected, "postgres", booked));
      isUsed = isUsed.or(expected::uses);
      isSettled &= expected.hasSpan() || settled.is("is_quiet");
    } else {
      BigQueryTotals expected =
          new BigQueryTotals(pair.expected(), settings, since, until, limit());
      Columns columns = Columns.of(pair, expected.columns(), booked.columns());
      amounts = new Comparison(jdbc, pair, columns);
      // Read the ledger before BigQuery. In the opposite order, a row that arrives between the two
      // reads could be counted in the ledger but not in BigQuery, and look like a difference.
      load(columns, Map.of("postgres", booked));
      run(expected.job());
      amounts.copy(expected, report);
      isUsed = isUsed.or(expected::uses);
    }
    // If somebody asks for a closed period, each group that the totals select for it belongs to it.
    boolean isClosed = settled.is("has_chosen_until");
    amounts.run(settled, until, !(isClosed && isUsed.test(Token.UNTIL)));
    if (isClosed && !isUsed.test(Token.UNTIL)) {
      report.accept(
          "The totals named %s do not filter by @until, so they cover later rows too."
              .formatted(pair.name()));
    }
    Instant start =
        amounts.counts().earlier() > 0
            ? Comparators.min(since, settled.time("consumer_origin"))
            : null;
    period =
        new Period(
            isUsed.test(Token.SINCE) ? since : start,
            isUsed.test(Token.UNTIL) ? until : settled.time("now").truncatedTo(ChronoUnit.SECONDS),
            amounts.dates(),
            amounts.counts().later());
    boolean hasRows =
        amounts.hasAmounts() || (amounts.hasAllValues() && readOnly(booked::sumsRows));
    return judge(pair, amounts, hasRows, isSettled, isBehind);
  }

  /** Runs the totals queries in one read-only transaction, so that they see the same data. */
  private void load(Columns columns, Map<String, PostgresTotals> sides) {
    jdbc.getJdbcOperations().execute("TRUNCATE pg_temp.twinbox_amount");
    readOnly(() -> {
      sides.forEach((side, statement) -> statement.load(columns, side));
      return true;
    });
  }

  private boolean readOnly(BooleanSupplier work) {
    jdbc.getJdbcOperations().execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    try {
      return work.getAsBoolean();
    } finally {
      jdbc.getJdbcOperations().execute("COMMIT");
    }
  }

  private Balance judge(
      TotalsFiles pair, Comparison amounts, boolean hasRows, boolean isSettled, boolean isBehind) {
    Comparison.Counts counts = amounts.counts();
    // Trust matching totals even for a recent time range, provided that no events are in flight. If
    // `produce` had not read all source rows yet, the totals would differ.
    boolean isFinal =
        isSettled || (settled.is("is_idle") && counts.differing() + counts.leftOut() == 0);
    String stuck = counts.stuckSince() == null ? null : STUCK;
    if (counts.hasNan()) {
      String reason = "An amount is NaN or infinite, and was left out of its group. Correct it.";
      return balance(pair, Result.DIFFERENT, reason, amounts);
    } else if (isFinal && counts.differing() > 0) {
      long events = settled.count("stuck");
      String failing =
          "%,d %s failing, held back or dead, which may explain the difference. Run the command failures to see why."
              .formatted(events, events == 1 ? "event is" : "events are");
      return balance(
          pair, Result.DIFFERENT, events > 0 && stuck == null ? failing : stuck, amounts);
    } else if (!isFinal || isBehind || (counts.later() > 0 && !hasRows)) {
      return balance(pair, Result.NOT_FINAL, (String) settled.facts().getValue("cause"), amounts);
    } else if (counts.leftOut() > 0) {
      return balance(
          pair,
          Result.NOT_FINAL,
          stuck == null ? LEFT_OUT.formatted(counts.leftOut()) : stuck,
          amounts);
    }
    return hasRows
        ? balance(pair, Result.BALANCED, null, amounts)
        : balance(
            pair,
            Result.NOTHING_COMPARED,
            "Neither statement returns an amount for this time range. Check their filters, or set an earlier --from.",
            amounts);
  }

  private Balance balance(TotalsFiles pair, Result result, String reason, Comparison comparison) {
    String consumer = settings.getRequiredProperty("twinbox.consumer");
    Period covered = period == null ? new Period(since, until, Map.of(), 0) : period;
    return new Balance(consumer, pair.name(), since, until, covered, result, reason, comparison);
  }

  private <T> T ask(String sql, Balance balance, Class<T> type) {
    MapSqlParameterSource row = new MapSqlParameterSource(balance.summary());
    return jdbc.queryForObject(sql, row.addValue("consumer", balance.consumer()), type);
  }

  private void record(
      Balance balance, boolean scheduled, String hash, Map<String, Object> columns) {
    Map<String, Object> row = new HashMap<>(balance.summary());
    row.put("is_excused", false);
    row.putAll(columns);
    row.put("topic_name", settings.getRequiredProperty("topic.name"));
    row.put("consumer", balance.consumer());
    row.put("scheduled", scheduled);
    row.put("hash", hash);
    row.put("is_deployed", isDeployed);
    Comparison amounts = balance.comparison();
    row.put("examples", amounts.firstDifferences(RECORDED_DIFFERENCES));
    row.put("left_out", amounts.firstLeftOut(RECORDED_DIFFERENCES));
    Timestamp stuckSince = amounts.counts().stuckSince();
    row.put("stuck_since", stuckSince == null ? null : stuckSince.toInstant().toString());
    row.put("origin", settled.time("origin").toString());
    row.put("bytes_billed", bytesBilled);
    jdbc.queryForList(
        SqlResources.read("sql/reconcile/record.sql"),
        Map.of(
            "row",
            new ObjectMapper().valueToTree(row).toString(),
            "has_groups",
            !amounts.totals().isEmpty()));
    Optional.ofNullable(ask(ENDS_NO_ALARM, balance, String.class)).ifPresent(report);
    bytesBilled = 0;
  }

  public long unrecordedBytes() {
    return bytesBilled;
  }
}

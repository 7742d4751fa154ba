package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.database.SqlResources;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** The events that a topic has published, listed in temporary tables of the outbox's database. */
final class History {

  /**
   * Counts of a topic's past events.
   *
   * @param inBigQuery events whose payload is gone from the outbox, but can be read from BigQuery
   * @param changed events from BigQuery whose payload differs from the published one
   * @param completeFrom the time from which no event's payload is missing
   */
  record Counts(
      long inOutbox,
      long inBigQuery,
      long changed,
      long missing,
      String completeFrom,
      long ordered,
      long lastBatch) {

    long events() {
      return inOutbox + inBigQuery;
    }
  }

  /**
   * The reasons why importing past events could repeat an external call, such as a charge. Events
   * before --calls-from must cause no call, because a previous system has already handled them.
   *
   * @param undated the number of events that could be from before or after --calls-from
   * @param example the id of one of those events
   * @param datedFrom a time just after the last of those events was emitted
   * @param withoutKey the number of unpublished events that lack the key needed to skip their call
   * @param unreadSource a source not read here that may still emit rows from before --calls-from
   */
  record Doubts(
      long undated,
      String example,
      String datedFrom,
      long withoutKey,
      String unreadSource,
      boolean hasEvents) {}

  record Batch(long size, String events, String keys) {}

  private final Connection outbox;
  private final NamedParameterJdbcTemplate jdbc;
  private final MapSqlParameterSource parameters;

  History(Connection outbox, MapSqlParameterSource parameters) {
    this.outbox = outbox;
    this.jdbc = Databases.jdbc(outbox);
    jdbc.getJdbcTemplate().setFetchSize(1);
    this.parameters =
        parameters
            .addValue("query_source", null)
            .addValue("unread_from", "infinity")
            .addValue("read_at", "infinity");
    execute("SET work_mem = '64MB'; SET jit = off");
    execute(statement("create-tables"));
  }

  /**
   * Lists the topic's past events in a temporary table, and returns their counts. Leaves a
   * REPEATABLE READ transaction open, so that the payloads stay readable even if they expire and
   * are deleted meanwhile.
   */
  Counts list() throws SQLException {
    outbox.setAutoCommit(false);
    outbox.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    execute("ANALYZE source_row");
    jdbc.update(statement("list-events"), parameters);
    execute("ANALYZE history");
    return jdbc.queryForObject(
        statement("count"), parameters, new DataClassRowMapper<>(Counts.class));
  }

  void listUnpublished() {
    jdbc.update(statement("list-unpublished"), parameters);
  }

  Doubts date() {
    jdbc.update(statement("date-events"), parameters);
    return jdbc.queryForObject(
        statement("doubts"), parameters, new DataClassRowMapper<>(Doubts.class));
  }

  /**
   * Prepares to look up the dates of a source's past events in BigQuery. Returns the earliest row
   * timestamp that {@code produce} may still read for that source.
   */
  Instant beginDating(String source, String produceFrom) {
    parameters.addValue("query_source", source).addValue("produce_from", produceFrom);
    Map<String, Object> start = jdbc.queryForMap(statement("produce-start"), parameters);
    parameters.addValues(start);
    return ((Timestamp) start.get("unread_from")).toInstant();
  }

  /**
   * Discards the temporary list of past events by rolling back its transaction. Reading BigQuery
   * can take long, and an open transaction would block PostgreSQL's vacuum all that time.
   */
  void dropList() throws SQLException {
    outbox.rollback();
    outbox.setAutoCommit(true);
  }

  void addRows(String source, Map<String, Object> columns) {
    jdbc.update(
        statement("add-rows"),
        new MapSqlParameterSource(columns)
            .addValue("topic", parameters.getValue("topic"))
            .addValue("source", source));
  }

  Batch read(long batch) {
    return jdbc.queryForObject(
        statement("read-batch"),
        parameters.addValue("batch", batch),
        new DataClassRowMapper<>(Batch.class));
  }

  Stream<Batch> readUnpublished() {
    return jdbc.queryForStream(
        statement("read-unpublished"), parameters, new DataClassRowMapper<>(Batch.class));
  }

  private void execute(String sql) {
    jdbc.getJdbcOperations().execute(sql);
  }

  static String statement(String name) {
    return SqlResources.read("sql/commands/history/" + name + ".sql");
  }
}

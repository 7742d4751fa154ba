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
   * @param inBigQuery events whose payload is left only in BigQuery
   * @param changed events from BigQuery whose payload differs from the published one
   * @param completeFrom a time after the last event whose payload is lost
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
   * The reasons why a new consumer might repeat a call that the system it replaces has made.
   *
   * @param undated the number of BigQuery events that may be from before or after --calls-from
   * @param example the id of one undated event
   * @param datedFrom a time after the last undated event was emitted
   * @param withoutKey unpublished events whose call cannot be waived, for lack of a message key
   * @param unreadSource a source that was not queried and may have unread rows before --calls-from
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

  /** Lists the events in a snapshot, so that payloads stay readable if retention deletes them. */
  Counts list() throws SQLException {
    outbox.setAutoCommit(false);
    outbox.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    execute("ANALYZE source_row");
    jdbc.update(statement("list-events"), parameters);
    execute("ANALYZE history");
    return jdbc.queryForObject(
        statement("count"), parameters, new DataClassRowMapper<>(Counts.class));
  }

  /** Adds the unpublished events to the list. The consumer will receive them from Pub/Sub. */
  void listUnpublished() {
    jdbc.update(statement("list-unpublished"), parameters);
  }

  /** Decides which of the listed events are from before --calls-from. */
  Doubts date() {
    jdbc.update(statement("date-events"), parameters);
    return jdbc.queryForObject(
        statement("doubts"), parameters, new DataClassRowMapper<>(Doubts.class));
  }

  /**
   * Selects the source whose BigQuery rows will supply the events' times, and returns the earliest
   * watermark that produce may still read.
   */
  Instant beginDating(String source, String produceFrom) {
    parameters.addValue("query_source", source).addValue("produce_from", produceFrom);
    Map<String, Object> start = jdbc.queryForMap(statement("produce-start"), parameters);
    parameters.addValues(start);
    return ((Timestamp) start.get("unread_from")).toInstant();
  }

  /** Rolls back the event list, whose transaction would block vacuum while BigQuery is read. */
  void dropList() throws SQLException {
    outbox.rollback();
    outbox.setAutoCommit(true);
  }

  /** Stores a page of the BigQuery query's rows, which is given as one array per column. */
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

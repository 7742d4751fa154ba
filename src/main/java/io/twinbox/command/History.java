package io.twinbox.command;

import io.twinbox.database.SqlResources;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** The events that a topic has published, listed in temporary tables of the outbox's database. */
final class History {

  /**
   * @param inBigQuery events whose payload is left only in BigQuery
   * @param changed events from BigQuery whose payload differs from the published one
   * @param completeFrom a time after the last missing event
   */
  record Counts(
      long inOutbox,
      long inBigQuery,
      long changed,
      long missing,
      String completeFrom,
      long waived,
      long ordered,
      long lastBatch) {

    long events() {
      return inOutbox + inBigQuery;
    }
  }

  record Batch(long size, String events) {}

  private final Connection outbox;
  private final NamedParameterJdbcTemplate jdbc;
  private final MapSqlParameterSource parameters;

  History(Connection outbox, MapSqlParameterSource parameters) {
    this.outbox = outbox;
    this.jdbc = Databases.jdbc(outbox);
    this.parameters = parameters;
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

  /** Drops the list. Its open transaction would block vacuum while BigQuery is read. */
  void forgetList() throws SQLException {
    outbox.rollback();
    outbox.setAutoCommit(true);
  }

  /** Adds rows of the topic's query, as arrays by column. */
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

  private void execute(String sql) {
    jdbc.getJdbcOperations().execute(sql);
  }

  private static String statement(String name) {
    return SqlResources.read("sql/history/" + name + ".sql");
  }
}

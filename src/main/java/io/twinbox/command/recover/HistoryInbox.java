package io.twinbox.command.recover;

import io.twinbox.command.recover.History.Batch;
import java.io.PrintWriter;
import java.sql.Types;
import java.util.Map;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/**
 * Stores a topic's past events in the consumer's database, within the caller's transaction. Also
 * reports how many of them will cause a call to the external service.
 */
final class HistoryInbox {

  /**
   * How many past events will cause a call to the external service, and how many will not. The
   * fields are the columns of count-calls.sql.
   */
  record Calls(
      long waived,
      long called,
      long live,
      long withoutKey,
      long applied,
      long unpublishedWaived,
      long unpublishedCalled) {}

  private final NamedParameterJdbcTemplate jdbc;
  private final MapSqlParameterSource parameters;

  HistoryInbox(NamedParameterJdbcTemplate jdbc, MapSqlParameterSource parameters) {
    this.jdbc = jdbc;
    this.parameters = parameters;
    InboxCopy.recordOperator(jdbc);
    jdbc.getJdbcOperations().execute(History.statement("create-keys"));
  }

  /**
   * Stores a batch of past events for the consumer, and returns how many were stored. Pub/Sub will
   * deliver the unpublished events, so for them only the decision to skip their call is stored.
   */
  long add(Batch batch, boolean isPublished) {
    jdbc.update(
        History.statement("add-keys"), Map.of("keys", batch.keys(), "is_published", isPublished));
    return jdbc.queryForObject(
        "SELECT inbox_store_history(:consumer, :events, :reason)",
        parameters.addValue("events", batch.events(), Types.OTHER),
        Long.class);
  }

  void reportCalls(PrintWriter out) {
    Calls calls =
        jdbc.queryForObject(
            History.statement("count-calls"), parameters, new DataClassRowMapper<>(Calls.class));
    out.printf("%,12d  will be applied without a call%n", calls.waived());
    out.printf("%,12d  will be applied with a call%n", calls.called());
    printIfAny(
        out,
        calls.live(),
        "of these came from Pub/Sub or have had an attempt, so their call cannot be waived");
    printIfAny(out, calls.applied(), "have been applied already, or were discarded");
    printIfAny(
        out,
        calls.withoutKey(),
        "are dead letters without a message key. If you assign one and replay them, their calls are made");
    printIfAny(
        out,
        calls.unpublishedWaived(),
        "are not published yet, and will be applied without a call");
    printIfAny(
        out, calls.unpublishedCalled(), "are not published yet, and will be applied with a call");
  }

  private static void printIfAny(PrintWriter out, long count, String text) {
    if (count > 0) {
      out.printf("%,12d  %s%n", count, text);
    }
  }
}

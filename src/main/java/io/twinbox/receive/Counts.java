package io.twinbox.receive;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.AtomicLongMap;
import io.twinbox.errors.Causes;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.errors.StartupException;
import java.util.List;
import java.util.Map;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Counts a topic's requests in memory, so that a stranger's request costs the database nothing. */
final class Counts {

  static final String ACCEPTED = "accepted";

  private static final ObjectMapper JSON = new ObjectMapper();

  private final AtomicLongMap<String> unreported = AtomicLongMap.create();
  private final JdbcClient jdbc;
  private final String topic;
  private final String source;

  Counts(JdbcClient jdbc, String topic, String source) {
    this.jdbc = jdbc;
    this.topic = topic;
    this.source = source;
  }

  /** Asks the database, because the other topics may be received by other processes. */
  void start(List<String> secrets) {
    String other =
        jdbc.sql("SELECT twinbox_receive_start(?, ?, ?)")
            .params(topic, source, secrets.toArray(String[]::new))
            .query(String.class)
            .list()
            .getFirst();
    if (other != null) {
      throw new StartupException(
          "The topics %s and %s have the same secret for webhooks, so a request to one could be repeated to the other, and be booked twice"
              .formatted(other, topic),
          "Give each topic its own endpoint and secret at the sender.");
    }
  }

  void add(String outcome) {
    unreported.incrementAndGet(outcome);
  }

  /** Adds the new counts to those in the database. After a failure, the next report has them. */
  synchronized void report(List<String> secrets, LogAndRetry log) {
    unreported.removeAllZeros();
    Map<String, Long> counts = Map.copyOf(unreported.asMap());
    try {
      jdbc.sql("SELECT twinbox_receive_report(?, ?, ?, CAST(? AS jsonb))")
          .params(
              topic, source, secrets.toArray(String[]::new), JSON.valueToTree(counts).toString())
          .query()
          .singleRow();
      counts.forEach((outcome, count) -> unreported.addAndGet(outcome, -count));
    } catch (DataAccessException e) {
      log.warn("Reporting the counts of webhooks failed: " + Causes.describe(e), "webhooks");
    }
  }
}

package io.twinbox.operate;

import io.twinbox.config.TopicSettings;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Records in the database which of a consumer's totals queries the nightly {@code reconcile} job is
 * expected to run. An alert can then fire if the job never starts, which the job could not report
 * itself.
 */
class ExpectedPairs {

  private static final Logger log = LoggerFactory.getLogger(ExpectedPairs.class);

  private final JdbcTemplate jdbc;
  private final TwinboxProperties properties;
  private final String consumer;
  private final String query;
  private List<String> recorded;

  ExpectedPairs(DataSource dataSource, TwinboxProperties properties, Environment environment) {
    this.jdbc = new JdbcTemplate(dataSource);
    this.properties = properties;
    this.consumer = TopicSettings.reconciledAs(environment);
    this.query = TopicSettings.reconciledAs(TopicSettings.withoutConsumer(environment));
  }

  /**
   * Stores the names and hashes of the consumer's totals. A process repeats that only if its files
   * change, so that during a rollout an old pod does not overwrite what a new pod has stored.
   */
  @Scheduled(fixedDelayString = "${twinbox.operate.sample-interval}")
  void recordOnce() {
    Path dir = properties.topicDir();
    List<String> pairs =
        Folders.totals(dir).stream().map(it -> it + "/" + Folders.totalsHash(dir, it)).toList();
    if (pairs.equals(recorded) || consumer.isEmpty()) {
      return;
    }
    try {
      jdbc.queryForList(
          "SELECT reconcile_expect(?, ?, ?)",
          consumer,
          pairs.toArray(String[]::new),
          properties.reconcile().scheduled());
      if (!query.isEmpty() && !query.equals(consumer)) {
        // The query may have had a folder of its own, whose nightly run is now this folder's.
        jdbc.queryForList("SELECT reconcile_expect(?, '{}', false)", query);
      }
      recorded = pairs;
    } catch (DataAccessException e) {
      log.warn("The pairs of totals cannot be recorded: {}. Retrying.", SqlOperations.message(e));
    }
  }
}

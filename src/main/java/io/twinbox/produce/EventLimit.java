package io.twinbox.produce;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Pause;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Causes;
import java.sql.Connection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.camel.Handler;
import org.apache.camel.Variable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Fails a run before it queues anything if it has more new events than twinbox.produce.max-events.
 */
@Component("eventLimit")
@ConditionalOnRouteSet("produce")
public class EventLimit {

  public static final String SETTING = "twinbox.produce.max-events";

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.produce");
  private static final String TAKE_ALLOWANCE = SqlResources.read("sql/produce/take-allowance.sql");

  private final JdbcTemplate jdbc;
  private final Environment settings;
  private final Pause pause;

  EventLimit(JdbcTemplate jdbc, Environment settings, Pause producePause) {
    this.jdbc = jdbc;
    this.settings = settings;
    this.pause = producePause;
  }

  @Handler
  public void check(@Variable("run") Map<String, Object> run, @Variable("pages") Pages pages) {
    boolean isBackfill = run.get("watermark") == null;
    if (isBackfill) {
      return;
    }
    String topic = settings.getRequiredProperty("topic.name");
    String source = settings.getRequiredProperty("twinbox.source");
    long allowed = jdbc.queryForObject(TAKE_ALLOWANCE, Long.class, topic, source);
    Long limit = settings.getProperty(SETTING, Long.class);
    if (limit != null
        && !jdbc.queryForObject(
            "SELECT has_database_privilege(current_database(), 'TEMPORARY')", Boolean.class)) {
      log.warn(
          "A run that reads more rows than {} will fail. {}", SETTING, Causes.NO_TEMPORARY_TABLES);
    }
    if (limit == null || pages.totalRows() <= Math.max(limit, allowed)) {
      return;
    }
    long events = jdbc.execute((Connection session) -> countNewEvents(session, pages));
    if (events > Math.max(limit, allowed)) {
      String quoted =
          source.matches("[\\w./:-]+") ? source : "'" + source.replace("'", "'\\''") + "'";
      String program = "twinbox --topic=%s --source=%s".formatted(topic, quoted);
      throw new IllegalStateException(
          "Nothing was queued, because %s. Look at them with `%s preview`. %s"
              .formatted(excess(events, limit, allowed), program, remedy(program, events, limit)));
    }
  }

  private long countNewEvents(Connection session, Pages pages) {
    try (Tally tally = new Tally(session, settings, List.of(), false)) {
      for (Pages copy = pages.copy(new Progress(log::info, "rows counted")); copy.hasNext(); ) {
        pause.failIfPaused();
        tally.add(copy.next());
      }
      return tally.count().get(0).rows();
    }
  }

  public static String excess(long events, long limit, long allowed) {
    return String.format(
        Locale.ROOT,
        "the run has %,d new events, and %s allows %,d",
        events,
        allowed > limit ? "produce-allow" : SETTING,
        Math.max(limit, allowed));
  }

  /** With the exact number, a table that keeps growing would never get through. */
  public static String remedy(String program, long events, long limit) {
    return "If they are right, allow one run to queue them%s: `%s produce-allow --events=%d --reason=previewed`"
        .formatted(
            limit == 0 ? "" : ", with room for rows that arrive meanwhile",
            program,
            events + limit);
  }
}

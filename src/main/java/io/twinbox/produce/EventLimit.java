package io.twinbox.produce;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Pause;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Causes;
import java.sql.Connection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.camel.Handler;
import org.apache.camel.Variable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Fails a run of `produce` before it emits anything if it has more new events than
 * twinbox.produce.max-events allows.
 */
@Component("eventLimit")
@ConditionalOnRouteSet("produce")
public class EventLimit {

  public static final String SETTING = "twinbox.produce.max-events";

  /**
   * Comes before every advice to raise the limit. After a reload, rows that were billed long ago
   * can be new events, and a preview cannot tell them from correct ones.
   */
  public static final String RELOAD_WARNING =
      "If a source table was reloaded, these events may bill old rows again (docs/query.md#reloaded-tables).";

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.produce");
  private static final String TAKE_ALLOWANCE = SqlResources.read("sql/produce/take-allowance.sql");
  private static final String QUEUED = SqlResources.read("sql/produce/backfill-queued.sql");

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
    String topic = settings.getRequiredProperty("topic.name");
    String source = settings.getRequiredProperty("twinbox.source");
    String quoted =
        source.matches("[\\w./:-]+") ? source : "'" + source.replace("'", "'\\''") + "'";
    String program = "twinbox --topic=%s --source=%s".formatted(topic, quoted);
    if (run.get("watermark") == null) {
      checkBackfill(pages, program);
      return;
    }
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
      throw new IllegalStateException(
          "Nothing was emitted, because %s. Inspect the events with `%s preview`. %s"
              .formatted(excess(events, limit, allowed), program, remedy(program, events, limit)));
    }
  }

  /**
   * Fails a backfill that would exceed {@code --max-events}. The command {@code produce-allow} does
   * not apply here: it raises the limit for only one run, which might not be the backfill.
   */
  private void checkBackfill(Pages pages, String program) {
    String from = settings.getProperty("twinbox.produce.from");
    String until = settings.getProperty("twinbox.produce.until");
    String step = settings.getProperty("twinbox.produce.step", "").replaceAll(".+", " --step=$0");
    long queued = queued(jdbc, settings, from, until);
    long room = Math.max(0, ofBackfill(settings) - queued);
    if (pages.totalRows() > room
        && jdbc.execute((Connection session) -> countNewEvents(session, pages)) > room) {
      throw new IllegalStateException(
          "The backfill has more new events than the %s that %s allows, and has stopped after %s. Look at the others with `%s preview --from=%s --until=%s%s`. %s If the events are correct, repeat the backfill with the --max-events that preview prints"
              .formatted(
                  ofBackfill(settings),
                  SETTING,
                  queued,
                  program,
                  from,
                  until,
                  step,
                  RELOAD_WARNING));
    }
  }

  public static long ofBackfill(Environment settings) {
    return Objects.requireNonNullElse(settings.getProperty(SETTING, Long.class), Long.MAX_VALUE);
  }

  /** Returns how many events the earlier steps and attempts of a backfill have emitted. */
  public static long queued(JdbcTemplate jdbc, Environment settings, String from, String until) {
    String topic = settings.getProperty("topic.name");
    String source = settings.getProperty("twinbox.source");
    return jdbc.queryForObject(QUEUED, Long.class, topic, source, from, until);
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

  /**
   * Returns advice on how to let one run exceed the event limit. The suggested number includes a
   * margin, because the source table may grow before the next run.
   */
  public static String remedy(String program, long events, long limit) {
    return "%s If the events are correct, allow one run to emit them%s: `%s produce-allow --events=%d --reason=previewed`"
        .formatted(
            RELOAD_WARNING,
            limit == 0 ? "" : ", with room for rows that arrive meanwhile",
            program,
            events + limit);
  }
}

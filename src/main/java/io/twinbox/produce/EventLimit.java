package io.twinbox.produce;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Pause;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Causes;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.apache.camel.Handler;
import org.apache.camel.Variable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Fails a run of `produce` before it emits anything if it exceeds its {@link RunLimit}. */
@Component("eventLimit")
@ConditionalOnRouteSet("produce")
public class EventLimit {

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
    RunLimit limit = RunLimit.of(settings);
    if (run.get("watermark") == null) {
      checkBackfill(run.get("run_id"), pages, limit, program);
      return;
    }
    RunSize allowed = jdbc.queryForObject(TAKE_ALLOWANCE, RunSize.ROW, topic, source);
    if (limit.events() != null
        && !jdbc.queryForObject(
            "SELECT has_database_privilege(current_database(), 'TEMPORARY')", Boolean.class)) {
      log.warn(
          "A run that reads more rows than {} will fail. {}",
          RunLimit.EVENTS,
          Causes.NO_TEMPORARY_TABLES);
    }
    RunSize size = limit.mayRefuse(pages.totalRows(), allowed) ? measure(pages) : RunSize.NONE;
    String excess = limit.excess(size, allowed);
    if (excess != null) {
      throw new IllegalStateException(
          "Nothing was emitted, because %s. Inspect the events with `%s preview`. %s"
              .formatted(excess, program, limit.remedy(program, size)));
    }
  }

  /**
   * Fails a backfill whose steps together would exceed the limit. The command {@code produce-allow}
   * does not apply here: it raises the limit for only one run, which might not be the backfill.
   */
  private void checkBackfill(Object runId, Pages pages, RunLimit limit, String program) {
    String from = settings.getProperty("twinbox.produce.from");
    String until = settings.getProperty("twinbox.produce.until");
    String step = settings.getProperty("twinbox.produce.step", "").replaceAll(".+", " --step=$0");
    RunSize queued = queued(jdbc, settings, from, until);
    RunSize size =
        limit.mayRefuse(queued.events() + pages.totalRows(), RunSize.NONE)
            ? measure(pages)
            : RunSize.NONE;
    String excess = limit.excess(queued.plus(size), RunSize.NONE);
    if (size.events() > 0 && excess != null) {
      throw new IllegalStateException(
          "The backfill has stopped after %s events, because with its next step %s. Look at the others with `%s preview --from=%s --until=%s%s`. %s"
              .formatted(
                  queued.events(),
                  excess,
                  program,
                  from,
                  until,
                  step,
                  limit.advice(
                      size,
                      "repeat the backfill with the --max-events or --max-amount that preview prints")));
    }
    jdbc.update("UPDATE produce_run SET amount = ? WHERE run_id = ?", size.amount(), runId);
  }

  /** Returns what the earlier steps and attempts of a backfill have emitted. */
  public static RunSize queued(JdbcTemplate jdbc, Environment settings, String from, String until) {
    String topic = settings.getProperty("topic.name");
    String source = settings.getProperty("twinbox.source");
    return jdbc.queryForObject(QUEUED, RunSize.ROW, topic, source, from, until);
  }

  private RunSize measure(Pages pages) {
    return jdbc.execute((Connection session) -> {
      try (Tally tally = new Tally(session, settings, List.of(), false)) {
        for (Pages copy = pages.copy(new Progress(log::info, "rows counted")); copy.hasNext(); ) {
          pause.failIfPaused();
          tally.add(copy.next());
        }
        return tally.size();
      }
    });
  }
}

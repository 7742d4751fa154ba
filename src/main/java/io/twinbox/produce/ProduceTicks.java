package io.twinbox.produce;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.database.Pause;
import io.twinbox.database.Ticks;
import io.twinbox.errors.Causes;
import io.twinbox.files.Folders;
import javax.sql.DataSource;
import org.apache.camel.ProducerTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Runs the route `produce` at the times set in {@code twinbox.produce.schedule}, and on request.
 */
@Component("produceTicks")
@ConditionalOnRouteSet({"produce", "maintain"})
public class ProduceTicks {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.produce");

  private final Ticks ticks;
  private final boolean hasQuery;
  private final boolean runsMaintain;

  ProduceTicks(DataSource database, Environment settings, TwinboxProperties properties) {
    String topic = settings.getRequiredProperty("topic.name");
    String source = settings.getRequiredProperty("twinbox.source");
    this.ticks = new Ticks(database, "produce", topic, source, Schedule.of(settings));
    this.hasQuery = !source.isEmpty() && Folders.hasQuery(TopicSettings.folder(settings));
    this.runsMaintain = properties.routes().contains("maintain");
  }

  /**
   * Records when `produce` should run next, so that a missed run can be detected. The `maintain`
   * process records this too, because a `produce` CronJob that never starts records nothing.
   */
  @Scheduled(fixedDelayString = "1m")
  void report() {
    try {
      if (hasQuery) {
        ticks.report();
        if (runsMaintain) {
          ticks.watch();
        }
      }
    } catch (DataAccessException e) {
      log.warn("The schedule cannot be recorded: {}", Causes.describe(e));
    }
  }

  public void runIfDue(ProducerTemplate camel, Pause pause) throws Exception {
    ticks.runIfRequested(
        () -> Ticks.Outcome.succeeded(camel.requestBody("direct:produce", null, String.class)));
    ticks.runIfDue(() -> {
      try {
        camel.sendBody("direct:produce", null);
        return true;
      } catch (RuntimeException e) {
        if (pause.why() == null) {
          throw e;
        }
        return false;
      }
    });
  }
}

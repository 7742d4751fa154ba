package io.twinbox.produce;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Pause;
import io.twinbox.errors.Causes;
import org.apache.camel.ProducerTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.stereotype.Component;

/**
 * Runs produce once when there is no interval, as a CronJob does. The exit code is 0 only if
 * everything is committed, or a CronJob finds produce paused.
 */
@Component
@ConditionalOnRouteSet("produce")
@ConditionalOnExpression("'${twinbox.produce.interval}'.isEmpty()")
class ProduceOnce implements ApplicationRunner, ExitCodeGenerator {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.produce");

  private final ProducerTemplate camel;
  private final ProduceTicks ticks;
  private final Pause pause;
  private final boolean isBackfill;
  private final boolean isOnRequest;
  private int exitCode = 1;

  ProduceOnce(
      ProducerTemplate camel,
      ProduceProperties properties,
      Pause producePause,
      ProduceTicks ticks,
      @Value("${produce.on-request:false}") boolean isOnRequest) {
    this.isOnRequest = isOnRequest;
    this.pause = producePause;
    this.ticks = ticks;
    this.camel = camel;
    this.isBackfill = properties.isBackfill();
  }

  @Override
  public void run(ApplicationArguments arguments) {
    pause.handOver();
    try {
      String paused = pause.why();
      if (paused == null) {
        camel.sendBody(isBackfill ? "direct:produce-backfill" : "direct:produce", null);
        if (!isBackfill) {
          ticks.report();
        }
      } else {
        log.warn("Nothing is read, because {}", paused);
      }
      // The next scheduled run catches up, but nobody would repeat a command.
      exitCode = paused != null && (isBackfill || isOnRequest) ? 1 : 0;
    } catch (RuntimeException e) {
      log.error("The run failed: {}", Causes.describe(e));
      log.debug("Stack trace", e);
    } finally {
      pause.end();
    }
  }

  @Override
  public int getExitCode() {
    return exitCode;
  }
}

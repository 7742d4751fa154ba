package io.twinbox.consume;

import io.twinbox.errors.Causes;
import io.twinbox.handler.ConsumerFolder;
import io.twinbox.handler.Statement;
import io.twinbox.handler.StatementFit;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Fails the readiness probe until the database has the tables and permissions that the handler
 * needs, so that a broken rollout stops early. Once passed, the check is not repeated, because
 * dropping a table must not make all running pods unready.
 *
 * <p>Processes without a handler need this bean too, because their readiness probe refers to it.
 */
@Component("statements")
class StatementCheck implements HealthIndicator {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.startup");

  private final JdbcTemplate jdbc;
  private final boolean isOn;
  private volatile List<Statement> statements = List.of();
  private volatile String problem = "";
  private boolean hasPassed;

  StatementCheck(JdbcTemplate jdbc, Environment settings) {
    this.jdbc = jdbc;
    this.isOn = settings.getRequiredProperty("twinbox.consume.check-statements", Boolean.class);
  }

  @EventListener
  void loaded(ConsumerFolder folder) {
    statements = folder.statements();
  }

  synchronized boolean passes() {
    if (!isOn || hasPassed) {
      return true;
    }
    boolean hasWaited = !problem.isEmpty();
    problem = findProblem();
    hasPassed = problem.isEmpty();
    if (!hasPassed) {
      log.warn("{}", problem);
    } else if (hasWaited) {
      log.info("The statements now fit the database.");
    }
    return hasPassed;
  }

  private String findProblem() {
    ConnectionCallback<String> check = session -> StatementFit.describeMisfits(statements, session);
    try {
      String misfits = jdbc.execute(check);
      return misfits.isEmpty()
          ? ""
          : "This consumer takes no messages and is not ready, because its statements do not fit the database. It starts automatically once they do. If the statements work despite this check, for example because a function changes the role, set twinbox.consume.check-statements=false.\n"
              + misfits;
    } catch (DataAccessException e) {
      return "This process is not ready, because it cannot check its statements: "
          + Causes.describe(e);
    }
  }

  @Override
  public Health health() {
    String reason = problem;
    return reason.isEmpty()
        ? Health.up().build()
        : Health.down().withDetail("reason", reason).build();
  }
}

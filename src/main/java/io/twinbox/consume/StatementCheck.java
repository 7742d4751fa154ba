package io.twinbox.consume;

import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.RetryException;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.HandlerSql;
import io.twinbox.route.RunMode;
import io.twinbox.route.StatementFit;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.event.EventListener;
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

  private static final String MAY_TURN_OFF =
      " If the statements work despite this check, for example because a function changes the role, set twinbox.consume.check-statements=false.";

  private final JdbcTemplate jdbc;
  private final ObjectProvider<HandlerIsolation> isolation;
  private volatile ConsumerFolder folder;
  private volatile String problem = "";
  private boolean hasPassed;

  StatementCheck(JdbcTemplate jdbc, ObjectProvider<HandlerIsolation> isolation) {
    this.jdbc = jdbc;
    this.isolation = isolation;
  }

  @EventListener
  void loaded(ConsumerFolder loaded) {
    folder = loaded;
  }

  synchronized boolean passes() {
    if (hasPassed || folder == null) {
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
    try {
      return jdbc.execute((ConnectionCallback<String>) this::findProblem);
    } catch (DataAccessException | RetryException e) {
      return "This process is not ready, because it cannot check its statements: "
          + Causes.describe(e);
    }
  }

  private String findProblem(Connection session) throws SQLException {
    HandlerSql sql = new HandlerSql(folder.statements(), session);
    List<Finding> findings = new ArrayList<>(sql.mistakes(folder.checksStatements()));
    if (folder.checksStatements()) {
      findings.addAll(StatementFit.misfits(sql, session));
    }
    if (findings.isEmpty()) {
      RunMode mode = isolation.getObject().decide(folder, sql);
      return mode.mode() == Mode.REFUSED
          ? "This consumer takes no messages and is not ready, because its handler %s."
              .formatted(mode.description())
          : "";
    }
    return "This consumer takes no messages and is not ready, because its statements do not fit the database. It starts automatically once they do.%s\n"
            .formatted(sql.mistakes(false).isEmpty() ? MAY_TURN_OFF : "")
        + findings.stream().map(Finding::toString).distinct().collect(Collectors.joining("\n"));
  }

  @Override
  public Health health() {
    String reason = problem;
    return reason.isEmpty()
        ? Health.up().build()
        : Health.down().withDetail("reason", reason).build();
  }
}

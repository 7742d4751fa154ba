package io.twinbox.consume;

import io.twinbox.call.IdempotentCaller;
import io.twinbox.call.IdempotentCaller.Description;
import io.twinbox.call.SettingsVersion;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.SubscriptionProperties;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import io.twinbox.pubsub.PubSubHealthIndicator;
import java.util.List;
import org.apache.camel.CamelContext;
import org.apache.camel.NamedNode;
import org.apache.camel.Route;
import org.apache.camel.spi.RoutePolicy;
import org.apache.camel.spi.RoutePolicyFactory;
import org.apache.camel.support.RoutePolicySupport;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Lets only one subscription at a time use a consumer's name. Otherwise both would share an inbox,
 * and each would skip the events that the other has applied.
 *
 * <p>If the name is taken, the process waits, because a rollout may be about to stop the process
 * that has it. A process also waits while its {@link StatementCheck} fails.
 */
@Component
@ConditionalOnRouteSet("consume")
@EnableScheduling
class ConsumerNameLease extends RoutePolicySupport implements RoutePolicyFactory {

  private static final List<String> ROUTES = List.of("consume", "replay", "wake");
  private static final int SECONDS_BETWEEN_CLAIMS = 10;

  private final String claim = SqlResources.read("sql/consume/claim-consumer.sql");
  private final String recordSuffix = SqlResources.read("sql/consume/record-suffix.sql");
  private final String recordMode = SqlResources.read("sql/consume/record-mode.sql");
  private final JdbcTemplate jdbc;
  private final HandlerIsolation isolation;

  /**
   * This bean is fetched lazily, because it depends on Camel. Injecting it directly would create
   * the Camel context before this class could be registered as a route policy.
   */
  private final ObjectProvider<IdempotentCaller> calls;

  private final SettingsVersion settings;
  private final StatementCheck statements;
  private final PubSubHealthIndicator health;
  private final String consumer;
  private final String subscription;
  private final int retentionDays;
  private final boolean receivesAll;

  /** Null until the first claim, which Camel asks for when it loads the routes. */
  private volatile CamelContext camel;

  private boolean waiting;

  ConsumerNameLease(
      JdbcTemplate jdbc,
      HandlerIsolation isolation,
      ObjectProvider<IdempotentCaller> calls,
      SettingsVersion settings,
      StatementCheck statements,
      PubSubHealthIndicator health,
      SubscriptionProperties properties,
      Environment environment,
      @Value("${twinbox.consumer}") String consumer,
      @Value("projects/${google.cloud.project}/subscriptions/${subscription.name}")
          String subscription) {
    this.jdbc = jdbc;
    this.isolation = isolation;
    this.calls = calls;
    this.settings = settings;
    this.statements = statements;
    this.health = health;
    this.consumer = consumer;
    this.subscription = subscription;
    this.retentionDays = properties.days();
    this.receivesAll = properties.isWatched(environment);
  }

  @Override
  public RoutePolicy createRoutePolicy(CamelContext camel, String routeId, NamedNode route) {
    return ROUTES.contains(routeId) ? this : null;
  }

  @Override
  public void onInit(Route route) {
    if (camel == null) {
      waiting = !(statements.passes() && claim());
      camel = route.getCamelContext();
    }
    route.setAutoStartup(!waiting);
  }

  @Scheduled(
      fixedDelay = SECONDS_BETWEEN_CLAIMS * 1_000,
      initialDelay = SECONDS_BETWEEN_CLAIMS * 1_000)
  void renew() throws Exception {
    if (camel == null) {
      return;
    }
    boolean ours;
    try {
      ours = statements.passes() && claim();
    } catch (DataAccessException e) {
      // Ignore a database outage here, because the routes already log it.
      return;
    }
    if (!camel.isStarted()) {
      // A slow start keeps the name, but may not have all its routes yet.
      return;
    }
    for (String route : ROUTES) {
      // This tells StoppedRoutes that it was not an operator who stopped the route.
      camel.getRoute(route).setAutoStartup(ours);
      if (ours && waiting) {
        camel.getRouteController().startRoute(route);
      } else if (!ours && !waiting) {
        camel.getRouteController().stopRoute(route);
      }
    }
    waiting = !ours;
  }

  private boolean claim() {
    boolean ours;
    try {
      Description call = calls.getObject().describe();
      ours =
          jdbc.update(
                  claim,
                  consumer,
                  subscription,
                  call.repeatSeconds(),
                  call.routeVersion(),
                  call.filesVersion(),
                  retentionDays,
                  receivesAll)
              == 1;
      if (ours && isolation.describe() != null) {
        jdbc.update(recordMode, isolation.describe(), consumer);
      }
      if (ours && call.routeVersion() != null) {
        jdbc.update(recordSuffix, call.keySuffix(), consumer, call.routeVersion());
        settings.record();
      }
    } catch (DataAccessException e) {
      if (SqlState.isSerializationFailure(e)) {
        // Retry, because another process has claimed the name at the same moment.
        return claim();
      }
      throw e;
    }
    if (!ours) {
      health.down(
          subscription,
          "%s is not read, because another subscription of this database uses the consumer name %s (table transactional_inbox_consumer). If the subscription was renamed, this process starts when the old ones have ended. Is this a second consumer? Set another twinbox.consumer for it."
              .formatted(subscription, consumer));
    }
    return ours;
  }
}

package io.twinbox.operate;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangeExtension;
import org.apache.camel.NamedNode;
import org.apache.camel.Route;
import org.apache.camel.SafeCopyProperty;
import org.apache.camel.component.micrometer.routepolicy.MicrometerRoutePolicyNamingStrategy;
import org.apache.camel.spi.RoutePolicy;
import org.apache.camel.spi.RoutePolicyFactory;
import org.apache.camel.support.ExchangeHelper;
import org.apache.camel.support.RoutePolicySupport;
import org.springframework.stereotype.Component;

/**
 * Records Camel's route metrics, including {@code camel.route.policy.long.task}, which reveals
 * stuck exchanges. This replaces Camel's own policy, which formats four strings per exchange and
 * route, at a tenth of a message's CPU time.
 */
@Component
class RouteMetrics implements RoutePolicyFactory {

  private final MeterRegistry meters;

  RouteMetrics(MeterRegistry meters) {
    this.meters = meters;
  }

  @Override
  public RoutePolicy createRoutePolicy(CamelContext camel, String routeId, NamedNode definition) {
    // Do not measure the route "attempt", which the routes "consume" and "apply" already measure.
    return routeId.equals("attempt") ? null : new Policy();
  }

  /** The timer of one route execution. It links to the enclosing one, as routes can recurse. */
  private record Run(LongTaskTimer.Sample sample, Run outer) implements SafeCopyProperty {
    @Override
    public Run safeCopy() {
      return this;
    }
  }

  private final class Policy extends RoutePolicySupport {
    private String property;
    private Timer finished;
    private LongTaskTimer running;
    private Counter total;
    private Counter succeeded;
    private Counter failed;
    private Counter handled;

    @Override
    public void onInit(Route route) {
      MicrometerRoutePolicyNamingStrategy names = MicrometerRoutePolicyNamingStrategy.DEFAULT;
      property = "run of " + route.getId();
      finished = meters.timer(names.getName(route), names.getTags(route));
      running = meters.more().longTaskTimer(names.getLongTaskName(route), names.getTags(route));
      Tags tags = names.getExchangeStatusTags(route);
      total = meters.counter(names.getExchangesTotalName(route), tags);
      succeeded = meters.counter(names.getExchangesSucceededName(route), tags);
      failed = meters.counter(names.getExchangesFailedName(route), tags);
      handled = meters.counter(names.getFailuresHandledName(route), tags);
      meters.counter(names.getExternalRedeliveriesName(route), tags);
    }

    @Override
    public void onExchangeBegin(Route route, Exchange exchange) {
      ExchangeExtension state = exchange.getExchangeExtension();
      Run outer = state.getSafeCopyProperty(property, Run.class);
      state.setSafeCopyProperty(property, new Run(running.start(), outer));
    }

    @Override
    public void onExchangeDone(Route route, Exchange exchange) {
      ExchangeExtension state = exchange.getExchangeExtension();
      Run run = state.getSafeCopyProperty(property, Run.class);
      if (run == null) {
        return;
      }
      if (run.outer != null) {
        state.setSafeCopyProperty(property, run.outer);
      }
      finished.record(run.sample.stop(), TimeUnit.NANOSECONDS);
      total.increment();
      (exchange.isFailed() ? failed : succeeded).increment();
      if (ExchangeHelper.isFailureHandled(exchange)) {
        handled.increment();
      }
    }
  }
}

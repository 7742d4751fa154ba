package io.twinbox.operate;

import io.twinbox.database.Pause;
import java.util.Map;
import org.apache.camel.CamelContext;
import org.apache.camel.NamedNode;
import org.apache.camel.Route;
import org.apache.camel.spi.RoutePolicy;
import org.apache.camel.spi.RoutePolicyFactory;
import org.apache.camel.support.RoutePolicySupport;
import org.springframework.stereotype.Component;

/** Makes it visible, like a pause, if somebody stops or suspends a route in Hawtio. */
@Component
class StoppedRoutes extends RoutePolicySupport implements RoutePolicyFactory {
  /** The routes that begin work, with their route sets. Stopping another route causes failures. */
  private static final Map<String, String> PARTS =
      Map.of(
          "produce-schedule", "produce",
          "produce-ticks", "produce",
          "dispatch", "dispatch",
          "dispatch-ordered", "dispatch",
          "dispatch-scheduled", "dispatch",
          "consume", "consume",
          "replay", "consume",
          "wake", "consume");

  @Override
  public RoutePolicy createRoutePolicy(CamelContext camel, String routeId, NamedNode route) {
    return PARTS.containsKey(routeId) ? this : null;
  }

  @Override
  public void onStop(Route route) {
    note(route, true);
  }

  @Override
  public void onSuspend(Route route) {
    note(route, true);
  }

  @Override
  public void onStart(Route route) {
    note(route, false);
  }

  @Override
  public void onResume(Route route) {
    note(route, false);
  }

  private static void note(Route route, boolean isStopped) {
    CamelContext camel = route.getCamelContext();
    if (camel.isStarted()
        && route.isAutoStartup()
        && camel.getRegistry().lookupByName(PARTS.get(route.getId()) + "Pause")
            instanceof Pause pause) {
      pause.noteRoute(route.getId(), isStopped, JmxOperations.login());
    }
  }
}

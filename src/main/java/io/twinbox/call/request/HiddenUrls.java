package io.twinbox.call.request;

import io.twinbox.config.Secrets;
import org.apache.camel.CamelContext;
import org.apache.camel.Endpoint;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.Producer;
import org.apache.camel.Route;
import org.apache.camel.management.DefaultManagementObjectStrategy;
import org.apache.camel.management.mbean.ManagedEnricher;
import org.apache.camel.management.mbean.ManagedProcessor;
import org.apache.camel.management.mbean.ManagedSendProcessor;

/**
 * Keeps an endpoint out of JMX if its URI contains a secret setting. It does the same for all URLs
 * of requests, because any path or query may contain a secret.
 */
final class HiddenUrls extends DefaultManagementObjectStrategy {

  @Override
  public Object getManagedObjectForEndpoint(CamelContext camel, Endpoint endpoint) {
    return isHidden(camel, endpoint.getEndpointUri())
        ? null
        : super.getManagedObjectForEndpoint(camel, endpoint);
  }

  @Override
  public Object getManagedObjectForProducer(CamelContext camel, Producer producer) {
    return isHidden(camel, producer.getEndpoint().getEndpointUri())
        ? null
        : super.getManagedObjectForProducer(camel, producer);
  }

  /** A step with such an endpoint keeps its statistics, but does not show its destination. */
  @Override
  public Object getManagedObjectForProcessor(
      CamelContext camel, Processor processor, NamedNode step, Route route) {
    Object bean = super.getManagedObjectForProcessor(camel, processor, step, route);
    if (bean instanceof ManagedEnricher
        || (bean instanceof ManagedSendProcessor to && isHidden(camel, to.getDestination()))) {
      ManagedProcessor full = (ManagedProcessor) bean;
      ManagedProcessor plain =
          new ManagedProcessor(camel, full.getProcessor(), full.getDefinition());
      plain.setRoute(route);
      plain.init(camel.getManagementStrategy());
      return plain;
    }
    return bean;
  }

  private static boolean isHidden(CamelContext camel, String uri) {
    return uri.startsWith("http") || Secrets.of(camel).values.areIn(uri);
  }
}

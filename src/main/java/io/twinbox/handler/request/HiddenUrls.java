package io.twinbox.handler.request;

import org.apache.camel.CamelContext;
import org.apache.camel.Endpoint;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.Producer;
import org.apache.camel.Route;
import org.apache.camel.component.http.HttpEndpoint;
import org.apache.camel.management.DefaultManagementObjectStrategy;
import org.apache.camel.management.mbean.ManagedEnricher;
import org.apache.camel.management.mbean.ManagedProcessor;
import org.apache.camel.management.mbean.ManagedSendProcessor;

/** Keeps the URLs of requests out of JMX, because a path or a query may contain a secret. */
final class HiddenUrls extends DefaultManagementObjectStrategy {

  @Override
  public Object getManagedObjectForEndpoint(CamelContext camel, Endpoint endpoint) {
    return endpoint instanceof HttpEndpoint
        ? null
        : super.getManagedObjectForEndpoint(camel, endpoint);
  }

  @Override
  public Object getManagedObjectForProducer(CamelContext camel, Producer producer) {
    return producer.getEndpoint() instanceof HttpEndpoint
        ? null
        : super.getManagedObjectForProducer(camel, producer);
  }

  /** A step that may send a request keeps its statistics, but does not show its destination. */
  @Override
  public Object getManagedObjectForProcessor(
      CamelContext camel, Processor processor, NamedNode step, Route route) {
    Object bean = super.getManagedObjectForProcessor(camel, processor, step, route);
    if (bean instanceof ManagedEnricher
        || (bean instanceof ManagedSendProcessor to && to.getDestination().startsWith("http"))) {
      ManagedProcessor full = (ManagedProcessor) bean;
      ManagedProcessor plain =
          new ManagedProcessor(camel, full.getProcessor(), full.getDefinition());
      plain.setRoute(route);
      plain.init(camel.getManagementStrategy());
      return plain;
    }
    return bean;
  }
}

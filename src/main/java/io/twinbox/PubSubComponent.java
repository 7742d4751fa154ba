package io.twinbox;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.IgnoredOptions;
import io.twinbox.consume.ConsumeProperties;
import io.twinbox.consume.SubscriptionConsumer;
import io.twinbox.dispatch.DispatchProperties;
import io.twinbox.dispatch.TopicProducer;
import io.twinbox.pubsub.PubSubClients;
import io.twinbox.pubsub.PubSubHealthIndicator;
import java.util.Map;
import org.apache.camel.Consumer;
import org.apache.camel.Endpoint;
import org.apache.camel.Processor;
import org.apache.camel.Producer;
import org.apache.camel.component.google.pubsub.GooglePubsubComponent;
import org.apache.camel.component.google.pubsub.GooglePubsubEndpoint;
import org.springframework.stereotype.Component;

/** Camel's {@code google-pubsub} with a consumer and a producer of our own. */
@Component("google-pubsub-component")
@ConditionalOnRouteSet({"consume", "dispatch"})
public class PubSubComponent extends GooglePubsubComponent {

  private final ConsumeProperties properties;
  private final DispatchProperties dispatch;
  private final PubSubClients clients;
  private final PubSubHealthIndicator health;

  PubSubComponent(
      ConsumeProperties properties,
      DispatchProperties dispatch,
      PubSubClients clients,
      PubSubHealthIndicator health) {
    this.properties = properties;
    this.dispatch = dispatch;
    this.clients = clients;
    this.health = health;
  }

  @Override
  protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters)
      throws Exception {
    GooglePubsubEndpoint endpoint =
        new GooglePubsubEndpoint(uri, this) {
          @Override
          public Consumer createConsumer(Processor route) throws Exception {
            Consumer consumer = new SubscriptionConsumer(this, route, clients, health, properties);
            configureConsumer(consumer);
            return consumer;
          }

          @Override
          public Producer createProducer() {
            return new TopicProducer(this, clients, dispatch.publishTimeout(), health);
          }
        };
    // Some projects have a colon in their ids: example.com:billing.
    int colon = remaining.lastIndexOf(':');
    endpoint.setProjectId(remaining.substring(0, colon));
    endpoint.setDestinationName(remaining.substring(colon + 1));
    IgnoredOptions.warn("google-pubsub", parameters.keySet());
    setProperties(endpoint, parameters);
    return endpoint;
  }
}

package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.twinbox.pubsub.PubSubHealthIndicator;
import io.twinbox.testing.TwinboxTest;
import org.apache.camel.CamelContext;
import org.apache.camel.Route;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.spi.RouteController;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("slow")
class ConsumerNameLeaseTest extends TwinboxTest {

  /** Subscriptions with one consumer name share an inbox, and would skip each other's events. */
  @Test
  void ifTwoSubscriptionsShareAConsumerNameOnlyOneIsReadAtATime() throws Exception {
    createTopicAndSubscription();
    pubSub.createSubscription(PROJECT, "orders-copy", TOPIC);
    start("dispatch,consume");
    ConfigurableApplicationContext copy = start("consume", "subscription.name=orders-copy");

    for (int i = 0; i < 10; i++) {
      put("event " + i);
    }

    eventually().until(() -> effects().size() == 10 && backlog() == 0);
    assertThat(pubSub.backlog("projects/promises/subscriptions/orders-copy")).isEqualTo(10);
    RouteController routes = copy.getBean(CamelContext.class).getRouteController();
    assertThat(routes.getRouteStatus("replay").isStopped()).as("takes no stored message").isTrue();
    assertThat(copy.getBean(PubSubHealthIndicator.class).health().getDetails().toString())
        .contains("Set another twinbox.consumer");

    // Once the first subscription's process has stopped, the second subscription can take over the
    // consumer name. This is what happens when a user renames a subscription.
    stop(running().get(0));
    jdbc.execute("DELETE FROM transactional_inbox_consumer");
    copy.getBean(ConsumerNameLease.class).renew();
    eventually().until(() -> pubSub.backlog("projects/promises/subscriptions/orders-copy") == 0);
    assertThat(effects()).hasSize(10);
    assertThat(routes.getRouteStatus("replay").isStarted()).isTrue();
  }

  @Test
  void aSlowStartKeepsTheNameBeforeItsRoutesExist() throws Exception {
    createTopicAndSubscription();
    ConsumerNameLease lease = start("consume").getBeanFactory().createBean(ConsumerNameLease.class);
    assertThatNoException().isThrownBy(lease::renew);

    Route first = mock();
    when(first.getCamelContext()).thenReturn(new DefaultCamelContext(false));
    lease.onInit(first);
    jdbc.execute("DELETE FROM transactional_inbox_consumer");
    lease.renew();

    assertThat(count("transactional_inbox_consumer")).isOne();
  }
}

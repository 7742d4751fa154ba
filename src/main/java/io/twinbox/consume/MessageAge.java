package io.twinbox.consume;

import com.google.protobuf.util.Timestamps;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.twinbox.config.ConditionalOnRouteSet;
import java.util.concurrent.TimeUnit;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangePropertyKey;
import org.apache.camel.Processor;
import org.springframework.stereotype.Component;

/** Records {@code twinbox.event.age}: the time from publishing an event to applying it. */
@Component
@ConditionalOnRouteSet("consume")
class MessageAge implements Processor {

  private final Timer age;

  MessageAge(MeterRegistry meters) {
    age = meters.timer("twinbox.event.age");
  }

  @Override
  public void process(Exchange exchange) {
    if (exchange.getProperty(ExchangePropertyKey.DUPLICATE_MESSAGE) == null) {
      long published = Timestamps.toMillis(Delivery.of(exchange).message.getPublishTime());
      age.record(System.currentTimeMillis() - published, TimeUnit.MILLISECONDS);
    }
  }
}

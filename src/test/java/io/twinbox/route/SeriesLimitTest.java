package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class SeriesLimitTest {

  private final MeterRegistry exported = new SimpleMeterRegistry();
  private final MeterRegistry meters = SeriesLimit.around(exported);

  @Test
  void aTagForTheCustomerLosesAllItsValuesButOtherTagsAndMetersKeepTheirs() {
    meters.counter("shop.vip", "customer", "mia").increment();
    for (int i = 0; i < 1_000; i++) {
      order(i);
    }
    assertThat(exported.get("shop.orders").counters()).hasSize(1_000);

    for (int i = 1_000; i < 5_000; i++) {
      order(i);
    }

    assertThat(exported.get("shop.orders").counters())
        .extracting(it ->
            it.getId().getTag("customer") + "," + it.getId().getTag("type") + "=" + it.count())
        .containsExactlyInAnyOrder("too many,0=2000.0", "too many,1=2000.0");
    assertThat(exported.get("shop.vip").tag("customer", "mia").counter().count()).isOne();
  }

  @Test
  void aLongValueIsCut() {
    meters.counter("shop.orders", "type", "x".repeat(1_000_000)).increment();

    assertThat(exported.get("shop.orders").counter().getId().getTag("type")).hasSize(200);
  }

  private void order(int i) {
    meters.counter("shop.orders", "customer", i + "@example.com", "type", "" + i % 2).increment();
  }
}

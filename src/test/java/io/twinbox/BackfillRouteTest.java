package io.twinbox;

import org.apache.camel.EndpointInject;
import org.apache.camel.Produce;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.component.mock.MockEndpoint;
import org.apache.camel.spring.boot.CamelAutoConfiguration;
import org.apache.camel.test.spring.junit5.CamelSpringBootTest;
import org.apache.camel.test.spring.junit5.MockEndpointsAndSkip;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.test.context.SpringBootTest;

@CamelSpringBootTest
@SpringBootTest(
    classes = {CamelAutoConfiguration.class, PGSimpleDataSource.class},
    webEnvironment = SpringBootTest.WebEnvironment.NONE,
    properties =
        "camel.main.routes-include-pattern=classpath:routes/produce/produce-backfill.camel.yaml")
@MockEndpointsAndSkip("direct:(//)?produce|sql:.*")
class BackfillRouteTest {

  @Produce("direct:produce-backfill")
  private ProducerTemplate backfill;

  @EndpointInject("mock:direct:produce")
  private MockEndpoint produce;

  @Test
  void aBackfillRepeatsTheProduceRouteUntilNoTimeRangeIsLeftToRead() throws Exception {
    produce.expectedMessageCount(3);
    produce.whenAnyExchangeReceived(exchange -> exchange.setVariable("run", "a time range"));
    produce.whenExchangeReceived(3, exchange -> exchange.removeVariable("run"));

    backfill.sendBody(null);

    produce.assertIsSatisfied();
  }
}

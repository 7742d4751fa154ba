package io.twinbox.produce;

import com.google.cloud.bigquery.BigQuery;
import java.nio.file.Path;
import java.util.Map;
import org.apache.camel.Endpoint;
import org.apache.camel.Exchange;
import org.apache.camel.support.DefaultProducer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Runs a topic's query. The body has the time range to read ({@code since}, {@code until}) and the
 * cost limit ({@code max_bytes_billed}); it becomes the result's {@link Pages}. The variable {@code
 * bytesBilled} has the price, or nothing if BigQuery does not report it.
 */
class QueryProducer extends DefaultProducer {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.produce");

  private final RangeQuery query;

  QueryProducer(Endpoint endpoint, BigQuery bigQuery, Path file, Environment settings) {
    super(endpoint);
    String topic = settings.getRequiredProperty("topic.name");
    query = new RangeQuery(new QueryRunner(bigQuery, topic, RangeQuery.READ_LESS), file, settings);
  }

  @Override
  public void process(Exchange exchange) throws Exception {
    Map<?, ?> run = exchange.getMessage().getBody(Map.class);
    Pages pages =
        query.run(run, bytes -> exchange.setVariable("bytesBilled", bytes), log::info, log::warn);
    exchange.getMessage().setBody(pages);
  }
}

package io.twinbox.bench;

import com.zaxxer.hikari.HikariDataSource;
import java.math.BigDecimal;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.http.HttpComponent;
import org.apache.camel.component.jackson.JacksonDataFormat;
import org.apache.camel.processor.idempotent.jdbc.JdbcMessageIdRepository;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

/**
 * The consumer of topics/charges, as a team would build it from Camel's own parts. It calls before
 * its transaction, and does not record the call.
 */
final class StockCalls extends RouteBuilder {

  private static final String ID = "${header.CamelGooglePubsubAttributes[outbox_id]}";

  private static final String STORE_CHARGE =
      """
      sql:INSERT INTO charge (invoice_id, total, charge_id, status, reason) \
      SELECT :#invoice_id, CAST(:#total AS numeric), coalesce(response ->> 'id', response -> 'error' -> 'payment_intent' ->> 'id'), \
      CASE WHEN response -> 'error' IS NULL THEN response ->> 'status' ELSE 'declined' END, \
      coalesce(response -> 'error' ->> 'decline_code', response -> 'error' ->> 'code') \
      FROM CAST(:#response AS jsonb) AS response?noop=true\
      """;

  private final HikariDataSource pool = new HikariDataSource();

  static void main() throws Exception {
    LoggingSystem.get(StockCalls.class.getClassLoader())
        .setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.WARN);
    StockCalls routes = new StockCalls();
    routes.pool.setJdbcUrl(System.getenv("SPRING_DATASOURCE_URL"));
    routes.pool.setUsername(System.getenv("SPRING_DATASOURCE_USERNAME"));
    routes.pool.setPassword(System.getenv("SPRING_DATASOURCE_PASSWORD"));
    routes.pool.setMaximumPoolSize(8);
    StockCamel.start(routes.pool, System.getenv("PUBSUB_EMULATOR_HOST"), routes);
    Thread.currentThread().join();
  }

  @Override
  public void configure() {
    getContext().getComponent("http", HttpComponent.class).setConnectionsPerRoute(65);
    // Each consumer has five threads.
    from("google-pubsub:promises:orders-ledger?concurrentConsumers=13")
        .setVariable("id", simple(ID))
        .unmarshal(new JacksonDataFormat())
        .setVariable("invoice", body())
        .removeHeaders("*", "CamelGooglePubsubAcknowledge")
        .setHeader("Authorization", constant("Bearer " + System.getenv("PROVIDER_KEY")))
        .setHeader("Content-Type", constant("application/x-www-form-urlencoded"))
        .setHeader("Idempotency-Key", simple("${variable.id}/charge"))
        .process(StockCalls::writeForm)
        .to(System.getenv("LEDGER_PROVIDER_URL") + "/v1/payment_intents?httpMethod=POST")
        .setHeader("response", bodyAs(String.class))
        .setBody(variable("invoice"))
        .to("direct:store");
    from("direct:store")
        .transacted("required")
        .idempotentConsumer(variable("id"), new JdbcMessageIdRepository(pool, "ledger"))
        .to(STORE_CHARGE);
  }

  private static void writeForm(Exchange exchange) {
    Map<?, ?> invoice = exchange.getMessage().getBody(Map.class);
    exchange
        .getMessage()
        .setBody(
            "amount=%s&currency=eur&customer=%s&payment_method=%s&off_session=true&confirm=true&metadata[invoice_id]=%s&metadata[idempotency_key]=%s"
                .formatted(
                    new BigDecimal((String) invoice.get("total")).movePointRight(2),
                    invoice.get("customer_id"),
                    invoice.get("payment_method"),
                    invoice.get("invoice_id"),
                    exchange.getVariable("id")));
  }
}

package io.twinbox.bench;

import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.google.pubsub.GooglePubsubComponent;
import org.apache.camel.component.jackson.JacksonDataFormat;
import org.apache.camel.component.sql.SqlComponent;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.language.simple.SimpleLanguage;
import org.apache.camel.processor.idempotent.jdbc.JdbcMessageIdRepository;
import org.apache.camel.spring.spi.SpringTransactionPolicy;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** The handler of topics/invoices, as a team would build it from Camel's own parts. */
final class StockCamel extends RouteBuilder {

  /** The table of JdbcMessageIdRepository, with the primary key that Camel's manual gives it. */
  static final String TABLE =
      "CREATE TABLE camel_messageprocessed (processorName varchar(255), messageId varchar(100), createdAt timestamp, PRIMARY KEY (processorName, messageId))";

  private static final String POST_LEDGER =
      """
      sql:INSERT INTO ledger_entry (event_id, invoice_id, customer_id, event_type, total, posting, occurred_at) \
      VALUES (:#event_id, :#invoice_id, :#customer_id, :#event_type, CAST(:#total AS numeric), \
      CAST(:#total AS numeric) * CASE :#event_type WHEN 'issued' THEN 1 WHEN 'paid' THEN -1 ELSE 0 END, \
      CAST(:#updated_at AS timestamptz))?noop=true\
      """;

  private static final String UPDATE_BALANCE =
      """
      sql:INSERT INTO customer_balance AS b \
      VALUES (:#customer_id, CAST(:#total AS numeric) * CASE :#event_type WHEN 'issued' THEN 1 WHEN 'paid' THEN -1 ELSE 0 END, 1) \
      ON CONFLICT (customer_id) DO UPDATE SET balance = b.balance + excluded.balance, entries = b.entries + 1?noop=true\
      """;

  private final DataSource pool;
  private final String subscription;

  private StockCamel(DataSource pool, String subscription) {
    this.pool = pool;
    this.subscription = subscription;
  }

  /** Starts the consumer of a subscription, which is given as PROJECT:NAME. */
  static void start(DataSource pool, String pubSubEndpoint, String subscription) throws Exception {
    start(pool, pubSubEndpoint, new StockCamel(pool, subscription));
  }

  static void start(DataSource pool, String pubSubEndpoint, RouteBuilder routes) throws Exception {
    CamelContext camel = new DefaultCamelContext();
    camel.disableJMX();
    // The class path has Twinbox's own version of this language.
    camel.getRegistry().bind("simple", new SimpleLanguage());
    GooglePubsubComponent pubSub = new GooglePubsubComponent();
    pubSub.setEndpoint(pubSubEndpoint);
    pubSub.setAuthenticate(false);
    camel.addComponent("google-pubsub", pubSub);
    camel.getComponent("sql", SqlComponent.class).setDataSource(pool);
    camel
        .getRegistry()
        .bind("required", new SpringTransactionPolicy(new JdbcTransactionManager(pool)));
    camel.addRoutes(routes);
    camel.start();
  }

  @Override
  public void configure() {
    // Each consumer has five threads, so two of them keep eight connections busy.
    from("google-pubsub:" + subscription + "?concurrentConsumers=2")
        .transacted("required")
        .idempotentConsumer(
            simple("${header.CamelGooglePubsubAttributes[outbox_id]}"),
            new JdbcMessageIdRepository(pool, "ledger"))
        .unmarshal(new JacksonDataFormat())
        .validate(simple("${body[event_type]} in 'issued,corrected,reminded,paid'"))
        .to(POST_LEDGER)
        .to(UPDATE_BALANCE);
  }
}

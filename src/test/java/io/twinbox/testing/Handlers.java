package io.twinbox.testing;

import io.twinbox.check.Rules;
import io.twinbox.errors.Finding;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.support.DefaultExchange;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs handlers without Pub/Sub or an inbox, each message in a transaction that is rolled back. */
public final class Handlers implements AutoCloseable {

  public final CamelContext camel;
  private final SingleConnectionDataSource database;
  private final ProducerTemplate routes;

  public Handlers(Environment settings, DataSource server) {
    try {
      database = new SingleConnectionDataSource(server.getConnection(), true);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    camel = TopicCamel.create(settings, database);
    camel.start();
    routes = camel.createProducerTemplate();
  }

  /** Loads a handler with these steps, and returns its warnings and notes. */
  public List<Finding> load(Path dir, String steps) {
    try {
      Files.writeString(
          dir.resolve("handle.camel.yaml"),
          "- from:\n    uri: direct:handle\n    steps:\n" + steps.indent(6));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ConsumerFolder folder = new ConsumerFolder(camel, dir);
    List<Finding> warnings = Rules.guard(folder, database, null);
    folder.start();
    return warnings;
  }

  public Exchange run(Object body, Map<String, String> attributes) {
    return run(exchange -> {
      exchange.getMessage().setBody(body);
      exchange.getMessage().getHeaders().putAll(attributes);
    });
  }

  public Exchange run(Consumer<Exchange> preparation) {
    Exchange exchange = new DefaultExchange(camel);
    preparation.accept(exchange);
    new TransactionTemplate(new DataSourceTransactionManager(database))
        .executeWithoutResult(transaction -> {
          routes.send("direct:handle", exchange);
          transaction.setRollbackOnly();
        });
    return exchange;
  }

  @Override
  public void close() {
    camel.stop();
    database.destroy();
  }
}

package io.twinbox.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.support.DefaultExchange;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.transaction.support.TransactionTemplate;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CheckedUpdatesTest {

  private final DataSource database = TwinboxTest.dataSource(TwinboxTest.createDatabase());
  private final CamelContext camel =
      TopicCamel.create(new MockEnvironment().withProperty("twinbox.edition", "0.9"), database);

  @BeforeAll
  void start() {
    new JdbcTemplate(database).execute("CREATE TABLE t AS SELECT 1 AS id, 0 AS n");
    camel.start();
  }

  @AfterAll
  void stop() {
    camel.stop();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | noop=true             | UPDATE t SET n = 1
          true  | noop=true             | /* A comment comes first. */ update t SET n = 1 WHERE id = 2;
          false | allowNoRows=true      | UPDATE t SET n = 1 WHERE id = 2
          true  | allowNoRows=false     | UPDATE t SET n = 1 WHERE id = 2 RETURNING n
          true  | noop=true             | WITH a (i) AS (SELECT (2))UPDATE t SET n = 1 FROM a WHERE id = i
          false | outputType=SelectOne  | UPDATE t SET n = NULL RETURNING n
          true  | outputType=StreamList | UPDATE t SET n = 1 WHERE id = 2 RETURNING n
          true  | batch=true            | UPDATE t SET n = 1 WHERE id = :#id
          false | batch=true            | UPDATE t SET n = :#id
          true  | noop=true             | SELECT ';'; UPDATE t SET n = 1 WHERE id = 2
          false | noop=true             | DELETE FROM t WHERE id = 2; UPDATE t SET n = 1; UPDATE t SET n = 2 RETURNING n
          false | noop=true             | WITH a AS (UPDATE t SET n = 1 WHERE id = 2) SELECT n FROM t WHERE id = 2 FOR UPDATE
          """)
  void anUpdateThatChangesNoRowFailsUnlessAllowNoRowsIsSet(
      boolean fails, String option, String sql, @TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("change.sql"), sql);
    Files.writeString(
        dir.resolve("handle.camel.yaml"),
        "- from: {uri: 'direct:handle', steps: [to: 'sql:file:%s?%s']}".formatted(file, option));
    ConsumerFolder folder = new ConsumerFolder(camel, dir);
    assertThat(folder.guard(database, null)).isEmpty();
    folder.start();
    Exchange exchange = new DefaultExchange(camel);
    exchange.getMessage().setBody(List.of(Map.of("id", 1), Map.of("id", 2)));

    new TransactionTemplate(new DataSourceTransactionManager(database))
        .executeWithoutResult(
            transaction -> {
              camel.createProducerTemplate().send("direct:handle", exchange);
              transaction.setRollbackOnly();
            });

    assertThat(String.valueOf(exchange.getException()))
        .contains(fails ? "allowNoRows=true" : "null");
    assertThat(exchange.isFailed()).isEqualTo(fails);
  }
}

package io.twinbox.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.testing.Manual;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests the examples in docs/emit-from-a-service.md with only the database role granted there. */
@Tag("slow")
class EmitInTransactionTest extends TwinboxTest {

  private static final String PAGE = "emit-from-a-service";

  private Connection connection;
  private JdbcTemplate service;

  @BeforeEach
  void connectAsTheService() throws IOException, SQLException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    String user = "shop_" + UUID.randomUUID().toString().substring(0, 8);
    jdbc.execute("CREATE ROLE " + user);
    jdbc.execute(Manual.block(PAGE, "Give the service access", "sql").replace("shop", user));
    jdbc.execute(
        "CREATE TABLE shop_order (order_id text, total numeric); GRANT INSERT ON shop_order TO "
            + user);
    connection = dataSource(databaseUrl).getConnection();
    service = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    service.execute("SET ROLE " + user);
  }

  @AfterEach
  void disconnect() throws SQLException {
    connection.close();
  }

  @Test
  void anOrderAndItsEventAreSavedTogetherOrNotAtAll() {
    String transaction = Manual.block(PAGE, "Emit in your transaction", "sql");

    service.execute(transaction.replace("COMMIT", "ROLLBACK"));
    assertThat(List.of(count("shop_order"), count("pubsub_outbox"))).containsOnly(0L);

    service.execute(transaction);
    assertThat(List.of(count("shop_order"), count("pubsub_outbox"))).containsOnly(1L);
    assertThatThrownBy(() -> service.execute("TABLE pubsub_outbox"))
        .hasStackTraceContaining("permission denied");
  }
}

package io.twinbox.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.operate.Console;
import io.twinbox.testing.Manual;
import io.twinbox.testing.TwinboxTest;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;

@Tag("slow")
class ChangeYourTablesTest extends TwinboxTest {

  private static String block(String heading, String language) {
    return Manual.block("handlers", heading, language);
  }

  private static void twinbox(String... arguments) {
    assertThat(
            Commands.line(new MockEnvironment(), settings -> {}, new TwinboxDev())
                .execute(arguments))
        .isZero();
  }

  @Test
  void anEditedHandlerThatNeedsANewColumnIsReportedAsBlockedUntilTheColumnIsAdded()
      throws Exception {
    Path project = topicDir.resolve("events");
    twinbox("init", project.toString(), "--topic=orders", "--consumer=billing");
    Path consumer = project.resolve("topics/orders/billing");
    Path tables = consumer.resolve("business-tables.sql");
    jdbc.execute(Files.readString(tables));
    createTopicAndSubscription();
    Console console =
        start("consume,maintain", "twinbox.topic-dir=" + consumer, "twinbox.reload=true")
            .getBean(Console.class);
    Callable<String> overview = () -> console.run("overview", "{}", "", false);

    Path migrations = Files.createDirectories(project.resolve("db/migrations"));
    Files.copy(tables, migrations.resolve("V1__orders.sql"));
    Files.writeString(tables, block("Keep the tables in migrations", "sql"));
    Files.writeString(migrations.resolve("V2__currency.sql"), block("Add the column", "sql"));
    Files.writeString(consumer.resolve("store.sql"), block("Change the handler", "sql"));
    twinbox("check", "--strict", project.toString());
    twinbox("test", project.toString());
    eventually().until(overview, rows -> rows.contains("running an old handler"));

    Properties flyway = new Properties();
    flyway.load(
        new StringReader(block("Roll it out", "properties").replace("db/", project + "/db/")));
    Flyway.configure().configuration(flyway).dataSource(jdbc.getDataSource()).load().migrate();

    eventually().until(overview, rows -> !rows.contains("needs repair"));
    publish(
        "{\"id\": \"A-1\", \"amount\": 1, \"currency\": \"CHF\"}",
        Map.of("outbox_id", "1", "type", "created"));
    eventually().until(() -> count("billing_orders WHERE currency = 'CHF'") == 1);
  }
}

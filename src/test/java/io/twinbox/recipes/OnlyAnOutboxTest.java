package io.twinbox.recipes;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.pubsub.TestPubSub;
import io.twinbox.testing.ManagedPostgres;
import io.twinbox.testing.Manual;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Runs every code block of docs/emit-from-a-service.md#use-only-the-outbox, without a superuser.
 */
@Tag("slow")
class OnlyAnOutboxTest {

  private static final String START = "Start the dispatcher";
  private static final String SCHEMA = "?currentSchema=events,public";
  private static final String FIRST_ORDER = "0a034f2d3110ff01";
  private static final String SECOND_ORDER = "0a034f2d3210ff01";

  private final ManagedPostgres postgres = new ManagedPostgres();
  private final TestPubSub pubSub = TestPubSub.start();
  private final JdbcTemplate shop = postgres.as("admin", "shop");
  private final JdbcTemplate service = postgres.as("shop_app", "shop");
  private final List<TwinboxProcess> processes = new ArrayList<>();

  @BeforeEach
  void prepare() {
    postgres.as("admin", "postgres").execute("CREATE DATABASE shop");
    shop.execute(
        "CREATE USER shop_app PASSWORD 'change-me'; CREATE TABLE shop_order (order_id text PRIMARY KEY, total numeric); GRANT INSERT ON shop_order TO shop_app");
    shop.execute(sql(START));
    for (String topic : List.of("orders", "refunds")) {
      pubSub.createTopic("my-project", topic);
      pubSub.createSubscription("my-project", topic, topic);
    }
  }

  @AfterEach
  void stop() {
    processes.forEach(TwinboxProcess::close);
    pubSub.close();
    postgres.close();
  }

  @Test
  void aServicePublishesBytesToTwoTopicsAndOnlyAnEventKeyMakesARetrySafe() {
    awaitLog(start(START), "runs dispatch to the topic orders");
    shop.execute(sql("Let your service insert"));

    service.execute(sql("Insert an event").replace("COMMIT", "ROLLBACK"));
    service.execute(sql("Insert an event").repeat(2));
    service.execute(sql("Retry safely").repeat(2));
    service.execute(sql("Insert an event").replace("'orders'", "'refunds'"));
    awaitLog(start("Add a topic"), "runs dispatch to the topic refunds");

    eventually().until(() -> shop.queryForList("TABLE events.pubsub_outbox_queue").isEmpty());
    assertThat(published("orders"))
        .containsExactlyInAnyOrder(FIRST_ORDER, FIRST_ORDER, SECOND_ORDER);
    assertThat(published("refunds")).containsExactly(FIRST_ORDER);
    assertThatThrownBy(() -> service.execute("TABLE events.pubsub_outbox"))
        .rootCause()
        .hasMessageContaining("permission denied");
    assertThat(postgres.objectsIn("shop", "public")).containsExactly("shop_order");
  }

  @Test
  void aTeamsOwnOutboxIsRefusedWithAdviceThatWorks() {
    shop.execute(
        "CREATE TABLE pubsub_outbox (id serial PRIMARY KEY, topic_name text, payload bytea)");
    TwinboxProcess refused = start(START, exports().replace(SCHEMA, ""));
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.output()).contains("public.pubsub_outbox exists already", SCHEMA);

    awaitLog(start("Delete old payloads"), "runs dispatch to the topic orders, maintain");
    shop.execute(sql("Let your service insert"));
    service.execute(sql("Insert an event") + sql("Retry safely"));

    eventually().until(() -> published("orders").containsAll(List.of(FIRST_ORDER, SECOND_ORDER)));
    assertThat(shop.queryForList("TABLE public.pubsub_outbox")).isEmpty();
  }

  @Test
  void aServiceWithTheRoleCallsOutboxPutWithoutNamingTheSchema() {
    shop.execute("CREATE ROLE twinbox_emit");
    postgres.migrate("twinbox", "shop" + SCHEMA);

    String page = "emit-from-a-service";
    shop.execute(Manual.block(page, "Give the service access", "sql").replace("shop", "shop_app"));
    service.execute(Manual.block(page, "Emit in your transaction", "sql"));

    assertThat(postgres.as("twinbox", "shop").queryForList("TABLE pubsub_outbox")).hasSize(1);
  }

  private static String sql(String heading) {
    return Manual.block("emit-from-a-service", heading, "sql");
  }

  private static String exports() {
    return Manual.block("emit-from-a-service", START, "sh").replaceFirst("TOPIC_NAME.*", "");
  }

  private TwinboxProcess start(String heading) {
    return start(heading, exports());
  }

  /** Runs the exports and then the command under this heading, in a shell. */
  private TwinboxProcess start(String heading, String exports) {
    String command = Manual.block("emit-from-a-service", heading, "sh").replaceAll("export .*", "");
    String script =
        (exports + command)
            .replace("db.example.com:5432", postgres.address())
            .replace("TOPIC_NAME", "exec env TOPIC_NAME")
            .replace(" twinbox", " \"$@\"");
    TwinboxProcess process =
        TwinboxProcess.classes("dispatch")
            .through("sh", "-c", script, "sh")
            .with("PUBSUB_EMULATOR_HOST", pubSub.endpoint())
            .with("BIGQUERY_EMULATOR_HOST", pubSub.endpoint())
            .start();
    processes.add(process);
    return process;
  }

  private static void awaitLog(TwinboxProcess process, String text) {
    Patience.whileAProcessStarts()
        .until(() -> !process.isAlive() || process.output().contains(text));
    assertThat(process.output()).contains(text);
  }

  private List<String> published(String topic) {
    return pubSub.stats().publishedMessages("projects/my-project/topics/" + topic).stream()
        .map(message -> HexFormat.of().formatHex(message.getData().toByteArray()))
        .toList();
  }
}

package io.twinbox.recipes;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.LocalPostgres;
import io.twinbox.local.pubsub.LocalPubSub;
import io.twinbox.testing.Manual;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs every code block of docs/only-an-outbox.md, on a new PostgreSQL server. */
@Tag("slow")
class OnlyAnOutboxTest {

  private static final String START = "Start the dispatcher";
  private static final String FIRST_ORDER = "0a034f2d3110ff01";
  private static final String SECOND_ORDER = "0a034f2d3210ff01";
  private static final String AS_SERVICE = "SET ROLE shop_app;";

  private final LocalPostgres postgres = LocalPostgres.start();
  private final LocalPubSub pubSub = LocalPubSub.start();
  private final JdbcTemplate shop = new JdbcTemplate(TwinboxTest.dataSource(postgres.url("shop")));
  private final List<TwinboxProcess> processes = new ArrayList<>();

  @BeforeEach
  void prepare() {
    new JdbcTemplate(postgres.dataSource()).execute("CREATE DATABASE shop");
    shop.execute(
        "CREATE USER shop_app; CREATE TABLE shop_order (order_id text PRIMARY KEY); GRANT INSERT ON shop_order TO shop_app");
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
    awaitLog(start(START, ""), "runs dispatch to the topic orders");
    shop.execute(sql("Give your service access"));

    shop.execute(AS_SERVICE + sql("Insert an event").replace("COMMIT", "ROLLBACK"));
    shop.execute(AS_SERVICE + sql("Insert an event").repeat(2));
    shop.execute(AS_SERVICE + sql("Retry safely").repeat(2));
    shop.execute(AS_SERVICE + sql("Insert an event").replace("'orders'", "'refunds'"));
    awaitLog(start("Add a topic", ""), "runs dispatch to the topic refunds");

    eventually().until(() -> shop.queryForList("TABLE pubsub_outbox_queue").isEmpty());
    assertThat(published("orders"))
        .containsExactlyInAnyOrder(FIRST_ORDER, FIRST_ORDER, SECOND_ORDER);
    assertThat(published("refunds")).containsExactly(FIRST_ORDER);
    assertThatThrownBy(() -> shop.execute(AS_SERVICE + "TABLE pubsub_outbox"))
        .rootCause()
        .hasMessageContaining("permission denied");
  }

  @Test
  void aTeamsOwnOutboxIsRefusedWithAdviceThatWorks() {
    shop.execute(
        "CREATE TABLE pubsub_outbox (id serial PRIMARY KEY, topic_name text, payload bytea)");
    String advice = "?currentSchema=events,public";
    TwinboxProcess refused = start(START, "");
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.output()).contains("public.pubsub_outbox exists already", advice);

    shop.execute(sql("If you have an outbox already"));
    awaitLog(start("Delete old payloads", advice), "runs dispatch to the topic orders, maintain");
    shop.execute(
        (sql("Give your service access")
                + AS_SERVICE
                + sql("Insert an event")
                + sql("Retry safely"))
            .replaceAll("pubsub_outbox|twinbox_allow_emit|outbox_put", "events.$0"));

    eventually().until(() -> published("orders").containsAll(List.of(FIRST_ORDER, SECOND_ORDER)));
    assertThat(shop.queryForList("TABLE public.pubsub_outbox")).isEmpty();
  }

  private static String sql(String heading) {
    return Manual.block("only-an-outbox", heading, "sql");
  }

  /** Runs the page's exports and then the command under this heading, in a shell. */
  private TwinboxProcess start(String heading, String urlParameters) {
    String exports = Manual.block("only-an-outbox", START, "sh").replaceFirst("TOPIC_NAME.*", "");
    String script =
        (exports + Manual.block("only-an-outbox", heading, "sh"))
            .replace(
                "db.example.com:5432/shop",
                "127.0.0.1:" + postgres.port() + "/shop" + urlParameters)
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

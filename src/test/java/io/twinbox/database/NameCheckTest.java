package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.twinbox.config.TwinboxProperties;
import io.twinbox.produce.BigQueryConfiguration;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.mock.env.MockEnvironment;

@Tag("slow")
class NameCheckTest extends TwinboxTest {

  private void check(String... changes) {
    MockEnvironment settings =
        new MockEnvironment()
            .withProperty("google.cloud.project", PROJECT)
            .withProperty("twinbox.topic-dir", topicDir.toString())
            .withProperty("topic.name", TOPIC)
            .withProperty("subscription.name", SUBSCRIPTION)
            .withProperty("twinbox.source", "shop")
            .withProperty("twinbox.consumer", "ledger");
    for (String change : changes) {
      settings.setProperty(change.split("=")[0], change.split("=")[1]);
    }
    TwinboxProperties process = mock(TwinboxProperties.class);
    when(process.routes()).thenReturn(List.of("produce", "consume"));
    new NameCheck(
        JdbcClient.create(jdbc),
        process,
        settings,
        Optional.of(new BigQueryConfiguration().tableFinder()));
  }

  @ParameterizedTest
  @CsvSource({
    "topic.name, ledger, orders-v2",
    "twinbox.source, orders, shop-v2",
    "twinbox.consume.key, ledger, payload.id",
    "twinbox.consumer, " + SUBSCRIPTION_PATH + ", ledger-v2"
  })
  void aSettingChangeThatCouldDuplicateEventsBlocksStartupUntilAnOperatorAcceptsIt(
      String setting, String usedBy, String value) {
    check();

    assertThatThrownBy(() -> check(setting + "=" + value))
        .hasMessageContaining("would look new")
        .hasMessageContaining("--setting='%s' --used-by='%s' --value='%s'", setting, usedBy, value);
    assertThat(count("twinbox_name")).as("names that are recorded").isEqualTo(4);

    jdbc.queryForList("SELECT twinbox_accept_name(?, ?, ?, 'test')", setting, usedBy, value);
    check(setting + "=" + value);
    assertThat(count("twinbox_audit")).isOne();
  }

  @Test
  void renamingATopicIsRefusedWhileItHasScheduledEventsEvenIfItsConsumerIsRenamedToo() {
    String accept = "SELECT twinbox_accept_name(?, ?, ?, 'test')";
    check();
    jdbc.execute("SELECT outbox_schedule('orders', 'x', event_key => 'a', due_at => now())");
    jdbc.queryForList(accept, "twinbox.consumer", SUBSCRIPTION_PATH, "sales-ledger");

    assertThatThrownBy(() -> check("twinbox.consumer=sales-ledger", "topic.name=sales"))
        .hasMessageContaining("--setting='topic.name' --used-by='sales-ledger' --value='sales'");
    assertThatThrownBy(() -> jdbc.queryForList(accept, "topic.name", "sales-ledger", "sales"))
        .hasMessageContaining("orders still has");
    check("twinbox.consumer=sales-ledger");
  }

  @Test
  void theStartupCheckAllowsRenamingASubscriptionAndAddingConsumersOrTopics() {
    check();
    check("subscription.name=renamed", "twinbox.consume.key=attributes.outbox_id ");
    check("subscription.name=orders-stock", "twinbox.consumer=stock");
    check("topic.name=refunds", "subscription.name=refunds", "twinbox.consumer=refunds");

    assertThat(count("twinbox_name WHERE value = 'shop'")).isEqualTo(2);
  }

  private void produce(String topic, String from) throws IOException {
    topicFile("query.sql", "SELECT * FROM " + from);
    check("topic.name=" + topic, "twinbox.consumer=" + topic, "subscription.name=" + topic);
    jdbc.update(
        "INSERT INTO produce_watermark (topic_name, source, watermark) VALUES (?, 'shop', '2026-03-01Z') ON CONFLICT DO NOTHING",
        topic);
  }

  @Test
  void topicsThatReadDifferentTablesMayShareASourceName() throws IOException {
    produce("orders", "shop.orders");
    produce("refunds", "shop.refunds AS orders");
    produce("archive", "shop.orders_2025");
    produce("outlet", "outlet.orders");

    assertThat(count("produce_watermark")).isEqualTo(4);
  }

  @Test
  void aTopicThatReadsAnotherTopicsBigQueryTableIsRejectedAsAPossibleRename() throws IOException {
    produce("orders", "shop.orders");
    produce("refunds", "shop.refunds");

    for (String from :
        List.of(
            "shop.orders",
            "shop.orders WHERE country = 'FR'",
            "shop.customers JOIN shop.orders USING (customer)",
            "`my-project.shop.orders`",
            "my-project.`shop`.Orders",
            "`shop.ord*`")) {
      assertThatThrownBy(() -> produce("sales", from))
          .as(from)
          .hasMessageContaining("but orders has used")
          .hasMessageNotContaining("refunds")
          .hasMessageNotContaining("starts automatically");
    }
    assertThatThrownBy(() -> produce("sales", "shop.orders_since(@since)"))
        .hasMessageContaining("but orders or refunds has used");
  }

  @Test
  void aNewTopicCannotStartWhileItIsIndistinguishableFromARenamedTopic() throws IOException {
    produce("orders", "shop.orders");
    jdbc.execute("TRUNCATE produce_table");
    assertThatThrownBy(() -> produce("refunds", "shop.refunds"))
        .hasMessageContaining("starts automatically");

    produce("orders", "shop.orders");
    produce("refunds", "shop.refunds");

    assertThat(count("produce_watermark")).isEqualTo(2);
  }

  @Test
  void theErrorForARenamedTopicSuggestsAStartTimeThatSkipsRowsAlreadyRead() throws IOException {
    produce("orders", "shop.orders");
    jdbc.execute(
        """
        INSERT INTO produce_watermark (topic_name, source, backfill, watermark)
        VALUES ('orders', 'shop', 'year', '2027-01-01Z'), ('refunds', 'shop', '', '2026-06-01Z');
        INSERT INTO produce_run (topic_name, source, backfill, watermark, since, until, newest, max_bytes_billed)
        VALUES ('orders', 'shop', 'year', '2026-01-01Z', '2026-01-01Z', '2027-01-01Z', '2026-03-02Z', 1)
        """);

    assertThatThrownBy(() -> produce("sales", "shop.orders"))
        .hasMessageContaining("from=2026-03-02T00:00:00.000001Z for orders")
        .hasMessageContaining("from=2026-06-01T00:00:00.000001Z for refunds");
  }
}

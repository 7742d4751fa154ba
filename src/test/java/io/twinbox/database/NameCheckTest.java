package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.twinbox.config.TwinboxProperties;
import io.twinbox.testing.TwinboxTest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.mock.env.MockEnvironment;

class NameCheckTest extends TwinboxTest {

  private void check(String... changes) {
    MockEnvironment settings =
        new MockEnvironment()
            .withProperty("google.cloud.project", PROJECT)
            .withProperty("topic.name", TOPIC)
            .withProperty("subscription.name", SUBSCRIPTION)
            .withProperty("twinbox.source", "shop")
            .withProperty("twinbox.consumer", "ledger");
    for (String change : changes) {
      settings.setProperty(change.split("=")[0], change.split("=")[1]);
    }
    TwinboxProperties process = mock(TwinboxProperties.class);
    when(process.routes()).thenReturn(List.of("produce", "consume"));
    new NameCheck(JdbcClient.create(jdbc), process, settings);
  }

  @ParameterizedTest
  @CsvSource({
    "topic.name, ledger, orders-v2",
    "twinbox.source, orders, shop-v2",
    "twinbox.consume.key, ledger, payload.id",
    "twinbox.consumer, " + SUBSCRIPTION_PATH + ", ledger-v2"
  })
  void aProcessWithAnotherNameDoesNotStartUntilItIsAccepted(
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
  void topicsShareASourceAndHaveSeveralConsumersWhoseSubscriptionsMayChange() {
    check();
    check("subscription.name=renamed", "twinbox.consume.key=attributes.outbox_id ");
    check("subscription.name=orders-stock", "twinbox.consumer=stock");
    check("topic.name=refunds", "subscription.name=refunds", "twinbox.consumer=refunds");

    assertThat(count("twinbox_name WHERE value = 'shop'")).isEqualTo(2);
  }
}

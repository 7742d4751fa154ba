package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.local.provider.LocalStripe;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

class ShopTest {

  private static final Path SHOP = Path.of("examples/shop");
  private static final String DEBITS =
      """
      SELECT concat_ws(' ', order_id, outcome.status, charged_back)
      FROM payment JOIN payment_outcome AS outcome USING (order_id)
      WHERE payment.status = 'processing'
      ORDER BY order_id
      """;

  @Test
  @Tag("slow")
  void theExampleShopsStockChargesRefundsAndChargebacksMatchItsOrders() throws IOException {
    StringWriter out = new StringWriter();
    Map<String, String> settings =
        Map.of(
            "spring.main.web-application-type",
            "none",
            "spring.jmx.enabled",
            "false",
            "camel.main.jmx-enabled",
            "false",
            "twinbox.routes",
            "receive,dispatch,consume",
            "twinbox.receive.port",
            "0",
            "twinbox.consume.max-attempts",
            "1");
    try (ProjectRun run =
        new ProjectRun(
            List.of(SHOP), settings, 0, (backends, console) -> true, new PrintWriter(out))) {
      assertThat(run.start(true)).as("%s", out).isTrue();
      JdbcTemplate jdbc = run.backends().jdbc;

      jdbc.execute(Files.readString(SHOP.resolve("place-orders.sql")));
      jdbc.execute(
          """
          SELECT outbox_put('orders', '{"order_id": "O-3"}', '{"type": "order.canceled"}', 'O-3');
          SELECT outbox_put('ordres', '{}')
          """);
      Patience.whileAProcessStarts().pollInterval(Duration.ofMillis(300)).until(run::update);

      assertThat(jdbc.queryForList(Files.readString(SHOP.resolve("compare.sql"))))
          .hasSize(9)
          .allSatisfy(
              row -> assertThat(row.get("consumer")).isNotNull().isEqualTo(row.get("shop")));
      assertThat(out.toString())
          .contains(
              "At the provider: charges %,.2f (191), refunds %,.2f (45), chargebacks %,.2f (1)."
                  .formatted(26_799.33, 3_176.23, 64.20),
              "Dead letters of billing: 1.",
              "Dead letters of warehouse: 1.",
              "Events for the topic 'ordres', which no folder of this run has: 1");
      assertThat(jdbc.queryForList(DEBITS, String.class))
          .containsExactly("O-2 succeeded 0.00", "O-4 failed 0.00", "O-6 succeeded 64.20");
      assertThat(run.backends().provider.requests())
          .allSatisfy(request ->
              assertThat(LocalStripe.form(request))
                  .containsEntry("metadata[idempotency_key]", request.key())
                  .containsKey("metadata[order_id]"));
      assertThat(reconcile(run)).contains("Balanced: charges, 200 groups");

      assertThatOnlyWhatHasSucceededCounts(run);
    }
  }

  private static String reconcile(ProjectRun run) {
    StringWriter out = new StringWriter();
    MockEnvironment environment = new MockEnvironment();
    run.backends().settings().forEach(environment::setProperty);
    Commands.line(environment, TwinboxApplication::run, null)
        .setOut(new PrintWriter(out, true))
        .execute("reconcile", SHOP.toString());
    return out.toString();
  }

  private static void assertThatOnlyWhatHasSucceededCounts(ProjectRun run) throws IOException {
    JdbcTemplate jdbc = run.backends().jdbc;
    jdbc.execute(
        """
        SELECT outbox_put('orders', jsonb_build_object('order_id', method, 'customer_id', 'c', 'payment_method', method, 'total', 10,
                                                       'lines', CAST('[]' AS jsonb)), '{"type": "order.placed"}', method)
        FROM unnest(ARRAY['pm_usBankAccount_processing', 'pm_card_pendingRefund', 'pm_card_refundFail']) AS method;
        SELECT outbox_put('orders', jsonb_build_object('order_id', method, 'amount', 10), '{"type": "refund.requested"}', method)
        FROM unnest(ARRAY['pm_card_pendingRefund', 'pm_card_refundFail']) AS method
        """);
    String statuses =
        """
        SELECT concat_ws(' ', payment.status, refund.status)
        FROM payment_outcome AS payment LEFT JOIN refund USING (order_id)
        WHERE order_id LIKE 'pm%'
        """;
    await()
        .atMost(Patience.LIMIT)
        .untilAsserted(() ->
            assertThat(jdbc.queryForList(statuses, String.class))
                .containsExactlyInAnyOrder("succeeded", "succeeded pending", "succeeded failed"));

    assertThat(jdbc.queryForList(Files.readString(SHOP.resolve("compare.sql"))).subList(0, 2))
        .extracting(row -> row.get("consumer").toString())
        .containsExactly("26829.33", "3176.23");
    assertThat(run.backends().provider.summary())
        .contains(
            "At the provider: charges %,.2f (194), refunds %,.2f (45), chargebacks %,.2f (1)."
                .formatted(26_829.33, 3_176.23, 64.20));
  }
}

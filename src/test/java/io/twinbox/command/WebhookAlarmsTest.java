package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the overview and the metrics make of the counts that a receiver reports. */
class WebhookAlarmsTest extends CommandTestBase {

  @BeforeEach
  void operateAsMaintain() throws IOException {
    useMaintainRole();
  }

  private void report(String counts) {
    jdbc.queryForList(
        "SELECT twinbox_receive_report('orders', 'stripe', '{}', CAST(? AS jsonb))", counts);
  }

  private void anHourPasses() {
    jdbc.execute(
        "UPDATE twinbox_receive_status SET refusing_since = refusing_since - interval '61 min'");
  }

  private List<String> trouble() throws IOException {
    List<String> states =
        rows("overview", "state", "health").stream().filter(row -> !row.endsWith(" ok")).toList();
    assertThat(metric("webhooks", "needs_repair"))
        .containsExactly(states.toString().contains("needs repair") ? "1" : "0");
    return states;
  }

  @Test
  void anHourOfOnlyRefusalsRaisesTheAlarmUntilARequestIsAccepted() throws IOException {
    report("{\"no signature\": 5}");
    anHourPasses();
    report("{\"wrong signature\": 2}");
    assertThat(trouble()).isEmpty();

    anHourPasses();
    report("{\"wrong signature\": 1}");
    report("{}");
    assertThat(trouble()).containsExactly("all refused needs repair");

    report("{\"accepted\": 1, \"wrong signature\": 1}");
    anHourPasses();
    assertThat(trouble()).isEmpty();
    assertThat(rows("overview", "step", "state", "count", "detail"))
        .containsExactly(
            "webhooks last accepted null null",
            "webhooks refused 9 no signature: 5, wrong signature: 4");
    assertThat(metric("refusals", "reason", "requests"))
        .containsExactly("no signature 5", "wrong signature 4");
  }

  @Test
  void aSignedRequestWithoutItsKeyRaisesTheAlarmUntilAnOperatorEndsIt() throws IOException {
    report("{\"no key\": 1}");
    report("{\"accepted\": 1}");
    assertThat(trouble()).containsExactly("signed but unusable needs repair");
    assertThat(out.toString()).contains("twinbox accept-refused --topic=orders --reason=WHY");

    repair("accept-refused");
    assertThat(trouble()).isEmpty();

    report("{\"unusable value\": 1, \"no attribute\": 2}");
    assertThat(trouble()).containsExactly("signed but unusable needs repair");
    assertThat(rows("overview", "state", "count")).contains("signed but unusable 3");
  }

  @Test
  void aSilentReceiverIsReportedUntilItIsRetired() throws IOException {
    report("{}");
    jdbc.execute("UPDATE twinbox_receive_status SET seen_at = now() - interval '6 min'");
    assertThat(trouble()).containsExactly("not running delayed");
    assertThat(out.toString()).contains("twinbox retire --name=orders/stripe");

    repair("retire --name=orders/stripe");
    assertThat(rows("overview", "state")).isEmpty();
  }
}

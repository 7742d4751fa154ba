package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PayloadTest extends CommandTestBase {

  @BeforeEach
  void actAsAnOperator() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute("SELECT outbox_put('orders', 'order', event_key => 'INV-1')");
    settings.put("spring.datasource.url", databaseUrl + "?options=-c%20role=twinbox_maintain");
    settings.put("twinbox.operate.show-payloads", "true");
    settings.put("twinbox.consumer", "ledger");
    settings.put("twinbox.source", "billing");
  }

  @Test
  void anEventWithoutACallIsPrintedWithThreeColumns() {
    assertThat(run("payload", "--id=INV-1")).as("%s", err).isZero();
    assertThat(out.toString()).containsPattern("^id +payload +attributes\n");
  }

  @Test
  void eachConsumersResponseOrRefusalIsShownUntilTheEventIsErased() throws IOException {
    jdbc.execute(
        """
        INSERT INTO twinbox_name (setting, value, used_by) VALUES ('topic.name', 'orders', 'bank');
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, answer, refusal)
        SELECT name, id, answer, refusal FROM pubsub_outbox, (VALUES ('bank', 'paid', NULL), ('ledger', NULL, 'HTTP 422')) AS c (name, answer, refusal);
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        SELECT consumer, idempotency_key, 'm', 'order', '{}', '', 1 FROM transactional_inbox_call ORDER BY consumer
        """);
    String[] columns = {"consumer", "response", "refusal"};

    assertThat(rows("payload --id=INV-1", columns)).containsExactly("ledger null HTTP 422");
    assertThat(rows("payload --id=stored:1", columns)).containsExactly("bank paid null");
    assertThat(
            count(
                "pg_roles WHERE rolname ~ '^twinbox_(read|reconcile|emit)$' AND has_column_privilege(oid, 'transactional_inbox_call', 'refusal', 'SELECT')"))
        .isZero();

    repair("erase --ids=INV-1");
    assertThat(count("transactional_inbox_call")).isZero();
  }

  @Test
  void aRejectedRowFollowsTheRulesOfPayloads() throws IOException {
    jdbc.execute(
        """
        INSERT INTO produce_reject (id, topic_name, source, event_key, reason, payload, last_seen_at)
        VALUES (gen_random_uuid(), 'orders', 'billing', NULL, 'no key', 'Erika', 'today'),
               (gen_random_uuid(), 'orders', 'billing', 'INV-2', 'no payload', NULL, 'yesterday')
        """);
    String id = rows("produce-rejects", "id").get(0);

    assertThat(rows("payload --id=" + id, "payload", "rejected")).containsExactly("Erika no key");
    assertThat(rows("audit", "action", "ids")).containsExactly("payload " + id);
    assertThat(rows("payload --id=INV-2", "rejected")).containsExactly("no payload");
    assertThat(commit("erase --ids=" + id)).isZero();
    assertThat(rows("payload --id=" + id)).isEmpty();
    settings.remove("twinbox.operate.show-payloads");
    assertThat(run("payload", "--id=INV-2")).isOne();
  }
}

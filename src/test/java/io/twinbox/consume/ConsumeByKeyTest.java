package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.Environment;

@Tag("slow")
class ConsumeByKeyTest extends TwinboxTest {

  private Environment settings;

  private Map<String, Object> run(String operation, Map<String, String> arguments) {
    SqlFile file =
        SqlFile.readAll("operation", settings).stream()
            .filter(candidate -> candidate.name().equals(operation))
            .findAny()
            .orElseThrow();
    return new SqlOperations(jdbc.getDataSource(), settings)
        .run(file, arguments, "test", true)
        .rows()
        .get(0);
  }

  private Object inbox(Object id) {
    return run("event", Map.of("ids", id.toString())).get("inbox");
  }

  private List<String> deadLetters() {
    return jdbc.queryForList(
        """
        SELECT concat_ws(' ', idempotency_key, CASE WHEN key_assigned THEN 'assigned' END, 'failed', failures)
        FROM transactional_inbox_dead_letter
        WHERE due_at = 'infinity' AND NOT replay
        """,
        String.class);
  }

  @Test
  void eachEventWithACompositeKeyIsAppliedOnceDespiteDuplicatesAndReplays() throws IOException {
    topicFile(
        "post.sql",
        "INSERT INTO effect VALUES (:#${header.source} || (CAST(convert_from(:#${body}, 'UTF8') AS json) ->> 'id'))");
    jdbc.execute(
        """
        ALTER TABLE effect ADD CONSTRAINT closed CHECK (what NOT LIKE 'closed%');
        -- Stored before the key was set. The first event was published twice.
        INSERT INTO transactional_inbox_dead_letter (consumer, message_id, payload, attributes, reason, attempts, failures, due_at)
        SELECT 'ledger', 'm' || n, convert_to(payload, 'UTF8'), json_build_object('source', source), 'no key', 1, 1, 'infinity'
        FROM (VALUES (1, 'old', '{"id": 1}'), (2, 'old', '{"id": 1}'), (3, 'closed', '{"id": ""}')) AS stored (n, source, payload)
        """);
    createTopicAndSubscription();
    settings =
        start(
                "consume,dispatch",
                "twinbox.consume.key=attributes.source,payload.id",
                "twinbox.consume.max-attempts=1")
            .getEnvironment();

    for (String source : List.of("a, b", "a, b", "c", "closed")) {
      publish("{\"id\": 1}", Map.of("source", source));
    }
    UUID own = put("{\"id\": \"2\"}", "{\"source\": \"c\"}", null);
    eventually().until(() -> count("pubsub_outbox_done") == 1 && backlog() == 0);

    assertThat(effects()).containsExactlyInAnyOrder("a, b1", "c1", "c2");
    assertThat(inbox("a%2C%20b:1")).isEqualTo("applied");
    assertThat(inbox(own)).isEqualTo("applied");
    assertThat(inbox("closed:1")).isEqualTo("dead letter. Run inbox-replay or inbox-discard");

    assertThat(run("inbox-assign-key", Map.of("reason", "test")).get("assigned")).hasToString("1");
    run("inbox-assign-key", Map.of("ids", "stored:3", "key", "closed:9", "reason", "test"));
    run("inbox-replay", Map.of("reason", "test"));
    eventually()
        .untilAsserted(() ->
            assertThat(deadLetters())
                .containsExactlyInAnyOrder(
                    "failed 1", "closed:9 assigned failed 2", "closed:1 failed 2"));

    jdbc.execute("ALTER TABLE effect DROP CONSTRAINT closed");
    run("inbox-replay", Map.of("reason", "test"));
    eventually().until(() -> count("effect") == 6);
    Map.of("old", 1, "closed", 9)
        .forEach((source, id) -> publish("{\"id\": %d}".formatted(id), Map.of("source", source)));
    eventually().until(() -> backlog() == 0);

    assertThat(effects())
        .containsExactlyInAnyOrder("a, b1", "c1", "c2", "old1", "closed", "closed1");
  }
}

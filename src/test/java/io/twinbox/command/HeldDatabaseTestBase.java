package io.twinbox.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/**
 * Sets up a database that is on hold because it was restored from an hour-old backup. Commands
 * connect with the role {@code twinbox_maintain}.
 */
abstract class HeldDatabaseTestBase extends CommandTestBase {

  @BeforeEach
  void restoredAnHourAgo() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute(
        "DO $$ BEGIN CREATE ROLE restorer LOGIN PASSWORD 'r' IN ROLE twinbox_maintain; EXCEPTION WHEN duplicate_object THEN END $$");
    settings.put("spring.datasource.username", "restorer");
    settings.put("spring.datasource.password", "r");
    settings.put("twinbox.consumer", "charges");
    jdbc.execute(
        "INSERT INTO twinbox_database (tables, active_at) VALUES ('other', now() - interval '1 hour')");
    consumer("charges", TOPIC);
    jdbc.execute("UPDATE transactional_inbox_consumer SET repeat_call = '23 hours'");
  }

  void consumer(String name, String topic) {
    jdbc.update(
        "INSERT INTO transactional_inbox_consumer (consumer, subscription, began_at) VALUES (?, 's', NULL)",
        name);
    jdbc.update(
        "INSERT INTO twinbox_name VALUES ('topic.name', ?, ?), ('twinbox.consume.key', ?, 'attributes.outbox_id')",
        name,
        topic,
        name);
    jdbc.update(
        "INSERT INTO transactional_inbox VALUES (?, 'first', now() - interval '1 day')", name);
  }

  String emit(String event) {
    return jdbc.queryForObject(
        "SELECT outbox_put(?, ?, event_key => ?)", String.class, TOPIC, event, event);
  }

  List<String> calls() {
    return jdbc.queryForList(
        """
        SELECT concat_ws(' ', convert_from(payload, 'UTF8'), CASE WHEN answer IS NOT NULL THEN answer WHEN waived THEN 'waived' ELSE doubt END)
        FROM transactional_inbox_dead_letter
        JOIN transactional_inbox_call USING (consumer, idempotency_key)
        ORDER BY id
        """,
        String.class);
  }

  int settle(String options, String file) throws IOException {
    topicFile("export.csv", file);
    long count = file.lines().filter(line -> !line.matches("(?i)(idempotency.)?key,.*")).count();
    return commit(
        "call-settle %s --made=%s --count=%d"
            .formatted(options, topicDir.resolve("export.csv"), count));
  }
}

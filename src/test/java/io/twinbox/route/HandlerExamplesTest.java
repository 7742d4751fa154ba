package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.test.Rehearsal;
import io.twinbox.command.test.TopicTests;
import io.twinbox.start.HandlerReload;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

/** Uses each file in {@code src/test/resources/handlers/accepted} as a handler. */
@Tag("slow")
class HandlerExamplesTest extends TwinboxTest {

  private static final String MESSAGE =
      """
      {"id": 1, "number": "1", "project": "Camel", "total": 100.5, "tags": ["#1"], "lines": [{"id": 1, "project": "Camel"}]}
      """;

  @Test
  void examplesFromCamelsDocumentationWorkUnchanged() throws Exception {
    jdbc.execute("CREATE TABLE projects (id int, project text, license text)");
    jdbc.execute(
        "CREATE PROCEDURE add_project(int, text) LANGUAGE sql"
            + " AS 'INSERT INTO projects VALUES ($1, $2)'");
    topicFile(
        "insert-project.sql",
        """
        -- this is a comment
        insert into projects (id, project, license)
        values (:#number, :#project, 'ASF')
        """);
    topicFile(
        "insert-lines.sql",
        """
        /* An object and a list of the payload are JSON, or an array. */
        insert into projects (id, project)
        select cast(line #>> '{id}' as int), line ->> 'project' -- :#unknown?
        from jsonb_array_elements(:#lines) as line
        where '#1' = any(:#tags) and 1 in (select 1 where array['#1'] <@ :#tags) and :#${body} ?? 'tags'
          and array['#1'] || :#project = array['#1', 'Camel']
          and '{"id":1,"project":"Camel"}' = any(cast(:#lines as text[]));

        -- End
        """);
    topicFile("topic.properties", "topic.name=orders\ntwinbox.consumer=ledger");
    put(MESSAGE);
    createTopicAndSubscription();
    ApplicationContext twinbox = start("consume", "twinbox.reload=true");
    for (Path example : examples("accepted")) {
      topicFile("handle.camel.yaml", Files.readString(example));
      assertThat(twinbox.getBean(HandlerReload.class).reload(twinbox.getBean(CamelContext.class)))
          .isEmpty();
      jdbc.execute("TRUNCATE projects");
      String key = example.getFileName().toString();
      publish(MESSAGE, Map.of("outbox_id", key));
      publish(MESSAGE, Map.of("outbox_id", key));
      eventually().alias(key).until(() -> backlog() == 0);
      assertThat(jdbc.queryForList("SELECT id || project FROM projects", String.class))
          .as(key)
          .containsExactly("1Camel");
      assertSameRowsInATest(key);
      assertRehearsalChangesNothing(key);
    }
    // The second object would be lost.
    publish(MESSAGE + MESSAGE, Map.of("outbox_id", "two"));
    eventually().until(() -> count("inbox_failing") == 1);
  }

  @Test
  void theScriptOfTheManualRunsUnchangedAndTakesEffectOnce() throws IOException {
    String page = Files.readString(Path.of("docs/handlers.md"));
    String[] parts = page.split("## Run an SQL script unchanged")[1].split("```.*\n");
    topicFile("handle.camel.yaml", parts[1]);
    topicFile("close-day.sql", parts[3]);
    jdbc.execute(
        """
        CREATE TABLE account (flags jsonb, fees int DEFAULT 5, blocked boolean CONSTRAINT broken CHECK (NOT blocked));
        INSERT INTO account VALUES ('[]'), ('["overdue"]'), ('["overdue", "partner"]')
        """);
    createTopicAndSubscription();
    start("consume", "twinbox.consume.check-statements=true");

    publish("{}", Map.of("outbox_id", "monday"));
    eventually().until(() -> count("inbox_failing") == 1);
    jdbc.execute("ALTER TABLE account DROP CONSTRAINT broken");
    publish("{}", Map.of("outbox_id", "monday"));

    eventually().until(() -> backlog() == 0 && count("transactional_inbox") == 1);
    assertThat(jdbc.queryForList("SELECT concat_ws(' ', fees, blocked) FROM account", String.class))
        .containsExactlyInAnyOrder("5", "10 t", "10");
  }

  private void assertSameRowsInATest(String example) throws Exception {
    String rows = jdbc.queryForObject("SELECT json_agg(projects) FROM projects", String.class);
    jdbc.execute("TRUNCATE projects");
    topicFile(
        "example.test.yaml",
        "- {name: example, events: [payload: %s], expect: {projects: %s}}"
            .formatted(MESSAGE.strip(), rows));

    assertThat(TopicTests.run(topicDir, jdbc.getDataSource(), Map.of()))
        .as(example)
        .containsExactly(new TopicTests.Result("example", List.of()));
    assertThat(count("projects")).as(example).isZero();
  }

  private void assertRehearsalChangesNothing(String example) throws Exception {
    String everyTable =
        """
        SELECT query_to_xml('SELECT count(*), max(CAST(xmin AS text)) FROM ' || tablename, false, false, '')
        FROM pg_tables
        WHERE schemaname = 'public' AND tablename NOT IN ('transactional_inbox_consumer', 'twinbox_process', 'twinbox_database')
        ORDER BY tablename
        """;
    List<String> before = jdbc.queryForList(everyTable, String.class);
    List<String> output = new ArrayList<>();

    Rehearsal.run(topicDir, topicDir, jdbc.getDataSource(), 10, output::add);

    assertThat(output).as(example).containsExactly("0 of 1 events have a different effect");
    assertThat(jdbc.queryForList(everyTable, String.class)).as(example).isEqualTo(before);
  }

  static List<Path> examples(String folder) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/handlers", folder))) {
      return files.sorted().toList();
    }
  }
}

package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.logging.LoggingSystem.ROOT_LOGGER_NAME;

import io.twinbox.TwinboxApplication;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;
import org.xml.sax.InputSource;
import picocli.CommandLine;

@Tag("slow")
class TestCommandTest {

  private static final String DATABASE = emptyDatabase();

  @TempDir private Path topic;
  private String databaseUrl = DATABASE;
  private String key = "attributes.outbox_id";
  private final StringWriter out = new StringWriter();

  private static String emptyDatabase() {
    String url = TwinboxTest.createDatabase();
    new JdbcTemplate(TwinboxTest.dataSource(url))
        .execute("CREATE DATABASE without_twinbox TEMPLATE template0");
    return url.replaceFirst("[^/]+$", "without_twinbox");
  }

  private void file(String name, String text) throws IOException {
    Files.writeString(topic.resolve(name), text);
  }

  @BeforeEach
  void stockTopic() throws IOException {
    file("topic.properties", "topic.name=orders\ntwinbox.source=shop");
    file("business-tables.sql", "CREATE TABLE stock (item text PRIMARY KEY, reserved numeric)");
    file(
        "handle.camel.yaml",
        """
        - route:
            from:
              uri: direct:handle
              steps:
                - unmarshal:
                    json: {}
                - to: sql:file:{{twinbox.topic-dir}}/reserve.sql
        """);
    file(
        "reserve.sql",
        """
        INSERT INTO stock VALUES (:#item, :#quantity)
        ON CONFLICT (item) DO UPDATE SET reserved = excluded.reserved
        """);
  }

  private int run(String... arguments) {
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "test",
                Map.of(
                    "spring.datasource.url",
                    databaseUrl,
                    "spring.datasource.username",
                    LocalPostgres.USER,
                    "spring.datasource.password",
                    LocalPostgres.PASSWORD,
                    "twinbox.consume.key",
                    key,
                    "twinbox.topic-dir",
                    topic.toString())));
    CommandLine line = Commands.line(environment, TwinboxApplication::run, null);
    line.setOut(new PrintWriter(out, true));
    return line.execute(arguments);
  }

  private String test(String tests) throws IOException {
    file("stock.test.yaml", tests);
    out.getBuffer().setLength(0);
    run("test", topic.toString());
    return out.toString().replace(topic + "/", "");
  }

  @Test
  void testFilesSupportYamlMergeKeys() throws IOException {
    assertThat(
            test(
                """
                - &first
                  name: merges
                  events:
                    - payload: &chair {item: chair, quantity: 2}
                    - payload: {item: <<, <<: *chair}
                  expect:
                    stock:
                      - &row {item: chair, reserved: 2}
                      - {<<: [*row], item: "<<"}
                - <<: *first
                  name: again
                """))
        .contains("ok      merges", "ok      again");
    assertThat(test("- name: no map\n  <<: text")).startsWith("stock.test.yaml:2: ");
  }

  @Test
  void eachFailedTestIsPrintedWithItsLineAndItsCause() throws IOException {
    assertThat(
            test(
                """
                - name: passes
                  events:
                    - payload: {item: chair, quantity: 2.00}
                  expect:
                    stock: [{item: chair, reserved: 2}]
                - name: differs
                  before:
                    stock: [{item: sofa, reserved: 1}, {item: lamp, reserved: 1}]
                  events:
                    - payload: {item: chair, quantity: 2}
                  expect:
                    stock:
                      - {item: chair, reserved: 3}
                      - {item: lamp, reserved: 1}
                - name: lacks a row
                  expect:
                    stock: [{item: chair}]
                - name: depends on the order
                  events:
                    - payload: {item: chair, quantity: 2}
                    - payload: {item: chair, quantity: 3}
                  expect:
                    stock: [{reserved: 3}]
                - name: is in order
                  events:
                    - {payload: {item: chair, quantity: 2}, ordering_key: chair}
                    - {payload: {item: chair, quantity: 3}, ordering_key: chair}
                  expect:
                    stock: [{reserved: 3}]
                - name: is rejected
                  events:
                    - payload: {item: null, quantity: 1}
                - name: is not rejected
                  events:
                    - payload: {item: chair, quantity: 1}
                  error: no item
                - name: has no query
                  given: {shop.orders: []}
                - name: has no list
                  expect: {stock: {item: chair}}
                """))
        .isEqualTo(
            """
            ok      passes
            FAILED  differs
            stock.test.yaml:13: stock {item: chair}: reserved is 2 instead of 3
            stock.test.yaml:12: stock {item: sofa, reserved: 1} is unexpected
            FAILED  lacks a row
            stock.test.yaml:17: stock {item: chair} is missing
            FAILED  depends on the order
            stock.test.yaml:18: this depends on the order of the events. Give them an ordering_key, or write a handler that works in any order. In another order:
            stock.test.yaml:23: stock: reserved is 2 instead of 3
            ok      is in order
            FAILED  is rejected
            stock.test.yaml:32: the event is rejected: reserve.sql in handle.camel.yaml:7: ERROR: null value in column "item" of relation "stock" violates not-null constraint Detail: Failing row contains (null, 1).
            FAILED  is not rejected
            stock.test.yaml:36: no event is rejected with this error
            FAILED  has no query
            query.sql:1: the file does not exist. Create it or correct its name.
            FAILED  has no list
            stock.test.yaml:40: this must be a list: write `- ` before each item
            7 failed, 2 passed
            """);
  }

  @Test
  void theTestCommandReportsFileErrorsWithLineNumbers() throws IOException {
    assertThat(
            test(
                """
                - name: table
                  expect: {stok: []}
                - name: column
                  expect:
                    stock:
                      - {item: chair, reservd: 1}
                - name: value
                  before:
                    stock: [{reserved: many}]
                - name: event
                  events:
                    - {payload: {}, atributes: {}}
                - name: attribute
                  events:
                    - {payload: {}, attributes: {n: 1}}
                - name: request
                  events: [{payload: {}}]
                  request: []
                  error: request
                """))
        .contains(
            "stock.test.yaml:2: relation \"stok\" does not exist\n",
            "stock.test.yaml:6: column \"reservd\" does not exist",
            "stock.test.yaml:9: invalid input syntax for type numeric: \"many\"\n",
            "stock.test.yaml:12: unknown key `atributes`. Valid keys: payload, attributes, ",
            "stock.test.yaml:15: Pub/Sub would reject this event: attribute \"n\" is a JSON number",
            "stock.test.yaml:18: there is no call.camel.yaml that makes a request\n");
    assertThat(test("- name: part\n  expects: {}"))
        .startsWith(
            "stock.test.yaml:2: unknown key `expects`. Valid keys: name, given, runs, events, ");
    assertThat(test("- name: itself\n  events: &a [*a]"))
        .startsWith("stock.test.yaml:2: this part contains an alias of itself");
    assertThat(test("- name: twice\n  name: twice"))
        .startsWith("stock.test.yaml:2: found duplicate key name");

    file("business-tables.sql", "CREATE TABLE stock (item text);\n\nCREATE TABL x ()");
    assertThat(test("- name: tables"))
        .contains("business-tables.sql:3: syntax error at or near \"TABL\"");
    assertThat(run("test", "topics/none")).isEqualTo(2);
  }

  @Test
  void theTablesCanComeFromPgDump() throws IOException {
    file(
        "business-tables.sql",
        """
        \\restrict x
        SELECT pg_catalog.set_config('search_path', '', false);
        CREATE TABLE public.stock (item text PRIMARY KEY, reserved numeric);
        \\unrestrict x
        """);
    assertThat(
            test(
                """
                - name: reserved
                  events: [{payload: {item: chair, quantity: "2.50"}}]
                  expect: {stock: [{reserved: 2.5}]}
                """))
        .startsWith("ok ");
  }

  @Test
  void aCommitStatementInATestsSchemaFileIsRejected() throws IOException {
    file("business-tables.sql", "CREATE TABLE committed (item text);\nCOMMIT");

    assertThat(test("- name: commits")).contains("business-tables.sql:1: EXECUTE of transaction");
    assertThat(
            new JdbcTemplate(TwinboxTest.dataSource(DATABASE))
                .queryForObject("SELECT to_regclass('committed')", String.class))
        .isNull();
  }

  @Test
  void aTestRunsOnAnyPostgresAndLeavesNothingBehind() throws IOException {
    JdbcTemplate jdbc = new JdbcTemplate(TwinboxTest.dataSource(DATABASE));
    String objects =
        "SELECT CAST(oid AS text) FROM pg_class UNION SELECT nspname FROM pg_namespace ORDER BY 1";
    List<String> before = jdbc.queryForList(objects, String.class);
    assertThat(
            test(
                """
                - name: an event takes effect
                  events:
                    - payload: {item: chair, quantity: 2}
                  expect:
                    stock: [{item: chair, reserved: 2}]
                """))
        .endsWith("1 passed\n");
    assertThat(jdbc.queryForList(objects, String.class)).isEqualTo(before);
  }

  @Test
  void aTestCanExpectTheEventsThatAHandlerEmitsAsOutboxRows() throws IOException {
    file(
        "reserve.sql",
        """
        SELECT outbox_put(
          topic        => 'deliveries',
          payload      => CAST(json_build_object('item', CAST(:#item AS text), 'because_of', CAST(:#${header.outbox_id} AS text)) AS text),
          attributes   => '{"type": "reserved", "version": "1"}',
          ordering_key => :#item,
          event_key    => :#${header.outbox_id})
        """);
    assertThat(
            test(
                """
                - name: a delivery is announced
                  events:
                    - payload: {item: chair}
                  expect:
                    pubsub_outbox:
                      - {topic_name: deliveries, payload: {item: chair}, attributes: {type: reserved}}
                - name: another one is
                  events:
                    - payload: {item: chair}
                  expect:
                    pubsub_outbox:
                      - payload: {item: sofa}
                        ordering_key: chair
                """))
        .isEqualTo(
            """
            ok      a delivery is announced
            FAILED  another one is
            stock.test.yaml:12: pubsub_outbox {ordering_key: chair}: payload.item is chair instead of sofa
            1 failed, 1 passed
            """);
  }

  @Test
  void theRequestToAnExternalServiceIsComparedWithTheExpectedRequest() throws IOException {
    file("topic.properties", "topic.name=orders\ntwinbox.source=shop\nprovider.plan=free");
    file(
        "call.camel.yaml",
        """
        - route:
            from:
              uri: direct:call
              steps:
                - unmarshal:
                    json: {}
                - validate:
                    simple: ${body[item]} != null
                - setHeader:
                    name: Authorization
                    simple: Bearer ${properties:provider.key}
                - setBody:
                    simple: '{"sku": "${body[item]}", "plan": "${properties:provider.plan}"}'
                - to: https://shop.example/orders?okStatusCodeRange=200-299
        """);
    file("reserve.sql", "INSERT INTO stock VALUES (:#${variable.response}, 1)");
    String tests =
        """
        - name: passes
          events:
            - payload: {item: chair}
              request:
                path: /orders
                headers: {authorization: Bearer provider.key}
                body: {sku: chair, plan: free}
              response: reserved
            - {payload: {item: sofa}, request: {body: {sku: sofa}}, response: reserved too}
          expect:
            stock: [{item: reserved}, {item: reserved too}]
        - name: differs
          events:
            - payload: {item: chair}
          request:
            method: PUT
            headers: {Authorization: Basic, X-Plan: free}
            body: {sku: chair, plan: gold}
          error: plan
        - name: is made twice
          events:
            - payload: {item: chair}
          request: [{method: POST}, {method: GET}]
        - name: is not made
          events:
            - payload: {}
          request: []
          error: Validation failed
        - name: is missing
          events:
            - payload: {}
          request: {method: POST}
          error: Validation failed
        - name: is made
          events:
            - payload: {item: chair}
          request: []
          error: unexpected
        """;
    assertThat(test(tests))
        .isEqualTo(
            """
            ok      passes
            FAILED  differs
            stock.test.yaml:16: request {body.sku: chair}: method is POST instead of PUT, headers.Authorization is Bearer provider.key instead of Basic, headers.X-Plan is null instead of free, body.plan is free instead of gold
            FAILED  is made twice
            stock.test.yaml:23: request {method: GET} is missing
            ok      is not made
            FAILED  is missing
            stock.test.yaml:32: request {method: POST} is missing
            FAILED  is made
            stock.test.yaml:37: request {method: POST, path: /orders, body.sku: chair, body.plan: free} is unexpected
            4 failed, 2 passed
            """);
  }

  @Test
  void theHandlerGetsANullResponseIfTheCallRouteSentNoRequest() throws IOException {
    file(
        "call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - filter: {simple: "${header.type} == 'paid'", steps: [to: 'https://shop.example/orders']}
        """);
    file(
        "reserve.sql",
        "INSERT INTO stock VALUES (:#item, CAST(:#${variable.response} AS numeric))");

    assertThat(
            test(
                """
                - name: only one is paid
                  response: 7
                  events:
                    - {payload: {item: chair}, attributes: {type: paid}}
                    - {payload: {item: table}, attributes: {type: free}}
                  expect:
                    stock: [{item: chair, reserved: 7}, {item: table, reserved: null}]
                """))
        .startsWith("ok      only one is paid");
  }

  @Test
  void aLogStepThatWouldFailTheMessageFailsTheTest() throws IOException {
    file(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - log: {message: "${body[item].noSuchMethod()}", loggingLevel: DEBUG}
              - log: "Reserving ${body[item].trim()}, ${body[note]}"
              - to: sql:file:{{twinbox.topic-dir}}/reserve.sql
        """);
    LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
    LogLevel level = logging.getLoggerConfiguration(ROOT_LOGGER_NAME).getConfiguredLevel();
    // As in every command.
    logging.setLogLevel(ROOT_LOGGER_NAME, LogLevel.OFF);
    try {
      assertThat(
              test(
                  """
                  - name: a text is logged
                    events: [{payload: {item: chair, quantity: 2}}]
                    expect: {stock: [{item: chair}]}
                  - name: a number cannot be trimmed
                    events: [{payload: {item: 7, quantity: 2}}]
                    error: trim
                  """))
          .endsWith("\n2 passed\n");
    } finally {
      logging.setLogLevel(ROOT_LOGGER_NAME, level);
    }
  }

  @Test
  void theCallRouteRunsEvenIfATestDoesNotMentionIt() throws IOException {
    file(
        "call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - validate: {simple: "${body[item]} != null"}
              - to: http://provider.test/orders
        """);
    file(
        "reserve.sql",
        "INSERT INTO stock SELECT 'ordered' WHERE CAST(:#${variable.response} AS text) IS NOT NULL");

    assertThat(
            test(
                """
                - name: is rejected by the call
                  events: [{payload: {}, response: {}}]
                  error: Validation failed
                - name: has a response
                  events: [{payload: {item: chair}}]
                  expect: {stock: [{item: ordered}]}
                """))
        .endsWith("\n2 passed\n");
  }

  @Test
  void testsUseTheTableDefinitionsOfAParentFolderAndAreReportedAsJUnitXml(@TempDir Path project)
      throws Exception {
    Files.move(topic.resolve("business-tables.sql"), project.resolve("business-tables.sql"));
    assertThat(run("test", project.toString())).isOne();
    String test = "- {name: <A>, events: [{payload: {item: a, quantity: 1}}], expect: {stock: %s}}";
    file("stock.test.yaml", test.formatted("[{item: a}]"));
    FileSystemUtils.copyRecursively(topic, project.resolve("right"));
    file("stock.test.yaml", test.formatted("[]"));
    FileSystemUtils.copyRecursively(topic, project.resolve("right/wrong"));
    file("handle.camel.yaml", "- from: {uri: 'direct:other', steps: [log: x]}");
    FileSystemUtils.copyRecursively(topic, project.resolve("broken"));
    Path report = project.resolve("reports/junit.xml");

    assertThat(run("test", project + "/right", project + "/broken", "--junit=" + report)).isOne();

    assertThat(out.toString()).contains("There is no topic in").endsWith("2 failed, 1 passed\n");
    assertThat(
            XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                    "concat(sum(//testsuite/@tests), count(//failure), //testcase[not(*)]/@name)",
                    new InputSource(report.toUri().toString())))
        .isEqualTo("32<A>");
  }

  @Test
  void testEventsAreDeduplicatedByTheConfiguredMessageKey() throws IOException {
    file("topic.properties", "twinbox.consume.key=message-id, payload.item");
    file(
        "call.camel.yaml",
        """
        - route:
            from:
              uri: direct:call
              steps:
                - to: https://shop.example/orders
        """);
    file("reserve.sql", "INSERT INTO stock VALUES (:#item, 1)");
    assertThat(
            test(
                """
                - name: is skipped as a duplicate
                  events:
                    - {payload: {item: chair}, message_id: 7}
                    - {payload: {item: chair}, message_id: 7}
                  request: {headers: {Idempotency-Key: "7:chair"}}
                  expect: {stock: [{item: chair}]}
                - name: is published again
                  events: [{payload: {item: chair}}, {payload: {item: chair}}]
                  error: duplicate key value
                - name: has no key
                  events: [{attributes: {item: chair}}]
                  error: needs message-id and payload.item as its message key
                - name: differs in too little
                  events:
                    - {payload: {item: chair, quantity: 1}, message_id: 7}
                    - {payload: {item: chair, quantity: 2}, message_id: 7, request: {method: POST}}
                """))
        .isEqualTo(
            """
            ok      is skipped as a duplicate
            ok      is published again
            ok      has no key
            FAILED  differs in too little
            stock.test.yaml:16: request {method: POST} is missing
            stock.test.yaml:16: an event was skipped, because another one has the same message key 7:chair (twinbox.consume.key)
            1 failed, 3 passed
            """);
  }

  @Test
  void aGeneratedTestHasNoControlCharacters() {
    databaseUrl = TwinboxTest.createDatabase();
    new JdbcTemplate(TwinboxTest.dataSource(databaseUrl))
        .update(
            """
            INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, ordering_key)
            SELECT 'stock', 'K-1', 'm1', 'x', '{}', 'No order ' || key, 10, key FROM CAST(? AS text) AS key
            """,
            "O\033[2J\n1");

    assertThat(run("test", "--from", "K-1")).isZero();

    assertThat(out.toString())
        .startsWith("# It failed: No order O [2J 1\n")
        .contains("ordering_key: \"O\\e[2J\\n1\"");
  }

  @Test
  void theFromOptionGeneratesATestFromADeadLetter() throws IOException {
    String url = TwinboxTest.createDatabase();
    new JdbcTemplate(TwinboxTest.dataSource(url))
        .execute(
            """
            INSERT INTO transactional_inbox_dead_letter
              (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, ordering_key)
            VALUES ('stock', 'K-1', 'm1', convert_to('{"item": null, "quantity": 2.50, "note": "Lieferung\\nan Tor 3", "zip": "01234"}', 'UTF8'),
                    '{"outbox_id": "K-1", "type": "placed", "CamelTwinboxAnswer": "{\\"id\\": \\"ch_1\\"}"}', 'reserve.sql: no item', 10, 'O-1')
            """);
    databaseUrl = url;

    assertThat(run("test", "--from", "stored:1")).isZero();

    assertThat(out.toString())
        .isEqualTo(
            """
            # It failed: reserve.sql: no item
            - name: Event stored:1 is applied
              events:
                - payload:
                    item: null
                    quantity: 2.50
                    note: |-
                      Lieferung
                      an Tor 3
                    zip: 01234
                  attributes:
                    type: placed
                  ordering_key: O-1
                  response:
                    id: ch_1
              expect: {}
            """);
    assertThat(test(out.toString())).contains("null value in column \"item\"");
  }

  @Test
  void aTestGeneratedFromADeadLetterPreservesBinaryPayloadsAndStringAttributes()
      throws IOException {
    databaseUrl = TwinboxTest.createDatabase();
    new JdbcTemplate(TwinboxTest.dataSource(databaseUrl))
        .execute(
            """
            INSERT INTO transactional_inbox_dead_letter (consumer, message_id, payload, attributes, reason, attempts)
            VALUES ('stock', 'm1', '\\x00ff', '{"size": "~", "googclient_schemaencoding": "BINARY"}', 'no JSON', 10)
            """);
    file(
        "handle.camel.yaml",
        """
        - route:
            from:
              uri: direct:handle
              steps:
                - to: sql:SELECT outbox_put('copies', CAST(:#${body} AS bytea), jsonb_build_object('size', CAST(:#size AS text)), event_key => 'copy')
        """);

    key = "message-id";

    assertThat(run("test", "--from", "stored:1")).isZero();

    assertThat(out.toString()).contains("message_id: m1");
    String expect = "pubsub_outbox: [{payload: !!binary AP8=, attributes: {size: '~'}}]";
    assertThat(test(out.toString().replace("{}", "{" + expect + "}"))).endsWith("\n1 passed\n");
  }

  @Test
  void theRehearseCommandReportsAHandlerEditThatDelaysOrCancelsAScheduledEvent()
      throws IOException {
    databaseUrl = TwinboxTest.createDatabase();
    String schedule =
        "SELECT outbox_schedule('reminders', 'x', event_key => 'r', due_at => now() + interval '3 days')";
    new JdbcTemplate(TwinboxTest.dataSource(databaseUrl))
        .execute(schedule + ", outbox_put('orders', '{}')");
    file("topic.properties", "topic.name=orders\ntwinbox.consumer=stock");
    file("reserve.sql", schedule);
    Path edited = Files.createDirectory(topic.resolve("edited"));
    for (String name : List.of("topic.properties", "handle.camel.yaml", "reserve.sql")) {
      Files.copy(topic.resolve(name), edited.resolve(name));
    }
    assertThat(run("rehearse", edited.toString())).isZero();

    Files.writeString(edited.resolve("reserve.sql"), schedule.replace("3 days", "5 days"));
    assertThat(run("rehearse", edited.toString())).isOne();

    Files.writeString(
        edited.resolve("reserve.sql"), schedule + ", outbox_cancel('reminders', 'r')");
    assertThat(run("rehearse", edited.toString())).isOne();
    assertThat(out.toString()).contains("pubsub_outbox_cancelled");
  }

  @Test
  void rehearseComparesTheOldAndTheEditedHandlerOnRealEventsWithoutCommitting() throws IOException {
    databaseUrl = TwinboxTest.createDatabase();
    JdbcTemplate jdbc = new JdbcTemplate(TwinboxTest.dataSource(databaseUrl));
    jdbc.execute(
        """
        CREATE TABLE stock (id bigint GENERATED ALWAYS AS IDENTITY, item text, reserved numeric, at timestamptz DEFAULT clock_timestamp());
        INSERT INTO stock (item, reserved) VALUES ('lamp', 1), ('sofa', 1);
        SELECT outbox_put('orders', '{"item": "chair", "quantity": 2}', event_key => 'O-1'),
               outbox_put('orders', '{"item": "lamp", "quantity": 3}', event_key => 'O-2'),
               outbox_put('orders', '{"item": "sofa", "quantity": 4}', event_key => 'O-3');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES ('stock', 'O-4', 'm1', '{"item": "desk"}', '{}', 'no quantity', 10)
        """);
    file("topic.properties", "topic.name=orders\ntwinbox.source=shop\ntwinbox.consumer=stock");
    file("reserve.sql", "INSERT INTO stock (item, reserved) VALUES (:#item, :#quantity)");
    Path edited = Files.createDirectory(topic.resolve("edited"));
    for (String name : List.of("topic.properties", "handle.camel.yaml")) {
      Files.copy(topic.resolve(name), edited.resolve(name));
    }
    Files.writeString(
        edited.resolve("reserve.sql"),
        """
        WITH gone AS (DELETE FROM stock WHERE item = :#item AND item = 'lamp')
        INSERT INTO stock (item, reserved)
        SELECT :#item, CASE :#item WHEN 'chair' THEN 20 ELSE CAST(:#${optional(${body[quantity]})} AS numeric) END
        """);

    assertThat(run("rehearse", edited.toString())).isEqualTo(1);

    assertThat(
            out.toString()
                .replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "ID")
                .replaceAll("(\\[quantity]).*", "$1"))
        .isEqualTo(
            """
            1 of 1 dead letters now pass
            ID: deleted from stock {rows: 1} is new
            ID: stock {item: chair}: reserved is 20 instead of 2
            O-4: is no longer rejected: reserve.sql in handle.camel.yaml:7: Cannot find key [quantity]
            O-4: stock {item: desk, reserved: null} is new
            3 of 4 events have a different effect
            """);
    assertThat(jdbc.queryForList("SELECT item FROM stock", String.class))
        .containsExactly("lamp", "sofa");

    Files.writeString(edited.resolve("topic.properties"), "twinbox.consume.key=payload.item");
    assertThat(run("rehearse", edited.toString())).isEqualTo(1);
    assertThat(out.toString())
        .containsPattern("has the message key sofa instead of \\S+, so it could be applied again")
        .doesNotContain("has the message key desk");

    Files.writeString(
        edited.resolve("call.camel.yaml"),
        """
        - route:
            from:
              uri: direct:call
              steps:
                - log: calls
        """);
    assertThat(run("rehearse", edited.toString())).isEqualTo(4);
    assertThat(out.toString())
        .contains(
            "None of the 4 events could be compared. Rehearse other events with --last, or write a test\n"
                + "Skipped, because the response to their call is not stored: 4, such as ");

    Files.writeString(edited.resolve("topic.properties"), "topic.name=orders\nTOPIC_NAME=sales");
    assertThat(run("test", edited.toString())).isEqualTo(1);
    assertThat(out.toString()).contains("topic.properties:2: topic.name is set twice");
  }

  @Test
  void rehearseDoesNotCountAnEventForWhichNeitherHandlerWrites() throws IOException {
    databaseUrl = TwinboxTest.createDatabase();
    new JdbcTemplate(TwinboxTest.dataSource(databaseUrl))
        .execute(
            "CREATE TABLE entry (id int PRIMARY KEY, total numeric); INSERT INTO entry VALUES (1, 500); SELECT outbox_put('orders', '{}')");
    String insert = "INSERT INTO entry VALUES (1, %s) ON CONFLICT DO NOTHING";
    file("reserve.sql", insert.formatted("500"));
    Path edited = Files.createDirectory(topic.resolve("edited"));
    for (String name : List.of("topic.properties", "handle.camel.yaml")) {
      Files.copy(topic.resolve(name), edited.resolve(name));
    }
    Files.writeString(edited.resolve("reserve.sql"), insert.formatted("500 / 100"));

    assertThat(run("rehearse", edited.toString())).isEqualTo(4);
    assertThat(out.toString()).contains("neither handler writes");
  }

  @Test
  void rehearseListsOnlyTheRowsThatTheEditedHandlerWritesDifferently() throws IOException {
    databaseUrl = TwinboxTest.createDatabase();
    new JdbcTemplate(TwinboxTest.dataSource(databaseUrl))
        .execute(
            """
            CREATE TABLE note (content jsonb);
            SELECT outbox_put('orders', '{}', event_key => 'a')
            """);
    String insert = "INSERT INTO note VALUES ('{\"kept\": 1}'), ('{\"edited\": %d}')";
    file("reserve.sql", insert.formatted(1));
    Path edited = Files.createDirectory(topic.resolve("edited"));
    for (String name : List.of("topic.properties", "handle.camel.yaml")) {
      Files.copy(topic.resolve(name), edited.resolve(name));
    }
    Files.writeString(edited.resolve("reserve.sql"), insert.formatted(2));

    assertThat(run("rehearse", edited.toString())).isEqualTo(1);

    assertThat(out.toString().replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "ID"))
        .isEqualTo(
            """
            ID: note: content.edited is 2 instead of 1
            1 of 1 events have a different effect
            """);
    assertThat(run("rehearse", topic.toString())).isZero();

    file("topic.properties", "topic.name=without-events");
    assertThat(run("rehearse", edited.toString())).isEqualTo(4);
    assertThat(out.toString()).contains("No events were compared, because this database has none");
  }
}

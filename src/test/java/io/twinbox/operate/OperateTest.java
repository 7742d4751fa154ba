package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.Manual;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Operations, metrics and access control over HTTP. */
@Tag("slow")
class OperateTest extends DeployedTest {

  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void aBigQueryRowTakesEffectWithTheRightsOfEachRole() throws Exception {
    topicFile(
        "query.sql",
        """
        SELECT event_key, payload, updated_at AS watermark
        FROM shop.orders
        WHERE updated_at >= @since AND updated_at < @until
        """);
    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      bigQuery.createTable(
          "shop",
          "orders",
          """
          [{"name": "event_key", "type": "STRING"}, {"name": "payload", "type": "STRING"},
           {"name": "updated_at", "type": "TIMESTAMP"}]
          """);
      bigQuery.append(
          "shop",
          "orders",
          List.of(
              """
              {"event_key": "1", "payload": "a row", "updated_at": "2026-03-01T10:00:00Z"}\
              """));
      ConfigurableApplicationContext produce =
          startAs("produce", "bigquery.emulator.host=" + bigQuery.url());
      assertThat(SpringApplication.exit(produce)).isZero();
    }

    eventually().untilAsserted(() -> assertThat(effects()).contains("a row"));
    assertThat(run("produce-runs", "").toString()).contains("\"rows_queued\":1");
  }

  @Test
  void anEventOfAServiceTakesEffectWithTheRightsOfEachRole() {
    UUID old = put("old");
    jdbc.update(
        "UPDATE pubsub_outbox SET created_at = now() - interval '60 days' WHERE id = ?", old);

    new JdbcTemplate(new DriverManagerDataSource(databaseUrl, "pod_emit", DATABASE_PASSWORD))
        .queryForObject("SELECT outbox_put('orders', 'emitted', '{}')", UUID.class);

    new JdbcTemplate(new DriverManagerDataSource(databaseUrl, "pod_consume", DATABASE_PASSWORD))
        .queryForObject("SELECT outbox_put('orders', 'emitted by a handler')", UUID.class);

    eventually()
        .untilAsserted(
            () -> assertThat(effects()).contains("old", "emitted", "emitted by a handler"));
    eventually().until(() -> count("pubsub_outbox_done WHERE id = '%s'".formatted(old)) == 1);
    jdbc.update(
        "UPDATE pubsub_outbox_done SET done_at = now() - interval '60 days' WHERE id = ?", old);
    eventually()
        .until(() -> jdbc.queryForList("SELECT id FROM pubsub_outbox WHERE id = ?", old).isEmpty());
  }

  @Test
  void aDeadLetterIsReplayedAndTheRepairIsAudited() throws Exception {
    put("bad letter");
    eventually()
        .untilAsserted(
            () -> assertThat(run("inbox-dead", "no_bad_effect", "").toString()).contains("key"));
    jdbc.execute("ALTER TABLE effect DROP CONSTRAINT no_bad_effect");

    // A script may not find any ids.
    assertThat(run("inbox-replay", "", "null", "INC-7").toString()).contains("\"requested\":0");
    assertThat(run("inbox-replay", "no_bad_effect", "", "INC-7").toString())
        .startsWith("[{\"requested\":1,\"items\":[{\"name\":");

    eventually().untilAsserted(() -> assertThat(effects()).contains("bad letter"));
    assertThat(run("audit", "", "").get(0))
        .contains(JSON.getNodeFactory().textNode("INC-7"))
        .contains(JSON.getNodeFactory().textNode("pod_maintain/mia"));
  }

  @Test
  void aDeadEventIsReplayed() throws Exception {
    String id;
    try (var refusal =
        pubSub
            .faults()
            .failPublishWhen(
                message -> message.getData().toStringUtf8().equals("refused"),
                Status.INVALID_ARGUMENT)) {
      id = put("refused").toString();
      eventually()
          .untilAsserted(() -> assertThat(run("event", id).toString()).contains("\"dead\""));
    }

    assertThat(run("outbox-replay", "", id, "the topic accepts it now").toString())
        .contains("\"replayed\":1");

    eventually()
        .untilAsserted(
            () -> assertThat(run("event", id).get(0).get("applied_at").isTextual()).isTrue());
  }

  @Test
  void theConsoleActsOnlyForConsumersOfItsTopicWhoseKeyItKnows() throws Exception {
    jdbc.execute(
        """
        INSERT INTO twinbox_name VALUES
          ('topic.name', 'mail', 'orders'), ('twinbox.consume.key', 'mail', 'attributes.id'), ('topic.name', 'old', 'orders'),
          ('topic.name', 'stock', 'other'), ('twinbox.consume.key', 'stock', 'attributes.id');
        INSERT INTO transactional_inbox_dead_letter (consumer, message_id, payload, attributes, reason, attempts)
        VALUES ('mail', 'm', '', '{"id": "its own", "outbox_id": "not its key"}', 'no key', 1)
        """);

    assertThat(console("inbox-assign-key", "mail", false)).contains("\"assigned\":1");
    assertThat(count("inbox_dead WHERE consumer = 'mail' AND key IS NULL")).isOne();
    console("inbox-assign-key", "mail", true);
    assertThat(count("inbox_dead WHERE key = 'its own'")).isOne();
    for (String consumer : List.of("old", "stock")) {
      assertThat(console("inbox-replay", consumer, true))
          .contains("cannot act for the consumer " + consumer);
    }
  }

  private String console(String operation, String consumer, boolean commit) throws IOException {
    return exec(
            "io.twinbox:type=Console",
            "run",
            new String[] {operation, "{\"reason\": \"why\"}", consumer, "" + commit})
        .get("value")
        .asText();
  }

  @Test
  void aTopicCanAddItsOwnOperations() throws Exception {
    jdbc.update("INSERT INTO effect VALUES ('before')");

    assertThat(run("rename-effect", "before", "after", "a typo").toString())
        .contains("\"renamed\":1");

    assertThat(effects()).contains("after").doesNotContain("before");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status",
        "overview",
        "per-minute|",
        "failures|",
        "failure-group|group-0|",
        "search|O-1|",
        "outcome|1",
        "payload|unknown|",
        "inbox-discarded|",
        "outbox-dead||",
        "outbox-discard|00000000-0000-0000-0000-000000000000|why",
        "outbox-republish|00000000-0000-0000-0000-000000000000|||why",
        "outbox-republish||2026-01-01|2026-01-02 10:00Z|why",
        "inbox-discard|1000,1001|why",
        "erase|00000000-0000-0000-0000-000000000000|why",
        "inbox-failing||",
        "inbox-assign-key|1000|a key|why",
        "produce-rejects|",
        "produce-runs|",
        "changed-rows|",
        "accept-changed||why",
        "accept-refused|why",
        "reconcile-status",
        "reconcile-results|",
        "reconcile-accept|revenue|why",
        "produce-clear-rejects|why"
      })
  void everyOperationRunsWithTheRightsOfMaintain(String call) throws Exception {
    String[] parts = call.split("\\|", -1);
    assertThat(run(parts[0], Arrays.copyOfRange(parts, 1, parts.length)).isArray()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "outbox-republish||not a time||why|'not a time' is not a valid value for since",
        "outbox-discard||why|ids is missing: The events: their ids",
        "outbox-discard|00000000-0000-0000-0000-000000000000| |reason is missing",
        "outbox-dead||many|'many' is not a valid value for limit",
        "produce-set-watermark|2026-01-01|why|has no watermark yet"
      })
  void anInvalidArgumentIsExplained(String call) throws Exception {
    String[] parts = call.split("\\|", -1);
    JsonNode answer = exec(parts[0], Arrays.copyOfRange(parts, 1, parts.length - 1));
    assertThat(answer.get("error").asText()).contains(parts[parts.length - 1]);
  }

  @Test
  void aFailingMetricDoesNotAffectOthers() {
    eventually()
        .untilAsserted(() ->
            assertThat(get("/actuator/prometheus", login()).body().lines())
                .contains(
                    "twinbox_metrics_up{file=\"broken\",topic=\"orders\"} 0.0",
                    "twinbox_metrics_up{file=\"inbox\",topic=\"orders\"} 1.0",
                    "twinbox_metrics_up{file=\"outbox\",topic=\"orders\"} 1.0",
                    "twinbox_metrics_up{file=\"produce\",topic=\"orders\"} 1.0",
                    "twinbox_metrics_up{file=\"reconcile\",topic=\"orders\"} 1.0",
                    "twinbox_metrics_up{file=\"retention\",topic=\"orders\"} 1.0",
                    "twinbox_metrics_up{file=\"server\",topic=\"orders\"} 1.0",
                    "twinbox_metrics_up{file=\"tables\",topic=\"orders\"} 1.0",
                    "twinbox_metrics_up{file=\"throughput\",topic=\"orders\"} 1.0")
                .anyMatch(line -> line.startsWith("twinbox_effects_number{topic=\"orders\"}"))
                .filteredOn(line -> line.startsWith("twinbox_"))
                .allMatch(line -> line.contains("topic=\"")));
  }

  @Test
  void aNumberThatCannotBeReadIsNullInJmx() {
    Runnable known =
        () ->
            eventually()
                .untilAsserted(() -> assertThat(ledgerNumbers()).allMatch(JsonNode::isNumber));
    known.run();

    jdbc.execute("REVOKE SELECT ON effect, twinbox_pause FROM pod_maintain, twinbox_maintain");
    try {
      eventually().untilAsserted(() -> assertThat(ledgerNumbers()).allMatch(JsonNode::isNull));
    } finally {
      jdbc.execute("GRANT SELECT ON effect, twinbox_pause TO twinbox_maintain");
    }
    known.run();
  }

  /** Returns a number of the folder's own metric, and one that is 0 if its metric has no row. */
  private List<JsonNode> ledgerNumbers() throws IOException {
    JsonNode numbers = read("io.twinbox:type=Consumer,name=ledger");
    return List.of(numbers.path("effects_number"), numbers.path("pause_age_seconds.consume"));
  }

  @Test
  void aConsumersMBeanEndsWithItButItsTopicsStaysForTheOthers() throws IOException {
    String consumer = "io.twinbox:type=Consumer,name=\"mail, EU\"";
    ConfigurableApplicationContext second =
        startAs(
            "maintain",
            "twinbox.consumer=mail, EU",
            "subscription.name=mail",
            "spring.jmx.enabled=true",
            "spring.jmx.unique-names=true");
    eventually().until(() -> read(consumer).has("inbox_dead_letters"));

    second.close();

    assertThat(read(consumer)).isEmpty();
    eventually().until(() -> read("io.twinbox:type=Topic,name=orders").has("outbox_events.due"));
  }

  private JsonNode read(String bean) throws IOException {
    return jolokia(Map.of("type", "read", "mbean", bean)).path("value");
  }

  @Test
  void onlyTheHealthProbesNeedNoLogin() {
    for (String probe : List.of("liveness", "readiness")) {
      HttpResponse<String> answer = get("/actuator/health/" + probe);
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.body()).isEqualTo("{\"status\":\"UP\"}");
    }
    for (String path :
        List.of(
            "/actuator/health",
            "/actuator/prometheus",
            "/actuator/jolokia",
            "/actuator/hawtio",
            "/actuator/hawtio/index.html",
            "/")) {
      assertThat(get(path).statusCode()).as(path).isEqualTo(401);
      assertThat(get(path, "Authorization", basic("wrong")).statusCode()).as(path).isEqualTo(401);
    }
    assertThat(get("/actuator/health", login()).body()).contains("\"db\"", "\"camelHealth\"");
  }

  @Test
  void aPageThatIsReloadedWithAnOldPasswordLeadsToTheLogin() {
    HttpResponse<String> response =
        send(
            to("/actuator/hawtio/twinbox")
                .headers("Accept", "text/html", "Authorization", "Basic b2xkOm9sZA=="));

    assertThat(response.headers().firstValue("Location")).get().asString().endsWith("/login");
  }

  @Test
  void aScriptIsAskedForBasicCredentialsButAnOldTabIsNot() {
    for (String path : List.of("/actuator/prometheus", "/actuator/jolokia")) {
      assertThat(get(path, "Accept", "*/*").headers().map()).containsKey("www-authenticate");
    }
    for (String token : List.of("any", "outdated")) {
      HttpResponse<String> response =
          send(
              to("/actuator/hawtio/jolokia/")
                  .headers("Accept", "*/*", "Cookie", "XSRF-TOKEN=any", "X-XSRF-TOKEN", token)
                  .POST(HttpRequest.BodyPublishers.ofString("{\"type\":\"version\"}")));
      assertThat(response.statusCode()).isIn(401, 403);
      assertThat(response.headers().map()).doesNotContainKey("www-authenticate");
    }
  }

  @Test
  void theManualsCurlCommandReadsAnMBean() throws Exception {
    String command = Manual.blockWith("reference", "/actuator/jolokia");
    ProcessBuilder curl = new ProcessBuilder("sh", "-c", command.replace(":8080", ":" + port));
    curl.environment().put("SPRING_SECURITY_USER_NAME", USER);
    curl.environment().put("SPRING_SECURITY_USER_PASSWORD", PASSWORD);
    eventually()
        .until(() -> read("io.twinbox:type=Consumer,name=ledger").has("inbox_dead_letters"));

    JsonNode response = JSON.readTree(curl.start().getInputStream());

    assertThat(response.path("value").isNumber()).as("%s", response).isTrue();
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void unauthenticatedRequestsCreateNoSessionsOrLogEntries(CapturedOutput output) {
    List<HttpRequest.Builder> requests =
        List.of(
            to("/"),
            to("/actuator/jolokia;x"),
            to("/actuator/hawtio/twinbox").header("Accept", "text/html"),
            to("/actuator/health/liveness").header("Accept", "text/html"),
            to("/login")
                .headers("Cookie", "XSRF-TOKEN=any", "X-XSRF-TOKEN", "any")
                .headers("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("username=mia&password=wrong")));
    for (HttpRequest.Builder request : requests) {
      assertThat(send(request).headers().allValues("Set-Cookie"))
          .noneMatch(cookie -> cookie.startsWith("JSESSIONID"));
    }
    assertThat(output).doesNotContain("Exception");
  }

  @Test
  void dangerousOperationsAreForbiddenEvenAfterLogin() throws Exception {
    String camel = "org.apache.camel:context=*,type=context,name=*";
    String context = jolokia(Map.of("type", "search", "mbean", camel)).get("value").get(0).asText();
    String route =
        jolokia(Map.of("type", "search", "mbean", "org.apache.camel:type=routes,*"))
            .get("value")
            .get(0)
            .asText();
    for (String[] call :
        new String[][] {
          {context, "sendStringBody(java.lang.String,java.lang.String)", "direct:x", "x"},
          {context, "stop()"},
          {route, "remove()"},
          {route, "updateRouteFromXml(java.lang.String)", "<route/>"},
          {"com.sun.management:type=HotSpotDiagnostic", "dumpHeap", "/tmp/never", "true"},
          {"com.sun.management:type=DiagnosticCommand", "vmSystemProperties"},
          {"java.util.logging:type=Logging", "setLoggerLevel", "a", "ALL"},
        }) {
      assertThat(exec(call[0], call[1], Arrays.copyOfRange(call, 2, call.length)).get("status"))
          .as(Arrays.toString(call))
          .hasToString("403");
    }
    assertThat(
            jolokia(
                    Map.of(
                        "type", "read",
                        "mbean", "java.lang:type=Runtime",
                        "attribute", "SystemProperties"))
                .get("status"))
        .hasToString("403");
  }

  @Test
  void crossSiteRequestsAreRejected() throws Exception {
    HttpRequest.Builder forged =
        to("/actuator/jolokia")
            .headers(login())
            .header("Origin", "https://elsewhere.example.com")
            .POST(HttpRequest.BodyPublishers.ofString("{\"type\":\"version\"}"));
    assertThat(send(forged).statusCode()).isEqualTo(403);
    String link = "/actuator/jolokia/exec/io.twinbox:type=Operations/status";
    assertThat(JSON.readTree(get(link, login()).body()).get("status")).hasToString("405");
  }

  @Test
  void hawtioWorksBehindAProxyWithHttps() {
    HttpRequest.Builder version =
        to("/actuator/hawtio/jolokia")
            .headers(login())
            .headers("Cookie", "XSRF-TOKEN=any", "X-XSRF-TOKEN", "any")
            .header("Origin", "https://8080-workspace.example.com")
            .POST(HttpRequest.BodyPublishers.ofString("{\"type\":\"version\"}"));
    assertThat(send(version).body()).contains("\"status\":200");
    assertThat(get("/actuator/hawtio", login()).headers().firstValue("Location"))
        .hasValue("/actuator/hawtio/");
  }

  /** Runs an operation as Hawtio does, and returns its rows. */
  private JsonNode run(String operation, String... arguments) throws IOException {
    JsonNode answer = exec(operation, arguments);
    assertThat(answer.get("status")).as(answer.toString()).hasToString("200");
    return JSON.readTree(answer.get("value").asText());
  }

  private JsonNode exec(String operation, String... arguments) throws IOException {
    return exec("io.twinbox:type=Operations", operation, arguments);
  }

  private JsonNode exec(String bean, String operation, String... arguments) throws IOException {
    return jolokia(
        Map.of("type", "exec", "mbean", bean, "operation", operation, "arguments", arguments));
  }

  private JsonNode jolokia(Map<String, Object> request) throws IOException {
    ObjectNode body = JSON.valueToTree(request);
    return JSON.readTree(
        send(to("/actuator/jolokia")
                .headers(login())
                .headers("Cookie", "XSRF-TOKEN=any", "X-XSRF-TOKEN", "any")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString())))
            .body());
  }

  private static String[] login() {
    return new String[] {"Authorization", basic(PASSWORD)};
  }

  private static String basic(String password) {
    return "Basic "
        + Base64.getEncoder()
            .encodeToString((USER + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  private HttpResponse<String> get(String path, String... headers) {
    return send(headers.length == 0 ? to(path) : to(path).headers(headers));
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}

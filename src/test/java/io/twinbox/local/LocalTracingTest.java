package io.twinbox.local;

import static io.twinbox.testing.Patience.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.operate.Chromium;
import io.twinbox.operate.Jolokia;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;

@Tag("slow")
@Tag("browser")
class LocalTracingTest {

  private static final String ORDER = "{\"customer\": \"Müller & <Sons>\"}";
  private static final String KEY = "private-key&1";

  private final int port = FreePort.next();
  @TempDir private Path project;
  private ProjectRun run;

  @BeforeEach
  void start() throws IOException {
    write("orders/topic.properties", "topic.name=orders");
    write(
        "orders/billing/topic.properties",
        "topic.name=orders\nsubscription.name=billing\ntwinbox.consumer=billing");
    write("orders/billing/business-tables.sql", "CREATE TABLE billed (what text)");
    write(
        "orders/billing/call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - setHeader: {name: X-Account, simple: "${properties:provider.key}"}
              - setHeader: {name: Authorization, constant: Basic private-login}
              - setHeader: {name: X-Auth-Key, constant: private-header}
              - to: sql:SELECT 'private-row'?outputHeader=X-Tenant
              - to: "{{provider.url}}/orders?a=1&b=2"
              - unmarshal: {json: {}}
              - setBody: {simple: "${body[id]}"}
        """);
    write(
        "orders/billing/handle.camel.yaml",
        """
        - route:
            id: bill
            streamCache: false
            from:
              uri: direct:handle
              steps:
                - setHeader: {name: note, constant: '{"credentials":{"password":"a&private"}}'}
                - convertBodyTo: java.nio.ByteBuffer
                - convertBodyTo: byte[]
                - convertBodyTo: java.io.Reader
                - convertBodyTo: String
                - setBody: {simple: "${collate(9)}"}
                - split:
                    simple: "${body}"
                    streaming: true
                    steps:
                      - setBody: {simple: "${body[0]}"}
                      - to:
                          id: store
                          uri: sql:INSERT INTO billed VALUES (:#${body})?noop=true&batch=false
        """);
    Map<String, String> settings =
        Map.of(
            "server.port",
            String.valueOf(port),
            "provider.key",
            KEY,
            "spring.security.user.password",
            "console");
    run =
        new ProjectRun(
            List.of(project),
            settings,
            0,
            (backends, console) -> true,
            new PrintWriter(System.out, true, UTF_8));
    assertThat(run.start(true)).isTrue();
    run.backends()
        .provider
        .answerWith(request ->
            new LocalProvider.Answer(
                200,
                """
                {"access_token": "private-token", "id": 7, "private_key": "private-pem",
                 "client_assertion": "private-claim", "event_key": "E-1"}\
                """));
  }

  @AfterEach
  void stop() {
    run.close();
  }

  @Test
  void everyFolderTracesWithoutChangingAMessageOrShowingASecret() throws IOException {
    JsonNode tracers =
        Jolokia.ask(port, Map.of("type", "search", "mbean", "org.apache.camel:type=tracer,*"))
            .get("value");
    assertThat(tracers).hasSize(2);
    for (JsonNode tracer : tracers) {
      Jolokia.ask(
          port,
          Map.of(
              "type",
              "write",
              "mbean",
              tracer.asText(),
              "attribute",
              "BodyIncludeStreams",
              "value",
              true));
      exec(tracer, "setEnabled", true);
      assertThat(exec(tracer, "dumpAllTracedMessagesAsJSon()").get("status")).hasToString("403");
    }

    order();

    StringBuilder trace = new StringBuilder();
    for (JsonNode tracer : tracers) {
      trace.append(exec(tracer, "dumpAllTracedMessagesAsXml()").path("value").asText());
    }
    assertThat(trace)
        .contains(
            "publish-send",
            "apply-once",
            "{{provider.key}}",
            "{access_token=(hidden), id=7, ",
            "credentials&quot;:(hidden)",
            "event_key=E-1")
        .containsPattern("Idempotency-Key'>\\p{XDigit}{8}-")
        .containsOnlyOnce("publish-if-any")
        .doesNotContainPattern("private(?!_key)");
    assertThat(run.backends().provider.requests())
        .singleElement()
        .satisfies(request -> {
          assertThat(request.body()).isEqualTo(ORDER);
          assertThat(request.headers()).containsValues(KEY, "private-row");
        });
  }

  @Test
  void hawtioShowsTheBodyAtAStep() throws IOException {
    ChromeDriver browser = Chromium.start();
    try {
      browser.manage().window().setSize(new Dimension(1900, 1000));
      browser.get("http://127.0.0.1:%d/actuator/hawtio/camel".formatted(port));
      for (String text : List.of("Expand all", "bill", "Trace", "Start Tracing")) {
        click(browser, "//*[self::a or self::button][normalize-space() = '%s']".formatted(text));
      }
      Map<String, String> enabled =
          Map.of(
              "type",
              "read",
              "mbean",
              "org.apache.camel:name=BacklogTracer,*",
              "attribute",
              "Enabled");
      eventually()
          .until(() -> Jolokia.ask(port, enabled).findValuesAsText("Enabled").contains("true"));

      order();

      click(browser, "//tr[td = 'store']//button");
      click(browser, "//*[self::a or self::button][normalize-space() = 'Body']");
      eventually().until(() -> browser.findElement(By.tagName("body")).getText().contains(ORDER));
      Path folder = Files.createDirectories(Path.of("target/screenshots"));
      Files.write(folder.resolve("trace.png"), browser.getScreenshotAs(OutputType.BYTES));
    } finally {
      browser.quit();
    }
  }

  private void order() {
    run.backends().jdbc.queryForList("SELECT outbox_put('orders', ?)", ORDER);
    eventually()
        .untilAsserted(() ->
            assertThat(run.backends().jdbc.queryForList("TABLE billed", String.class))
                .containsExactly(ORDER));
  }

  private JsonNode exec(JsonNode bean, String operation, Object... arguments) throws IOException {
    return Jolokia.ask(
        port,
        Map.of(
            "type",
            "exec",
            "mbean",
            bean.asText(),
            "operation",
            operation,
            "arguments",
            arguments));
  }

  private static void click(ChromeDriver browser, String path) {
    eventually()
        .ignoreExceptions()
        .untilAsserted(() -> browser.findElement(By.xpath(path)).click());
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(project.resolve(file).getParent());
    Files.writeString(project.resolve(file), text);
  }
}

package io.twinbox.operate;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import io.twinbox.serve.SampleProject;
import io.twinbox.serve.SampleServices;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks Camel's MBeans for a message's body, as an operator, whose login may do the most. */
@Tag("slow")
class BodiesInJmxTest {

  private static final String BODY = "a-private-body";

  private int port;

  @Test
  void serveShowsNoBodyOrApiKeyEvenIfCamelRecordsMessages(@TempDir Path root) throws IOException {
    Path call = SampleProject.writeTo(root).path("orders/payments/call.camel.yaml");
    // The call must stay in flight, however long the test takes.
    Files.writeString(
        call,
        Files.readString(call)
            .replace("${properties:provider.key}", "{{provider.key}}")
            .replace(
                "{{twinbox.consumer}}",
                "{{provider.key}}?key=RAW({{provider.key}})&responseTimeout=3600000"));
    Files.writeString(
        call.resolveSibling("handle.camel.yaml"),
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:SELECT md5('{{provider.key}}')
              - enrich: {constant: "sql:SELECT length('{{provider.key}}')"}
              - to: sql:SELECT 'no-secret'
        """);
    try (SampleServices services = new SampleServices(TwinboxTest.createDatabase());
        TwinboxProcess serve =
            TwinboxProcess.command(
                    "serve",
                    root.toString(),
                    "--without=topics/invoices",
                    "--without=topics/invoices/ledger")
                .with(services.variables)
                .with("CAMEL_TRACE_ENABLED", "true", "CAMEL_TRACE_ACTIVITY_ENABLED", "true")
                .with("CAMEL_MAIN_MESSAGE_HISTORY", "true", "CAMEL_ERRORREGISTRY_ENABLED", "true")
                .with("CAMEL_MAIN_INFLIGHT_REPOSITORY_BROWSE_ENABLED", "true")
                .start()) {
      port = serve.ready().port();
      // The warehouse fails, because the body is not JSON. The payment stays in flight.
      services.provider.hold();
      services.jdbc.queryForList("SELECT outbox_put('orders', ?)", BODY);
      eventually()
          .until(() ->
              services.count("transactional_inbox_dead_letter") > 0
                  && !services.provider.requests().isEmpty());

      // The tracers are not listed, so Hawtio offers no tab. They are still there, and record.
      assertThat(search("org.apache.camel:type=tracer,*")).isEmpty();
      assertThat(search("org.apache.camel:*").toString())
          .contains("no-secret")
          .doesNotContain("key-of-PAYMENTS");
      List<Map<String, Object>> requests = new ArrayList<>();
      for (JsonNode context : search("org.apache.camel:type=context,*")) {
        String tracer = context.asText().replaceFirst(",.*", ",type=tracer,name=BacklogTracer");
        assertThat(ask(Map.of("type", "read", "mbean", tracer)).at("/value/Enabled").asBoolean())
            .isTrue();
        requests.add(Map.of("type", "read", "mbean", tracer));
        for (String format : List.of("", "AsXml", "AsJSon")) {
          requests.add(exec(tracer, "dumpAllTracedMessages" + format, List.of()));
        }
      }
      ask(Map.of("type", "list", "path", "org.apache.camel"))
          .get("value")
          .forEachEntry((name, bean) -> addRequests(requests, "org.apache.camel:" + name, bean));

      List<String> answers = new ArrayList<>();
      for (List<Map<String, Object>> some : Lists.partition(requests, 500)) {
        ask(some).forEach(answer -> answers.add(answer.toString()));
      }
      assertThat(answers)
          .filteredOn(answer -> answer.contains(BODY) || answer.contains("key-of-PAYMENTS"))
          .isEmpty();
      assertThat(answers)
          .filteredOn(answer -> answer.contains("browse()") && answer.contains("\"status\":200"))
          .as("what the tab Exchanges asks for")
          .anyMatch(answer -> answer.contains("AwaitManager"))
          .anyMatch(answer -> answer.contains("attempt-answer"));
    }
  }

  /** Reads each attribute, and runs each operation that leaves the routes running. */
  private static void addRequests(List<Map<String, Object>> requests, String name, JsonNode bean) {
    requests.add(Map.of("type", "read", "mbean", name, "config", Map.of("ignoreErrors", "true")));
    for (Map.Entry<String, JsonNode> operation : bean.path("op").properties()) {
      if (!operation.getKey().matches("(stop|suspend|reset).*")) {
        for (JsonNode parameters : operation.getValue().findValues("args")) {
          requests.add(exec(name, operation.getKey(), parameters.findValuesAsText("type")));
        }
      }
    }
  }

  private static Map<String, Object> exec(String bean, String operation, List<String> types) {
    return Map.of(
        "type",
        "exec",
        "mbean",
        bean,
        "operation",
        operation + "(" + String.join(",", types) + ")",
        "arguments",
        types.stream().map(type -> type.equals("boolean") ? "true" : "100").toList());
  }

  private JsonNode search(String pattern) throws IOException {
    return ask(Map.of("type", "search", "mbean", pattern)).get("value");
  }

  private JsonNode ask(Object request) throws IOException {
    return Jolokia.ask(port, request);
  }
}

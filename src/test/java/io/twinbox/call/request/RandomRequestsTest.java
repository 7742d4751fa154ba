package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.twinbox.command.test.TopicTests;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.TwinboxTest;
import java.io.StringReader;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Builds calls with random methods, URLs, headers and bodies. A server must decode what the route
 * has set, and {@code twinbox test} must see the same. For other seeds, add {@code -Dseeds=1-1000}.
 */
class RandomRequestsTest extends CallRouteFixture {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final DataSource DATABASE = TwinboxTest.dataSource(TwinboxTest.createDatabase());
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final List<String> PIECES =
      Stream.concat(
              RandomTemplatesTest.AWKWARD.stream().filter(it -> !it.equals("\0")),
              Stream.of("]]>", "]]", ">", "\r", "東"))
          .toList();

  /** A request as the service understands it. */
  private record Decoded(
      String method,
      String segment,
      List<String> query,
      Map<String, String> headers,
      List<String> body) {}

  private final List<Object> steps = new ArrayList<>();
  private final List<String> values = new ArrayList<>();
  private Random random;

  static LongStream seeds() {
    return System.getProperty("seeds") == null
        ? LongStream.of(1, 2, 3)
        : RandomTemplatesTest.seeds();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aServiceAndATestSeeWhatTheRouteHasSet(long seed) throws Exception {
    random = new Random(seed);
    steps.clear();
    values.clear();
    steps.add(Map.of("unmarshal", Map.of("json", Map.of())));
    steps.add(Map.of("setVariable", Map.of("name", "v", "simple", "${body}")));
    List<Decoded> expected = Stream.generate(this::addRequest).limit(20).toList();
    payload = JSON.writeValueAsString(values);
    provider.answerWith(request -> new Answer(200, "{}"));

    call(new Yaml().dump(steps), Map.of());

    List<Object> seen = new ArrayList<>();
    for (int i = 0; i < expected.size(); i++) {
      Request request = provider.requests().get(i);
      Map<String, String> headers =
          Maps.filterKeys(request.headers(), expected.get(i).headers::containsKey);
      assertThat(decode(request, headers))
          .as("-Dseeds=%d: %s", seed, request)
          .isEqualTo(expected.get(i));
      seen.add(
          Map.of(
              "method",
              request.method(),
              "path",
              request.path(),
              "headers",
              headers,
              "body",
              request.body()));
    }
    assertThat(twinboxTest(seen)).isEmpty();
  }

  private Decoded addRequest() {
    String method = oneOf(List.of("GET", "POST", "PUT", "PATCH", "DELETE"));
    String header = oneOf(List.of("date", "cache-control", "if-match", "accept", "x-note"));
    String headerValue = "a" + text().replaceAll("[^ -~ü]", "") + "z";
    String segment = "a" + text();
    setHeader("Idempotency-Key", "${header.Idempotency-Key}/" + steps.size());
    setHeader(header, read(headerValue));
    steps.add(Map.of("removeHeaders", "CamelHttp*"));
    setHeader("CamelHttpPath", "/" + read(segment));
    List<String> query = new ArrayList<>();
    StringJoiner uri = new StringJoiner("&", "PROVIDER/to?", "");
    for (String name :
        oneOf(List.of(List.<String>of(), List.of("z"), List.of("z", "e[]", "e[]")))) {
      // Camel refuses these in a URI, unless they are in RAW().
      String value = text().replaceAll("[%{}]", "");
      query.add(name + "=" + value);
      uri.add(name + "=" + URLEncoder.encode(value, UTF_8));
    }
    if (random.nextBoolean()) {
      String value = text();
      query.add("q=" + value);
      setHeader("CamelHttpQuery", "q=" + read(value));
    }
    if (random.nextBoolean()) {
      uri.add("httpMethod=" + method);
    } else {
      setHeader("CamelHttpMethod", method);
    }
    boolean hasBody = method.equals("DELETE") ? random.nextBoolean() : !method.equals("GET");
    List<String> body = hasBody ? addBody(text(), text()) : List.of();
    steps.add(Map.of("to", uri.toString()));
    return new Decoded(method, segment, query, Map.of(header, headerValue), body);
  }

  private List<String> addBody(String a, String b) {
    List<String> format =
        oneOf(
            List.of(
                List.of("application/json", "${map(a, %s, b, %s)}"),
                List.of("application/json", "{\"a\": \"%s\", \"b\": \"%s\"}"),
                List.of(FORM, "${map(a, %s, b, %s)}"),
                List.of(FORM, "a=%s&b=%s"),
                List.of("text/xml", "<pay a=\"%s\">%s</pay>"),
                List.of(
                    "application/xml", "<?xml version='1.0'?><pay a='%s'><![CDATA[%s]]></pay>")));
    setHeader("Content-Type", format.get(0));
    steps.add(Map.of("setBody", Map.of("simple", format.get(1).formatted(read(a), read(b)))));
    return List.of("a=" + a, "b=" + b);
  }

  private static Decoded decode(Request request, Map<String, String> headers) throws Exception {
    URI uri = URI.create(request.path());
    String type = request.headers().get("content-type");
    List<String> body;
    if (type == null || type.startsWith(FORM)) {
      body = fields(request.body());
    } else if (type.contains("json")) {
      body =
          JSON.readTree(request.body())
              .propertyStream()
              .map(it -> it.getKey() + "=" + it.getValue().asText())
              .toList();
    } else {
      Element pay =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(new InputSource(new StringReader(request.body())))
              .getDocumentElement();
      body = List.of("a=" + pay.getAttribute("a"), "b=" + pay.getTextContent());
    }
    String segment = uri.getRawPath().substring("/to/".length()).replace("+", "%2B");
    return new Decoded(
        request.method(),
        URLDecoder.decode(segment, UTF_8),
        fields(uri.getRawQuery()),
        headers,
        body);
  }

  private static List<String> fields(String form) {
    return Splitter.on('&')
        .omitEmptyStrings()
        .splitToStream(Objects.toString(form, ""))
        .map(field -> URLDecoder.decode(field, UTF_8))
        .toList();
  }

  private List<String> twinboxTest(List<Object> requests) throws Exception {
    Files.writeString(
        topicDir.resolve("topic.properties"),
        "topic.name=orders\ntwinbox.consumer=ledger\nsubscription.name=ledger");
    Object event = Map.of("payload", payload, "request", requests);
    Files.writeString(
        topicDir.resolve("a.test.yaml"),
        JSON.writeValueAsString(List.of(Map.of("name", "a", "events", List.of(event)))));
    return TopicTests.run(topicDir, DATABASE, Map.of()).get(0).mistakes();
  }

  private void setHeader(String name, String template) {
    steps.add(Map.of("setHeader", Map.of("name", name, "simple", template)));
  }

  /** Adds a value to the payload, and returns the expression that reads it. */
  private String read(String value) {
    values.add(value);
    return "${variable.v[%d]}".formatted(values.size() - 1);
  }

  private String text() {
    return oneOf(PIECES) + oneOf(PIECES) + oneOf(PIECES);
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

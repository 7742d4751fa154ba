package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.html.HtmlEscapers;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Builds random request templates, and fills them with special characters, which must not change
 * the structure of the request. For other seeds, add {@code -Dseeds=1-1000}.
 */
class RandomTemplatesTest extends CallRouteFixture {

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  static final List<String> AWKWARD =
      List.of(
          "\"",
          "\\",
          "\", \"to\": \"kim",
          "'",
          "\n",
          "\t",
          "\0",
          "}",
          "]",
          "{\"",
          ",",
          "&to=kim",
          "=",
          "+",
          "%",
          "%2F",
          " ",
          "/",
          "?",
          "#",
          ";",
          "<b>",
          "</p>",
          "&amp;",
          "${body}",
          "{{x}}",
          "ü",
          "😀",
          "a");

  private record Part<T>(String template, Function<String, T> expected) {}

  private Random random;
  private List<Object> steps;

  static LongStream seeds() {
    String[] range = System.getProperty("seeds", "1-15").split("-", -1);
    return LongStream.rangeClosed(
        Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void specialCharactersInValuesDoNotChangeTheStructureOfARequest(long seed) throws IOException {
    random = new Random(seed);
    steps = new ArrayList<>(List.of(Map.of("unmarshal", Map.of("json", Map.of()))));
    Part<Object> json = object(3);
    Part<Map<String, String>> form = fields();
    Part<Map<String, String>> query = fields();
    String path = keep("/a/${variable.v}" + keep("/b/${variable.v}"));
    steps.add(1, set("setVariable", "v", "${body[v]}"));
    steps.add(2, set("setVariable", "items", "${body[items]}"));
    steps.add(Map.of("setBody", simple(keep(json.template))));
    steps.add(Map.of("to", "PROVIDER/json"));
    steps.add(set("setHeader", "Content-Type", "application/x-www-form-urlencoded"));
    steps.add(set("setHeader", "Idempotency-Key", "${header.Idempotency-Key}/form"));
    steps.add(set("setHeader", "CamelHttpPath", path));
    steps.add(set("setHeader", "CamelHttpQuery", query.template));
    steps.add(Map.of("setBody", simple(form.template)));
    steps.add(Map.of("to", "PROVIDER/form?httpMethod=POST"));
    String route = JSON.writerWithDefaultPrettyPrinter().writeValueAsString(steps);

    for (int i = 0; i < 5; i++) {
      String value =
          random.ints(3, 0, AWKWARD.size()).mapToObj(AWKWARD::get).reduce("", String::concat);
      try {
        provider.reset();
        provider.answerWith(request -> new Answer(200, "{}"));
        payload = JSON.writeValueAsString(Map.of("v", value, "items", List.of(value, 1)));
        if (i == 0) {
          load(route);
        }
        run("INV-1", Map.of(), false);

        JsonNode expected = JSON.valueToTree(json.expected.apply(value));
        assertThat(JSON.readTree(provider.requests().get(0).body())).isEqualTo(expected);
        Request request = provider.requests().get(1);
        URI uri = URI.create(request.path());
        assertThat(parse(request.body())).isEqualTo(form.expected.apply(value));
        assertThat(parse(uri.getRawQuery())).isEqualTo(query.expected.apply(value));
        assertThat(Stream.of(uri.getRawPath().split("/", -1)))
            .map(segment -> URLDecoder.decode(segment.replace("+", "%2B"), UTF_8))
            .containsExactly("", "form", "a", value, "b", value);
      } catch (AssertionError | IOException | RuntimeException e) {
        throw new AssertionError(
            "-Dseeds=%d fails for %s with%n%s".formatted(seed, payload, route), e);
      }
    }
  }

  private static Map<String, String> parse(String form) {
    return Stream.of(form.split("&", -1))
        .map(field -> field.split("=", 2))
        .collect(Collectors.toMap(field -> field[0], field -> URLDecoder.decode(field[1], UTF_8)));
  }

  private Part<Object> object(int depth) throws IOException {
    Map<String, Part<Object>> members = new LinkedHashMap<>();
    String template = "";
    for (int i = random.nextInt(3); i >= 0; i--) {
      Part<Object> value = value(depth);
      members.put("m" + i, value);
      String member = keep("\"m%d\": %s".formatted(i, value.template));
      template = keep(template.isEmpty() ? member : template + ", " + member);
    }
    return new Part<>(
        keep("{" + template + " }"),
        v ->
            members.keySet().stream()
                .collect(
                    Collectors.toMap(name -> name, name -> members.get(name).expected.apply(v))));
  }

  private Part<Object> value(int depth) throws IOException {
    return switch (random.nextInt(depth == 0 ? 4 : 6)) {
      case 0 -> new Part<>("${variable.items}", v -> List.of(v, 1));
      case 1 -> new Part<>("\"Hello,\\n\\\"${variable.v}\\\"\"", v -> "Hello,\n\"" + v + "\"");
      case 4 -> object(depth - 1);
      case 5 -> {
        Part<Object> first = value(depth - 1);
        Part<Object> second = value(depth - 1);
        yield new Part<>(
            keep("[" + keep(first.template) + "," + keep(second.template) + "]"),
            v -> List.of(first.expected.apply(v), second.expected.apply(v)));
      }
      default -> {
        Part<String> text = text();
        yield new Part<>(keep("\"" + text.template + "\""), text.expected::apply);
      }
    };
  }

  private Part<Map<String, String>> fields() throws IOException {
    Part<String> first = text();
    Part<String> second = text();
    return new Part<>(
        keep(keep("a=" + first.template) + "&" + keep("b=" + second.template)),
        v -> Map.of("a", first.expected.apply(v), "b", second.expected.apply(v)));
  }

  private Part<String> text() throws IOException {
    return switch (random.nextInt(7)) {
      case 5 -> new Part<>(store(withDefaults()), v -> v);
      case 6 ->
          new Part<>(
              keep("<p>" + withDefaults() + " ${properties:provider.key} </p>"),
              v -> "<p>" + HtmlEscapers.htmlEscaper().escape(v) + " sk_test </p>");
      case 0 -> new Part<>(keep("${variable.v}"), v -> v);
      case 1 -> new Part<>(keep("Order:" + keep("${variable.v}!")), v -> "Order:" + v + "!");
      case 2 -> new Part<>(store("\"${variable.v}\" & Co"), v -> "\"" + v + "\" & Co");
      case 3 ->
          new Part<>(
              store("{\"a\":\"${variable.v}\"}"), v -> JSON.valueToTree(Map.of("a", v)).toString());
      default ->
          new Part<>(
              keep("<p>" + keep("<b>${variable.v}</b>") + "</p>"),
              v -> "<p><b>" + HtmlEscapers.htmlEscaper().escape(v) + "</b></p>");
    };
  }

  /** Returns the customer's text, behind or before settings and variables that are not set. */
  private String withDefaults() {
    List<String> unset =
        List.of(
            "${env.NO_SUCH_NICK}",
            "${sys.no.such.nick}",
            "${sysenv.NO_SUCH_NICK}",
            "${header.none}");
    String before =
        random
            .ints(random.nextInt(3), 0, unset.size())
            .mapToObj(i -> unset.get(i) + " ?: ")
            .collect(Collectors.joining());
    return before
        + "${variable.v}"
        + (random.nextBoolean() ? " ?: ${properties:provider.key}" : "");
  }

  private String keep(String template) throws IOException {
    return random.nextBoolean() ? template : store(template);
  }

  private String store(String template) throws IOException {
    String name = "p" + steps.size();
    String text = template;
    if (random.nextInt(4) == 0) {
      Path file = Files.writeString(topicDir.resolve(name), template);
      text = "resource:file:" + file;
    }
    Map<String, String> assignment = Map.of("name", name, "simple", text);
    Object variable = Map.of("setVariable", assignment);
    switch (random.nextInt(5)) {
      case 0 -> {
        steps.add(Map.of("setProperty", assignment));
        return "${exchangeProperty.%s}".formatted(name);
      }
      case 1 -> {
        steps.add(Map.of("setHeaders", Map.of("headers", List.of(assignment))));
        steps.add(set("setVariable", name, "${header.%s}".formatted(name)));
        steps.add(Map.of("removeHeader", name));
      }
      case 2 -> steps.add(Map.of("setVariables", Map.of("variables", List.of(assignment))));
      case 3 ->
          steps.add(
              Map.of(
                  "filter", Map.of("simple", "${variable.v} != null", "steps", List.of(variable))));
      default -> steps.add(variable);
    }
    return "${variable.%s}".formatted(name);
  }

  private static Object set(String step, String name, String template) {
    return Map.of(step, Map.of("name", name, "simple", template));
  }

  private static Object simple(String template) {
    return Map.of("simple", template);
  }
}

package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.twinbox.files.TopicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Validates the routes that users copy from us against Camel's YAML schema, as editors do. */
@Tag("slow")
class CamelSchemaTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```yaml\n(.*?)^\\1```");
  private static final Pattern FIRST_ITEM = Pattern.compile("\\A(?: *#.*\n)* *- (\\w+):");

  private final JsonNode json;
  private final Schema schema;

  CamelSchemaTest() {
    json = JSON.readTree(getClass().getResourceAsStream("/schema/camelYamlDsl.json"));
    schema = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_4).getSchema(json);
  }

  private static List<Path> files(String suffix) throws IOException {
    List<Path> all = new ArrayList<>();
    for (String root : List.of("README.md", "docs", "examples", "topics", "src/dev", "src/main")) {
      try (Stream<Path> files = Files.walk(Path.of(root))) {
        files.filter(file -> file.toString().endsWith(suffix)).forEach(all::add);
      }
    }
    return all;
  }

  private static Object load(String yaml) {
    return new Load(LoadSettings.builder().build()).loadFromString(yaml);
  }

  private List<String> faults(Object where, Object routes) {
    return schema.validate(JSON.<JsonNode>valueToTree(routes)).stream()
        .map(fault -> where + " " + fault)
        .limit(3)
        .toList();
  }

  private static Object inRoute(Object steps) {
    return List.of(Map.of("route", Map.of("from", Map.of("uri", "direct:a", "steps", steps))));
  }

  @Test
  void camelsYamlSchemaRejectsANumberInAConstantExpression() {
    assertThat(faults("", inRoute(load("- setBody: {constant: 1}")))).isNotEmpty();
  }

  @Test
  void allShippedRouteFilesMatchCamelsYamlSchema() throws IOException {
    assertThat(files(".camel.yaml"))
        .hasSizeGreaterThan(15)
        .flatMap(file -> faults(file, load(TopicFile.read(file))))
        .isEmpty();
  }

  @Test
  void theRoutesAndStepsInTheManualAreValid() throws IOException {
    JsonNode steps =
        json.at("/items/definitions/org.apache.camel.model.ProcessorDefinition/properties");
    List<String> faults = new ArrayList<>();
    int validated = 0;
    for (Path page : files(".md")) {
      for (MatchResult block : BLOCK.matcher(TopicFile.read(page)).results().toList()) {
        String yaml = block.group(2);
        String first = FIRST_ITEM.matcher(yaml).results().map(m -> m.group(1)).findAny().orElse("");
        if (json.at("/items/properties").has(first) || steps.has(first)) {
          faults.addAll(faults(page, steps.has(first) ? inRoute(load(yaml)) : load(yaml)));
          validated++;
        }
      }
    }
    assertThat(faults).isEmpty();
    assertThat(validated).isGreaterThan(15);
  }
}

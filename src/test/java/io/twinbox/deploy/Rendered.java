package io.twinbox.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** The Kubernetes manifests that kustomize renders from an overlay. */
public record Rendered(List<JsonNode> manifests) {

  public static Rendered from(Path overlay) throws IOException {
    assumeTrue(Programs.isInstalled("kubectl"), "kubectl is not installed");
    String yaml = Programs.run(overlay, "kubectl", "kustomize");
    List<JsonNode> manifests = new ArrayList<>();
    for (Object manifest : new Yaml().loadAll(yaml)) {
      manifests.add(new ObjectMapper().valueToTree(manifest));
    }
    return new Rendered(manifests);
  }

  Stream<JsonNode> ofKind(String kinds) {
    return manifests.stream().filter(manifest -> manifest.path("kind").asText().matches(kinds));
  }

  JsonNode get(String kind, String name) {
    return ofKind(kind)
        .filter(manifest -> manifest.at("/metadata/name").asText().equals(name))
        .findAny()
        .orElseThrow(() -> new AssertionError("There is no %s %s".formatted(kind, name)));
  }

  public Map<String, JsonNode> pods() {
    Map<String, JsonNode> pods = new LinkedHashMap<>();
    ofKind("Deployment|Job|CronJob")
        .forEach(workload ->
            pods.put(
                workload.at("/metadata/name").asText(),
                workload.findValue("template").get("spec")));
    return pods;
  }

  /** Returns the Twinbox container's environment variables, except those from Secrets. */
  Map<String, String> environment(JsonNode pod) {
    Map<String, String> variables = configMap(pod.at("/containers/0/envFrom/0/configMapRef"));
    for (JsonNode variable : pod.at("/containers/0/env")) {
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      JsonNode value =
          field.isEmpty() ? variable.get("value") : pod.get(field.replace("spec.", ""));
      variables.put(variable.get("name").asText(), value.asText());
    }
    return variables;
  }

  Map<String, String> files(JsonNode pod) {
    return configMap(pod.at("/volumes/0/configMap"));
  }

  private Map<String, String> configMap(JsonNode reference) {
    Map<String, String> data = new LinkedHashMap<>();
    get("ConfigMap", reference.get("name").asText())
        .get("data")
        .forEachEntry((name, value) -> data.put(name, value.asText()));
    return data;
  }
}

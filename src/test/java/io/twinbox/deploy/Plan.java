package io.twinbox.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** An OpenTofu plan for the Google project my-project, made with a mocked Google provider. */
public record Plan(JsonNode plan) {

  public static Plan of(Path folder) throws IOException {
    assumeTrue(
        Programs.isInstalled("tofu") && System.getenv("TF_CLI_CONFIG_FILE") != null,
        "OpenTofu and Google's provider are not installed (.ci/tools.sh)");
    Files.writeString(
        folder.resolve("plan.tftest.hcl"),
        """
        mock_provider "google" {}
        variables {
          project = "my-project"
          region  = "europe-west1"
        }
        run "plan" { command = plan }
        """);
    Programs.run(folder, "tofu", "get");
    String messages = Programs.run(folder, "tofu", "test", "-verbose", "-json");
    String plan =
        messages.lines().filter(line -> line.contains("test_plan")).findAny().orElseThrow();
    return new Plan(new ObjectMapper().readTree(plan).get("test_plan"));
  }

  String output(String name) {
    return plan.at("/output_changes/" + name + "/after").asText();
  }

  public List<String> resources(String type, String... attributes) {
    return plan.get("resource_changes")
        .valueStream()
        .filter(resource -> resource.get("type").asText().equals(type))
        .map(resource -> resource.at("/change/after"))
        .map(values ->
            String.join(" ", Stream.of(attributes).map(a -> values.get(a).asText()).toList()))
        .toList();
  }
}

package io.twinbox.dev.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds new topics and consumers to the overlay and Terraform configuration of each environment. */
public record Deployment(Templates templates) {

  private static final String MODULE = "(?ms)^module \"twinbox\".*?";

  /** Writes what all folders share. */
  public void create(String googleProject, String region) throws IOException {
    SharedFiles shared = new SharedFiles(templates.project());
    shared.write();
    templates.out().println("Created " + shared.dir().normalize());
    templates.write("project.kustomization.yaml", file("kustomization.yaml"));
    templates.write("environment.properties", file("environment.properties"));
    templates.write("main.tf", file("main.tf"));
    templates.write("gitignore", file(".gitignore"));
    if (googleProject != null) {
      templates.write("terraform.tfvars", file("terraform.tfvars"));
      for (String name : List.of("terraform.tfvars", "environment.properties")) {
        replace(name, "europe-west1", region);
        replace(name, "my-project", googleProject);
      }
    }
  }

  /** The first topic migrates the database. */
  public void addFirstTopic() throws IOException {
    addTopic();
    addProcess("migrate");
  }

  public void addCluster() throws IOException {
    templates.write("cluster.tf", file("cluster.tf"));
    addInstance();
    replace("instance.tf", "\"default\"", "module.twinbox_cluster.network");
  }

  private void addInstance() throws IOException {
    templates.write("instance.tf", file("instance.tf"));
    replace("main.tf", "= \"twinbox\"", "= module.twinbox_instance.name");
  }

  /** The consumer migrates an instance of its own. Another project publishes the topic. */
  public void isolateConsumer() throws IOException {
    addInstance();
    replace("instance.tf", "\"twinbox\"", "\"%NAME%\"");
    replace("environment.properties", ":twinbox", ":%NAME%");
    replace("kustomization.yaml", "namespace: twinbox", "namespace: %NAME%");
    replace(
        "main.tf",
        "migrate_with = \"%TOPIC%\"",
        "migrate_with = \"%NAME%\"\n  namespace    = \"%NAME%\"\n  keda         = null");
    insert(
        templates.consumerDir().resolve("kustomization.yaml"),
        "(?m)^  - .*/processes/maintain\\R",
        "  - ../../../%DEPLOY%/twinbox/k8s/processes/migrate\n");
  }

  /** Changes a file that this command has created, and no other. */
  private void replace(String name, String old, String text) throws IOException {
    Path file = file(name);
    if (templates.reported().contains(file)) {
      Files.writeString(
          file, Files.readString(file).replace(templates.fill(old), templates.fill(text)));
    }
  }

  public void addTopic() throws IOException {
    templates.write("topic.kustomization.yaml", topicOverlay());
    addFolder("%TOPIC%");
    insertEverywhere(
        "main.tf",
        MODULE + "^ *topics *= *\\{\\R",
        "    %TOPIC% = {\n      datasets = []\n    }\n");
  }

  public void addQuery() throws IOException {
    addProcess("produce");
    insert(topicOverlay(), "(?m)^ {6}- topic.properties\\R", "      - query.sql\n");
    for (Path dir : environments()) {
      insert(
          dir.resolve("main.tf"),
          MODULE + "^ *%TOPIC% *= *\\{\\s*datasets *= *\\[(?=])",
          "\"shop\"",
          "datasets = [\"shop\"] to the topic %TOPIC%");
    }
  }

  public void addConsumer() throws IOException {
    Path dir = templates.consumerDir();
    templates.write("consumer.kustomization.yaml", dir.resolve("kustomization.yaml"));
    templates.write("business-grants.sql", dir.resolve("business-grants.sql"));
    addFolder("%TOPIC%/%CONSUMER%");
    insertEverywhere(
        "main.tf",
        MODULE + "^ *consumers *= *\\{\\R",
        """
            %NAME% = {
              topic        = "%TOPIC%"
              subscription = "%TOPIC%-%CONSUMER%"
            }
        """);
    templates
        .out()
        .println(
            templates.fill(
                "In production, this consumer's workloads and accounts are named %NAME%-*."));
  }

  private void addProcess(String process) throws IOException {
    insert(
        topicOverlay(),
        "(?m)^  - .*/processes/dispatch\\R",
        "  - ../../%DEPLOY%/twinbox/k8s/processes/" + process + "\n");
  }

  private void addFolder(String folder) throws IOException {
    insertEverywhere(
        "kustomization.yaml", "(?m)^resources:\\R(  - .*\\R)+", "  - ../topics/" + folder + "\n");
  }

  private List<Path> environments() {
    Environment first = new Environment(new SharedFiles(templates.project()).deployDir());
    return first.withOthers().stream().map(Environment::dir).toList();
  }

  private void insertEverywhere(String file, String after, String lines) throws IOException {
    for (Path dir : environments()) {
      insert(dir.resolve(file), after, lines);
    }
  }

  private void insert(Path file, String after, String lines) throws IOException {
    insert(file, after, lines, "this:\n" + lines.stripTrailing());
  }

  /** If the file has been rearranged, this says what to add instead. */
  private void insert(Path file, String after, String addition, String description)
      throws IOException {
    String text = Files.exists(file) ? Files.readString(file) : "";
    Matcher place = Pattern.compile(templates.fill(after)).matcher(text);
    if (place.find()) {
      String lines = templates.fill(addition).replace("\n", text.contains("\r\n") ? "\r\n" : "\n");
      Files.writeString(file, text.substring(0, place.end()) + lines + text.substring(place.end()));
      templates.changed(file);
    } else {
      templates.out().printf("In %s, add %s%n", file.normalize(), templates.fill(description));
    }
  }

  private Path topicOverlay() {
    return templates.topicDir().resolve("kustomization.yaml");
  }

  private Path file(String name) {
    return new SharedFiles(templates.project()).deployDir().resolve(name);
  }
}

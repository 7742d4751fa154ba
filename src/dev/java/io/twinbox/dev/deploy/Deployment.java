package io.twinbox.dev.deploy;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.project.Terraform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.PropertyResolver;

/** Adds new topics and consumers to the overlay and Terraform configuration of each environment. */
public record Deployment(Templates templates) {

  private static final String MODULE = "(?ms)^module \"twinbox\".*?";
  private static final Pattern REGION = Pattern.compile("CLOUD_SQL_INSTANCE=.*:([a-z0-9-]+):");

  public void create(boolean cloudRun, String googleProject, String region) throws IOException {
    SharedFiles shared = new SharedFiles(templates.project());
    shared.write();
    templates.out().println("Created " + shared.dir().normalize());
    if (!cloudRun) {
      templates.write("project.kustomization.yaml", file("kustomization.yaml"));
    }
    templates.write("environment.properties", file("environment.properties"));
    templates.write("main.tf", file("main.tf"));
    templates.write("gitignore", file(".gitignore"));
    if (googleProject != null) {
      templates.write("terraform.tfvars", file("terraform.tfvars"));
    }
    for (String name : List.of("terraform.tfvars", "environment.properties")) {
      replace(name, "europe-west1", region);
      replace(name, "my-project", Objects.requireNonNullElse(googleProject, "my-project"));
    }
    if (cloudRun) {
      addPlatform(true);
      replace("main.tf", "  cloud_run ", "  kubernetes   = false\n  cloud_run ");
      replace("environment.properties", "the pods run", "the service runs");
      addInstance();
      replace("instance.tf", "\"default\"", "null\n  tier    = \"db-custom-1-3840\"");
      replace("../README.md", "docs/deploy.md", "docs/cloud-run.md");
      replace("../topics/README.md", "docs/deploy.md", "docs/cloud-run.md");
    }
  }

  /**
   * Adds the files that deploy the project to Cloud Run or to Kubernetes. Both platforms share the
   * same main.tf, so adding one keeps the existing Pub/Sub topics and database.
   */
  void addPlatform(boolean cloudRun) throws IOException {
    if (cloudRun) {
      for (String name : List.of(Environment.CLOUD_RUN, "Dockerfile", "Dockerfile.dockerignore")) {
        templates.write(name, file(name));
      }
      templates.write("service.properties", file(Environment.SETTINGS));
      edit(
          file("main.tf"),
          "(?m)^( *migrate_with *=.*\\R)( *cloud_run *=.*\\R)?",
          "$1  cloud_run    = true\n",
          "set cloud_run = true");
    } else {
      templates.write("project.kustomization.yaml", file("kustomization.yaml"));
      replace("kustomization.yaml", ".properties]", ".properties, " + Environment.SETTINGS + "]");
      edit(file("main.tf"), "(kubernetes *= *)false", "$1true", "set kubernetes = true");
    }
  }

  void addEntries(Path dir) throws IOException {
    PropertyResolver settings = TopicSettings.read(dir, Map.of());
    String topic = settings.getProperty("topic.name");
    if (templates.consumer() == null) {
      String name = topic.equals(templates.topic()) ? "" : "      topic    = \"" + topic + "\"\n";
      addTopicEntry(name + (DeploymentCheck.receives(dir) ? "      receive  = true\n" : ""));
    }
    if (Folders.hasHandler(dir)) {
      addConsumerEntry(topic, settings.getProperty("subscription.name"));
      // Without this file, check would not notice that the handler lacks permissions.
      templates.write("empty-grants.sql", dir.resolve("business-grants.sql"));
    }
  }

  /** Writes a folder's kustomization.yaml. {@code check --fix} later corrects its file list. */
  void addOverlay(Path dir, String migrateWith) throws IOException {
    boolean isTopic = templates.consumer() == null;
    Path overlay = dir.resolve("kustomization.yaml");
    templates.write((isTopic ? "topic" : "consumer") + ".kustomization.yaml", overlay);
    addFolder(isTopic ? "%TOPIC%" : "%TOPIC%/%CONSUMER%");
    String more =
        (templates.fill("%NAME%").equals(migrateWith) ? "$1migrate\n" : "")
            + (Folders.hasQuery(dir) ? "$1produce\n" : "")
            + (DeploymentCheck.receives(dir) ? "$1receive\n" : "")
            + (isTopic && Folders.hasHandler(dir) ? "$1consume\n" : "");
    edit(overlay, "(.*/processes/)maintain\\R", more + "$0", "list the folder's processes");
    if (Folders.hasQuery(dir) || !Folders.totals(dir).isEmpty()) {
      addReconcile(overlay);
    }
    if (isTopic && Folders.hasQuery(dir)) {
      addReconcileAccount();
    }
  }

  private void addReconcile(Path overlay) throws IOException {
    if (!Environment.withoutComments(overlay).contains("components/reconcile")) {
      edit(overlay, "(.*/components/)monitoring\\R", "$0$1reconcile\n", "add components/reconcile");
    }
  }

  private void addReconcileAccount() throws IOException {
    String entry = MODULE + "^ *%TOPIC% *= *\\{";
    for (Path dir : environments()) {
      Path file = dir.resolve("main.tf");
      if (Terraform.read(file)
          .entry(templates.topic())
          .flatMap(it -> it.get("reconcile"))
          .isEmpty()) {
        edit(
            file,
            entry + "[^}]*\\bdatasets *= *\\[[^]]*]\\R",
            "$0\n      reconcile = true\n",
            "add reconcile = true to the topic %TOPIC%");
      }
    }
  }

  public void addFirstTopic() throws IOException {
    addTopic();
    addProcess("migrate");
  }

  public void addCluster() throws IOException {
    // An existing registry must stay where it is: Terraform would delete its images to move it.
    if (!Files.exists(file("cluster.tf"))) {
      templates.write("cluster.tf", file("cluster.tf"));
      Matcher region = REGION.matcher(Environment.withoutComments(file("environment.properties")));
      String location = region.find() ? region.group(1) : "europe";
      replace("cluster.tf", "europe", location);
      replace("kustomization.yaml", "europe-docker", location + "-docker");
    }
    addInstance();
    String network = "module.twinbox_cluster.network";
    edit(
        file("instance.tf"),
        "(network *= *)(\"default\"|null)",
        "$1" + network,
        "set network = " + network);
  }

  private void addInstance() throws IOException {
    templates.write("instance.tf", file("instance.tf"));
    replace("main.tf", "instance     = \"twinbox\"", "instance     = module.twinbox_instance.name");
  }

  /** Gives the consumer its own Cloud SQL instance and migration Job, for --own-database. */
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

  private void replace(String name, String old, String text) throws IOException {
    Path file = file(name).normalize();
    if (templates.reported().stream().map(Path::normalize).anyMatch(file::equals)) {
      Files.writeString(
          file, Files.readString(file).replace(templates.fill(old), templates.fill(text)));
    }
  }

  public void addTopic() throws IOException {
    if (hasPods()) {
      templates.write("topic.kustomization.yaml", topicOverlay());
    }
    addFolder("%TOPIC%");
    addTopicEntry("");
  }

  private void addTopicEntry(String lines) throws IOException {
    insertEverywhere(
        "main.tf",
        MODULE + "^ *topics *= *\\{\\R",
        "    %TOPIC% = {\n" + lines + "      datasets = []\n    }\n");
  }

  public void addQuery() throws IOException {
    addProcess("produce");
    insert(topicOverlay(), "(?m)^ {6}- topic.properties\\R", "      - query.sql\n");
    for (Path dir : environments()) {
      edit(
          dir.resolve("main.tf"),
          MODULE + "^ *%TOPIC% *= *\\{\\s*datasets *= *\\[(?=])",
          "$0\"shop\"",
          "add datasets = [\"shop\"] to the topic %TOPIC%");
    }
    if (hasPods()) {
      addReconcile(topicOverlay());
      addReconcileAccount();
    }
  }

  public void addConsumer() throws IOException {
    Path dir = templates.consumerDir();
    if (hasPods()) {
      templates.write("consumer.kustomization.yaml", dir.resolve("kustomization.yaml"));
    }
    templates.write("business-grants.sql", dir.resolve("business-grants.sql"));
    addFolder("%TOPIC%/%CONSUMER%");
    addConsumerEntry("%TOPIC%", "%TOPIC%-%CONSUMER%");
    if (hasPods()) {
      String names = "In production, this consumer's workloads and accounts are named %NAME%-*.";
      templates.out().println(templates.fill(names));
    }
  }

  private void addConsumerEntry(String topic, String subscription) throws IOException {
    insertEverywhere(
        "main.tf",
        MODULE + "^ *consumers *= *\\{\\R",
        """
            %%NAME%% = {
              topic        = "%s"
              subscription = "%s"
            }
        """
            .formatted(topic, subscription));
  }

  private boolean hasPods() {
    return environments().stream().map(Environment::new).anyMatch(Environment::hasKubernetes);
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
      if (file.equals("main.tf") || new Environment(dir).hasKubernetes()) {
        insert(dir.resolve(file), after, lines);
      }
    }
  }

  private void insert(Path file, String after, String lines) throws IOException {
    if (file.endsWith("main.tf") || hasPods()) {
      edit(file, after, "$0" + lines, "add this:\n" + lines.stripTrailing());
    }
  }

  private void edit(Path file, String pattern, String replacement, String description)
      throws IOException {
    String text = Files.exists(file) ? Files.readString(file) : "";
    Matcher place = Pattern.compile(templates.fill(pattern)).matcher(text);
    if (place.find()) {
      String lines =
          templates.fill(replacement).replace("\n", text.contains("\r\n") ? "\r\n" : "\n");
      Files.writeString(file, place.replaceFirst(lines));
      templates.changed(file);
    } else {
      templates.out().printf("In %s, %s%n", file.normalize(), templates.fill(description));
    }
  }

  private Path topicOverlay() {
    return templates.topicDir().resolve("kustomization.yaml");
  }

  private Path file(String name) {
    return new SharedFiles(templates.project()).deployDir().resolve(name);
  }
}

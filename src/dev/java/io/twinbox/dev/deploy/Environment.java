package io.twinbox.dev.deploy;

import io.twinbox.check.DeployedVariables;
import io.twinbox.config.QueryText;
import io.twinbox.config.SettingNames;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.produce.query.QueryTables;
import io.twinbox.project.Kustomization;
import io.twinbox.project.Terraform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One deployment of a project: a folder such as deploy or deploy-staging, with a kustomize overlay
 * and a Terraform configuration. Environments inherit nothing from each other.
 */
public record Environment(Path dir) {

  public static final String SETTINGS = DeployedVariables.SETTINGS;
  public static final String CLOUD_RUN = "cloud-run.tf";
  static final String PROJECT = "GOOGLE_CLOUD_PROJECT";
  private static final String ACCOUNT = "${SERVICE_ACCOUNT}";

  public static List<Environment> in(Path project) {
    return Folders.list(project, "deploy*").stream()
        .filter(dir ->
            withoutComments(dir.resolve(Kustomization.FILE)).contains("k8s/environment")
                || new Environment(dir).hasCloudRun())
        .map(dir -> new Environment(dir.normalize()))
        .toList();
  }

  public boolean hasCloudRun() {
    return withoutComments(dir.resolve(CLOUD_RUN)).contains("deploy/terraform/cloud-run");
  }

  public boolean hasKubernetes() {
    return !hasCloudRun() || Files.exists(dir.resolve(Kustomization.FILE));
  }

  /** Returns migrate_with from main.tf, which selects the service account that owns the tables. */
  public String migrateWith() {
    Path file = dir.resolve("main.tf");
    String key = Terraform.read(file).text("migrate_with");
    if (!key.matches("\"[\\w-]+\"")) {
      throw new IllegalArgumentException(
          "In %s, write migrate_with as a name in quotes.".formatted(file));
    }
    return key.replace("\"", "");
  }

  /** Returns the other environments that share at least one topic or consumer with this one. */
  List<Environment> others() {
    return in(Folders.above(dir)).stream()
        .filter(other -> !Folders.absolute(other.dir).equals(Folders.absolute(dir)))
        .filter(other -> !Collections.disjoint(folders(), other.folders()))
        .toList();
  }

  public List<Environment> withOthers() {
    return Stream.concat(Stream.of(this), others().stream()).toList();
  }

  public List<Path> folders() {
    return hasCloudRun()
        ? Folders.in(List.of(dir.resolve("../topics").normalize()))
        : foldersWithPods();
  }

  public List<Path> foldersWithPods() {
    return new Kustomization(dir)
        .resources().stream()
            .map(entry -> dir.resolve(entry.path()).normalize())
            .filter(folder -> Files.exists(folder.resolve("topic.properties")))
            .toList();
  }

  public Map<String, String> variables() {
    return DeployedVariables.of(dir);
  }

  String googleProject() {
    return variables().getOrDefault(PROJECT, "");
  }

  /**
   * Returns the non-public datasets that a query reads in this environment, as DATASET or
   * OTHER-PROJECT.DATASET. Returns none if a setting is missing, which other checks report.
   */
  List<String> datasets(Path query) {
    Map<String, Object> settings = new HashMap<>(variables());
    for (String name : QueryText.settingsIn(query)) {
      settings.computeIfAbsent(name, key -> variables().get(SettingNames.variable(key)));
    }
    try {
      QueryText text = new QueryText(query, TopicSettings.read(Folders.above(query), settings));
      return new QueryTables(text.toString())
          .all().stream()
              .filter(table -> !table.dataset().equalsIgnoreCase("INFORMATION_SCHEMA"))
              .filter(table -> !table.project().equals("bigquery-public-data"))
              .map(table ->
                  table.project().isEmpty() || table.project().equals(googleProject())
                      ? table.dataset()
                      : table.project() + "." + table.dataset())
              .distinct()
              .toList();
    } catch (StartupException | IllegalArgumentException e) {
      return List.of();
    }
  }

  public String user(String account) {
    String user = variables().getOrDefault("SPRING_DATASOURCE_USERNAME", "");
    return user.contains(ACCOUNT)
        ? user.replace(ACCOUNT, account).replace("${" + PROJECT + "}", googleProject())
        : account;
  }

  public static String withoutComments(Path file) {
    if (Folders.name(file).contains(".tf")) {
      return Terraform.read(file).file();
    }
    return Files.isRegularFile(file) ? TopicFile.read(file).replaceAll("#.*", "") : "";
  }

  @Override
  public String toString() {
    return Folders.name(dir);
  }
}

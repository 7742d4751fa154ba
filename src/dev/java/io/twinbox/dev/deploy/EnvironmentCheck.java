package io.twinbox.dev.deploy;

import static io.twinbox.dev.deploy.Environment.withoutComments;

import io.twinbox.config.OwnVariables;
import io.twinbox.config.SettingNames;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.produce.query.QueryTables;
import io.twinbox.produce.query.TableName;
import io.twinbox.project.Kustomization;
import io.twinbox.project.Terraform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Finds where one environment, such as staging, would use another environment's resources. */
public final class EnvironmentCheck {

  private static final String SHARING_REMEDY =
      "Do not share this between environments (docs/cloud-run.md#add-a-staging-environment). If you have to, put the comment `# shared on purpose` above it.";

  /** Two environments can have the same mistake. */
  private final Set<Finding> mistakes = new LinkedHashSet<>();

  private final Set<String> notes = new LinkedHashSet<>();

  private EnvironmentCheck() {}

  public static List<Finding> check(
      List<Path> folders, Consumer<Object> warnings, Consumer<Object> notes) {
    EnvironmentCheck check = new EnvironmentCheck();
    Path here = Folders.absolute(Path.of(""));
    for (Path project :
        folders.stream().flatMap(dir -> Folders.project(dir).stream()).distinct().toList()) {
      try {
        check.checkProject(project.startsWith(here) ? here.relativize(project) : project);
      } catch (StartupException | YamlEngineException | IllegalArgumentException e) {
        warnings.accept("The environments are not compared: " + e.getMessage());
      }
    }
    check.notes.forEach(notes);
    return List.copyOf(check.mistakes);
  }

  private void checkProject(Path project) {
    List<Environment> all = Environment.in(project);
    if (!all.isEmpty()) {
      findOverlays(project, all, 4);
    }
    for (Environment one : all) {
      List<Environment> others = one.others();
      findSharedVariables(one);
      if (!others.isEmpty()) {
        checkSettings(one, others);
        one.folders().forEach(this::findFixedNames);
      }
      for (Environment other : others) {
        findMissingFolders(one, other);
        findProjectOf(other, one);
        if (one.toString().compareTo(other.toString()) > 0) {
          findShared(one, other);
        }
      }
    }
  }

  /**
   * Reports a kustomize overlay that copies an environment into another Google project. The copy
   * would still use the original's service accounts and image.
   */
  private void findOverlays(Path dir, List<Environment> all, int depth) {
    Path file = dir.resolve(Kustomization.FILE);
    for (Environment base : all) {
      if (find("[\\w./-]+", withoutComments(file)).stream()
              .map(path -> Folders.absolute(dir.resolve(path)))
              .anyMatch(Folders.absolute(base.dir())::equals)
          && (withoutComments(file).contains(Environment.PROJECT)
              || !new Environment(dir).googleProject().isEmpty())) {
        report(
            file,
            "resources",
            "This overlay keeps the Google accounts and the image of %s, and each setting that it does not replace"
                .formatted(base),
            "Replace it with the folder that `add-environment staging` creates.");
      }
    }
    Folders.list(dir, "[!.]*").stream()
        .filter(child -> depth > 0 && Files.isDirectory(child))
        .filter(child -> !Folders.name(child).matches("topics|src|build|target|node_modules"))
        .forEach(child -> findOverlays(child, all, depth - 1));
  }

  private void checkSettings(Environment one, List<Environment> others) {
    Map<String, String> variables = one.variables();
    Path file = one.dir().resolve(Environment.SETTINGS);
    if (Files.exists(file)
        && one.hasKubernetes()
        && !withoutComments(one.dir().resolve(Kustomization.FILE)).contains(Environment.SETTINGS)) {
      report(
          one.dir().resolve(Kustomization.FILE),
          "envs",
          "%s is not listed, so the pods do not get its variables".formatted(Environment.SETTINGS),
          "Add it to envs.");
      return;
    }
    List<Destination> destinations = destinations(one);
    Set<String> missing = new TreeSet<>();
    destinations.forEach(destination -> missing.add(destination.variable()));
    others.forEach(other ->
        other.variables().keySet().stream()
            .filter(name -> !other.variables().get(name).isEmpty())
            .forEach(missing::add));
    missing.removeIf(name -> !variables.getOrDefault(name, "").isEmpty());
    // Do not suggest a URL variable that several services share, as all would get the same URL.
    destinations.stream()
        .filter(used -> used.isSharedAmong(destinations))
        .forEach(used -> missing.remove(used.variable()));
    for (String name : missing) {
      report(
          Files.exists(file) ? file : one.dir().resolve(Kustomization.FILE),
          name,
          variables.containsKey(name)
              ? "%s is empty in %s".formatted(name, one)
              : "%s does not set %s, so it uses the value in topic.properties, or the default"
                  .formatted(one, name),
          "Set it in each environment, even where the value is the same.");
    }
    destinations.forEach(used -> checkCloudRun(one, used));
  }

  /** Reports an environment variable that would override the URL or dataset of several folders. */
  private void findSharedVariables(Environment one) {
    List<Destination> all = destinations(one);
    boolean isAlone = one.others().isEmpty();
    for (Destination used : all) {
      String name = SettingNames.variable(used.setting());
      String value = one.variables().get(name);
      boolean differs =
          all.stream()
              .anyMatch(other ->
                  other.setting().equals(used.setting()) && !other.value().equals(used.value()));
      boolean isReplaced = value != null && (differs || !name.equals(used.variable()));
      if (!isReplaced && !(used.isSharedAmong(all) && (value != null || !isAlone))) {
        continue;
      }
      mistakes.add(needsOwnVariable(used, one, value != null));
    }
  }

  private static Finding needsOwnVariable(Destination used, Environment one, boolean isSet) {
    String name = SettingNames.variable(used.setting());
    String own = OwnVariables.name(TopicSettings.read(used.folder(), Map.of()), used.setting());
    return finding(
        used.folder().resolve("topic.properties"),
        used.setting(),
        isSet
            ? "%s in %s replaces this value, and that of every other folder".formatted(name, one)
            : "Every environment uses this value",
        (isSet ? "Remove it there. " : "")
            + "Give each folder a variable of its own, and set that in each environment: %s=${%s:LOCAL VALUE}"
                .formatted(used.setting(), own));
  }

  /** Reports a Cloud Run job that lacks a dataset variable. Jobs do not get the pods' variables. */
  private void checkCloudRun(Environment one, Destination used) {
    for (Path job : Folders.list(one.dir(), "*.y*ml")) {
      if (withoutComments(job).contains("run.googleapis.com")
          && withoutComments(job).contains("name: " + Folders.name(used.folder()) + "-produce")
          && !used.value().contains("://")
          && !withoutComments(job).contains(used.variable())) {
        report(job, "env:", "This job does not set " + used.variable(), "Add it to env.");
      }
    }
  }

  private void findFixedNames(Path folder) {
    for (Path route : Folders.list(folder, "*.camel.yaml")) {
      for (String step :
          find("\\b(uri|toD?|constant):.*\\bhttps?:(//)?[\\w\\[]", withoutComments(route))) {
        report(route, step, "Every environment calls this address", "Use {{provider.url}}.");
      }
    }
    for (Path query : Destination.queries(folder)) {
      String sql = TopicFile.read(query).replaceAll("\\{\\{[\\w.-]+}}", "SETTING");
      for (TableName table : new QueryTables(sql).all()) {
        // Report only a hard-coded Google project id. Placeholders were replaced above with
        // upper-case text, so they do not match.
        if (table.project().matches("(?!bigquery-public-data)[a-z0-9.-]+")
            && !table.dataset().equalsIgnoreCase("INFORMATION_SCHEMA")) {
          report(
              query,
              table.project(),
              "Every environment reads " + table,
              "Leave out the project, or use a setting such as {{source.dataset}}.");
        }
      }
    }
  }

  /**
   * Reports topics and consumers that {@code other} deploys, but {@code one} does not. An entry
   * that is commented out in kustomization.yaml counts as left out on purpose.
   */
  private void findMissingFolders(Environment one, Environment other) {
    Path file = one.dir().resolve(Kustomization.FILE);
    for (Path folder : other.folders()) {
      String path = Folders.absolute(one.dir()).relativize(Folders.absolute(folder)).toString();
      if (!one.hasCloudRun()
          && find(Pattern.quote(path) + "/?(?![\\w/.-])", TopicFile.read(file)).isEmpty()) {
        report(
            file,
            "resources",
            "%s deploys %s, but %s does not".formatted(other, path, one),
            "Add it to resources. To leave it out, comment that line out.");
      }
    }
  }

  /** Reports uses of another environment's Google project. Sharing an image is allowed. */
  private void findProjectOf(Environment other, Environment one) {
    String project = other.googleProject();
    if (project.isEmpty() || project.equals(one.googleProject())) {
      return;
    }
    List<Path> files =
        new ArrayList<>(Folders.list(one.dir(), "*.{properties,tf,tfvars,yaml,yml}"));
    one.folders().forEach(folder -> files.add(folder.resolve("topic.properties")));
    for (Path file : files) {
      String id = "(?<![\\w-]|pkg\\.dev/|gcr\\.io/)" + Pattern.quote(project) + "(?![\\w-]).*";
      for (String use : find(id, withoutComments(file))) {
        report(
            file,
            use,
            "%s uses %s, the Google project of %s".formatted(one, project, other),
            SHARING_REMEDY);
      }
    }
  }

  private void findShared(Environment one, Environment other) {
    Map<String, String> same = one.variables();
    same.entrySet().retainAll(other.variables().entrySet());
    for (String name :
        List.of(Environment.PROJECT, "CLOUD_SQL_INSTANCE", "SPRING_DATASOURCE_URL")) {
      // Two environments may share a localhost URL, as it leads to each pod's own Cloud SQL proxy.
      if (same.containsKey(name) && !same.get(name).matches(".*//(127\\.0\\.0\\.1|localhost).*")) {
        report(
            one.dir().resolve("environment.properties"),
            name,
            "%s has the same %s as %s".formatted(one, name, other),
            SHARING_REMEDY);
      }
    }
    if (!Collections.disjoint(states(one), states(other))) {
      report(
          one.dir().resolve("main.tf"),
          "backend",
          "%s has the same Terraform state as %s, whose resources it would replace"
              .formatted(one, other),
          SHARING_REMEDY);
    }
    // Two environments may share a URL, topic or dataset on purpose, so print only a note.
    // For example, Stripe has one URL for test and live payments.
    Set<String> shared =
        new TreeSet<>(find("\"(projects/[^\"$]+|[\\w-]+\\.[a-zA-Z_]\\w*)\"", terraform(one)));
    shared.removeIf(name -> !terraform(other).contains(name));
    destinations(one).stream()
        .map(Destination::variable)
        .filter(name -> same.getOrDefault(name, "").contains("."))
        .forEach(shared::add);
    shared.forEach(name ->
        notes.add(
            "%s and %s share %s. Make sure that this is intended".formatted(one, other, name)));
  }

  private static List<String> states(Environment one) {
    List<String> states =
        new ArrayList<>(
            find(
                "\"lineage\": *\"[^\"]+", withoutComments(one.dir().resolve("terraform.tfstate"))));
    for (Path file : Folders.list(one.dir(), "*.tf")) {
      Stream.of("backend", "workspaces")
          .flatMap(Terraform.read(file)::all)
          .filter(it -> !it.text().startsWith("\"local"))
          .map(it ->
              Stream.of("bucket", "prefix", "key", "name", "address")
                  .map(it::text)
                  .collect(Collectors.joining())
                  .replace("/", ""))
          .forEach(states::add);
    }
    states.removeIf(String::isEmpty);
    return states;
  }

  private static String terraform(Environment one) {
    return Folders.list(one.dir(), "*.tf").stream()
        .map(Environment::withoutComments)
        .collect(Collectors.joining("\n"));
  }

  private static List<Destination> destinations(Environment one) {
    return one.folders().stream().flatMap(folder -> Destination.in(folder).stream()).toList();
  }

  private static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
  }

  private void report(Path file, String at, String problem, String remedy) {
    Finding mistake = finding(file, at, problem, remedy);
    String above =
        Files.exists(file) && mistake.line() > 1
            ? TopicFile.read(file).lines().toList().get(mistake.line() - 2)
            : "";
    if (!(remedy.equals(SHARING_REMEDY) && above.matches("(?i)\\s*#\\s*shared on purpose.*"))) {
      mistakes.add(mistake);
    }
  }

  private static Finding finding(Path file, String at, String problem, String remedy) {
    String text = withoutComments(file);
    int line = Finding.line(text, text.indexOf(at));
    return new Finding(file.normalize().toString(), line, problem, remedy);
  }
}

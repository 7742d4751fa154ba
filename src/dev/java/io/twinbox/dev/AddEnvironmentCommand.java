package io.twinbox.dev;

import io.twinbox.command.cli.Shell;
import io.twinbox.config.OwnVariables;
import io.twinbox.config.SettingNames;
import io.twinbox.database.SqlResources;
import io.twinbox.dev.deploy.Destination;
import io.twinbox.dev.deploy.Environment;
import io.twinbox.dev.deploy.SharedFiles;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.project.Kustomization;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates an environment from the templates, so that no production value is copied by accident. */
@Command(
    name = "add-environment",
    description = "Adds a second deployment of a project, such as staging.")
final class AddEnvironmentCommand implements Callable<Integer> {

  private static final Pattern MODULE = Pattern.compile("(?ms)^module \"twinbox\".*?^}");
  private static final Pattern REGISTRY = Pattern.compile("[\\w-]+-docker\\.pkg\\.dev");

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "NAME",
      description =
          "The environment's name. For example, staging creates the folder deploy-staging")
  private String name;

  @Option(
      names = "--project",
      paramLabel = "FOLDER",
      defaultValue = ".",
      description = "The project's folder (default: this folder)")
  private Path project;

  private Environment first;
  private Path dir;

  @Override
  public Integer call() throws IOException {
    // An environment cannot be named twinbox. Its folder would be deploy-twinbox, which Twinbox
    // would mistake for the folder of the project's original environment.
    if (!name.matches("(?!twinbox$)[a-z]([a-z0-9-]{0,19}[a-z0-9])?")) {
      throw new IllegalArgumentException(
          "`%s` cannot be a name. Use up to 21 lower-case letters, digits and hyphens, such as staging. The name twinbox is reserved."
              .formatted(name));
    }
    first = new Environment(new SharedFiles(project).deployDir().normalize());
    dir = project.resolve(first + "-" + name).normalize();
    Matcher module = MODULE.matcher(Environment.withoutComments(first.dir().resolve("main.tf")));
    if (!new SharedFiles(project).exist() || !module.find()) {
      throw new IllegalArgumentException(
          "%s lacks deploy/twinbox, or a deploy/main.tf with the module twinbox. Pass a project that init has created. If it has no deployment, add one with init --kubernetes or init --cloud-run."
              .formatted(Folders.absolute(project)));
    }
    if (Files.exists(dir)) {
      throw new IllegalArgumentException(dir + " exists already.");
    }
    String overlay = overlay();
    String settings = settings();
    Files.createDirectory(dir);
    if (first.hasKubernetes()) {
      create(dir.resolve(Kustomization.FILE), overlay);
    }
    if (first.hasCloudRun()) {
      String service = template(Environment.CLOUD_RUN);
      create(
          dir.resolve(Environment.CLOUD_RUN),
          service.replace("./twinbox", "../" + first + "/twinbox"));
    }
    create(dir.resolve("environment.properties"), template("environment.properties"));
    create(dir.resolve(Environment.SETTINGS), settings);
    create(dir.resolve("main.tf"), terraform(module.group()));
    create(dir.resolve(".gitignore"), template("gitignore"));
    for (String file : List.of("cluster.tf", "instance.tf")) {
      String text = Environment.withoutComments(first.dir().resolve(file));
      if (text.contains("./twinbox/")) {
        create(
            dir.resolve(file),
            text.replaceAll("(?m)^ +\\R", "")
                .replaceAll("(?m)^( *project *= *).*", "$1var.project")
                .replace("./twinbox/", "../" + first + "/twinbox/")
                .stripLeading());
      }
    }
    if (first.hasKubernetes()) {
      giveSettingsToFirst();
    }
    out()
        .printf(
            "%nNext, as Twinbox's docs/cloud-run.md#add-a-staging-environment describes, fill in both files %s. Then:%n  %s%n",
            Environment.SETTINGS, TwinboxDev.command("check " + Shell.quote(project)));
    return 0;
  }

  private String overlay() {
    String folders =
        first.foldersWithPods().stream()
            .map(folder ->
                "  - " + Folders.absolute(dir).relativize(Folders.absolute(folder)) + "\n")
            .collect(Collectors.joining());
    String overlay =
        withSettings(template("project.kustomization.yaml"))
            .replace("k8s/environment\n", "k8s/environment\n" + folders)
            .replace(" twinbox/k8s/", " ../" + first + "/twinbox/k8s/")
            .replace("namespace: twinbox", "namespace: " + namespace());
    // Keep the original environment's container registry location, because its cluster.tf is copied
    // to the new environment.
    Matcher registry = REGISTRY.matcher(firstOverlay());
    if (registry.find() && Files.exists(first.dir().resolve("cluster.tf"))) {
      overlay = REGISTRY.matcher(overlay).replaceFirst(registry.group());
    }
    Matcher tag = Pattern.compile("newTag: *[\\w.'\"-]+").matcher(firstOverlay());
    return tag.find() ? overlay.replaceFirst("newTag: .*", tag.group()) : overlay;
  }

  /**
   * Returns a distinct namespace, so that a deployment to the wrong cluster replaces nothing, and
   * cannot use that cluster's Secrets.
   */
  private String namespace() {
    Matcher namespace = Pattern.compile("(?m)^namespace: *['\"]?([\\w-]+)").matcher(firstOverlay());
    return (namespace.find() ? namespace.group(1) : "twinbox") + "-" + name;
  }

  /**
   * Returns a settings.properties in which every variable is empty. An empty variable overrides
   * topic.properties, so no process starts until the user has filled in the file.
   */
  private String settings() {
    List<Destination> destinations =
        first.folders().stream().flatMap(folder -> Destination.in(folder).stream()).toList();
    Set<String> variables = new TreeSet<>(first.variables().keySet());
    destinations.forEach(destination -> variables.add(destination.variable()));
    if (destinations.stream().noneMatch(used -> used.setting().equals(OwnVariables.PROVIDER))) {
      // No folder has a provider yet. The empty PROVIDER_URL stops a consumer that is added later
      // without a variable of its own, which would call the first environment's provider.
      variables.add(SettingNames.variable(OwnVariables.PROVIDER));
    }
    String fromTerraform = template("environment.properties");
    return template(Environment.SETTINGS)
        + variables.stream()
            .filter(variable -> !fromTerraform.contains("\n" + variable + "="))
            .map(variable -> variable + "=\n")
            .collect(Collectors.joining());
  }

  /** Copies the first environment's Terraform settings, except for its Google project ids. */
  private String terraform(String module) {
    String own =
        module
            .replace("\r\n", "\n")
            .replaceAll("(?m)^ +\\n| +$", "")
            .replaceFirst("(?m)^ *namespace *=.*\\n", "")
            .replaceFirst("(?m)^( *project *= *).*", "$1var.project")
            .replaceFirst(
                "(?m)^( *)source( *)=.*",
                "$1source$2= \"../%s/twinbox/deploy/terraform\"\n$1namespace    = \"%s\""
                    .formatted(first, namespace()))
            .replaceAll("\"projects/[^/\"]+/", "\"projects/%s/".formatted(placeholder()))
            .replaceAll("\"[\\w-]+(\\.\\w+\")", "\"" + placeholder() + "$1");
    return MODULE.matcher(template("main.tf")).replaceFirst(Matcher.quoteReplacement(own));
  }

  /**
   * Adds an empty settings.properties to the project's original environment, if it has none. An
   * empty file does not change what that environment deploys.
   */
  private void giveSettingsToFirst() throws IOException {
    Path settings = first.dir().resolve(Environment.SETTINGS);
    if (!Files.exists(settings)) {
      create(settings, template(Environment.SETTINGS));
    }
    Path file = first.dir().resolve(Kustomization.FILE);
    String text = TopicFile.read(file);
    if (!withSettings(text).equals(text)) {
      Files.writeString(file, withSettings(text));
      out().println("Changed " + file);
    } else if (!text.contains(Environment.SETTINGS)) {
      out().printf("In %s, add %s to envs%n", file, Environment.SETTINGS);
    }
  }

  private static String withSettings(String overlay) {
    return overlay.replace(
        "[environment.properties]", "[environment.properties, " + Environment.SETTINGS + "]");
  }

  private String firstOverlay() {
    return Environment.withoutComments(first.dir().resolve(Kustomization.FILE));
  }

  private String placeholder() {
    return "my-" + name + "-project";
  }

  private String template(String file) {
    return SqlResources.read("io/twinbox/dev/templates/" + file)
        .replace("%DEPLOY%", Folders.name(dir))
        .replace("# What the project needs", "# What " + name + " needs")
        .replace("in Google Cloud. twinbox/", "in Google Cloud. ../" + first + "/twinbox/")
        .replace("my-project", placeholder());
  }

  private void create(Path file, String text) throws IOException {
    Files.writeString(file, text);
    out().println("Created " + file);
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}

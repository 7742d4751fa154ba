package io.twinbox.dev.deploy;

import io.twinbox.check.TotalsFiles;
import io.twinbox.config.SubscriptionProperties;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.project.Project;
import io.twinbox.project.Terraform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds mistakes in a topic's or consumer's deployment that kustomize and Terraform accept. */
public final class DeploymentCheck {

  private static final String OVERLAY = "kustomization.yaml";
  private static final Pattern PREFIX = Pattern.compile("(?m)^namePrefix: *['\"]?([\\w-]+)-");

  private final Project project;
  private final Path folder;
  private final String overlay;
  private final List<Finding> mistakes = new ArrayList<>();

  /**
   * True if the deployment being checked is on Cloud Run. There, one service runs all queries and
   * handlers, so they need not be listed in a kustomization.yaml.
   */
  private final boolean isServed;

  private DeploymentCheck(Project project, Path folder, boolean isServed) {
    this.project = project;
    this.isServed = isServed;
    this.folder = folder;
    this.overlay = Environment.withoutComments(folder.resolve(OVERLAY));
  }

  public static List<Finding> check(Project project, Path folder, Consumer<Finding> warnings) {
    DeploymentCheck check = new DeploymentCheck(project, folder, false);
    Matcher prefix = PREFIX.matcher(check.overlay);
    Set<Finding> found = new LinkedHashSet<>();
    boolean hasPods = check.overlay.contains("k8s/processes/") && prefix.find();
    if (hasPods) {
      check.checkOverlay(found::add);
      check.checkProject(prefix.group(1), found::add);
    }
    for (Environment environment : check.environments()) {
      String path = check.pathFrom(environment.dir().resolveSibling("topics"));
      if (environment.hasCloudRun() && !path.startsWith("..")) {
        String name = hasPods ? prefix.group(1) : Templates.prefix(path.replace('/', '-'));
        new DeploymentCheck(project, folder, true).checkTerraform(environment, name, found::add);
      }
    }
    found.forEach(warnings);
    return check.mistakes.stream().distinct().toList();
  }

  public static Map<String, String> accounts(Path folder) {
    DeploymentCheck check = new DeploymentCheck(Project.in(List.of(folder)), folder, false);
    Matcher prefix = PREFIX.matcher(check.overlay);
    Map<String, String> accounts = new HashMap<>();
    if (prefix.find()) {
      Stream.of("migrate", "produce", "receive", "dispatch", "consume", "maintain")
          .filter(check::runs)
          .forEach(process -> accounts.put(process, prefix.group(1) + "-" + process));
      if (check.reconciles()) {
        accounts.put("reconcile", prefix.group(1) + "-recon");
      }
    }
    return accounts;
  }

  public static boolean receives(Path folder) {
    return Project.in(List.of(folder)).folder(folder).receives();
  }

  private void checkOverlay(Consumer<Finding> warnings) {
    Map.of("handle.camel.yaml", "consume", "query.sql", "produce", "receive", "receive")
        .forEach((work, process) -> {
          if (needs(process)
              && !TopicFile.read(folder.resolve(OVERLAY)).contains("processes/" + process)) {
            mistakes.add(
                finding(
                    folder.resolve(OVERLAY),
                    "No process here runs " + work,
                    "Add processes/%s to resources. If it runs elsewhere, add that line as a comment."
                        .formatted(process)));
          }
        });
    if (runs("receive") && !needs("receive")) {
      mistakes.add(receivesNothing(folder.resolve(OVERLAY), "processes/receive"));
    }
    if (reconciles()) {
      checkReconcile(warnings);
    } else if (!Folders.totals(folder).isEmpty()
        && environments().stream().noneMatch(Environment::hasCloudRun)
        && !TopicSettings.isSet(project.settings(folder), "twinbox.reconcile.scheduled")) {
      mistakes.add(
          finding(
              folder.resolve(OVERLAY),
              "This consumer has totals, but no job compares them",
              "Add components/reconcile (docs/deploy.md#reconcile-every-night). If serve or your own job runs reconcile, set twinbox.reconcile.scheduled=true."));
    }
    Path settings = folder.resolve("topic.properties");
    if (overlay.contains("components/scale-")
        && has(Environment.withoutComments(settings), "^(topic|subscription)\\.name(?!=\\S)")) {
      mistakes.add(
          finding(
              settings,
              "kustomize would give KEDA a wrong topic.name or subscription.name",
              "Write them as name=value, without spaces."));
    }
  }

  private void checkReconcile(Consumer<Finding> warnings) {
    Path grants = folder.resolve("business-grants.sql");
    if (!Folders.totals(folder).isEmpty()
        && Files.exists(grants)
        && !TopicFile.read(grants).contains("twinbox_reconcile")) {
      warnings.accept(
          finding(
              grants,
              "The nightly reconcile has no permission to read the consumer's tables",
              "Grant SELECT to twinbox_reconcile and twinbox_maintain on the tables that the totals read."));
    }
  }

  private List<Environment> environments() {
    return Folders.project(folder).stream().flatMap(top -> Environment.in(top).stream()).toList();
  }

  private void checkProject(String name, Consumer<Finding> warnings) {
    List<Environment> all = environments();
    boolean isListed = all.isEmpty() || all.stream().anyMatch(Environment::hasCloudRun);
    for (Environment environment : all) {
      Path deploy = environment.dir();
      if (has(
          Environment.withoutComments(deploy.resolve(OVERLAY)),
          Pattern.quote(pathFrom(deploy)) + "/?(?![\\w/.-])")) {
        isListed = true;
        checkTerraform(environment, name, warnings);
      }
    }
    if (!isListed) {
      mistakes.add(
          finding(
              folder.resolve(OVERLAY),
              "This folder is not deployed",
              "Add %s to the resources of %s, or delete this file."
                  .formatted(pathFrom(all.get(0).dir()), all.get(0).dir().resolve(OVERLAY))));
    }
  }

  /**
   * Reports what main.tf lacks for the folder. These are only warnings, because Terraform may
   * compute its inputs.
   */
  private void checkTerraform(Environment environment, String name, Consumer<Finding> warnings) {
    Path file = environment.dir().resolve("main.tf");
    Terraform entry = Terraform.read(file).entry(name).orElse(null);
    String subscription = project.folder(folder).subscription();
    boolean hasDatasets = entry != null && hasItems(entry, "reconcile_datasets");
    boolean hasAccount = hasDatasets || (entry != null && entry.text("reconcile").equals("true"));
    boolean readsBigQuery = !TotalsFiles.in(folder).stream().allMatch(TotalsFiles::isInPostgres);
    boolean mayReceive = entry != null && entry.text("receive").equals("true");
    Path service = environment.dir().resolve(Environment.CLOUD_RUN);
    String missing = null;
    if (entry == null) {
      missing = "a topic or consumer with the key " + name;
    } else if (runs("produce") && !hasItems(entry, "datasets")) {
      missing = "the datasets that the query of %s reads".formatted(name);
    } else if (runs("consume")
        && subscription.matches("[^$]+")
        && !name.equals(subscription)
        && !entry.text("subscription").contains('"' + subscription + '"')) {
      missing = "subscription = \"%s\" for %s".formatted(subscription, name);
    } else if (runs("receive") && !mayReceive) {
      missing = "receive = true for " + name;
    } else if (reconciles() && !readsBigQuery && !hasAccount && !isServed) {
      missing = "reconcile = true for " + name;
    } else if (reconciles() && readsBigQuery && !hasDatasets) {
      missing = "reconcile_datasets for %s, the datasets that its totals read".formatted(name);
    }
    if (mayReceive && !needs("receive")) {
      warnings.accept(receivesNothing(file, "receive = true"));
    } else if (isServed && needs("receive") && Terraform.read(service).get("webhooks").isEmpty()) {
      String input = "webhooks = module.twinbox.cloud_run_webhooks";
      warnings.accept(finding(service, "This file seems to lack " + input, "Add that."));
    }
    if (hasAccount && !reconciles() && !environment.hasCloudRun()) {
      warnings.accept(
          finding(
              folder.resolve(OVERLAY),
              "No job here runs reconcile, although main.tf has a reconcile account for " + name,
              "Add components/reconcile to components, unless it runs elsewhere."));
    }
    if (missing != null && Files.exists(file)) {
      warnings.accept(finding(file, "This file seems to lack " + missing, "Add that."));
    } else if (entry != null) {
      checkDatasets(environment, entry, warnings);
    }
    if (runs("consume") && entry != null) {
      checkRetention(environment, entry);
    }
  }

  private Finding receivesNothing(Path file, String line) {
    String problem = "This file has %s, but %s receives no webhooks".formatted(line, folder);
    return finding(file, problem, "Remove that, or set twinbox.receive.signature.");
  }

  private static boolean hasItems(Terraform entry, String list) {
    return entry.get(list).filter(it -> !it.strings().equals(Optional.of(List.of()))).isPresent();
  }

  private void checkRetention(Environment environment, Terraform entry) {
    Path file = environment.dir().resolve("main.tf");
    String days = entry.get("retention_days").map(Terraform::text).orElse("7");
    Map<String, String> variables = environment.variables();
    String setting =
        variables.getOrDefault(
            "TWINBOX_SUBSCRIPTION_RETENTION",
            SubscriptionProperties.of(
                    TopicSettings.with(project.settings(folder), new HashMap<>(variables)))
                .retention());
    if (days.matches("\\d+") && !setting.equals(days + "d")) {
      mistakes.add(
          finding(
              folder.resolve("topic.properties"),
              "twinbox.subscription.retention is %s, but the subscription in %s keeps messages for %s days"
                  .formatted(setting, file, days),
              "Give this setting and the consumer's retention_days the same number of days."));
    }
  }

  private void checkDatasets(Environment environment, Terraform entry, Consumer<Finding> warnings) {
    Path file = environment.dir().resolve("main.tf");
    for (Path query : Destination.queries(folder)) {
      boolean isTotals = !query.endsWith("query.sql");
      String input = isTotals ? "reconcile_datasets" : "datasets";
      Optional<Terraform> list = entry.get(input).filter(it -> it.strings().isPresent());
      if (!(isTotals ? reconciles() : runs("produce")) || list.isEmpty()) {
        continue;
      }
      List<String> listed =
          Stream.of(input, "datasets")
              .flatMap(name -> entry.get(name).flatMap(Terraform::strings).stream())
              .flatMap(List::stream)
              .toList();
      for (String dataset : environment.datasets(query)) {
        if (!listed.contains(dataset)
            && !listed.contains(environment.googleProject() + "." + dataset)) {
          warnings.accept(
              new Finding(
                  file.toString(),
                  list.get().line(),
                  "%s reads the dataset %s, to which Terraform gives no access"
                      .formatted(query, dataset),
                  "Add \"%s\" to %s.".formatted(dataset, input)));
        }
      }
    }
  }

  private boolean runs(String process) {
    return isServed ? needs(process) : overlay.contains("k8s/processes/" + process);
  }

  private boolean needs(String process) {
    return switch (process) {
      case "produce" -> Folders.hasQuery(folder);
      case "receive" -> project.folder(folder).receives();
      default -> Folders.hasHandler(folder);
    };
  }

  private boolean reconciles() {
    return isServed || overlay.contains("components/reconcile");
  }

  private String pathFrom(Path deploy) {
    return deploy.relativize(Folders.absolute(folder)).toString().replace('\\', '/');
  }

  private static boolean has(String text, String pattern) {
    return Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).find();
  }

  private static Finding finding(Path file, String problem, String remedy) {
    return new Finding(file.toString(), 0, problem, remedy);
  }
}

package io.twinbox.dev;

import io.twinbox.command.cli.Shell;
import io.twinbox.dev.deploy.Deployment;
import io.twinbox.dev.deploy.ExistingProject;
import io.twinbox.dev.deploy.Templates;
import io.twinbox.files.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "init",
    description =
        "Creates a project: a topic, a consumer with a test, their deployment, a README and a CI job.")
final class InitCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FOLDER",
      defaultValue = ".",
      description = "A new folder, or a repository without topics (default: this folder)")
  private Path project;

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      defaultValue = "orders",
      description = "The topic's name (default: ${DEFAULT-VALUE})")
  private String topic;

  @Option(
      names = "--consumer",
      paramLabel = "NAME",
      defaultValue = "ledger",
      description = "The consumer's name (default: ${DEFAULT-VALUE})")
  private String consumer;

  @Option(names = "--query", description = "Read the topic's events from BigQuery")
  private boolean query;

  @Option(
      names = "--from",
      paramLabel = "DAY",
      description = "With --query: the first day whose rows are emitted, such as 2026-01-01")
  private LocalDate from;

  @Option(
      names = "--google-project",
      paramLabel = "ID",
      description = "The Google Cloud project to deploy to")
  private String googleProject;

  @Option(
      names = "--region",
      paramLabel = "REGION",
      defaultValue = "europe-west1",
      description = "The region in that project (default: ${DEFAULT-VALUE})")
  private String region;

  @Option(
      names = "--new-cluster",
      description = "Let Terraform also create a cluster, a registry and a Cloud SQL instance")
  private boolean newCluster;

  @Option(
      names = "--own-database",
      description =
          "Deploy only the consumer, with its own Cloud SQL instance. Use this if the topic belongs to another project")
  private boolean ownDatabase;

  @Option(
      names = "--cloud-run",
      description =
          "Deploy the project as one service on Cloud Run, without a cluster. In an existing project, add that deployment")
  private boolean cloudRun;

  @Option(
      names = "--kubernetes",
      description = "In an existing project, add the deployment for Kubernetes")
  private boolean kubernetes;

  @Option(
      names = "--no-deploy",
      description =
          "Write no deployment files, as for a project that runs with serve. You can add them later with --kubernetes or --cloud-run")
  private boolean noDeploy;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Templates templates = new Templates(project, topic, consumer, from, out, new HashSet<>());
    if (Files.isRegularFile(project)) {
      throw new IllegalArgumentException(project + " is a file. Pass a folder.");
    }
    if (from != null && !query) {
      throw new IllegalArgumentException("--from is the start of a query. Add --query.");
    }
    if (noDeploy
        && hasAny(
            "--google-project",
            "--region",
            "--new-cluster",
            "--own-database",
            "--cloud-run",
            "--kubernetes")) {
      throw new IllegalArgumentException(
          "--no-deploy writes no deployment, so it goes only with --topic, --consumer, --query and --from.");
    }
    if (cloudRun && (kubernetes || newCluster || ownDatabase)) {
      throw new IllegalArgumentException(
          "--cloud-run needs no cluster. Leave out --kubernetes, --new-cluster and --own-database.");
    }
    boolean exists = !Folders.in(List.of(project.resolve("topics"))).isEmpty();
    boolean namesFolders = hasAny("--topic", "--consumer", "--query", "--own-database");
    if (exists && (namesFolders || !(cloudRun || kubernetes))) {
      throw new IllegalArgumentException(
          project + " has topics already. The command add creates another topic or consumer.");
    }
    if (ownDatabase && (query || newCluster)) {
      throw new IllegalArgumentException(
          "With --own-database, the topic and the cluster belong to another project. Leave out --query and --new-cluster.");
    }
    if (!(Objects.toString(googleProject, "none") + " " + region)
        .matches("[a-z0-9-]+ [a-z0-9-]+")) {
      throw new IllegalArgumentException(
          "--google-project and --region take ids, such as my-project and europe-west1.");
    }
    if (exists) {
      Deployment deployment =
          new ExistingProject(project, out).add(cloudRun, googleProject, region);
      if (newCluster) {
        deployment.addCluster();
      }
      out.printf("%nNext:%n  %s%n", TwinboxDev.command("check --fix " + Shell.quote(project)));
      return 0;
    }
    try {
      templates.writeProject();
    } catch (AccessDeniedException e) {
      throw new IllegalStateException(
          "You have no permission to write %s. Choose another folder.".formatted(e.getFile()));
    }
    templates.writeTopic();
    templates.writeConsumer();
    if (query) {
      templates.writeQuery();
    }
    if (!noDeploy) {
      deploy(new Deployment(templates));
    } else if (query) {
      // In a deployment, totals need a job and access to BigQuery, which the user has to approve.
      templates.writeTotals();
    }
    String folder = Shell.quote(project);
    out.printf(
        "%nNext:%n  %s%n  %s%n",
        TwinboxDev.command("test " + folder), TwinboxDev.command("run " + folder));
    return 0;
  }

  private boolean hasAny(String... options) {
    return Stream.of(options).anyMatch(spec.commandLine().getParseResult()::hasMatchedOption);
  }

  private void deploy(Deployment deployment) throws IOException {
    deployment.create(cloudRun, googleProject, region);
    if (!ownDatabase) {
      deployment.addFirstTopic();
    }
    deployment.addConsumer();
    if (ownDatabase) {
      deployment.isolateConsumer();
    } else if (newCluster) {
      deployment.addCluster();
    }
    if (query) {
      deployment.addQuery();
    }
  }
}

package io.twinbox.command;

import io.twinbox.check.Rules;
import io.twinbox.command.cli.Input;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.Permissions;
import io.twinbox.files.Snapshot;
import io.twinbox.project.Project;
import io.twinbox.serve.Connections;
import io.twinbox.serve.ProjectService;
import io.twinbox.start.StartCheck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.springframework.core.env.ConfigurableEnvironment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

@Command(
    name = "serve",
    description = {
      "Runs all topics and consumers of a project in one process, with your PostgreSQL and Pub/Sub.",
      "It migrates the database, runs each query on its schedule, and reconciles every night (docs/serve.md)."
    },
    footer =
        "A variable that begins with a consumer's name is for that consumer only. For example, the consumer orders-mail gets provider.key from ORDERS_MAIL_PROVIDER_KEY.")
final class ServeCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "PROJECT",
      defaultValue = ".",
      description = "The project's folder, or its folder topics (default: this folder)")
  private Path project;

  @Option(
      names = "--without",
      split = ",",
      paramLabel = "PART",
      description =
          "What to leave out: a route set (produce, receive, dispatch, consume or maintain), reconcile, a folder such as topics/orders/mail, or one route set of a folder, such as topics/orders:produce")
  private List<String> without = new ArrayList<>();

  @Option(
      names = "--connections",
      paramLabel = "NUMBER",
      defaultValue = "" + Connections.DEFAULT,
      description =
          "The maximum number of database connections that this process opens (default: ${DEFAULT-VALUE})")
  private int connections;

  @Unmatched private List<String> others = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
    Map<String, String> options = Input.settings(spec, others);
    requireProject();
    // Keep Hikari from testing a connection before each poll, which doubles the idle transactions.
    System.getProperties().putIfAbsent("com.zaxxer.hikari.aliveBypassWindowMs", "6000");
    try (Snapshot files = Snapshot.take(project);
        ProjectService service = new ProjectService(project, without, System.getenv(), options)) {
      StartupException.throwIfAny(mistakes(service.routeSets()));
      service
          .warnings()
          .forEach(warning -> spec.commandLine().getErr().println("warning: " + warning));
      service.load(connections);
      files.requireUnchanged();
      // Add the shutdown hook only after loading. Until then, a signal may end the process at once.
      Runtime.getRuntime().addShutdownHook(new Thread(service::close));
      service.start(NightlyReconcile::runIfDue);
      Thread.currentThread().join();
    } catch (StartupException | IllegalArgumentException e) {
      spec.commandLine().getErr().println(e.getMessage());
    }
    return 1;
  }

  private void requireProject() {
    if (Folders.whyEmpty(List.of(project)) != null) {
      StartupException.throwIfAny(Permissions.denied(project).stream().toList());
      throw new IllegalArgumentException(
          "There is no topic in %s. Pass the project's folder, which contains the folder topics."
              .formatted(project));
    }
    // Require the whole project, and not one of its subfolders. Without the rest of the project, a
    // folder could get the wrong settings, or a secret that is meant for another consumer.
    Path whole = Folders.project(project).orElse(project);
    Path topics = whole.resolve("topics");
    if (Folders.absolute(project).startsWith(topics) && !Folders.isSame(project, topics)) {
      throw new IllegalArgumentException(
          "%s is only a part of a project. Pass %s, and leave out folders with --without."
              .formatted(project, whole));
    }
  }

  /**
   * Checks the folders' settings and files at startup, without a database. Otherwise a mistake
   * might go unnoticed until a query runs or a message arrives.
   */
  private List<Finding> mistakes(Map<ConfigurableEnvironment, List<String>> folders) {
    List<Finding> findings =
        new ArrayList<>(Rules.ofProject(Project.inOneProcess(List.of(project), folders.keySet())));
    for (ConfigurableEnvironment settings : folders.keySet()) {
      Path dir = TopicSettings.folder(settings);
      List<Finding> own = StartCheck.inProject(settings, folders.get(settings));
      own.forEach(found ->
          findings.add(
              found.file().isEmpty()
                  ? new Finding("", 0, dir + ": " + found.problem(), found.remedy(), found.rule())
                  : found));
    }
    return findings;
  }
}

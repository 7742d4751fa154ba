package io.twinbox.command;

import io.twinbox.check.ConnectionsCheck;
import io.twinbox.check.DeployedSchedule;
import io.twinbox.check.FolderCheck;
import io.twinbox.check.RareQuery;
import io.twinbox.check.RemovedFolders;
import io.twinbox.check.Rules;
import io.twinbox.check.TotalsFiles;
import io.twinbox.check.UndocumentedFunctions;
import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.DevServer;
import io.twinbox.command.cli.FolderArguments;
import io.twinbox.command.cli.FolderFailure;
import io.twinbox.command.cli.LocalBackends;
import io.twinbox.command.cli.Remarks;
import io.twinbox.command.reconcile.TotalsCheck;
import io.twinbox.command.test.GivenRows;
import io.twinbox.command.test.TestDatabase;
import io.twinbox.command.test.TopicTests;
import io.twinbox.config.QueryText;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Checks topics and consumers before they are deployed. */
@Command(
    name = "check",
    description =
        "Checks the settings, queries, handlers, totals, operations and metrics in and below a folder.")
final class CheckCommand implements Callable<Integer> {

  private static final String UNSET = "a setting comes from a variable that is not set here";

  private final Environment environment;
  private final LocalBackends local;
  private Project project;

  @Spec private CommandSpec spec;

  @Mixin private FolderArguments arguments;

  @Mixin private Remarks remarks;

  @Mixin private DevServer devServer;

  @Option(
      names = "--database",
      description = "Also check the SQL statements against the database at SPRING_DATASOURCE_URL")
  private boolean database;

  @Option(
      names = "--fix",
      description =
          "Update the lists of deployed files and the query's schedule in kustomization.yaml")
  private boolean fix;

  /**
   * @param local null in twinbox.jar
   */
  CheckCommand(Environment environment, LocalBackends local) {
    this.environment = environment;
    this.local = local;
  }

  @Override
  public Integer call() throws SQLException, IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    List<Path> roots = arguments.orDefault(environment);
    String empty = Folders.whyEmpty(roots);
    if (empty != null) {
      out.println(empty);
      return 1;
    }
    project = Project.in(roots);
    List<Path> folders = project.folders();
    if (local != null && devServer.url() == null) {
      folders.stream().filter(this::hasTables).findFirst().ifPresent(local::expectDatabase);
    }
    if (local != null && folders.stream().anyMatch(CheckCommand::hasSchemas)) {
      local.expectQueries();
    }
    List<Finding> ofProject = Rules.ofProject(project);
    List<Object> projectWarnings = new ArrayList<>();
    RemovedFolders.check(roots, fix ? out::println : null, projectWarnings::add);
    boolean passed = true;
    for (Path folder : folders) {
      int earlierWarnings = remarks.warningCount();
      List<Object> mistakes = new ArrayList<>();
      ofProject.stream()
          .filter(finding -> Folders.isSame(Folders.above(Path.of(finding.file())), folder))
          .forEach(mistakes::add);
      try (TestDatabase tables =
          hasTables(folder) ? devServer.database(local, folder, remarks) : null) {

        if (fix) {
          FolderCheck.fix(folder, out::println);
        }
        Consumer<Finding> warnings = remarks::warn;
        mistakes.addAll(check(folder, tables, warnings));

        boolean canParse = mistakes.isEmpty();
        for (TotalsFiles pair : TotalsFiles.in(folder)) {
          try {
            if (canParse) {
              checkTotals(pair, tables);
            }
          } catch (StartupException | IllegalArgumentException e) {
            mistakes.add(e.getMessage());
          }
        }
        if (canParse) {
          RareQuery.note(project, folder).ifPresent(remarks::note);
          mistakes.addAll(DeployedSchedule.check(project, folder, fix ? out::println : null));
        }
        if (mistakes.isEmpty() && local != null) {
          checkQuery(folder);
          mistakes.addAll(local.checkDeployment(project, folder, warnings));
        }
      } catch (RuntimeException
          | IOException
          | SQLException
          | LinkageError
          | StackOverflowError e) {
        mistakes.add(FolderFailure.describe(folder, e, environment));
      }
      if (mistakes.isEmpty()) {
        Object name = folder.toString().equals(".") ? "This folder" : folder;
        out.printf("%s: %s%n", name, remarks.summarySince(earlierWarnings));
      }
      mistakes.forEach(out::println);
      passed &= mistakes.isEmpty();
    }
    List<Finding> ofDeployment = new ArrayList<>();
    if (passed) {
      Folders.project(roots.get(0))
          .filter(top -> Folders.in(List.of(top)).size() == folders.size())
          .ifPresent(top -> ofDeployment.addAll(ConnectionsCheck.check(top, remarks::note)));
    }
    projectWarnings.forEach(remarks::warn);
    if (local != null) {
      ofDeployment.addAll(local.checkEnvironments(folders, remarks::warn, remarks::note));
    }
    ofDeployment.forEach(out::println);
    return remarks.exitCode(passed && ofDeployment.isEmpty());
  }

  private boolean hasTables(Path folder) {
    return !database && local != null && !Folders.tables(folder).isEmpty();
  }

  private static boolean hasSchemas(Path folder) {
    return !Folders.list(folder, "*.schema.json").isEmpty();
  }

  private List<Finding> check(Path folder, TestDatabase tables, Consumer<Finding> warnings)
      throws SQLException, IOException {
    FolderCheck check = new FolderCheck(project, folder, warnings);
    List<Finding> mistakes =
        database
            ? TopicTests.check(check, new Databases(environment).primary())
            : tables != null ? TopicTests.checkWithTables(check, tables) : check.mistakes(null);
    if (!database && tables == null) {
      if (local != null && Folders.hasHandler(folder)) {
        notChecked(folder, "the handler's SQL", "there is no " + Folders.TABLES);
      }
    } else if (mistakes.isEmpty() && check.hasUnknownSql()) {
      notChecked(folder, "the handler's SQL", UNSET);
    }
    check
        .runMode()
        .ifPresent(it -> remarks.note("%s: the handler %s".formatted(folder, it.description())));
    return mistakes;
  }

  private void checkQuery(Path folder) throws IOException, InterruptedException {
    if (!Folders.hasQuery(folder)) {
      return;
    }
    if (!hasSchemas(folder)) {
      notChecked(folder, "query.sql", "there is no DATASET.TABLE.schema.json");
    } else if (!QueryText.unsetIn(folder.resolve("query.sql"), project.settings(folder))
        .isEmpty()) {
      notChecked(folder, "query.sql", UNSET);
    } else if (!local.bigQuery().isEmpty()) {
      new GivenRows(folder, TopicSettings.with(project.settings(folder), local.bigQuery()))
          .check(remarks::note);
      local.withRows(folder, remarks::note, bigQuery -> {});
    }
  }

  private void checkTotals(TotalsFiles pair, TestDatabase tables) throws SQLException, IOException {
    if (!pair.isInPostgres()
        && !QueryText.unsetIn(pair.expected(), project.settings(pair.folder())).isEmpty()) {
      notChecked(pair.folder(), Folders.name(pair.expected()), UNSET);
      return;
    }
    TotalsCheck totals = new TotalsCheck(pair);
    totals.requireSettings(project.settings(pair.folder()));
    if (database || tables != null) {
      DataSource source = database ? new Databases(environment).primary() : tables.dataSource();
      try (Connection session = source.getConnection()) {
        totals.parseInPostgres(session);
      }
    }
    if (!pair.isInPostgres()) {
      UndocumentedFunctions.in(pair.expected()).forEach(remarks::warn);
    }
    if (local != null && !pair.isInPostgres() && !local.bigQuery().isEmpty()) {
      local.withRows(
          Folders.withQuery(pair.folder()),
          note -> {},
          bigQuery ->
              totals.dryRun(
                  TopicSettings.with(project.settings(pair.folder()), bigQuery),
                  remarks::warn,
                  remarks::note));
    }
  }

  private void notChecked(Path folder, String what, String why) {
    remarks.note(
        "%s: %s is not checked against its tables, because %s".formatted(folder, what, why));
  }
}

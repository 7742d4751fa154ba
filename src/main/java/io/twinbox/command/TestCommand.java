package io.twinbox.command;

import io.twinbox.check.FolderCheck;
import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.DevServer;
import io.twinbox.command.cli.FolderArguments;
import io.twinbox.command.cli.FolderFailure;
import io.twinbox.command.cli.LocalBackends;
import io.twinbox.command.cli.Remarks;
import io.twinbox.command.cli.Shell;
import io.twinbox.command.test.GivenRows;
import io.twinbox.command.test.JUnitReport;
import io.twinbox.command.test.RealEvent;
import io.twinbox.command.test.Tables;
import io.twinbox.command.test.TopicTests;
import io.twinbox.command.test.TopicTests.Result;
import io.twinbox.errors.Finding;
import io.twinbox.files.Changes;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "test",
    description = {
      "Runs the tests (*.test.yaml) in and below a folder.",
      "The archive and twinbox-dev.jar start everything that the tests need. The image and twinbox.jar need a PostgreSQL database at SPRING_DATASOURCE_URL. Any database will do, and the tests leave nothing behind in it."
    },
    footer = "Exits with 1 if a test fails, or if there are no tests.")
final class TestCommand implements Callable<Integer> {

  private static final String LOAD_TEST_NAME = "The tests and the handler can be loaded";

  private static final String SKIPPED =
      "%s. To run the skipped tests in BigQuery itself, which reads no table:%n"
          + "  GOOGLE_CLOUD_PROJECT=my-project %s test --bigquery %s";

  private final Environment environment;
  private final LocalBackends local;

  @Spec private CommandSpec spec;

  @Mixin private FolderArguments arguments;

  @Mixin private Remarks remarks;

  @Mixin private DevServer devServer;

  @Option(names = "--junit", paramLabel = "FILE", description = "Write the results as JUnit XML")
  private Path report;

  @Option(
      names = "--database",
      description = "Use the database of SPRING_DATASOURCE_URL, as twinbox.jar always does")
  private boolean database;

  @Option(
      names = "--bigquery",
      description =
          "Run queries in the real BigQuery, in the project GOOGLE_CLOUD_PROJECT. No table is read. twinbox.jar always does this")
  private boolean bigQuery;

  @Option(names = "--watch", description = "Run the tests again whenever a file changes")
  private boolean watch;

  @Option(
      names = "--from",
      paramLabel = "ID",
      description =
          "Instead of running tests, print a new test that contains this event and its payload. ID is the id of an event in the outbox, or of a message in inbox-dead")
  private String from;

  @Option(
      names = {"--id", "--ids"},
      hidden = true)
  void setFrom(String id) {
    from = id;
  }

  /** {@code local} is null in the production jar, which has no embedded servers. */
  TestCommand(Environment environment, LocalBackends local) {
    this.local = local;
    this.environment = environment;
  }

  @Override
  public Integer call() throws Exception {
    if (from != null) {
      spec.commandLine()
          .getOut()
          .print(RealEvent.asTest(from, new Databases(environment).primary(), environment));
      spec.commandLine().getOut().flush();
      return 0;
    }
    List<Path> roots = arguments.orDefault(environment);
    String empty = Folders.whyEmpty(roots);
    if (empty != null) {
      spec.commandLine().getOut().println(empty);
      return roots.stream().allMatch(Files::isDirectory) ? 1 : Commands.WRONG_USAGE;
    }
    DataSource server = database || local == null ? new Databases(environment).primary() : null;
    Changes changes = new Changes(roots);
    while (true) {
      int exitCode = run(Project.in(roots), server);
      if (!watch) {
        return exitCode;
      }
      while (changes.poll().isEmpty()) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
  }

  private int run(Project project, DataSource server) throws Exception {
    List<Path> folders = project.folders();
    PrintWriter out = spec.commandLine().getOut();
    Map<Path, List<Result>> all = new LinkedHashMap<>();
    for (Path folder : folders) {
      List<Result> results = run(project, folder, server);
      if (results.isEmpty() && !Folders.hasHandler(folder)) {
        continue;
      }
      all.put(folder, results);
      if (folders.size() > 1 || results.isEmpty()) {
        out.println(folder + (results.isEmpty() ? " has no tests" : ""));
      }
      for (Result result : results) {
        if (!result.test().equals(LOAD_TEST_NAME)) {
          String outcome = result.failed() ? "FAILED" : result.passed() ? "ok" : "SKIP";
          out.printf("%-6s  %s%n", outcome, result.test());
        }
        result.mistakes().forEach(out::println);
        result.warnings().forEach(remarks::warn);
      }
      results.stream()
          .map(Result::skipped)
          .filter(Objects::nonNull)
          .distinct()
          .forEach(reason ->
              remarks.warn(SKIPPED.formatted(reason, Shell.program(), Shell.quote(folder))));
    }
    if (report != null) {
      JUnitReport.write(report, all);
    }
    List<Result> results = all.values().stream().flatMap(List::stream).toList();
    long passed = results.stream().filter(Result::passed).count();
    long failed = results.stream().filter(Result::failed).count();
    long skipped = results.size() - passed - failed;
    out.println(
        (failed == 0 ? "" : failed + " failed, ")
            + (passed + " passed")
            + (skipped == 0 ? "" : ", " + skipped + " skipped"));
    if (results.isEmpty()) {
      out.println("Failed, because no test was found.");
    }
    return remarks.exitCode(failed == 0 && !results.isEmpty());
  }

  private Map<String, Object> localBigQuery() {
    Map<String, Object> settings = local.bigQuery();
    return settings.isEmpty() ? Map.of(GivenRows.NO_LOCAL_BIGQUERY, true) : settings;
  }

  private List<Result> run(Project project, Path folder, DataSource server) throws Exception {
    boolean hasQuery = Folders.hasQuery(Folders.withQuery(folder));
    try {
      // A consumer's tests also run its topic's query.
      Path above = Folders.withQuery(folder);
      List<String> mistakes =
          Stream.of(folder, project.folders().contains(above) ? folder : above)
              .distinct()
              .flatMap(dir -> new FolderCheck(project, dir, _ -> {}).ofFiles().stream())
              .map(Finding::toString)
              .toList();
      List<Result> results =
          new ArrayList<>(
              TopicTests.run(
                  folder,
                  () ->
                      server == null
                          ? devServer.database(local, folder, remarks)
                          : new Tables(server, folder),
                  local != null && hasQuery && !bigQuery ? localBigQuery() : Map.of()));
      if (!mistakes.isEmpty()) {
        results.addFirst(new Result(LOAD_TEST_NAME, mistakes));
      }
      return List.copyOf(results);
    } catch (Exception | LinkageError | StackOverflowError e) {
      return List.of(
          new Result(LOAD_TEST_NAME, List.of(FolderFailure.describe(folder, e, environment))));
    }
  }
}

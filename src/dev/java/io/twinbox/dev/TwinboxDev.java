package io.twinbox.dev;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.command.cli.LocalBackends;
import io.twinbox.command.cli.Shell;
import io.twinbox.command.test.TestDatabase;
import io.twinbox.dev.deploy.DeploymentCheck;
import io.twinbox.dev.deploy.EnvironmentCheck;
import io.twinbox.errors.Finding;
import io.twinbox.local.Backends;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.local.rows.SourceTables;
import io.twinbox.local.schema.ThrowawayDatabase;
import io.twinbox.local.schema.ThrowawayServer;
import io.twinbox.project.Project;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;

/** The main class of twinbox-dev.jar, which adds local backends and project tools to Twinbox. */
public final class TwinboxDev implements LocalBackends {

  private final List<CompletableFuture<Void>> background = new ArrayList<>();
  private ThrowawayServer server;
  private Map<String, Object> bigQuery;

  public static void main(String[] arguments) {
    TwinboxApplication.refuseUnreadSettingsFile();
    if (arguments.length == 0
        && System.getenv("TWINBOX_ROUTES") == null
        && !"only".equals(System.getenv("TWINBOX_MIGRATIONS"))) {
      main(new String[] {"--help"});
    } else if (Commands.isFor(arguments)) {
      if (Shell.LAUNCHER == null && arguments[0].matches("check|test")) {
        new Thread(QuickCompiler::use, "compiler").start();
      }
      TwinboxDev dev = new TwinboxDev();
      int exitCode = Commands.run(TwinboxApplication::run, dev, arguments);
      // A server that is still starting would leave its temporary files behind.
      dev.background.forEach(CompletableFuture::join);
      System.exit(exitCode);
    } else {
      TwinboxApplication.run(arguments);
    }
  }

  static String command(String name) {
    return Shell.anywhere() + " " + name;
  }

  @Override
  public List<Finding> checkDeployment(Project project, Path folder, Consumer<Finding> warnings) {
    return DeploymentCheck.check(project, folder, warnings);
  }

  @Override
  public List<Finding> checkEnvironments(
      List<Path> folders, Consumer<Object> warnings, Consumer<Object> notes) {
    return EnvironmentCheck.check(folders, warnings, notes);
  }

  @Override
  public List<Object> commands(Environment settings) {
    return List.of(
        new InitCommand(),
        new AddCommand(),
        new EditRouteCommand(),
        new AddEnvironmentCommand(),
        new UpdateCommand(),
        new GrantCommand(),
        new RunCommand(settings),
        new EmitCommand(settings),
        new SqlCommand(),
        new RewindCommand());
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.of(
        "spring.datasource.username", LocalPostgres.USER,
        "spring.datasource.password", LocalPostgres.PASSWORD);
  }

  @Override
  public String databaseOfRun(Path folder) {
    return RunningProject.url(folder);
  }

  @Override
  public Map<String, Object> bigQueryOfRun(DataSource database) {
    String url = Backends.bigQueryOf(database);
    return url == null ? Map.of() : bigQueryAt(url);
  }

  private static Map<String, Object> bigQueryAt(String url) {
    return Map.of("google.cloud.project", Backends.PROJECT, "bigquery.emulator.host", url);
  }

  @Override
  public void withRows(Path folder, Consumer<String> notes, Consumer<Map<String, Object>> work) {
    try (LocalBigQuery empty = LocalBigQuery.start(Backends.PROJECT)) {
      SourceTables.load(List.of(folder), empty, notes);
      work.accept(bigQueryAt(empty.url()));
    }
  }

  @Override
  public synchronized TestDatabase database(
      Path folder, String url, Consumer<Object> warnings, Consumer<Object> notes) {
    if (server == null) {
      server = start(url);
    }
    return new ThrowawayDatabase(server, folder, warnings, notes);
  }

  @Override
  public void expectDatabase(Path folder) {
    inBackground(() -> prepareDatabase(folder));
  }

  private synchronized void prepareDatabase(Path folder) {
    if (server == null) {
      server = start(null);
      ThrowawayDatabase.prepareTemplate(server, folder);
    }
  }

  @Override
  public void expectQueries() {
    inBackground(LocalBigQuery::loadEngine);
  }

  /**
   * Starts work early that the command will need. A failure is ignored: the command does the same
   * work again when it needs the result, and reports the error then.
   */
  private void inBackground(Runnable work) {
    background.add(
        CompletableFuture.runAsync(work, task -> new Thread(task, "prepare").start())
            .exceptionally(_ -> null));
  }

  private static ThrowawayServer start(String url) {
    if (url != null) {
      ThrowawayServer shared = new ThrowawayServer(url, true);
      Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
      return shared;
    }
    LocalPostgres postgres = LocalPostgres.startWithoutDurability();
    Runtime.getRuntime().addShutdownHook(new Thread(postgres::close));
    return new ThrowawayServer(postgres.psqlUrl(), false);
  }

  @Override
  public Map<String, Object> bigQuery() {
    if (bigQuery == null && LocalBigQuery.MISSING != null) {
      System.out.println(LocalBigQuery.MISSING + ".");
      bigQuery = Map.of();
    } else if (bigQuery == null) {
      bigQuery = bigQueryAt(LocalBigQuery.start(Backends.PROJECT).url());
    }
    return bigQuery;
  }
}

package io.twinbox.local;

import static io.twinbox.local.LocalTwinboxes.WEBHOOK_PORT;

import io.twinbox.check.Rules;
import io.twinbox.command.cli.Shell;
import io.twinbox.config.StandIn;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.local.Edits.Edit;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.project.Folder;
import io.twinbox.project.Project;
import io.twinbox.project.RouteSets;
import io.twinbox.serve.Twinboxes;
import io.twinbox.start.StartCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;

/** Runs a project's topics and consumers locally, and reloads or restarts them after edits. */
public final class ProjectRun implements AutoCloseable {

  /** The preferred port of the embedded PostgreSQL. If it is in use, a free port is chosen. */
  public static final int PORT = 28432;

  private static final Duration ONCE_TIMEOUT = Duration.ofMinutes(5);
  private static final int POLLS_PER_SECOND = 5;

  /** Hooks with which a caller chooses a local run's database, adds data and prints advice. */
  public interface Guide {

    /** Returns the URL of the team's development server, or null for an embedded PostgreSQL. */
    default String devServer() {
      return null;
    }

    default void fill(Backends backends) {}

    /**
     * Prints suggestions for the user when the local run first becomes idle. Returns false if the
     * events have produced wrong results.
     */
    boolean atRest(Backends backends, String console);
  }

  private final List<Path> roots;
  private final Map<String, String> arguments;
  private final Guide guide;
  private final PrintWriter out;
  private final RunRecord runRecord = RunRecord.create(RunRecord.folder());
  private final Map<Folder, List<String>> routes = new LinkedHashMap<>();
  private final List<String> webhooks = new ArrayList<>();
  private int port;
  private List<Folder> folders;
  private Backends backends;
  private SampleRows rows;
  private Twinboxes twinboxes;
  private Progress progress;
  private boolean guideShown;
  private boolean effectIsCorrect;
  private boolean hasOnlyStandIns;
  private boolean isClosed;

  /** The port is only a preference for PostgreSQL. All folders get {@code arguments}. */
  public ProjectRun(
      List<Path> roots, Map<String, String> arguments, int port, Guide guide, PrintWriter out) {
    this.roots = roots;
    this.arguments = new HashMap<>(arguments);
    this.arguments.putIfAbsent(
        "server.port", String.valueOf(runRecord.isFirst() ? portIfFree(8080) : 0));
    this.port = runRecord.isFirst() ? port : 0;
    this.guide = guide;
    this.out = out;
  }

  /** Returns the preferred port, or 0 if there is no preference or the port is in use. */
  private static int portIfFree(int port) {
    if (port == 0) {
      return 0;
    }
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      return 0;
    }
  }

  /**
   * Runs the project until the process is stopped, and returns the exit code.
   *
   * @param once whether to return as soon as the run is idle, with 0 if all events were applied
   */
  public int run(boolean once) throws InterruptedException {
    begin();
    Edits edits = new Edits(roots);
    if (!start(true)) {
      return 1;
    }
    long end = System.nanoTime() + ONCE_TIMEOUT.toNanos();
    while (!once || System.nanoTime() - end < 0) {
      if (update() && once) {
        return effectIsCorrect && !progress.hasProblems() ? 0 : 1;
      }
      followForASecond(edits);
    }
    out.printf("Events are still in flight after %d minutes.%n", ONCE_TIMEOUT.toMinutes());
    return 1;
  }

  /**
   * Runs only the stand-ins, until the process is stopped. It follows only sample rows, because a
   * restart would take the data and the ports away from the service. Returns 1 if the start fails.
   */
  public int runStandIns() throws InterruptedException {
    hasOnlyStandIns = true;
    begin();
    Edits edits = new Edits(roots);
    if (!start(true)) {
      return 1;
    }
    while (true) {
      followForASecond(edits);
      update();
    }
  }

  private void followForASecond(Edits edits) throws InterruptedException {
    for (int poll = 0; poll < POLLS_PER_SECOND; poll++) {
      TimeUnit.MILLISECONDS.sleep(1_000 / POLLS_PER_SECOND);
      follow(edits);
    }
  }

  private void begin() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
    logging.setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.OFF);
  }

  synchronized void follow(Edits edits) {
    Edit edit = edits.next(progress != null);
    if (edit != null && edit.changesRows() && rows != null) {
      rows.reload();
    }
    if (edit != null && !edit.files().isEmpty() && !hasOnlyStandIns && !isClosed) {
      boolean isFresh = edit.changesData() || backends == null;
      out.printf(
          "%n%s has changed. Starting again%s ...%n",
          edit.files().get(0), isFresh ? ", with empty tables" : "");
      if (!(isFresh || progress == null ? start(isFresh) : restart(edit.affected(folders)))) {
        out.println("Waiting for your fix.");
      }
    }
  }

  /** Starts or restarts the project, and returns false on failure. A fresh start resets data. */
  synchronized boolean start(boolean isFresh) {
    stop(isFresh);
    try {
      if (isFresh) {
        startBackends();
      }
      if (hasOnlyStandIns) {
        printVariables();
      } else {
        twinboxes = new Twinboxes(folders.stream().filter(Folder::isConsumer).count());
        routes.clear();
        startTwinboxes(folders);
      }
      return true;
    } catch (RuntimeException e) {
      abort(e, isFresh);
      return false;
    }
  }

  /** Restarts some folders while the others keep running. A failure stops all of them. */
  private boolean restart(List<Folder> edited) {
    twinboxes.unload(edited);
    try {
      startTwinboxes(edited);
      return true;
    } catch (RuntimeException e) {
      abort(e, false);
      return false;
    }
  }

  private void abort(RuntimeException e, boolean withBackends) {
    boolean explains = e instanceof StartupException || e instanceof IllegalArgumentException;
    out.println(explains ? e.getMessage() : Causes.describe(e));
    stop(withBackends);
  }

  private void startBackends() {
    String empty = Folders.whyEmpty(roots);
    if (empty != null) {
      throw new IllegalArgumentException(empty);
    }
    Project project = Project.inOneProcess(roots, List.of());
    List<Finding> findings = new ArrayList<>(Rules.ofProject(project));
    folders = project.folders().stream().map(dir -> Folder.read(dir, arguments)).toList();
    Map<String, Object> local = new HashMap<>(arguments);
    local.put(StandIn.URL, "");
    for (Folder folder : folders) {
      List<String> routeSets = RouteSets.of(folder, folders);
      routeSets.removeIf(set -> !LocalTwinboxes.isWanted(set, arguments));
      findings.addAll(
          StartCheck.inProject(
              TopicSettings.with(project.settings(folder.dir()), local), routeSets));
    }
    StartupException.throwIfAny(findings);
    boolean needsBigQuery =
        LocalTwinboxes.isWanted("produce", arguments)
            && folders.stream().anyMatch(folder -> folder.has("query.sql"));
    if (needsBigQuery && LocalBigQuery.MISSING != null) {
      out.println(LocalBigQuery.MISSING + ", so no query runs.");
      needsBigQuery = false;
    }
    out.printf(
        "Starting PostgreSQL, Pub/Sub%s and %s ...%n",
        needsBigQuery ? ", BigQuery" : "", hasOnlyStandIns ? "the provider" : "Twinbox");
    backends = new Backends(portIfFree(port), guide.devServer(), needsBigQuery);
    port = backends.postgres == null ? 0 : backends.postgres.port();
    backends.prepare(folders, note -> out.println("note: " + note));
    rows = needsBigQuery ? new SampleRows(backends, folders, arguments, out) : null;
    webhooks.clear();
    folders.stream()
        .filter(folder -> folder.receives() && LocalTwinboxes.isWanted("receive", arguments))
        .forEach(folder ->
            prepareWebhooks(folder, TopicSettings.with(project.settings(folder.dir()), local)));
    guide.fill(backends);
    recordRun(backends.url());
    if (needsBigQuery && backends.bigQuery.tables().isEmpty()) {
      out.println("No query runs, because no DATASET.TABLE.schema.json describes a table.");
    }
  }

  /** Chooses the port once, so that a sender's URL survives restarts. */
  private void prepareWebhooks(Folder folder, Environment settings) {
    if (arguments.getOrDefault(WEBHOOK_PORT, "0").equals("0")) {
      boolean isUsual =
          !arguments.containsKey(WEBHOOK_PORT) && runRecord.isFirst() && portIfFree(8081) != 0;
      arguments.put(WEBHOOK_PORT, String.valueOf(isUsual ? 8081 : FreePort.next()));
    }
    String url =
        "http://127.0.0.1:%s/webhooks/%s".formatted(arguments.get(WEBHOOK_PORT), folder.topic());
    String local = LocalTwinboxes.secret(folder, Map.of());
    // The variables for serve are printed, so they hold no secret of the user's.
    String secret = hasOnlyStandIns ? local : LocalTwinboxes.secret(folder, arguments);
    webhooks.add(url + (secret.equals(local) ? ", secret " + local : ", with your secret"));
    if ("stripe".equals(settings.getProperty("twinbox.receive.signature"))) {
      backends.provider.webhooks.sendTo(url, settings.resolvePlaceholders(secret), out::println);
    }
  }

  /** Exports nothing, or the shell could later divert the requests of a real service. */
  private void printVariables() {
    out.printf("%nIn another terminal, in the project's folder:%n%nenv \\%n");
    ServeVariables.of(backends, folders, arguments.get(WEBHOOK_PORT))
        .forEach((name, value) -> out.printf("  %s=%s \\%n", name, Shell.quote(value)));
    out.printf(
        """
          %s

        Log in to its console as user, with the password local. In a new terminal, other commands need no variables.
        The stand-ins follow your edits to BigQuery's rows. Start them again after you edit PostgreSQL's tables.
        Ctrl-C stops them and deletes the data.
        """,
        ServeVariables.command(roots));
    out.flush();
  }

  private void startTwinboxes(List<Folder> stopped) {
    LocalTwinboxes local = new LocalTwinboxes(backends, arguments, out);
    stopped.forEach(folder -> routes.put(folder, local.load(folder, folders, twinboxes)));
    for (Folder folder : stopped) {
      twinboxes.awaitLoaded(folder);
      out.printf("%s: %s%n", folder.dir(), String.join(", ", routes.get(folder)));
    }
    twinboxes.start();
    if (twinboxes.port() != null) {
      arguments.put("server.port", twinboxes.port());
    }
    out.printf("%nConsole     %s%nPostgreSQL  %s%n", console(), backends.psql());
    out.printf("Pub/Sub     %s%n", backends.pubSub.endpoint());
    if (backends.bigQuery != null) {
      out.printf(
          "BigQuery    %s  %s%n",
          backends.bigQuery.url(), String.join(", ", backends.bigQuery.tables()));
    }
    if (!arguments.containsKey("provider.url")
        && folders.stream().anyMatch(folder -> folder.has("call.camel.yaml"))) {
      out.printf(
          "Provider    %s, a stand-in. --provider.url=... calls your own%n",
          backends.provider.url());
    }
    webhooks.forEach(line -> out.println("Webhooks    " + line));
    progress = new Progress(backends, routes, out);
  }

  private String console() {
    return "http://127.0.0.1:%s/actuator/hawtio".formatted(twinboxes.port());
  }

  /** Prints the progress, and returns whether no events are in flight. */
  synchronized boolean update() {
    try {
      if (rows != null && rows.report() && progress != null) {
        progress.interrupt();
      }
      if (progress == null || !progress.update()) {
        return false;
      }
    } catch (DataAccessException e) {
      // Keep running, as the user may be simulating a database outage. Twinbox logs the error.
      return false;
    }
    if (!guideShown) {
      guideShown = true;
      effectIsCorrect = guide.atRest(backends, console());
      progress.interrupt();
    }
    return true;
  }

  synchronized Backends backends() {
    return backends;
  }

  private void recordRun(String database) {
    runRecord.write(RunRecord.Run.of(roots, Path.of("."), database));
  }

  private void stop(boolean withBackends) {
    if (withBackends) {
      recordRun(null);
    }
    progress = null;
    if (twinboxes != null) {
      twinboxes.close();
    }
    if (withBackends && backends != null) {
      backends.close();
      backends = null;
      rows = null;
    }
  }

  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      stop(true);
      runRecord.close();
    }
  }
}

package io.twinbox.serve;

import io.twinbox.config.TopicSettings;
import io.twinbox.database.DatabaseAddress;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.project.Folder;
import io.twinbox.project.RouteSets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Runs a whole project in one process (`serve`), including scheduled jobs and monitoring. */
public final class ProjectService implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.serve");
  private static final String CONCURRENCY = "twinbox.consume.concurrency";
  private static final String SCHEDULED = "twinbox.reconcile.scheduled";
  private static final int SECONDS_BETWEEN_JOBS = 30;

  private final Path project;
  private final Map<String, String> variables;
  private final FolderSettings settings;
  private final Map<Folder, List<String>> routes;
  private final Twinboxes twinboxes;
  private final Attention attention = new Attention(Clock.systemUTC());
  private final ScheduledExecutorService jobs =
      Executors.newScheduledThreadPool(2, new CustomizableThreadFactory("serve-"));

  /** Validates the settings that concern more than one folder, without starting anything. */
  public ProjectService(
      Path project,
      List<String> without,
      Map<String, String> variables,
      Map<String, String> options) {
    this.project = project;
    this.variables = variables;
    List<Folder> folders =
        Folders.in(List.of(project)).stream().map(dir -> Folder.read(dir, options)).toList();
    settings = new FolderSettings(folders, variables, options);
    StartupException.throwIfAny(settings.checkShared());
    routes = RouteSets.without(without, project, folders);
    StartupException.throwIfAny(settings.checkOwn(routes.keySet()));
    StartupException.throwIfAny(SharedSecrets.find(folders, settings));
    twinboxes =
        new Twinboxes(routes.values().stream().filter(sets -> sets.contains("consume")).count());
  }

  /** Returns the settings of each folder that runs, with its route sets. */
  public Map<ConfigurableEnvironment, List<String>> routeSets() {
    Map<ConfigurableEnvironment, List<String>> sets = new LinkedHashMap<>();
    routes.forEach((folder, own) -> sets.put(settings.of(folder), own));
    return sets;
  }

  List<ConfigurableEnvironment> settings() {
    return routes.keySet().stream().map(settings::of).toList();
  }

  public List<Finding> warnings() {
    return Stream.concat(
            StartWarnings.ofVariables(variables),
            settings().stream().flatMap(StartWarnings::ofFolder))
        .distinct()
        .toList();
  }

  /** Migrates the database and builds the routes of every folder, without starting them. */
  public void load(int connections) {
    Map<Folder, Integer> pools =
        Connections.divide(
            connections,
            routes,
            folder ->
                settings.of(folder).getRequiredProperty(Connections.POOL_SIZE, Integer.class));
    Map<String, HealthIndicator> health =
        Map.of("folders", twinboxes::readiness, "overview", attention);

    pools.forEach((folder, pool) -> {
      Map<String, String> overrides = overrides(folder, settings.of(folder), pool);
      twinboxes.load(folder, settings.withoutFiles(folder), overrides, health);
    });
    pools.forEach((folder, pool) -> {
      twinboxes.awaitLoaded(folder);
      log.info(
          "Loaded {}: {}, with up to {} connections",
          folder.dir(),
          StartLog.routeSets(routes.get(folder), settings.of(folder)),
          pool);
    });
    log.info("{}", StartLog.versionAndDatabase(settings().get(0)));
  }

  private Map<String, String> overrides(Folder folder, Environment own, int pool) {
    List<String> sets = new ArrayList<>(routes.get(folder));
    Map<String, String> overrides = new HashMap<>(Twinboxes.readSettings("defaults"));
    if (sets.remove(RouteSets.RECONCILE)) {
      overrides.put(SCHEDULED, "true");
    }
    overrides.keySet().removeIf(name -> TopicSettings.isSet(own, name));
    overrides.put("twinbox.routes", String.join(",", sets));
    overrides.put("twinbox.produce.interval", "schedule");
    overrides.put("management.metrics.tags.folder", project.relativize(folder.dir()).toString());
    overrides.put("camel.main.name", folder.name());
    overrides.put(
        DatabaseAddress.SETTING,
        DatabaseAddress.of(own.getRequiredProperty("spring.datasource.url")));
    overrides.put(Connections.POOL_SIZE, String.valueOf(pool));
    overrides.put(
        CONCURRENCY,
        String.valueOf(
            Math.min(
                own.getRequiredProperty(CONCURRENCY, Integer.class),
                Connections.forMessages(pool, sets))));
    return overrides;
  }

  public void start(BiConsumer<Environment, DataSource> reconcileIfDue) {
    twinboxes.start();
    Runnable offer = () -> OfferedJobs.record(twinboxes.running(), routes);
    offer.run();
    // A heartbeat loses its offer if it is created again, as after a restore.
    repeat("Offering to take requests", offer);
    Connections.warnIfScarce(twinboxes.running().values());
    // The database user of a service that only receives webhooks cannot read the overview.
    if (!routes.values().stream().allMatch(List.of("receive")::equals)) {
      repeat("Reading the overview", this::sample);
    }
    // A consumer's totals end before the unread rows that the query's folder has just found.
    List<Folder> reconciled =
        routes.keySet().stream()
            .filter(folder -> routes.get(folder).contains(RouteSets.RECONCILE))
            .sorted(Comparator.comparing(folder -> !folder.has("query.sql")))
            .toList();
    repeat(
        "Running reconcile",
        () ->
            reconciled.stream()
                .flatMap(folder -> Stream.ofNullable(twinboxes.running().get(folder)))
                .forEach(context ->
                    reconcileIfDue.accept(
                        context.getEnvironment(), context.getBean(DataSource.class))));
    log.info(
        "Started {} folders. The console is at /actuator/hawtio on port {}",
        routes.size(),
        twinboxes.port());
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The task ends with its executor.
  private void repeat(String name, Runnable job) {
    jobs.scheduleWithFixedDelay(
        () -> {
          try {
            job.run();
          } catch (RuntimeException e) {
            log.warn("{} failed: {}", name, Causes.describe(e));
          }
        },
        0,
        SECONDS_BETWEEN_JOBS,
        TimeUnit.SECONDS);
  }

  synchronized void sample() {
    attention.update(Attention.problemsOf(twinboxes.running()));
  }

  @Override
  public void close() {
    jobs.shutdown();
    twinboxes.close();
  }
}

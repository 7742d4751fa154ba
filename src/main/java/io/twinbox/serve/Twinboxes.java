package io.twinbox.serve;

import static java.util.concurrent.CompletableFuture.anyOf;

import ch.qos.logback.classic.LoggerContext;
import com.google.common.collect.Maps;
import io.micrometer.core.instrument.binder.logging.LogbackMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.twinbox.config.SettingNames;
import io.twinbox.consume.HeapShare;
import io.twinbox.database.Pause;
import io.twinbox.operate.FolderNaming;
import io.twinbox.operate.MetricOwners;
import io.twinbox.project.Folder;
import io.twinbox.receive.WebhookServer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.camel.CamelContext;
import org.apache.camel.spring.boot.CamelContextConfiguration;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplication.AbandonedRunException;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Runs a Spring context for each topic and consumer folder in one JVM. Each registers in the
 * database as a separate process. The first serves the console, probes and metrics for all.
 *
 * <p>Each context loads on its own thread, which blocks just before the routes start. So a mistake
 * in the last folder is found before the first folder has received a message.
 *
 * <p>Several folders create their beans at once. Before that, each sets up the log, and after that,
 * each exports its beans and builds its routes. Both change the JVM's state, so folders take turns.
 */
public final class Twinboxes implements AutoCloseable {

  private static final String FOLDER = "management.metrics.tags.folder";

  /** A higher number gains nothing, because a third of each folder's start must run alone. */
  private static final int AT_ONCE = Math.min(3, Runtime.getRuntime().availableProcessors());

  /** The stages of a folder's start. They fail if the start does. */
  private record Stages(
      CompletableFuture<?> hasBeans,
      CompletableFuture<?> hasRoutes,
      CompletableFuture<ConfigurableApplicationContext> context) {}

  /** Completes with true when the routes may start, or with false if startup is aborted. */
  private volatile CompletableFuture<Boolean> mayWork = new CompletableFuture<>();

  /** Folders wait for this, because setting up one folder's log can hide another's error. */
  private volatile CompletableFuture<Void> allHaveSettings = new CompletableFuture<>();

  private final Map<Folder, Stages> loaded = new LinkedHashMap<>();
  private final HeapShare heap;
  private final MetricOwners metricOwners = new MetricOwners();
  private final WebhookServer webhooks = new WebhookServer();
  private final DefaultResourceLoader classFiles = new DefaultResourceLoader();
  private List<MultiCollector> furtherMetrics = List.of();
  private volatile Map<Folder, ConfigurableApplicationContext> running = Map.of();

  public Twinboxes(long consumers) {
    heap = new HeapShare(Math.max(1, consumers));
    // The CLI has turned logging off. Reset it, so that the first Spring context sets it up again.
    LoggingSystem.get(getClass().getClassLoader()).cleanUp();
  }

  /** Begins to build the folder's routes, which do not run until {@link #start} is called. */
  public void load(
      Folder folder, ConfigurableEnvironment environment, Map<String, String> overrides) {
    load(folder, environment, overrides, Map.of());
  }

  /** Loads a folder. Only the first folder to be loaded serves the health indicators. */
  void load(
      Folder folder,
      ConfigurableEnvironment environment,
      Map<String, String> overrides,
      Map<String, HealthIndicator> health) {
    List<Stages> earlier =
        loaded.keySet().stream()
            .takeWhile(other -> !other.equals(folder))
            .map(loaded::get)
            .toList();
    boolean isFirst = earlier.isEmpty();
    Map<String, String> settings = new HashMap<>(overrides);
    settings.put("twinbox.topic-dir", folder.dir().toString());
    settings.putIfAbsent(FOLDER, folder.dir().toString());
    settings.putAll(readSettings("folder"));
    settings.putAll(isFirst ? Map.of() : readSettings("further-folder"));
    String[] options =
        settings.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new);

    // The first folder migrates the database while it creates its beans.
    CompletableFuture<?> isMigrated = ofFirst(1, earlier, Stages::hasBeans);
    CompletableFuture<?> hasRoom =
        ofFirst(earlier.size() + 1 - AT_ONCE, earlier, Stages::hasRoutes);
    CompletableFuture<?> isNext = ofFirst(earlier.size(), earlier, Stages::hasRoutes);
    CompletableFuture<Void> hasSettings = new CompletableFuture<>();
    CompletableFuture<Void> hasBeans = new CompletableFuture<>();
    CompletableFuture<Void> built = new CompletableFuture<>();
    SpringApplication application = new SpringApplication();
    application.setEnvironment(environment);
    if (!isFirst) {
      application.setApplicationContextFactory(_ -> new QuickContext(classFiles));
    }
    if (loaded.containsKey(folder)) {
      // Setting up the log again would reset the levels of the folders that are still running.
      application.setListeners(
          application.getListeners().stream()
              .filter(listener -> !(listener instanceof LoggingApplicationListener))
              .toList());
    }
    application.addInitializers((GenericApplicationContext context) -> {
      metricOwners.add(context.getEnvironment());
      hasSettings.complete(null);
      awaitTurn(allHaveSettings);
      awaitTurn(isMigrated);
      awaitTurn(hasRoom);
      context.registerBean(
          SmartInitializingSingleton.class,
          () ->
              () -> {
                hasBeans.complete(null);
                awaitTurn(isNext);
              });
      context.registerBean(HeapShare.class, () -> heap);
      context.registerBean(MetricOwners.class, () -> metricOwners);
      context.registerBean(WebhookServer.class, () -> webhooks);
      context.registerBean(Gate.class, () -> new Gate(built, mayWork));
      if (isFirst) {
        health.forEach(context.getBeanFactory()::registerSingleton);
      }
      // With several folders, a name without one would reach whichever happens to be first.
      if (loaded.size() > 1) {
        context.registerBean(FolderNaming.class, () -> new FolderNaming(settings.get(FOLDER)));
      }
    });
    CompletableFuture<ConfigurableApplicationContext> context =
        CompletableFuture.supplyAsync(() -> application.run(options), FolderInLog.threadOf(folder));
    loaded.put(folder, new Stages(anyOf(hasBeans, context), anyOf(built, context), context));
    await(folder, anyOf(hasSettings, context));
  }

  private static CompletableFuture<?> ofFirst(
      int count, List<Stages> folders, Function<Stages, CompletableFuture<?>> stage) {
    return CompletableFuture.allOf(
        folders.stream().limit(Math.max(0, count)).map(stage).toArray(CompletableFuture<?>[]::new));
  }

  /** Ends this folder's start without a message if an earlier folder has failed to start. */
  private void awaitTurn(CompletableFuture<?> earlier) {
    if (earlier.handle((done, failure) -> failure != null).join() || mayWork.isDone()) {
      throw new AbandonedRunException();
    }
  }

  /** Waits until a folder's routes are built, or throws. Call it in the order of {@link #load}. */
  public void awaitLoaded(Folder folder) {
    allHaveSettings.complete(null);
    if (loaded.containsKey(folder)) {
      await(folder, loaded.get(folder).hasRoutes());
    }
  }

  static Map<String, String> readSettings(String name) {
    return Maps.fromProperties(SettingNames.load("io/twinbox/serve/%s.properties".formatted(name)));
  }

  private record Gate(CompletableFuture<Void> built, CompletableFuture<Boolean> mayWork)
      implements CamelContextConfiguration {

    @Override
    public void beforeApplicationStart(CamelContext camel) {
      try {
        // Block in a startup listener, which Camel calls after building routes, before they run.
        camel.addStartupListener((context, isStarted) -> {
          built.complete(null);
          if (!mayWork.join()) {
            camel.setAutoStartup(false);
          }
        });
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void afterApplicationStart(CamelContext camel) {
      // Nothing needs to be done after Camel has started.
    }
  }

  public void start() {
    loaded.keySet().forEach(this::awaitLoaded);
    classFiles.clearResourceCaches();
    mayWork.complete(true);
    Map<Folder, ConfigurableApplicationContext> started = new LinkedHashMap<>();
    loaded.forEach((folder, stages) -> started.put(folder, await(folder, stages.context())));
    List<PrometheusRegistry> metrics =
        started.values().stream()
            .flatMap(context -> context.getBeanProvider(PrometheusRegistry.class).stream())
            .toList();
    furtherMetrics.forEach(earlier -> metrics.get(0).unregister(earlier));
    furtherMetrics = metrics.stream().skip(1).<MultiCollector>map(it -> it::scrape).toList();
    furtherMetrics.forEach(further -> metrics.get(0).register(further));
    running = started;
  }

  private static <T> T await(Folder folder, CompletableFuture<T> step) {
    try {
      return step.join();
    } catch (CompletionException e) {
      // Name only the folder, because Spring Boot has already logged why the startup failed.
      throw new IllegalArgumentException(folder.dir() + " did not start.", e.getCause());
    }
  }

  /** Returns the Spring context of each folder, or an empty map until all have started. */
  Map<Folder, ConfigurableApplicationContext> running() {
    return running;
  }

  Health readiness() {
    Map<Folder, ConfigurableApplicationContext> folders = running;
    Health.Builder readiness = folders.isEmpty() ? Health.outOfService() : Health.up();
    folders.forEach((folder, context) -> {
      Health statements = context.getBean("statements", HealthIndicator.class).health();
      if (!statements.getStatus().equals(Status.UP)) {
        readiness.down().withDetail(folder.dir().toString(), statements.getDetails());
      }
    });
    return readiness.build();
  }

  /** Returns the web console's port, or null before startup and after shutdown. */
  public String port() {
    return running.values().stream()
        .findFirst()
        .map(first -> first.getEnvironment().getProperty("local.server.port"))
        .orElse(null);
  }

  /** Stops some folders, so that they can be loaded and started again while the others run. */
  public void unload(Collection<Folder> folders) {
    stop(folders);
    mayWork = new CompletableFuture<>();
    allHaveSettings = new CompletableFuture<>();
    // Closing a context has disconnected java.util.logging from the log.
    SLF4JBridgeHandler.uninstall();
    SLF4JBridgeHandler.install();
  }

  @Override
  public void close() {
    stop(loaded.keySet());
  }

  /** Closes Spring contexts in parallel, as a platform may allow only seconds to shut down. */
  private void stop(Collection<Folder> folders) {
    // Refuse new work first: Camel stops routes one by one, and the rest would keep making calls.
    Maps.filterKeys(running, folders::contains)
        .values()
        .forEach(context -> context.getBeanProvider(Pause.class).forEach(Pause::refuseFurtherWork));
    if (!running.isEmpty()) {
      LoggerFactory.getLogger("io.twinbox.serve")
          .info("Stopping. Only work that has begun is finished.");
    }
    running = new LinkedHashMap<>(Maps.filterKeys(running, folder -> !folders.contains(folder)));
    mayWork.complete(false);
    allHaveSettings.complete(null);
    folders.stream()
        .filter(loaded::containsKey)
        .map(folder ->
            loaded
                .get(folder)
                .context()
                .thenAcceptAsync(
                    ConfigurableApplicationContext::close, FolderInLog.threadOf(folder))
                .exceptionally(neverStarted -> null))
        .toList()
        .forEach(CompletableFuture::join);
    // Micrometer never removes these listeners, which would keep a closed folder's metrics alive.
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext log) {
      log.getCopyOfListenerList().stream()
          .filter(listener -> listener.getClass().getEnclosingClass() == LogbackMetrics.class)
          .forEach(log::removeListener);
    }
  }
}

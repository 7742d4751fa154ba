package io.twinbox.serve;

import com.google.common.collect.Maps;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.twinbox.config.SettingNames;
import io.twinbox.consume.HeapShare;
import io.twinbox.database.Pause;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.camel.CamelContext;
import org.apache.camel.spring.boot.CamelContextConfiguration;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Runs a Spring context for each folder, all in this process. To the database, each of them is a
 * pod. The first one serves the console, the probes and the metrics for all.
 *
 * <p>A folder is loaded on its own thread, which waits just before its routes would take work. So a
 * mistake in the last folder is found before the first folder has received a message.
 */
public final class Twinboxes implements AutoCloseable {

  /** Completes with true when the folders may work, or with false if they never will. */
  private final CompletableFuture<Boolean> mayWork = new CompletableFuture<>();

  private final Map<Folder, CompletableFuture<ConfigurableApplicationContext>> loaded =
      new LinkedHashMap<>();
  private final HeapShare heap;
  private volatile Map<Folder, ConfigurableApplicationContext> running = Map.of();

  /**
   * @param consumers how many of the folders will run consume
   */
  public Twinboxes(long consumers) {
    heap = new HeapShare(Math.max(1, consumers));
    // The command has turned the log off. This lets the first folder set it up again.
    LoggingSystem.get(getClass().getClassLoader()).cleanUp();
  }

  /**
   * Builds the folder's routes, which wait for {@link #start}.
   *
   * @param overrides win over all other settings
   */
  public void load(
      Folder folder, ConfigurableEnvironment environment, Map<String, String> overrides) {
    load(folder, environment, overrides, Map.of());
  }

  /**
   * @param health is added to the health of the folder that has the web server
   */
  void load(
      Folder folder,
      ConfigurableEnvironment environment,
      Map<String, String> overrides,
      Map<String, HealthIndicator> health) {
    boolean isFirst = loaded.isEmpty();
    Map<String, String> settings = new HashMap<>(overrides);
    settings.put("twinbox.topic-dir", folder.dir().toString());
    settings.putIfAbsent("management.metrics.tags.folder", folder.dir().toString());
    settings.putAll(readSettings("folder"));
    settings.putAll(isFirst ? Map.of() : readSettings("further-folder"));
    String[] options =
        settings.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new);

    CompletableFuture<Void> built = new CompletableFuture<>();
    SpringApplication application = new SpringApplication();
    application.setEnvironment(environment);
    application.addInitializers(
        (GenericApplicationContext context) -> {
          context.registerBean(HeapShare.class, () -> heap);
          context.registerBean(Gate.class, () -> new Gate(built, mayWork));
          if (isFirst) {
            health.forEach(context.getBeanFactory()::registerSingleton);
          }
        });
    CompletableFuture<ConfigurableApplicationContext> context =
        CompletableFuture.supplyAsync(() -> application.run(options), FolderInLog.threadOf(folder));
    loaded.put(folder, context);
    await(folder, CompletableFuture.anyOf(built, context));
  }

  static Map<String, String> readSettings(String name) {
    return Maps.fromProperties(SettingNames.load("io/twinbox/serve/%s.properties".formatted(name)));
  }

  private record Gate(CompletableFuture<Void> built, CompletableFuture<Boolean> mayWork)
      implements CamelContextConfiguration {

    @Override
    public void beforeApplicationStart(CamelContext camel) {
      try {
        // Camel calls this when it has built the routes, and before it starts their consumers.
        camel.addStartupListener(
            (context, isStarted) -> {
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
      // The gate is open.
    }
  }

  /** Lets all loaded folders work. */
  public void start() {
    mayWork.complete(true);
    Map<Folder, ConfigurableApplicationContext> started = new LinkedHashMap<>();
    loaded.forEach((folder, context) -> started.put(folder, await(folder, context)));
    List<PrometheusRegistry> metrics =
        started.values().stream()
            .flatMap(context -> context.getBeanProvider(PrometheusRegistry.class).stream())
            .toList();
    metrics.stream()
        .skip(1)
        .forEach(further -> metrics.get(0).register((MultiCollector) further::scrape));
    running = started;
  }

  private static <T> T await(Folder folder, CompletableFuture<T> step) {
    try {
      return step.join();
    } catch (CompletionException e) {
      // Spring Boot has logged the reason.
      throw new IllegalArgumentException(folder.dir() + " did not start.", e.getCause());
    }
  }

  /** Returns nothing until all folders have started. */
  Map<Folder, ConfigurableApplicationContext> running() {
    return running;
  }

  /** The process is ready when the pod of every folder would be. */
  Health readiness() {
    Map<Folder, ConfigurableApplicationContext> folders = running;
    Health.Builder readiness = folders.isEmpty() ? Health.outOfService() : Health.up();
    folders.forEach(
        (folder, context) -> {
          Health statements = context.getBean("statements", HealthIndicator.class).health();
          if (!statements.getStatus().equals(Status.UP)) {
            readiness.down().withDetail(folder.dir().toString(), statements.getDetails());
          }
        });
    return readiness.build();
  }

  /** Returns the console's port, or null if nothing runs. */
  public String port() {
    return running.values().stream()
        .findFirst()
        .map(first -> first.getEnvironment().getProperty("local.server.port"))
        .orElse(null);
  }

  /** Stops all folders at the same time, because a platform may allow only a few seconds. */
  @Override
  public void close() {
    // Camel stops one route after the other. Until its turn, a route would begin further calls.
    running
        .values()
        .forEach(context -> context.getBeanProvider(Pause.class).forEach(Pause::refuseFurtherWork));
    if (!running.isEmpty()) {
      LoggerFactory.getLogger("io.twinbox.serve")
          .info("Stopping. Only work that has begun is finished.");
    }
    running = Map.of();
    mayWork.complete(false);
    loaded.entrySet().stream()
        .map(
            folder ->
                folder
                    .getValue()
                    .thenAcceptAsync(
                        ConfigurableApplicationContext::close,
                        FolderInLog.threadOf(folder.getKey()))
                    .exceptionally(neverStarted -> null))
        .toList()
        .forEach(CompletableFuture::join);
  }
}

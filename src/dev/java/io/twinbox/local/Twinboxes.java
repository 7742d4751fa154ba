package io.twinbox.local;

import io.twinbox.TwinboxApplication;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/** A Twinbox for each folder, all in this process. The first one serves the console for all. */
final class Twinboxes implements AutoCloseable {

  /** They win over a folder's settings, and the command line wins over them. */
  private static final Map<String, String> LOCAL_SETTINGS =
      Map.ofEntries(
          Map.entry("twinbox.produce.interval", "1s"),
          Map.entry("twinbox.reload", "true"),
          // Nothing costs money here, and there is no old pod to keep.
          Map.entry("twinbox.edition", "0.6"),
          Map.entry("twinbox.consume.check-statements", "false"),
          Map.entry("twinbox.operate.login-required", "false"),
          Map.entry("twinbox.operate.show-payloads", "true"),
          Map.entry("management.endpoint.health.show-details", "always"),
          Map.entry("server.address", "127.0.0.1"),
          Map.entry("camel.main.run-controller", "false"),
          Map.entry("spring.main.log-startup-info", "false"),
          // Only the handler's `log` steps, which have loggers of any name.
          Map.entry("logging.level.com", "ERROR"),
          Map.entry("logging.level.io", "ERROR"),
          Map.entry("logging.level.org", "ERROR"),
          Map.entry("logging.level.io.twinbox", "WARN"),
          Map.entry("logging.level.io.twinbox.reload", "INFO"),
          Map.entry("logging.pattern.console", FolderInLog.PATTERN));

  private static final String MAX_ATTEMPTS = "twinbox.consume.max-attempts";

  private final List<ConfigurableApplicationContext> running = new ArrayList<>();
  private final Set<String> dispatched = new HashSet<>();
  private final PrintWriter out;
  private final Backends backends;
  private final Map<String, String> arguments;

  Twinboxes(Backends backends, Map<String, String> arguments, PrintWriter out) {
    this.out = out;
    this.backends = backends;
    this.arguments = arguments;
  }

  /** Returns the route sets that it runs. */
  List<String> start(Folder folder) {
    List<String> routes = routes(folder);
    if (routes.isEmpty()) {
      return routes;
    }
    Map<String, String> settings = new HashMap<>(LOCAL_SETTINGS);
    settings.put("provider.url", backends.provider.url());
    settings.put("camel.main.name", Folders.name(folder.dir()));
    Environment own = TopicSettings.read(folder.dir(), Map.of());
    // More attempts would make a developer wait minutes for a dead letter.
    if (!own.getRequiredProperty(MAX_ATTEMPTS).matches("[12]")) {
      settings.put(MAX_ATTEMPTS, "3");
    }
    reportReplaced(folder, own, settings);
    settings.putAll(arguments);
    settings.putAll(backends.settings());
    settings.put("twinbox.routes", String.join(",", routes));
    settings.put("twinbox.topic-dir", folder.dir().toString());
    if (!running.isEmpty()) {
      settings.put("spring.main.web-application-type", "none");
      settings.put("spring.jmx.unique-names", "true");
    }
    SpringApplication application = new SpringApplication(TwinboxApplication.class);
    application.setRegisterShutdownHook(false);
    application.setDefaultProperties(Map.of("provider.key", "local", "provider.password", "local"));
    String[] options =
        settings.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new);
    try {
      running.add(FolderInLog.start(folder, () -> application.run(options)));
    } catch (RuntimeException e) {
      // Spring Boot has said why.
      throw new IllegalArgumentException(folder.dir() + " did not start.", e);
    }
    return routes;
  }

  private void reportReplaced(Folder folder, Environment own, Map<String, String> settings) {
    for (String name :
        List.of(MAX_ATTEMPTS, "twinbox.produce.interval", "twinbox.operate.show-payloads")) {
      TopicSettings.inFile(own, name)
          .map(own::resolvePlaceholders)
          .filter(
              value ->
                  !arguments.containsKey(name) && !value.equals(settings.getOrDefault(name, value)))
          .ifPresent(
              value ->
                  out.printf(
                      "note: %s runs here with %s=%s. To use your own value, add --%2$s=%s%n",
                      folder.dir(), name, settings.get(name), value));
    }
  }

  private List<String> routes(Folder folder) {
    List<String> routes = new ArrayList<>();
    if (folder.has("query.sql")
        && backends.bigQuery != null
        && !backends.bigQuery.tables().isEmpty()
        && LocalQuery.canRun(folder.dir(), arguments, backends.bigQuery, out)) {
      routes.add("produce");
    }
    if (!folder.topic().isEmpty() && dispatched.add(folder.topic())) {
      routes.add("dispatch");
    }
    if (folder.isConsumer()) {
      routes.add("consume");
    }
    routes.add("maintain");
    routes.removeIf(set -> !isWanted(set, arguments));
    return routes;
  }

  static boolean isWanted(String routeSet, Map<String, String> arguments) {
    return arguments.getOrDefault("twinbox.routes", routeSet).contains(routeSet);
  }

  /** The console's port, or null if nothing runs. */
  String port() {
    return running.isEmpty()
        ? null
        : running.get(0).getEnvironment().getProperty("local.server.port");
  }

  @Override
  public void close() {
    running.parallelStream().forEach(ConfigurableApplicationContext::close);
    running.clear();
  }
}

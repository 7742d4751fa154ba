package io.twinbox.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.twinbox.config.StandIn;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.project.Folder;
import io.twinbox.project.RouteSets;
import io.twinbox.serve.Twinboxes;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/** Loads the folders of a local run, with the stand-ins and with settings that suit a developer. */
final class LocalTwinboxes {

  /** These settings override topic.properties, and the command line overrides these settings. */
  private static final Map<String, String> LOCAL_SETTINGS =
      Map.ofEntries(
          Map.entry("twinbox.produce.interval", "1s"),
          Map.entry("twinbox.reload", "true"),
          // Do not check the handler's SQL at startup. That check keeps a broken pod from replacing
          // a working one, which cannot happen in a local run.
          Map.entry("twinbox.consume.check-statements", "false"),
          Map.entry("twinbox.operate.login-required", "false"),
          Map.entry("twinbox.operate.show-payloads", "true"),
          Map.entry("management.endpoint.health.show-details", "always"),
          Map.entry("server.address", "127.0.0.1"),
          Map.entry("twinbox.receive.address", "127.0.0.1"),
          Map.entry("twinbox.receive.old-secret", ""),
          // Silence the libraries' packages and not the root logger. A handler's `log` steps must
          // stay visible, and they can use any logger name.
          Map.entry("logging.level.com", "ERROR"),
          Map.entry("logging.level.io", "ERROR"),
          Map.entry("logging.level.org", "ERROR"),
          Map.entry("logging.level.io.twinbox", "WARN"),
          Map.entry("logging.level.io.twinbox.reload", "INFO"),
          Map.entry("logging.level.io.twinbox.routes", "INFO"),
          Map.entry("logging.level.io.twinbox.consume", "INFO"),
          Map.entry(
              "logging.pattern.console", "%p %folder%m%n${logging.exception-conversion-word}"));

  static final String WEBHOOK_PORT = "twinbox.receive.port";
  static final String SECRET = "twinbox.receive.secret";
  private static final String MAX_ATTEMPTS = "twinbox.consume.max-attempts";

  private final PrintWriter out;
  private final Backends backends;
  private final Map<String, String> arguments;

  LocalTwinboxes(Backends backends, Map<String, String> arguments, PrintWriter out) {
    this.out = out;
    this.backends = backends;
    this.arguments = arguments;
  }

  /**
   * Loads a topic or consumer folder. Returns the parts of Twinbox that will run for it, such as
   * dispatch and consume.
   */
  List<String> load(Folder folder, List<Folder> project, Twinboxes twinboxes) {
    List<String> routes = routes(folder, project);
    if (routes.isEmpty()) {
      return routes;
    }
    Map<String, String> settings = new HashMap<>(LOCAL_SETTINGS);
    settings.put("provider.url", backends.provider.url());
    // Hawtio finds a route by this name, so orders/mail and stock/mail must not share it.
    String name = Folders.name(folder.dir());
    boolean isShared =
        project.stream().filter(it -> Folders.name(it.dir()).equals(name)).count() > 1;
    settings.put("camel.main.name", isShared ? folder.name().replaceAll("[,=:\"*?]", "_") : name);
    Environment own = TopicSettings.read(folder.dir(), Map.of());
    // Allow at most three attempts, so that a developer does not wait minutes for a dead letter.
    if (!own.getRequiredProperty(MAX_ATTEMPTS).matches("[12]")) {
      settings.put(MAX_ATTEMPTS, "3");
    }
    reportReplaced(folder, own, settings);
    settings.putAll(arguments);
    settings.putAll(backends.settings());
    settings.put(SECRET, secret(folder, arguments));
    settings.put(StandIn.URL, backends.provider.url());
    String provider = arguments.getOrDefault("provider.url", "").replaceAll("^\\w+://|[:/].*", "");
    settings.merge(StandIn.ALLOWED_HOSTS, provider, (hosts, host) -> hosts + "," + host);
    settings.put("twinbox.routes", String.join(",", routes));
    ConfigurableEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addLast(
            new DefaultPropertiesPropertySource(
                Map.of("provider.key", "local", "provider.password", "local")));
    twinboxes.load(folder, environment, settings);
    return routes;
  }

  private void reportReplaced(Folder folder, Environment own, Map<String, String> settings) {
    for (String name :
        List.of(MAX_ATTEMPTS, "twinbox.produce.interval", "twinbox.operate.show-payloads")) {
      TopicSettings.inFile(own, name)
          .map(own::resolvePlaceholders)
          .filter(value ->
              !arguments.containsKey(name) && !value.equals(settings.getOrDefault(name, value)))
          .ifPresent(value ->
              out.printf(
                  "note: %s runs here with %s=%s. To use your own value, add --%2$s=%s%n",
                  folder.dir(), name, settings.get(name), value));
    }
  }

  private List<String> routes(Folder folder, List<Folder> project) {
    List<String> routes = RouteSets.of(folder, project);
    routes.removeIf(set -> set.equals(RouteSets.RECONCILE) || !isWanted(set, arguments));
    if (routes.contains("produce")
        && (backends.bigQuery == null
            || backends.bigQuery.tables().isEmpty()
            || !LocalQuery.canRun(folder.dir(), arguments, backends.bigQuery, out))) {
      routes.remove("produce");
    }
    return routes;
  }

  /** Every scheme accepts the default. No two topics may share a secret, hence the prefix. */
  static String secret(Folder folder, Map<String, String> arguments) {
    String local = Base64.getEncoder().encodeToString(("local " + folder.topic()).getBytes(UTF_8));
    return arguments.getOrDefault(
        folder.topic() + "." + SECRET, arguments.getOrDefault(SECRET, "whsec_" + local));
  }

  static boolean isWanted(String routeSet, Map<String, String> arguments) {
    return arguments.getOrDefault("twinbox.routes", routeSet).contains(routeSet);
  }
}

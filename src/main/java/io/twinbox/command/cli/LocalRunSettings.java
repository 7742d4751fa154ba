package io.twinbox.command.cli;

import io.twinbox.config.TopicSettings;
import io.twinbox.errors.UnreachableException;
import java.net.URL;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import picocli.CommandLine.ParseResult;

/** Connects a command to its project's active {@code twinbox run}, unless a database URL is set. */
public final class LocalRunSettings {

  static final Set<String> SOURCES = Set.of("local", "run");

  private static final String LOOPBACK = "//127.0.0.1:";
  private static final String URL = "spring.datasource.url";
  private static final String MISSING_REASON = "local-run.missing";

  private final Map<String, Object> settings = new HashMap<>();
  private final Environment environment;
  private final LocalBackends local;

  /** Adds the local database's default login. {@code local} is null in the production jar. */
  public LocalRunSettings(Environment environment, LocalBackends local) {
    this.environment = environment;
    this.local = local;
    if (local != null
        && environment.getProperty(URL, LOOPBACK).contains(LOOPBACK)
        && environment instanceof ConfigurableEnvironment sources) {
      sources.getPropertySources().addLast(new MapPropertySource("local", local.defaults()));
    }
  }

  public void find(ParseResult command) {
    if (local == null
        || command == null
        || environment.containsProperty(URL)
        || !(environment instanceof ConfigurableEnvironment sources)) {
      return;
    }
    List<Path> folders =
        command.matchedPositionals().stream()
            .flatMap(parameter -> parameter.typedValues().stream())
            .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
            .filter(Path.class::isInstance)
            .map(Path.class::cast)
            .toList();
    // For the command `rehearse`, do not use the folder argument to find the local run. That folder
    // is an edited copy of a consumer, and may be outside the project.
    boolean isOfCopy = command.commandSpec().name().equals("rehearse");
    try {
      settings.putAll(local.defaults());
      settings.put(
          URL,
          url(
              folders.isEmpty() || isOfCopy
                  ? List.of(TopicSettings.folder(environment))
                  : folders));
    } catch (IllegalArgumentException e) {
      // Save the error for later, because not every command needs the local run's database.
      settings.put(MISSING_REASON, e.getMessage());
    }
    sources.getPropertySources().addLast(new MapPropertySource("run", settings));
  }

  private String url(List<Path> folders) {
    List<String> urls = folders.stream().map(local::databaseOfRun).distinct().toList();
    if (urls.size() > 1) {
      throw new IllegalArgumentException(
          "These folders belong to different local runs. Pass the folders of one run.");
    }
    return urls.get(0);
  }

  static void require(Environment environment) {
    if (environment.containsProperty(MISSING_REASON)) {
      throw new UnreachableException(environment.getProperty(MISSING_REASON));
    }
  }

  /** Returns whether the command works on a local run, even if the user has set that run's URL. */
  public boolean isInUse() {
    return !settings.isEmpty()
        || (local != null && !local.bigQueryOfRun(new Databases(environment).primary()).isEmpty());
  }

  public Map<String, Object> bigQuery() {
    return settings.isEmpty()
        ? Map.of()
        : local.bigQueryOfRun(new Databases(environment).primary());
  }

  public String[] addTo(String[] arguments) {
    Map<String, Object> selected =
        Selector.options(environment) == null
            ? Map.of()
            : Map.of(
                "twinbox.topic-dir",
                TopicSettings.folder(environment),
                "topic.name",
                environment.getRequiredProperty("topic.name"));
    return Stream.concat(
            Stream.of(arguments),
            Stream.of(selected, bigQuery(), settings)
                .flatMap(map -> map.entrySet().stream())
                .map(setting -> "--" + setting))
        .toArray(String[]::new);
  }
}

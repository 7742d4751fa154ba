package io.twinbox.handler;

import static io.twinbox.errors.StartupException.throwIfAny;

import io.twinbox.config.Edition;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.handler.camel.NumericSimpleLanguage;
import io.twinbox.handler.camel.RouteSource;
import io.twinbox.handler.camel.Steps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.ToDefinition;
import org.springframework.core.env.Environment;

/**
 * A consumer's routes, and the files and settings that they use. Production, a reload and the
 * commands all read it, {@link #guard} it and {@link #start} it.
 *
 * <p>It is also the Spring event that announces routes which are about to start.
 */
public final class ConsumerFolder {

  private static final Pattern SECRET =
      Pattern.compile(
          "(?:RAW[({]|(?:Secret|Password|ClientId|Username)[=:][\\s\"']*)\\{\\{([\\w.-]+)}}");

  private final CamelContext camel;
  private final Path dir;
  private final FurtherFiles further;
  private final Map<RouteFile, ReachableRoutes> parts = new EnumMap<>(RouteFile.class);
  private final List<Finding> mistakes = new ArrayList<>();

  private final List<Statement> statements = new ArrayList<>();

  /**
   * Reads the folder. Its mistakes are reported by {@link #guard}.
   *
   * @param camel has been set up by {@link TopicCamel}
   */
  public ConsumerFolder(CamelContext camel, Path dir) {
    this.camel = camel;
    this.dir = dir;
    NumericSimpleLanguage.requireActive(camel);
    // First, so that their beans do not replace those of the own files.
    further = new FurtherFiles(camel, dir);
    for (RouteFile kind : RouteFile.values()) {
      Path file = dir.resolve(kind.fileName);
      try {
        if (kind == RouteFile.HANDLE || Files.exists(file)) {
          parts.put(
              kind, ReachableRoutes.of(kind, ParsedFile.parse(camel, file), further.parsed, camel));
        }
      } catch (StartupException e) {
        mistakes.addAll(e.findings());
      }
    }
  }

  private <T> List<T> all(Function<ReachableRoutes, List<T>> of) {
    return parts.values().stream().flatMap(part -> of.apply(part).stream()).distinct().toList();
  }

  /** Returns call.camel.yaml and then the further files that it uses, or nothing without a call. */
  public List<RouteSource> callRoutes() {
    return Stream.ofNullable(parts.get(RouteFile.CALL))
        .flatMap(call -> call.files().stream())
        .map(ParsedFile::source)
        .toList();
  }

  /** Returns the routes that the call reaches, or nothing without a call. */
  public List<RouteDefinition> callDefinitions() {
    return parts.containsKey(RouteFile.CALL) ? parts.get(RouteFile.CALL).routes() : List.of();
  }

  /** Returns the route at which the handler starts, in a folder that has been guarded. */
  public RouteDefinition handlerDefinition() {
    return parts.get(RouteFile.HANDLE).routes().stream()
        .filter(route -> Steps.entry(route, camel).equals(RouteFile.HANDLE.entry))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the statements that {@link #guard} has checked. */
  public List<Statement> statements() {
    return statements;
  }

  public CamelContext camel() {
    return camel;
  }

  /** Returns the other files that may shape the requests of a folder that has a call. */
  public List<Path> callFiles() {
    return Stream.concat(parts.get(RouteFile.CALL).templates().stream(), Folders.jars(dir).stream())
        .toList();
  }

  /**
   * Returns the texts outside its YAML in which a guarded call can name settings: its statements,
   * its templates, and its steps in Java. The guard has put Camel's own templates into the steps.
   */
  public List<String> otherCallTexts() {
    List<String> texts = new ArrayList<>();
    for (ProcessorDefinition<?> step : Steps.of(callDefinitions())) {
      Steps.expressions(step).forEach(expression -> texts.add(Steps.text(expression)));
      if (step instanceof ToDefinition to) {
        texts.add(to.getUri());
      }
    }
    for (ParsedFile file : parts.get(RouteFile.CALL).files()) {
      for (Path named : file.mentioned()) {
        String text = TopicFile.beginning(named);
        // In a template of another language, {{name}} is not a setting.
        texts.add(Folders.name(named).endsWith(".sql") ? text : text.replace("{{", ""));
      }
    }
    return texts;
  }

  /** Returns the files that the routes are in, and those that they name. */
  List<Path> files() {
    return all(ReachableRoutes::files).stream()
        .flatMap(file -> Stream.concat(Stream.of(file.path()), file.mentioned().stream()))
        .map(Folders::absolute)
        .toList();
  }

  public List<Setting> settings() {
    List<Setting> settings = new ArrayList<>();
    all(ReachableRoutes::files)
        .forEach(file -> settings.addAll(Setting.in(file.path(), file.source().text())));
    all(ReachableRoutes::templates).forEach(file -> settings.addAll(Setting.inTemplate(file)));
    return settings;
  }

  /** Camel would miss some, such as a service's password, only when a message needs them. */
  void requireSettings(Environment environment) {
    throwIfAny(
        settings().stream()
            .filter(setting -> environment.getProperty(setting.name(), "").isBlank())
            .map(setting -> setting.missing(environment))
            .toList());
    if (Edition.requiresSettings(environment)) {
      throwIfAny(sharedProvider(environment).stream().toList());
    }
  }

  /** For check and test, which need none of the passwords in a call's URIs. */
  public void standInForSecrets() {
    callRoutes().stream()
        .flatMap(file -> SECRET.matcher(file.text()).results())
        .map(use -> use.group(1))
        .filter(name -> camel.getPropertiesComponent().resolveProperty(name).isEmpty())
        .forEach(name -> camel.getPropertiesComponent().addOverrideProperty(name, name));
  }

  /** Reports a call that would go to an address which other consumers may get too. */
  public Optional<Finding> sharedProvider(Environment environment) {
    boolean isUsed = settings().stream().anyMatch(use -> use.name().equals(Edition.PROVIDER));
    return isUsed ? Edition.sharedProvider(environment) : Optional.empty();
  }

  /**
   * Throws everything that is wrong with the routes, or returns the warnings.
   *
   * @param dataSource the one whose transaction holds the message's key
   * @param database parses the statements; null if there is none to ask
   */
  public List<Finding> guard(DataSource dataSource, Connection database) {
    List<Finding> warnings = new ArrayList<>(Jars.findVersionMismatches(camel, dir));
    for (ReachableRoutes part : parts.values()) {
      HandlerGuard guard = new HandlerGuard(part.kind(), camel, dataSource, database);
      mistakes.addAll(guard.check(part));
      warnings.addAll(guard.warnings());
      statements.addAll(guard.statements);
    }
    Set<String> ids = new HashSet<>();
    for (RouteDefinition route : all(ReachableRoutes::routes)) {
      route.addInterceptStrategy(
          new GuardedSteps(has(RouteFile.HANDLE, route), has(RouteFile.CALL, route)));
      if (route.getId() != null && !ids.add(route.getId())) {
        String problem = "another route has the id `%s`, and this one would replace it";
        mistakes.add(
            Finding.at(route.getInput(), problem.formatted(route.getId()), "Choose another id."));
      }
    }
    // A file that cannot be read matters only if a route is missing, and may then be the cause.
    (mistakes.isEmpty() ? warnings : mistakes).addAll(0, further.mistakes);
    throwIfAny(mistakes);
    warnings.addAll(further.unused(all(ReachableRoutes::files), all(ReachableRoutes::routes)));
    return warnings;
  }

  private boolean has(RouteFile kind, RouteDefinition route) {
    return parts.containsKey(kind) && parts.get(kind).routes().contains(route);
  }

  /** Adds the guarded routes to Camel, in place of those that were loaded before. */
  public void start() {
    ReadableIds.assign(camel, all(ReachableRoutes::routes), !mayReadRouteId());
    GuardedSteps.removeRoutes(camel);
    all(ReachableRoutes::files).forEach(file -> file.addTo(camel, all(ReachableRoutes::routes)));
  }

  /** An id such as route1 may then be part of an idempotency key, which must never change. */
  private boolean mayReadRouteId() {
    return (Folders.hasCall(dir) && !Folders.jars(dir).isEmpty())
        || files().stream()
            .map(TopicFile::beginning)
            .anyMatch(text -> text.contains("routeId") || text.contains("RouteId"));
  }

  /** For a command: also starts Camel, which only then builds the routes. */
  public void startWithCamel() {
    start();
    try {
      camel.start();
    } catch (RuntimeException | LinkageError e) {
      throw new StartupException(
          CamelErrors.findings(dir.resolve(RouteFile.HANDLE.fileName).toString(), e));
    }
  }
}

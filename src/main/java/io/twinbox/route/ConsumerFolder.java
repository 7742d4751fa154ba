package io.twinbox.route;

import static io.twinbox.errors.StartupException.throwIfAny;

import io.twinbox.call.walk.CallWalk;
import io.twinbox.call.walk.Request;
import io.twinbox.config.OwnVariables;
import io.twinbox.config.SecretNames;
import io.twinbox.config.Secrets;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.expression.NumericSimpleLanguage;
import io.twinbox.files.Folders;
import io.twinbox.files.Snapshot;
import io.twinbox.files.TopicFile;
import io.twinbox.route.camel.RouteSource;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.sql.tree.Concurrency;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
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
import org.apache.camel.component.sql.SqlConstants;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.ToDefinition;
import org.springframework.core.env.Environment;

/**
 * A consumer's routes, and the files and settings that the routes use. Startup, reloads and
 * commands all create an instance, {@link #read} it, have the rules judge it, and then {@link
 * #start} it.
 *
 * <p>An instance is also published as a Spring event just before its routes start.
 */
public final class ConsumerFolder {

  /** Matches a placeholder. Group 1 is set if it stands in an option for a secret. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "(RAW[({]|(?:Secret|Password|ClientId|Username)[=:][\\s\"']*)?\\{\\{([\\w.-]+)}}");

  private final CamelContext camel;
  private final Path dir;
  private final FurtherFiles further;
  private final Map<RouteFile, ReachableRoutes> parts = new EnumMap<>(RouteFile.class);

  /** What keeps a route from running safely. */
  public final List<Finding> mistakes = new ArrayList<>();

  public final List<Finding> warnings = new ArrayList<>();
  private final List<LoadedSteps> loaded = new ArrayList<>();
  private List<Request> requests = List.of();

  private final List<Statement> statements = new ArrayList<>();

  /** The statements that run in a message's transaction, in contrast to a call's lookups. */
  private final List<Statement> inTransaction = new ArrayList<>();

  private HandlerSql sql;

  /** The folder's copy of the route apply, or null if it has none. */
  public RouteCopy apply;

  /**
   * Parses the folder's route files. Errors are collected in {@link #mistakes}.
   *
   * @param camel a context that {@link TopicCamel} has set up
   */
  public ConsumerFolder(CamelContext camel, Path dir) {
    this.camel = camel;
    this.dir = dir;
    NumericSimpleLanguage.requireActive(camel);
    // Parse handle.camel.yaml and call.camel.yaml last, so no other file can override their beans.
    further = new FurtherFiles(camel, dir);
    for (RouteFile kind : RouteFile.values()) {
      Path file = dir.resolve(kind.fileName);
      try {
        if (kind == RouteFile.HANDLE || Snapshot.exists(file)) {
          parts.put(
              kind, ReachableRoutes.of(kind, ParsedFile.parse(camel, file), further.parsed, camel));
        }
      } catch (StartupException e) {
        mistakes.addAll(e.findings());
      }
    }
    if (EditableRoute.APPLY.hasCopyIn(dir)) {
      apply = new RouteCopy(camel, EditableRoute.APPLY, dir);
    }
  }

  private <T> List<T> all(Function<ReachableRoutes, List<T>> of) {
    return parts.values().stream().flatMap(part -> of.apply(part).stream()).distinct().toList();
  }

  public List<RouteSource> callRoutes() {
    return Stream.ofNullable(parts.get(RouteFile.CALL))
        .flatMap(call -> call.files().stream())
        .map(ParsedFile::source)
        .toList();
  }

  public List<RouteDefinition> callDefinitions() {
    return parts.containsKey(RouteFile.CALL) ? parts.get(RouteFile.CALL).routes() : List.of();
  }

  public List<Statement> statements() {
    return statements;
  }

  /**
   * Returns how the handler has to run.
   *
   * @param read the folder's {@link #statements}
   */
  public RunMode runMode(HandlerSql read, Environment settings) {
    Concurrency handler = read.concurrency(inTransaction, camel);
    Stream.concat(
            Steps.of(handlerDefinitions()).stream()
                .filter(step -> JavaSteps.runsJava(step, camel))
                .map(step -> Steps.place(step.getLocation(), step.getLineNumber())),
            inTransaction.stream()
                .filter(statement -> JavaSteps.namesBean(statement.placeholders().sql()))
                .map(Statement::place))
        .forEach(place -> handler.addUnknown(place + " runs Java code, which may read any table"));
    if (Steps.of(handlerDefinitions()).stream()
        .flatMap(step -> Steps.headers(step).stream())
        .anyMatch(set -> SqlConstants.SQL_QUERY.equalsIgnoreCase(set.getName()))) {
      handler.addUnknown("the header CamelSqlQuery replaces a statement");
    }
    return RunMode.of(handler, settings);
  }

  /** Returns the statements as {@link #read} has read them, if it had a database. */
  public Optional<HandlerSql> sql() {
    return Optional.ofNullable(sql);
  }

  public boolean checksStatements() {
    return Secrets.of(camel)
        .asEnvironment()
        .getProperty("twinbox.consume.check-statements", Boolean.class, true);
  }

  public CamelContext camel() {
    return camel;
  }

  /** Returns the call route's templates and the folder's jars. Requires a call.camel.yaml. */
  public List<Path> callFiles() {
    return Stream.concat(parts.get(RouteFile.CALL).templates().stream(), Folders.jars(dir).stream())
        .toList();
  }

  /**
   * Returns the text of the call's SQL files, templates and Java steps, so that it can be searched
   * for settings. Run {@link #read} first, because it loads the template files into the steps.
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
        // In a template file, {{name}} may be another template language's syntax, so ignore it.
        texts.add(Folders.name(named).endsWith(".sql") ? text : text.replace("{{", ""));
      }
    }
    return texts;
  }

  public List<Path> files() {
    return Stream.concat(
            all(ReachableRoutes::files).stream(), Stream.ofNullable(apply).map(copy -> copy.file))
        .flatMap(ParsedFile::withMentioned)
        .toList();
  }

  public List<Setting> settings() {
    List<Setting> settings = new ArrayList<>();
    all(ReachableRoutes::files)
        .forEach(file -> settings.addAll(Setting.in(file.path(), file.source().text())));
    all(ReachableRoutes::templates).forEach(file -> settings.addAll(Setting.inTemplate(file)));
    // Unlike a route, a statement may read a setting that is empty.
    files().stream()
        .filter(file -> Folders.name(file).endsWith(".sql"))
        .flatMap(file -> Setting.inTemplate(file).stream())
        .filter(use -> !Secrets.of(camel).asEnvironment().containsProperty(use.name()))
        .forEach(settings::add);
    return settings;
  }

  /**
   * Fails at startup if a setting is missing. Camel would notice some missing settings, such as a
   * service's password, only when a message needs them.
   */
  public void requireSettings(Environment environment) {
    throwIfAny(
        settings().stream()
            .filter(setting -> environment.getProperty(setting.name(), "").isBlank())
            .map(setting -> setting.missing(environment))
            .toList());
    throwIfAny(sharedProvider(environment).stream().toList());
  }

  /** Fills in missing secrets with dummies, so that the call route can be checked and tested. */
  public void standInForSecrets() {
    secrets()
        .filter(name -> camel.getPropertiesComponent().resolveProperty(name).isEmpty())
        .forEach(name -> camel.getPropertiesComponent().addOverrideProperty(name, name));
  }

  Stream<String> secrets() {
    return callRoutes().stream()
        .flatMap(file -> PLACEHOLDER.matcher(file.text()).results())
        .filter(use -> use.group(1) != null || SecretNames.isSecretSetting(use.group(2)))
        .map(use -> use.group(2));
  }

  public Optional<Finding> sharedProvider(Environment environment) {
    boolean isUsed = settings().stream().anyMatch(use -> use.name().equals(OwnVariables.PROVIDER));
    return isUsed ? OwnVariables.sharedProvider(environment) : Optional.empty();
  }

  /**
   * Loads the steps, their templates and their statements, and walks the call.
   *
   * @param dataSource the data source of the transaction that writes the message key to the inbox
   * @param database the connection that parses the SQL, or null if no database is available
   */
  public void read(DataSource dataSource, Connection database) {
    warnings.addAll(Jars.findVersionMismatches(camel, dir));
    for (ReachableRoutes part : parts.values()) {
      HandlerGuard guard = new HandlerGuard(part.kind(), camel, dataSource, database);
      mistakes.addAll(guard.check(part));

      loaded.add(guard.loaded());
      statements.addAll(guard.statements);
      inTransaction.addAll(part.kind().inTransaction ? guard.statements : List.of());
    }
    Set<String> ids = new HashSet<>();
    List<ProcessorDefinition<?>> writes =
        mistakes.isEmpty() && parts.containsKey(RouteFile.CALL)
            ? Steps.of(handlerDefinitions()).stream()
                .filter(it -> Booking.writes(it, camel))
                .toList()
            : null;
    for (RouteDefinition route : all(ReachableRoutes::routes)) {
      route.addInterceptStrategy(
          new GuardedSteps(has(RouteFile.HANDLE, route), has(RouteFile.CALL, route), writes));
      if (route.getId() != null && !ids.add(route.getId())) {
        String problem = "another route has the id `%s`, and this one would replace it";
        mistakes.add(
            Finding.at(route.getInput(), problem.formatted(route.getId()), "Choose another id."));
      }
    }
    if (apply != null) {
      loaded.add(apply.read(dataSource, database));
      statements.addAll(apply.statements);
      inTransaction.addAll(apply.statements);
    }
    if (database != null) {
      readSql(database);
    }
    warnings.addAll(further.unused(all(ReachableRoutes::routes), camel));
    mistakes.addAll(0, further.mistakes);
    if (mistakes.isEmpty()) {
      requests = CallWalk.requests(camel, callDefinitions());
    }
  }

  public void readSql(Connection database) {
    sql = new HandlerSql(statements, database);
  }

  public List<LoadedSteps> loaded() {
    return loaded;
  }

  public Collection<ReachableRoutes> parts() {
    return parts.values();
  }

  public List<RouteDefinition> handlerDefinitions() {
    return parts.get(RouteFile.HANDLE).routes();
  }

  /** Returns the requests of the call, or none if the routes have {@link #mistakes}. */
  public List<Request> requests() {
    return requests;
  }

  public Booking booking() {
    return new Booking(requests.stream().filter(it -> !it.hasMethod("GET", "HEAD")).toList());
  }

  private boolean has(RouteFile kind, RouteDefinition route) {
    return parts.containsKey(kind) && parts.get(kind).routes().contains(route);
  }

  /** Adds the built-in route apply, with the steps of the folder's copy. */
  public void loadApply() {
    EditableRoute.APPLY.load(camel, apply);
  }

  public void start() {
    ReadableIds.assign(camel, all(ReachableRoutes::routes), !mayReadRouteId());
    GuardedSteps.removeRoutes(camel);
    all(ReachableRoutes::files).forEach(file -> file.addTo(camel, all(ReachableRoutes::routes)));
  }

  /**
   * Returns whether a route might read its own id. If so, Twinbox must not rename the routes,
   * because an idempotency key built from the id would change.
   */
  private boolean mayReadRouteId() {
    return (Folders.hasCall(dir) && !Folders.jars(dir).isEmpty())
        || files().stream()
            .map(TopicFile::beginning)
            .anyMatch(text -> text.contains("routeId") || text.contains("RouteId"));
  }

  /** Adds the routes and also starts Camel, which builds routes only when it starts. */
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

package io.twinbox.route;

import static io.twinbox.errors.StartupException.throwIfAny;

import io.twinbox.call.request.RequiredValues;
import io.twinbox.call.request.StepResults;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import io.twinbox.route.camel.RouteSource;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.camel.WatchedStep;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;

/**
 * A folder's copy of a built-in route. Only its added steps run, as a part of the current original.
 */
public final class RouteCopy {

  final ParsedFile file;
  final List<Statement> statements = new ArrayList<>();

  private final CamelContext camel;
  private final EditableRoute route;
  private final Set<String> originalIds = new HashSet<>();

  /** The added steps, including those inside an added condition. */
  private final List<ProcessorDefinition<?>> added;

  private final List<ProcessorDefinition<?>> outermost;

  /** The headers, variables and properties that the added steps set, such as "variable.start". */
  private final List<String> names;

  public final List<Finding> mistakes = new ArrayList<>();
  public final List<Finding> warnings = new ArrayList<>();

  public RouteCopy(CamelContext camel, EditableRoute route, Path dir) {
    this.camel = camel;
    this.route = route;
    try {
      file = ParsedFile.parse(camel, route.fileIn(dir), () -> read(route.fileIn(dir)));
    } catch (StartupException e) {
      // Camel may only have stumbled over something that is refused anyway.
      throwIfAny(mistakes);
      throw e;
    }
    added =
        Steps.of(file.routes()).stream()
            .filter(step -> !originalIds.contains(step.getId()))
            .distinct()
            .toList();
    added.forEach(this::correctLine);
    if (route == EditableRoute.APPLY && mistakes.isEmpty()) {
      // Camel moves the steps before `transacted` into it, but does not update their parent.
      ProcessorDefinition<?> transaction = file.routes().get(0).getOutputs().get(0);
      transaction.getOutputs().forEach(step -> step.setParent(transaction));
    }
    outermost =
        added.stream().filter(step -> originalIds.contains(step.getParent().getId())).toList();
    names = added.stream().flatMap(step -> AddedStepCheck.names(step).stream()).distinct().toList();
  }

  private RouteSource read(Path path) {
    RouteSource source = new RouteSource("file", path.toString(), TopicFile.read(path));
    originalIds.addAll(CopiedYaml.validate(source, mistakes));
    if (!originalIds.contains(route.id)) {
      throw new StartupException(
          path, 1, "this is not a copy of the route " + route.id, "Name the file after its route.");
    }
    return source;
  }

  /** For a step that is written in braces, Camel records the line above it. */
  private void correctLine(ProcessorDefinition<?> step) {
    if (file.source()
        .text()
        .lines()
        .skip(Math.max(0, step.getLineNumber()))
        .limit(1)
        .anyMatch(line -> line.contains(step.getShortName() + ": {"))) {
      step.setLineNumber(step.getLineNumber() + 1);
    }
  }

  /** Returns the attributes that the copy adds, each with the step that sets it. */
  public Map<String, ProcessorDefinition<?>> attributes() {
    Map<String, ProcessorDefinition<?>> steps = new LinkedHashMap<>();
    added.forEach(step -> AddedStepCheck.attributes(step).forEach(name -> steps.put(name, step)));
    return steps;
  }

  /** Loads the added steps, like {@link ConsumerFolder#read}. */
  public LoadedSteps read(DataSource dataSource, Connection database) {
    AddedStepCheck limits = new AddedStepCheck(camel, route, Steps.of(file.routes()), names);
    List<ProcessorDefinition<?>> allowed = new ArrayList<>();
    for (ProcessorDefinition<?> step : added) {
      try {
        if (CopiedYaml.isAddable(step)) {
          limits.check(step);
          allowed.add(step);
        }
      } catch (IOException | URISyntaxException | RuntimeException e) {
        mistakes.addAll(HandlerGuard.findings(step, e));
      }
    }
    HandlerGuard guard = new HandlerGuard(RouteFile.HANDLE, camel, dataSource, database);
    guard.checkSteps(allowed, Set.of(), mistakes);

    mistakes.sort(Comparator.comparingInt(Finding::line));
    if (route == EditableRoute.APPLY && mistakes.isEmpty()) {
      RequiredValues.addTo(camel, added.stream().filter(step -> !onlyObserves(step)).toList());
    }
    statements.addAll(guard.statements);
    warnings.addAll(limits.warnings);
    return guard.loaded();
  }

  public Path path() {
    return file.path();
  }

  /** Has Camel build the added steps without the original, which needs a whole process. */
  public void tryOut() {
    file.routes().get(0).getInput().setUri("direct:copy-of-" + route.id);
    file.routes().get(0).setOutputs(new ArrayList<>(outermost));
    file.addTo(camel, outermost.isEmpty() ? List.of() : file.routes());
  }

  void addStepsTo(RouteDefinition original) {
    Map<String, ProcessorDefinition<?>> current = new HashMap<>();
    for (ProcessorDefinition<?> step : Steps.of(List.of(original))) {
      current.put(step.getId(), step);
      // The route and a doFinally are found only as parents.
      current.put(step.getParent().getId(), step.getParent());
    }
    // An id must differ from those of the handler, and from any that the original has gained.
    for (ProcessorDefinition<?> step : added) {
      String id = step.getId();
      if (id != null && (current.containsKey(id) || !id.startsWith(route.id + "-"))) {
        step.setId(route.id + "-added-" + id);
      }
    }
    outermost.forEach(step -> insert(step, current));
    original.setGroup("edited");
    original.setDescription("Edited in %s. %s".formatted(file.path(), original.getDescription()));
    original.addInterceptStrategy((context, step, target, next) -> wrap(step, target));
  }

  /** Puts a step directly before the original step that follows it in the copy, or else last. */
  private static void insert(
      ProcessorDefinition<?> step, Map<String, ProcessorDefinition<?>> current) {
    ProcessorDefinition<?> next =
        step.getParent().getOutputs().stream()
            .dropWhile(other -> !other.equals(step))
            .map(later -> current.get(later.getId()))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    ProcessorDefinition<?> parent =
        next == null ? current.get(step.getParent().getId()) : next.getParent();
    if (parent == null) {
      throw new StartupException(
          Finding.at(
              step,
              "this step is inside a step that only a newer Twinbox has",
              "Move it, or upgrade Twinbox."));
    }
    List<ProcessorDefinition<?>> steps = parent.getOutputs();
    steps.add(next == null ? steps.size() : steps.indexOf(next), step);
    step.setParent(parent);
  }

  private Processor wrap(NamedNode node, Processor target) {
    if (!(node instanceof ProcessorDefinition<?> step) || !added.contains(step)) {
      return target;
    }
    List<String> attributes = AddedStepCheck.attributes(step);
    Processor guarded =
        StepResults.watch(
            camel,
            step,
            new GuardedStep(
                attributes.isEmpty() ? target : AddedStep.requireAttributes(target, attributes),
                route == EditableRoute.APPLY,
                GuardedSteps.sqlFile(step)));
    if (onlyObserves(step)) {
      guarded = new WatchedStep(guarded, new SkippedOnFailure());
    }
    // A step around this one has already prepared the exchange for the steps inside it.
    if (!outermost.contains(step)) {
      return guarded;
    }
    if (route == EditableRoute.PUBLISH) {
      guarded = new WatchedStep(guarded, AddedStep::explainInPublish);
    }
    List<String> own =
        names.stream().filter(name -> !name.matches("header\\.(?!Camel).*")).toList();
    return new WatchedStep(guarded, new AddedStep(route.id, own));
  }

  /** Returns whether no statement and no attribute can depend on a step. */
  private boolean onlyObserves(ProcessorDefinition<?> step) {
    List<ProcessorDefinition<?>> inside = Steps.withNested(List.of(step));
    boolean setsValue =
        inside.stream()
            .flatMap(other -> AddedStepCheck.names(other).stream())
            .anyMatch(name -> !name.startsWith("header."));
    return (setsValue ? added.subList(added.indexOf(step), added.size()) : inside)
        .stream()
            .noneMatch(other ->
                AddedStepCheck.isSql(other) || !AddedStepCheck.attributes(other).isEmpty());
  }
}

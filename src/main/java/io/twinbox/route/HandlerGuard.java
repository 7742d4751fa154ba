package io.twinbox.route;

import io.twinbox.call.request.DynamicPaths;
import io.twinbox.call.request.HttpSteps;
import io.twinbox.call.request.RequiredValues;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.route.camel.Steps;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.errorhandler.NoErrorHandlerDefinition;

/**
 * Keeps a topic's handler within the transaction that holds the message's key.
 *
 * <p>A message takes effect exactly once because its key is committed together with everything its
 * handler writes, and because an error rolls back both. Some of Camel's steps and options break
 * that. The guard refuses them when the handler is loaded, and {@link GuardedStep} while it runs.
 */
class HandlerGuard {

  private final RouteFile kind;
  private final CamelContext camel;
  private final DataSource dataSource;
  private final Connection database;

  final List<Statement> statements = new ArrayList<>();
  private final List<ProcessorDefinition<?>> readable = new ArrayList<>();

  /**
   * @param dataSource the one whose transaction holds the message's key
   * @param database parses the handler's statements; null if there is none to ask
   */
  HandlerGuard(RouteFile kind, CamelContext camel, DataSource dataSource, Connection database) {
    this.kind = kind;
    this.camel = camel;
    this.dataSource = dataSource;
    this.database = database;
  }

  /** Returns everything that is wrong with the handler or the call. */
  List<Finding> check(ReachableRoutes part) {
    List<RouteDefinition> routes = part.routes();
    Set<String> entries = new HashSet<>();
    List<Finding> findings = new ArrayList<>();
    for (RouteDefinition route : routes) {
      if (!entries.add(Steps.entry(route, camel))) {
        findings.add(
            Finding.at(
                route.getInput(),
                "another route already starts at %s".formatted(Steps.entry(route, camel)),
                "Merge the routes, or choose another name."));
      }
    }
    if (!entries.contains(kind.entry)) {
      findings.add(
          part.files()
              .get(0)
              .finding(
                  "no route starts at " + kind.entry,
                  "Write `from:` with `uri: %s`.".formatted(kind.entry)));
    }
    part.files().get(0).unsupported().ifPresent(findings::add);
    routes.forEach(route -> check(route, camel, findings));
    if (kind == RouteFile.CALL) {
      DynamicPaths.rewrite(camel, Steps.of(routes));
    }
    checkSteps(Steps.of(routes), entries, findings);
    if (findings.isEmpty() && kind == RouteFile.CALL) {
      HttpSteps.prepare(camel, routes);
    }
    if (findings.isEmpty()) {
      RequiredValues.addTo(camel, Steps.of(routes));
    }
    return CamelErrors.withoutSecrets(camel, findings);
  }

  LoadedSteps loaded() {
    return new LoadedSteps(camel, readable, statements, database);
  }

  void checkSteps(
      List<ProcessorDefinition<?>> checked, Set<String> entries, List<Finding> findings) {
    EndpointCheck endpoints =
        new EndpointCheck(kind, camel, entries, dataSource, findings, statements);
    StepCheck steps = new StepCheck(camel, endpoints, findings);

    for (ProcessorDefinition<?> step : checked) {
      try {
        Steps.resolveNames(step, camel);
        SecretUses secrets = new SecretUses(camel, step);
        secrets.protectUri();
        new TemplateFiles(camel, step, findings).inline();
        secrets.checkExpressions(kind);
        steps.check(step);
        readable.add(step);
        StepCheck.configure(step);
      } catch (Exception | LinkageError e) {
        findings.addAll(findings(step, e));
      }
    }
  }

  static List<Finding> findings(ProcessorDefinition<?> step, Throwable e) {
    String problem = CamelErrors.describe(e);
    return e instanceof StartupException refused
        ? refused.findings()
        : List.of(Finding.at(step, problem, CamelErrors.remedy(e, remedy(problem))));
  }

  private static String remedy(String problem) {
    if (problem.startsWith("Property with key")) {
      return "Add it to topic.properties, or correct its name.";
    }
    return problem.matches("Unexpected token [=!<>].*")
        ? "Put spaces around the operator."
        : "Correct the step.";
  }

  private void check(RouteDefinition route, CamelContext camel, List<Finding> findings) {
    if (!Steps.entry(route, camel).startsWith("direct:")) {
      findings.add(
          Finding.at(
              route.getInput(),
              "this route would run outside the transaction of a message",
              "Start it at `direct:NAME` and call it from the route at %s.".formatted(kind.entry)));
    }
    if (BuiltInRoutes.isOwn(route.getId())) {
      findings.add(
          Finding.at(
              route.getInput(),
              "the route id `%s` belongs to a route of Twinbox, which this one would replace"
                  .formatted(route.getId()),
              "Choose another id."));
    }
    if (route.getAutoStartup() != null
        && camel.resolvePropertyPlaceholders(route.getAutoStartup()).equals("false")) {
      findings.add(
          Finding.at(
              route.getInput(),
              "this route is not started, so every message would fail",
              "Remove `autoStartup: false`."));
    }
    // TopicCamel has set one that lets errors through, for the context and so for its routes.
    if (!(route.getErrorHandlerFactory() instanceof NoErrorHandlerDefinition)) {
      findings.add(StepCheck.refused(route.getInput(), "errorHandler"));
    }
  }
}

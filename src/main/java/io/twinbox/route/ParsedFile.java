package io.twinbox.route;

import com.google.common.collect.Sets;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.route.camel.RouteSource;
import io.twinbox.route.camel.Steps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.ErrorHandlerFactory;
import org.apache.camel.ExtendedCamelContext;
import org.apache.camel.LineNumberAware;
import org.apache.camel.RouteConfigurationsBuilder;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.model.Model;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteConfigurationDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.support.PluginHelper;

/**
 * A consumer's route file, parsed into Camel's model. Parsing does not add the routes to Camel.
 *
 * @param mentioned the files that the routes refer to, such as SQL files and templates
 */
record ParsedFile(
    Path path, RouteSource source, List<RouteBuilder> builders, List<Path> mentioned) {

  static ParsedFile parse(CamelContext camel, Path path) {
    return parse(camel, path, () -> new RouteSource("file", path.toString(), TopicFile.read(path)));
  }

  static ParsedFile parse(CamelContext camel, Path path, Supplier<RouteSource> reader) {
    try {
      RouteSource source = reader.get();
      List<RouteBuilder> builders = configure(camel, builder(camel, source));
      // A route written in Java has no YAML, so search the string form of its steps for file names.
      List<?> text = List.of(source.yaml(), routes(builders.subList(1, builders.size())));
      return new ParsedFile(path, source, builders, MentionedFiles.in(text, camel));
    } catch (Exception | LinkageError | StackOverflowError e) {
      throw new StartupException(
          CamelErrors.withoutSecrets(camel, CamelErrors.findings(path.toString(), e)));
    }
  }

  static RouteBuilder builder(CamelContext camel, RouteSource source) throws Exception {
    return (RouteBuilder)
        PluginHelper.getRoutesLoader(camel).getRoutesLoader("yaml").loadRoutesBuilder(source);
  }

  private static List<RouteBuilder> configure(CamelContext camel, RouteBuilder yaml)
      throws Exception {
    Set<RouteBuilder> before = camel.getRegistry().findByType(RouteBuilder.class);
    prepare(camel, yaml);
    List<RouteBuilder> builders = new ArrayList<>(List.of(yaml));
    builders.addAll(Sets.difference(camel.getRegistry().findByType(RouteBuilder.class), before));
    for (RouteBuilder java : builders.subList(1, builders.size())) {
      prepare(camel, java);
      for (RouteDefinition route : routes(List.of(java))) {
        for (ProcessorDefinition<?> step : Steps.withNested(route.getOutputs())) {
          // Convert `setBody().simple(…)` to the model that YAML yields, so the same checks apply.
          step.preCreateProcessor();
          if (step.getLocation() == null) {
            LineNumberAware.trySetLineNumberAware(step, route.getInput());
          }
        }
      }
    }
    return builders;
  }

  /**
   * Configures a file's routes, and keeps Camel from applying the file's error handling to other
   * files. HandlerGuard then reports the forbidden error handling in the right file.
   */
  private static void prepare(CamelContext camel, RouteBuilder builder) throws Exception {
    ExtendedCamelContext context = camel.getCamelContextExtension();
    ErrorHandlerFactory errors = context.getErrorHandlerFactory();
    List<RouteConfigurationDefinition> configurations =
        ((Model) camel).getRouteConfigurationDefinitions();
    List<RouteConfigurationDefinition> others = List.copyOf(configurations);
    try {
      if (builder instanceof RouteConfigurationsBuilder configuration) {
        configuration.addRouteConfigurationsToCamelContext(camel);
      }
      builder.configureRoutes(camel);
      if (!context.getErrorHandlerFactory().equals(errors)) {
        routes(List.of(builder))
            .forEach(route -> route.setErrorHandlerFactory(context.getErrorHandlerFactory()));
      }
    } finally {
      context.setErrorHandlerFactory(errors);
      configurations.retainAll(others);
    }
  }

  Stream<Path> withMentioned() {
    return Stream.concat(Stream.of(path), mentioned.stream()).map(Folders::absolute);
  }

  List<RouteDefinition> routes() {
    return routes(builders);
  }

  private static List<RouteDefinition> routes(List<RouteBuilder> builders) {
    return builders.stream().flatMap(b -> b.getRouteCollection().getRoutes().stream()).toList();
  }

  /** Returns whether the file only defines beans, which both the handler and the call may use. */
  boolean hasOnlyBeans() {
    return routes().isEmpty()
        && ((List<?>) source.yaml())
            .stream()
                .allMatch(e -> e instanceof Map<?, ?> map && map.keySet().equals(Set.of("beans")));
  }

  /** Reports `rest` and `templatedRoute`, whose routes Camel creates too late for validation. */
  Optional<Finding> unsupported() {
    return builders.stream()
        .filter(builder ->
            !builder.getRestCollection().getRests().isEmpty()
                || !builder.getTemplatedRouteCollection().getTemplatedRoutes().isEmpty())
        .findAny()
        .map(builder ->
            finding(
                "`rest` and `templatedRoute` are not supported in handlers",
                "Write their steps as a `route`."));
  }

  Finding finding(String problem, String remedy) {
    return new Finding(path.toString(), 1, problem, remedy);
  }

  void addTo(CamelContext camel, List<RouteDefinition> wanted) {
    try {
      for (RouteBuilder builder : builders) {
        builder.getRouteCollection().getRoutes().retainAll(wanted);
        builder.addRoutesToCamelContext(camel);
      }
    } catch (Exception | LinkageError e) {
      throw new StartupException(
          CamelErrors.withoutSecrets(camel, CamelErrors.findings(path.toString(), e)));
    }
  }
}

package io.twinbox.check;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import io.twinbox.expression.Expr;
import io.twinbox.route.LoadedSteps;
import io.twinbox.route.camel.Steps;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.SimpleExpression;

/**
 * A text of the message would be run as an expression, or would be the whole name of a setting, a
 * bean or a file.
 *
 * <pre>{@code
 * refused handler: setBody: {simple: "${properties:${body[plan]}}"}
 * accepted handler: setBody: {simple: "${properties:price.${body[plan]}}"}
 * }</pre>
 */
final class MessageAsCode implements Rule {

  private static final String BECAUSE =
      "whoever writes a text in the message could use this step to read any secret, because ";
  private static final Pattern RUNS_ITS_VALUE =
      Pattern.compile(
          "(?i)header.Camel(LanguageScript|MetricsTags|SqlQuery|XsltStylesheet|XsltResourceUri)");
  private static final Pattern COMPUTED_IN_XPATH =
      Pattern.compile(":(?:simple|properties)\\(\\s*+[^'\"]");

  /** Matches the author's text that does not limit a name: a scheme, and punctuation. */
  private static final Pattern NO_NAME = Pattern.compile("(\\w+:)*[./_-]*");

  /**
   * The values that the routes assign to each variable and property, which may be their own text.
   */
  private record Assigned(Multimap<String, Expr> values) {
    boolean hasData(Expr value) {
      return value.reads().stream().anyMatch(name -> isAny(name, Assigned::hasData))
          || value.has("exchange");
    }

    boolean isOnlyData(Expr name) {
      return hasData(name)
          && name.pieces().stream()
              .allMatch(piece ->
                  switch (piece) {
                    case Expr.Text text -> NO_NAME.matcher(text.source()).matches();
                    case Expr.Read read when read.path().isEmpty() ->
                        isAny(read.root(), Assigned::isOnlyData);
                    default -> hasData(piece);
                  });
    }

    /** If a name has several values, assume the worst. */
    private boolean isAny(String name, BiPredicate<Assigned, Expr> test) {
      Assigned others = new Assigned(Multimaps.filterKeys(values, other -> !other.equals(name)));
      return !values.containsKey(name)
          || values.get(name).stream().anyMatch(it -> test.test(others, it));
    }
  }

  @Override
  public void steps(LoadedSteps loaded, Report report) {
    Assigned assigned = new Assigned(LinkedHashMultimap.create());
    for (ProcessorDefinition<?> step : loaded.steps()) {
      Steps.assignments(step)
          .forEach((name, value) -> assigned.values.put(name, Steps.tree(value)));
      if (step instanceof ToDefinition to && to.getVariableReceive() != null) {
        assigned.values.put("variable." + to.getVariableReceive(), Expr.of("${body}"));
      }
    }
    // A header that the route has not set yet may be an attribute of the message.
    assigned.values.keySet().removeIf(name -> name.startsWith("header."));
    report.forEachExpression(loaded, (text, place) -> check(Expr.of(text), assigned, place));
    loaded
        .steps()
        .forEach(step ->
            Steps.expressions(step)
                .forEach(value -> check(step, value, assigned, report.at(step))));
  }

  private static void check(Expr tree, Assigned assigned, Report.Place place) {
    Stream<Expr> names =
        tree.all()
            .flatMap(part ->
                part instanceof Expr.Setting setting
                    ? Stream.of(setting.name())
                    : part.is("ref", "load") ? part.parts().stream().limit(1) : Stream.empty());
    if (names.anyMatch(assigned::isOnlyData)
        || (tree.source().startsWith("resource:") && assigned.isOnlyData(tree))) {
      place.add(
          BECAUSE + "the whole name of a setting, a bean or a file comes from the message",
          "Write a part of the name yourself, as in ${properties:price.${body[plan]}}, or use `choice`.");
    }
    if (tree.all()
        .filter(it -> it.is("?"))
        .flatMap(it -> it.all(Expr.Call.class))
        .flatMap(call -> call.arguments().stream().dropWhile(Expr.Text.class::isInstance).skip(1))
        .anyMatch(argument ->
            !argument.unquoted().equals(argument.source().strip()) && assigned.hasData(argument))) {
      place.add(
          BECAUSE + "Camel runs a quoted value inside a function before `?`",
          "Remove the quotes around the value, or use `iif`.");
    }
  }

  private static void check(
      ProcessorDefinition<?> step,
      ExpressionDefinition value,
      Assigned assigned,
      Report.Place place) {
    boolean isRun =
        (value instanceof SimpleExpression simple && "true".equals(simple.getNested()))
            || Steps.assignments(step).entrySet().stream()
                .anyMatch(set ->
                    value.equals(set.getValue()) && RUNS_ITS_VALUE.matcher(set.getKey()).matches());
    if (isRun && assigned.hasData(Steps.tree(value))) {
      place.add(
          BECAUSE + "that text is run as a template or a statement",
          "Keep each template or statement in the route or in a file, and pick one with `choice`.");
    } else if ("ref".equals(value.getLanguage())
        && assigned.isOnlyData(Expr.of(Steps.text(value)))) {
      place.add(
          BECAUSE + "the whole name of a bean comes from the message",
          "Write a part of the name yourself, as in price-${body[plan]}, or use `choice`.");
    } else if ("xpath".equals(value.getLanguage())
        && COMPUTED_IN_XPATH.matcher(Steps.text(value)).find()) {
      place.add(
          BECAUSE + "the argument of `simple` or `properties` is computed",
          "Write the argument in quotes.");
    }
  }
}

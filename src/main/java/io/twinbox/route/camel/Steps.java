package io.twinbox.route.camel;

import io.twinbox.errors.UriPath;
import io.twinbox.expression.Expr;
import io.twinbox.files.Waiver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.camel.CamelContext;
import org.apache.camel.Expression;
import org.apache.camel.NamedNode;
import org.apache.camel.component.language.LanguageEndpoint;
import org.apache.camel.model.CatchDefinition;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.ExpressionNode;
import org.apache.camel.model.HasExpressionType;
import org.apache.camel.model.MulticastDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ProcessorDefinitionHelper;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.SetHeadersDefinition;
import org.apache.camel.model.SetPropertyDefinition;
import org.apache.camel.model.SetVariableDefinition;
import org.apache.camel.model.SetVariablesDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.TryDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;
import org.apache.camel.model.language.SimpleExpression;
import org.apache.camel.model.language.SingleInputTypedExpressionDefinition;
import org.apache.camel.util.StringHelper;

public final class Steps {

  private Steps() {}

  public static String entry(RouteDefinition route, CamelContext camel) {
    return name(route.getInput().getEndpointUri(), camel);
  }

  public static String name(String uri, CamelContext camel) {
    return name(resolve(uri, camel));
  }

  public static String resolve(String text, CamelContext camel) {
    try {
      return camel.resolvePropertyPlaceholders(text);
    } catch (IllegalArgumentException e) {
      // Keep the placeholder of a missing setting. Validation of the step reports it.
      return text;
    }
  }

  public static String name(String uri) {
    return StringHelper.before(uri, "?", uri).replace("://", ":");
  }

  /** Returns a short name for a place in a consumer's folder. A line of 0 is left out. */
  public static String place(String location, int line) {
    String file = UriPath.unescape(Objects.toString(location, "a route in Java"));
    return file.substring(file.lastIndexOf('/') + 1) + (line > 0 ? ":" + line : "");
  }

  /** Returns the endpoint of a `to` or an `enrich`, or "" for any other step. */
  public static String uri(NamedNode step) {
    if (step instanceof EnrichDefinition enrich) {
      return text(enrich);
    }
    return step instanceof ToDefinition to ? Objects.toString(to.getEndpointUri(), "") : "";
  }

  public static List<ProcessorDefinition<?>> of(List<RouteDefinition> routes) {
    return routes.stream().flatMap(route -> withNested(route.getOutputs()).stream()).toList();
  }

  public static List<ProcessorDefinition<?>> withNested(List<ProcessorDefinition<?>> steps) {
    List<ProcessorDefinition<?>> all = new ArrayList<>();
    ProcessorDefinitionHelper.filterTypeInOutputs(steps, ProcessorDefinition.class)
        .forEach(all::add);
    // Add the steps inside doCatch and doFinally, which Camel 4.22's traversal omits.
    for (ProcessorDefinition<?> step : List.copyOf(all)) {
      if (step instanceof TryDefinition attempt) {
        attempt.getCatchClauses().forEach(part -> all.addAll(withNested(part.getOutputs())));
        if (attempt.getFinallyClause() != null) {
          all.addAll(withNested(attempt.getFinallyClause().getOutputs()));
        }
      }
    }
    return all;
  }

  public static List<SetHeaderDefinition> headers(ProcessorDefinition<?> step) {
    if (step instanceof SetHeadersDefinition several) {
      return several.getHeaders();
    }
    return step instanceof SetHeaderDefinition header ? List.of(header) : List.of();
  }

  /** Returns the headers, variables and properties that a step sets, with keys like "header.id". */
  public static Map<String, ExpressionDefinition> assignments(ProcessorDefinition<?> step) {
    Map<String, ExpressionDefinition> values = new LinkedHashMap<>();
    headers(step).forEach(set -> values.put("header." + set.getName(), set.getExpression()));
    if (step instanceof SetVariablesDefinition several) {
      several.getVariables().forEach(set -> values.putAll(assignments(set)));
    } else if (step instanceof SetVariableDefinition set) {
      values.put("variable." + set.getName(), set.getExpression());
    } else if (step instanceof SetPropertyDefinition set) {
      values.put("exchangeProperty." + set.getName(), set.getExpression());
    }
    return values;
  }

  /** Replaces settings in the names of the headers that a step sets, so that checks know them. */
  public static void resolveNames(ProcessorDefinition<?> step, CamelContext camel) {
    headers(step).forEach(set -> set.setName(camel.resolvePropertyPlaceholders(set.getName())));
  }

  public static List<ExpressionDefinition> body(ProcessorDefinition<?> step) {
    // Include `to`, because a `to` step with a `language:` URI sets the body from an expression.
    return is(step, "setBody", "transform", "to") ? expressions(step) : List.of();
  }

  /** Returns a step's own expressions, excluding the expressions of nested steps. */
  public static List<ExpressionDefinition> expressions(ProcessorDefinition<?> step) {
    List<Object> parts = new ArrayList<>(List.of(step));
    if (step instanceof SetHeadersDefinition several) {
      parts.addAll(several.getHeaders());
    } else if (step instanceof SetVariablesDefinition several) {
      parts.addAll(several.getVariables());
    } else if (step instanceof ChoiceDefinition choice) {
      parts.addAll(choice.getWhenClauses());
    } else if (step instanceof CatchDefinition clause) {
      parts.add(clause.getOnWhen());
    } else if (step instanceof ToDefinition to
        && to.getEndpoint() instanceof LanguageEndpoint endpoint
        && endpoint.getExpression() instanceof ExpressionDefinition script) {
      return List.of(script);
    }
    return parts.stream()
        .map(part -> part instanceof HasExpressionType owner ? owner.getExpressionType() : null)
        .filter(Objects::nonNull)
        .toList();
  }

  public static String text(ExpressionNode step) {
    return text(step.getExpression());
  }

  public static String text(ExpressionDefinition value) {
    return value == null || value.getExpression() == null ? "" : value.getExpression().strip();
  }

  /** Returns an expression in Simple's notation, or empty for a language such as XPath. */
  public static Optional<String> asSimple(ExpressionDefinition value) {
    return switch (value == null ? "" : value.getLanguage()) {
      case "simple", "constant" -> Optional.of(text(value));
      case "header", "variable", "exchangeProperty" ->
          Optional.of("${%s.%s}".formatted(value.getLanguage(), text(value)));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the tree of an expression. Another language, such as XPath, counts as a function of its
   * input, and a Java method as one of its arguments.
   */
  public static Expr tree(ExpressionDefinition value) {
    String text = text(value);
    return switch (value) {
      case null -> new Expr.Text("");
      case MethodCallExpression bean ->
          Expr.of(
              "${bean:%s %s %s}"
                  .formatted(bean.getBeanTypeName(), bean.getRef(), bean.getMethod()));
      case ExpressionDefinition _ when value.getLanguage().equals("constant") ->
          new Expr.Text(text);
      default ->
          asSimple(value)
              .map(Expr::of)
              .orElseGet(() ->
                  new Expr.Call(
                      text,
                      value.getLanguage(),
                      List.of(new Expr.Text(text), Expr.of(input(value))),
                      List.of()));
    };
  }

  private static String input(ExpressionDefinition value) {
    String source =
        value instanceof SingleInputTypedExpressionDefinition query ? query.getSource() : null;
    return source == null
        ? "${body}"
        : "${%s}"
            .formatted(
                source.contains(":")
                    ? source.replace("property:", "exchangeProperty:")
                    : "variable." + source);
  }

  /** Returns the conditions of a step. A `choice` has one for each `when`. */
  public static List<ExpressionDefinition> conditions(ProcessorDefinition<?> step) {
    return is(step, "choice", "filter", "validate") ? expressions(step) : List.of();
  }

  public static boolean is(NamedNode step, String... kinds) {
    return List.of(kinds).contains(step.getShortName());
  }

  /**
   * Returns whether the note of a step, or of each `when` in it, waives the rules that allow it.
   */
  public static boolean isWaived(ProcessorDefinition<?> step) {
    return Waiver.isIn(step.getNote())
        || (step instanceof ChoiceDefinition choice
            && choice.getWhenClauses().stream().allMatch(when -> Waiver.isIn(when.getNote())));
  }

  /** Decorates an expression without changing the source text that the console shows. */
  public static void decorate(
      CamelContext camel, ExpressionDefinition value, UnaryOperator<Expression> wrapper) {
    Expression wrapped = wrapper.apply(value.createExpression(camel));
    wrapped.init(camel);
    value.setExpressionType(new SimpleExpression(wrapped));
  }

  public static String constant(ExpressionDefinition expression) {
    String text = expression.getExpression();
    return switch (expression.getLanguage()) {
      case "constant" -> text;
      case "simple" -> Expr.of(text) instanceof Expr.Text ? text : null;
      default -> null;
    };
  }

  /**
   * Returns the steps of the route branch that contains the given step, in order. Camel's {@code
   * getOutputs} would also return the steps of other branches.
   */
  public static List<ProcessorDefinition<?>> sequence(ProcessorDefinition<?> step) {
    if (step.getParent() instanceof ChoiceDefinition choice) {
      return branches(choice).stream()
          .filter(steps -> steps.contains(step))
          .findAny()
          .orElseThrow();
    }
    return step.getParent() instanceof MulticastDefinition
        ? List.of(step)
        : step.getParent().getOutputs();
  }

  /** Returns the steps of each branch. A missing {@code otherwise} counts as an empty branch. */
  public static List<List<ProcessorDefinition<?>>> branches(ChoiceDefinition choice) {
    List<List<ProcessorDefinition<?>>> branches = new ArrayList<>();
    choice.getWhenClauses().forEach(when -> branches.add(when.getOutputs()));
    branches.add(choice.getOtherwise() == null ? List.of() : choice.getOtherwise().getOutputs());
    return branches;
  }
}

package io.twinbox.call.request;

import io.twinbox.expression.Expr;
import io.twinbox.expression.Format;
import io.twinbox.expression.Texts;
import io.twinbox.route.camel.Steps;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.language.ExpressionDefinition;

/**
 * Analyses the steps of {@code call.camel.yaml} that set a header, a variable or a property. Each
 * of these is identified by its kind and name, such as "header.id".
 */
public record Assignments(CamelContext camel, List<ProcessorDefinition<?>> steps) {

  static final String BODY = "body";

  private static final Map<String, Format> URL_HEADERS =
      Map.of(
          "header.camelhttppath", Format.PATH,
          "header.camelhttpuri", Format.URI,
          "header.camelhttpquery", Format.QUERY,
          "header.camelhttprawquery", Format.QUERY);

  /** Returns the escaping rules for a Camel header that sets part of the URL, or else null. */
  public static Format urlFormat(String name) {
    return URL_HEADERS.get(name.toLowerCase(Locale.ROOT));
  }

  private Stream<Map.Entry<String, ExpressionDefinition>> all() {
    return steps.stream().flatMap(step -> Steps.assignments(step).entrySet().stream());
  }

  public List<String> contentTypes() {
    return all()
        .filter(set -> set.getKey().equalsIgnoreCase("header.Content-Type"))
        .map(set -> text(set.getValue()).toLowerCase(Locale.ROOT))
        .toList();
  }

  public Set<String> usedInKeys() {
    Set<String> names = new HashSet<>();
    for (int size = -1; size < names.size(); ) {
      size = names.size();
      all()
          .filter(
              set -> names.contains(set.getKey()) || Texts.KEY_NAME.matcher(set.getKey()).find())
          .forEach(set -> {
            names.add(set.getKey());
            names.addAll(readBy(set.getValue()));
          });
      if (names.contains(BODY)) {
        steps.forEach(step -> Steps.body(step).forEach(body -> names.addAll(readBy(body))));
      }
    }
    return names;
  }

  /**
   * Returns the names of the headers, variables and properties whose value comes, directly or
   * indirectly, from an assignment that {@code test} accepts.
   */
  public Set<String> madeOf(BiPredicate<String, ExpressionDefinition> test) {
    Set<String> names = new HashSet<>();
    for (int size = -1; size < names.size(); ) {
      size = names.size();
      all()
          .filter(set ->
              test.test(set.getKey(), set.getValue())
                  || readBy(set.getValue()).stream().anyMatch(names::contains))
          .forEach(set -> names.add(set.getKey()));
    }
    return names;
  }

  /**
   * Returns the names that an expression reads. A field of the body is not the whole body. This
   * decides how the values in a key are written, so its results must not change.
   */
  public static List<String> readBy(ExpressionDefinition value) {
    return Steps.asSimple(value).isPresent() ? readBy(Steps.tree(value)) : List.of();
  }

  public static List<String> readBy(Expr value) {
    return value
        .all(Expr.Read.class)
        .map(it ->
            it.root().equals(BODY)
                    && (it.source().contains("body[") || !value.source().contains(BODY))
                ? "field"
                : it.root())
        .toList();
  }

  /** Returns the values that a template inserts, and that have to be escaped. */
  public List<Expr> functions(ExpressionDefinition value) {
    return value != null && "simple".equals(value.getLanguage())
        ? Expr.of(text(value)).values()
        : List.of();
  }

  public String outline(ExpressionDefinition value) {
    return functions(value).isEmpty()
        ? text(value)
        : Expr.of(text(value)).pieces().stream()
            .map(piece -> piece.isTrusted() ? piece.source() : "_")
            .collect(Collectors.joining());
  }

  private String text(ExpressionDefinition value) {
    return camel.resolvePropertyPlaceholders(Steps.text(value)).strip();
  }
}

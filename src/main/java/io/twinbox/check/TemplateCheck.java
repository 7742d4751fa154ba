package io.twinbox.check;

import io.twinbox.call.request.Assignments;
import io.twinbox.errors.Finding;
import io.twinbox.expression.Expr;
import io.twinbox.expression.Html;
import io.twinbox.expression.Json;
import io.twinbox.expression.Xml;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ConvertVariableDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ProcessorDefinitionHelper;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.model.ValidateDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;
import org.apache.camel.model.language.SimpleExpression;

/**
 * Finds the steps of call.camel.yaml that insert a value into an HTTP request in such a way that
 * Twinbox cannot tell how to escape the value.
 */
final class TemplateCheck {

  /** Matches the punctuation that marks a text as JSON, form data or a URL. */
  private static final Pattern STRUCTURE = Pattern.compile("(?U)\"\\s*:|^[{/]|[\\w\\]]=|://");

  private final List<ProcessorDefinition<?>> steps;
  private final Assignments assignments;
  private final List<Finding> mistakes = new ArrayList<>();

  /** The names of the headers and variables that hold JSON, form data or a URL. */
  private final Set<String> structured;

  private final Set<String> unescaped;
  private final Set<String> ofKeys;
  private final boolean sendsOtherFormat;

  TemplateCheck(CamelContext camel, List<ProcessorDefinition<?>> steps) {
    this.steps = steps;
    assignments = new Assignments(camel, steps);
    sendsOtherFormat =
        assignments.contentTypes().stream()
            .anyMatch(type -> !type.matches("[^;]*(json|form-urlencoded|html|xml|plain).*"));
    structured = assignments.madeOf((name, value) -> hasStructure(value));
    ofKeys = assignments.usedInKeys();
    unescaped =
        assignments.madeOf((name, value) ->
            ofKeys.contains(name)
                ? hasValues(value) && hasStructure(value)
                : isUnescaped(value) && Assignments.urlFormat(name) == null);
  }

  List<Finding> find() {
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step)
          .forEach((name, value) -> {
            checkCollecting(step, name, value);
            if (!ofKeys.contains(name)) {
              checkTemplate(step, value);
            }
          });
      Steps.body(step).forEach(body -> checkTemplate(step, body));
      String variable =
          step instanceof ToDefinition to
              ? to.getVariableSend()
              : step instanceof ConvertVariableDefinition convert ? convert.getName() : null;
      if (unescaped.contains("variable." + variable)) {
        reportUnescaped(step, "this step");
      }
    }
    return mistakes.stream().distinct().toList();
  }

  private boolean hasStructure(ExpressionDefinition value) {
    return STRUCTURE.matcher(assignments.outline(value)).find();
  }

  /**
   * JSON, HTML and XML templates never count as unescaped, because Twinbox escapes their values.
   */
  private boolean isUnescaped(ExpressionDefinition value) {
    String outline = assignments.outline(value);
    return hasValues(value)
        && hasStructure(value)
        && !Json.is(outline)
        && !Html.is(outline)
        && !Xml.is(outline);
  }

  private boolean hasValues(ExpressionDefinition value) {
    return !assignments.functions(value).isEmpty();
  }

  private void checkTemplate(ProcessorDefinition<?> step, ExpressionDefinition value) {
    String outline = assignments.outline(value);
    boolean hasUnknownTag = outline.startsWith("<") && !Html.is(outline);
    boolean isOtherFormat =
        sendsOtherFormat
            && !outline.equals("_")
            && !Json.begins(outline)
            && reachesBody(step, value);
    if ((hasUnknownTag || isOtherFormat) && !Xml.is(outline)) {
      assignments.functions(value).stream()
          .filter(this::mayHoldAnyText)
          .forEach(function ->
              report(
                  step,
                  "Twinbox cannot escape %s in %s"
                      .formatted(
                          function.source(),
                          hasUnknownTag ? "this kind of text" : "this Content-Type"),
                  "Use `marshal`, or allow only harmless characters first: `validate: {simple: \"%s regex '[A-Za-z0-9 .-]*'\"}`."
                      .formatted(function.source())));
    }
    for (Expr function : assignments.functions(value)) {
      if (Xml.is(outline)
          && function.is("iif")
          && function.parts().stream()
              .skip(1)
              .anyMatch(it -> it instanceof Expr.Text && it.unquoted().matches("(?s)<\\p{L}.*>"))) {
        report(
            step,
            "the tags in %s would be escaped, and sent as text".formatted(function.source()),
            "Put ${xml(…)} around each fixed piece of XML.");
      }
      List<String> names = Assignments.readBy(function);
      // Detect a template that is filled in by a function such as replace(), which escapes nothing.
      boolean fillsIn =
          names.size() > 1
              ? names.stream().anyMatch(structured::contains)
              : !names.isEmpty() && function.source().contains("\":");
      if (!keepsPieces(function) && (fillsIn || names.stream().anyMatch(unescaped::contains))) {
        reportUnescaped(step, function.source());
      }
    }
    if (value instanceof MethodCallExpression
        && Steps.tree(value).reads().stream().anyMatch(unescaped::contains)) {
      reportUnescaped(step, "this method");
    }
    if (value instanceof SimpleExpression simple
        && isUnescaped(value)
        && (simple.getTrimResult() != null
            || (simple.getResultTypeName() != null
                && !simple.getResultTypeName().endsWith("String")))) {
      reportUnescaped(step, "an option of this expression");
    }
  }

  /** Returns whether a template is the body, or is kept under a name that another step reads. */
  private boolean reachesBody(ProcessorDefinition<?> step, ExpressionDefinition value) {
    return Steps.assignments(step).entrySet().stream()
        .filter(set -> set.getValue().equals(value))
        .allMatch(set -> isReadBy(steps, set.getKey()) || !set.getKey().startsWith("header."));
  }

  /**
   * Returns whether a function passes text on unchanged, so that its values can be escaped later.
   */
  private static boolean keepsPieces(Expr function) {
    return function.is("?:")
        ? keepsPieces(function.parts().getFirst())
        : function.is("map", "list", "iif", "html", "xml")
            || (function.uncast() instanceof Expr.Read read
                && read.path().stream().allMatch(it -> it.isKey() || !it.source().contains("(")));
  }

  /** Returns whether a value cannot contain markup, or has been escaped already. */
  private static boolean isHarmless(Expr value) {
    return value.is(
            "minorUnits",
            "date",
            "date-with-timezone",
            "int",
            "long",
            "html",
            "htmlEncode",
            "base64Encode")
        || (value instanceof Expr.Read read
            && read.path().isEmpty()
            && read.root().matches("(?i)header\\.(Idempotency-Key|outbox_id)"));
  }

  private boolean mayHoldAnyText(Expr function) {
    return !Assignments.readBy(function).isEmpty()
        && !isHarmless(function)
        && steps.stream()
            .noneMatch(step ->
                step instanceof ValidateDefinition validate
                    && Steps.text(validate).contains(function.source()));
  }

  private static boolean isReadBy(List<ProcessorDefinition<?>> readers, String name) {
    return readers.stream()
        .flatMap(step -> Steps.expressions(step).stream())
        .anyMatch(value -> Assignments.readBy(value).contains(name));
  }

  private void checkCollecting(
      ProcessorDefinition<?> step, String name, ExpressionDefinition value) {
    SplitDefinition split =
        ProcessorDefinitionHelper.findFirstParentOfType(SplitDefinition.class, step, true);
    if (split == null || name.startsWith("header.") || !Assignments.readBy(value).contains(name)) {
      return;
    }
    List<ProcessorDefinition<?>> later =
        new ArrayList<>(steps.subList(steps.indexOf(split) + 1, steps.size()));
    later.removeAll(Steps.withNested(split.getOutputs()));
    if (isReadBy(later, name)) {
      report(
          step,
          "each part of a `split` has its own %s, which is lost afterwards".formatted(name),
          "To collect items, use `loop`.");
    }
  }

  private void reportUnescaped(ProcessorDefinition<?> step, String what) {
    report(
        step,
        what + " works on a template whose values are not escaped yet",
        "Make the template the body with `setBody` first, or apply functions to its values.");
  }

  private void report(ProcessorDefinition<?> step, String problem, String remedy) {
    mistakes.add(Finding.at(step, problem, remedy));
  }
}

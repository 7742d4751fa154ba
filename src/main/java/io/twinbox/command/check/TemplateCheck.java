package io.twinbox.command.check;

import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.request.Assignments;
import io.twinbox.handler.template.Html;
import io.twinbox.handler.template.Json;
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
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;
import org.apache.camel.model.language.SimpleExpression;

/**
 * Finds the steps of call.camel.yaml that insert a value into an HTTP request in such a way that
 * Twinbox cannot tell how to escape the value.
 */
public final class TemplateCheck {

  /**
   * Matches Camel expressions that pass text on unchanged, such as ${body}. They are safe to use on
   * a rendered template, because Twinbox can still escape the template's values afterwards.
   */
  private static final Pattern KEEPS_PIECES =
      Pattern.compile("(?s)\\$\\{([\\w.:\\[\\]-]+|(map|list|iif|html)\\(.*)}( ?\\?:.*)?");

  /** Matches the punctuation that marks a text as JSON, form data or a URL. */
  private static final Pattern STRUCTURE = Pattern.compile("\"\\s*:|^[{/]|[\\w\\]]=|://");

  private final List<ProcessorDefinition<?>> steps;
  private final Assignments assignments;
  private final List<Finding> notes = new ArrayList<>();

  /** The names of the headers and variables that hold JSON, form data or a URL. */
  private final Set<String> structured;

  private final Set<String> unescaped;
  private final Set<String> ofKeys;
  private final boolean sendsOtherFormat;

  public TemplateCheck(CamelContext camel, List<ProcessorDefinition<?>> steps) {
    this.steps = steps;
    assignments = new Assignments(camel, steps);
    sendsOtherFormat =
        assignments.contentTypes().stream()
            .anyMatch(type -> !type.matches(".*(json|form-urlencoded|html|xml|plain).*"));
    structured = assignments.madeOf((name, value) -> hasStructure(value));
    ofKeys = assignments.usedInKeys();
    unescaped =
        assignments.madeOf(
            (name, value) ->
                ofKeys.contains(name)
                    ? hasValues(value) && hasStructure(value)
                    : isUnescaped(value) && Assignments.urlFormat(name) == null);
  }

  public List<Finding> find() {
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step)
          .forEach(
              (name, value) -> {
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
        noteUnescaped(step, "this step");
      }
    }
    return notes.stream().distinct().toList();
  }

  private boolean hasStructure(ExpressionDefinition value) {
    return STRUCTURE.matcher(assignments.outline(value)).find();
  }

  /** JSON and HTML templates never count as unescaped, because Twinbox escapes their values. */
  private boolean isUnescaped(ExpressionDefinition value) {
    String outline = assignments.outline(value);
    return hasValues(value) && hasStructure(value) && !Json.is(outline) && !Html.is(outline);
  }

  private boolean hasValues(ExpressionDefinition value) {
    return !assignments.functions(value).isEmpty();
  }

  private void checkTemplate(ProcessorDefinition<?> step, ExpressionDefinition value) {
    String outline = assignments.outline(value);
    if (hasValues(value) && outline.startsWith("<") && !Html.is(outline)) {
      note(
          step,
          "Twinbox does not escape the values in XML",
          "Use `marshal`, or `validate` each value.");
    }
    if (sendsOtherFormat && hasValues(value) && !outline.equals("_") && !Json.begins(outline)) {
      note(
          step,
          "the call sets a Content-Type in which Twinbox cannot escape values",
          "If this text goes into that body, use `marshal`, or `validate` each value.");
    }
    for (String function : assignments.functions(value)) {
      List<String> names = Assignments.readBy(function);
      // Detect a template that is filled in by a function such as replace(), which escapes nothing.
      boolean fillsIn =
          names.size() > 1
              ? names.stream().anyMatch(structured::contains)
              : !names.isEmpty() && function.contains("\":");
      if (!KEEPS_PIECES.matcher(function).matches()
          && (fillsIn || names.stream().anyMatch(unescaped::contains))) {
        noteUnescaped(step, function);
      }
    }
    if (value instanceof MethodCallExpression bean
        && Assignments.readBy(bean.getMethod() + " " + bean.getRef()).stream()
            .anyMatch(unescaped::contains)) {
      noteUnescaped(step, "this method");
    }
    if (value instanceof SimpleExpression simple
        && isUnescaped(value)
        && (simple.getTrimResult() != null
            || (simple.getResultTypeName() != null
                && !simple.getResultTypeName().endsWith("String")))) {
      noteUnescaped(step, "an option of this expression");
    }
  }

  private void checkCollecting(
      ProcessorDefinition<?> step, String name, ExpressionDefinition value) {
    if (ProcessorDefinitionHelper.isParentOfType(SplitDefinition.class, step, true)
        && !name.startsWith("header.")
        && Assignments.readBy(value).contains(name)) {
      note(
          step,
          "each part of a `split` has its own %s, which is lost afterwards".formatted(name),
          "To collect items, use `loop`.");
    }
  }

  private void noteUnescaped(ProcessorDefinition<?> step, String what) {
    note(
        step,
        what + " works on a template whose values are not escaped yet",
        "Make the template the body with `setBody` first, or apply functions to its values.");
  }

  private void note(ProcessorDefinition<?> step, String problem, String remedy) {
    notes.add(Finding.at(step, problem, remedy).asNote());
  }
}

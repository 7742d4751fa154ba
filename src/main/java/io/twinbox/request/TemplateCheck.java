package io.twinbox.request;

import io.twinbox.camel.Format;
import io.twinbox.camel.Html;
import io.twinbox.camel.Steps;
import io.twinbox.camel.Template;
import io.twinbox.camel.Texts;
import io.twinbox.errors.Finding;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ConvertHeaderDefinition;
import org.apache.camel.model.ConvertVariableDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ProcessorDefinitionHelper;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;
import org.apache.camel.model.language.SimpleExpression;

/** Finds the places in a call where Twinbox cannot tell how to escape a value. */
final class TemplateCheck {

  /** Matches a function that hands a template on as it is. */
  private static final Pattern KEEPS_PIECES =
      Pattern.compile("(?s)\\$\\{([\\w.:\\[\\]-]+|(map|list|iif|html)\\(.*)}( ?\\?:.*)?");

  /** Finds what gives JSON, XML, a form or a URL its structure. */
  private static final Pattern STRUCTURE =
      Pattern.compile("\"\\s*:|\\[\\s*\"|^[{/<]|[\\w\\]]=|://");

  private final CamelContext camel;
  private final List<Finding> notes = new ArrayList<>();

  /** The variables, headers and properties that hold values in a structure, not escaped yet. */
  private final Set<String> unescaped = new HashSet<>();

  /** Those that hold values in any text but HTML or JSON. */
  private final Set<String> texts = new HashSet<>();

  /** Those that hold a structure without values. A function may put some in. */
  private final Set<String> constants = new HashSet<>();

  private TemplateCheck(CamelContext camel) {
    this.camel = camel;
  }

  static List<Finding> find(CamelContext camel, List<ProcessorDefinition<?>> steps) {
    TemplateCheck check = new TemplateCheck(camel);
    // Twice, because a route may use what a later one in the file sets.
    for (int round = 0; round < 2; round++) {
      steps.forEach(step -> Steps.assignments(step).forEach(check::classify));
    }
    boolean sendsOtherFormat =
        steps.stream()
            .flatMap(step -> Steps.headers(step).stream())
            .filter(header -> "Content-Type".equalsIgnoreCase(header.getName()))
            .map(header -> camel.resolvePropertyPlaceholders(Steps.text(header)))
            .anyMatch(type -> Format.ofContentType(type) == Format.TEXT && !type.contains("plain"));
    steps.forEach(step -> check.check(step, sendsOtherFormat));
    return check.notes.stream().distinct().toList();
  }

  private void classify(String name, ExpressionDefinition value) {
    String own = ownText(value);
    if (Format.ofHeader(name.replaceFirst("^header\\.", "")) != null || Html.is(own)) {
      return;
    }
    if (STRUCTURE.matcher(own).find() || reads(Steps.text(value), unescaped)) {
      unescaped.add(name);
    }
    if (own.isEmpty() && STRUCTURE.matcher(Steps.text(value)).find()) {
      constants.add(name);
    }
    if (isOtherText(value)) {
      texts.add(name);
    }
  }

  private void check(ProcessorDefinition<?> step, boolean sendsOtherFormat) {
    Steps.assignments(step)
        .forEach(
            (name, value) -> {
              if (!Texts.KEY_NAME.matcher(name).find()) {
                check(step, value, unescaped.contains(name));
              }
              if (ProcessorDefinitionHelper.isParentOfType(SplitDefinition.class, step, true)
                  && !name.startsWith("header.")
                  && reads(Steps.text(value), Set.of(name))) {
                note(
                    step,
                    "each part of a `split` has its own %s, which is lost afterwards"
                        .formatted(name),
                    "To collect items, use `loop`.");
              }
            });
    for (ExpressionDefinition body : Steps.body(step)) {
      check(step, body, reads(Steps.text(body), unescaped));
      if (sendsOtherFormat && isOtherText(body)) {
        note(
            step,
            "the call sets a Content-Type in which Twinbox cannot escape values",
            "Use `marshal`, or `validate` each value.");
      }
    }
    if (step instanceof ConvertVariableDefinition variable
            && unescaped.contains("variable." + variable.getName())
        || step instanceof ConvertHeaderDefinition header
            && unescaped.contains("header." + header.getName())) {
      noteChange(step, "`" + step.getShortName() + "`");
    }
  }

  private void check(ProcessorDefinition<?> step, ExpressionDefinition value, boolean isUnescaped) {
    String own = ownText(value);
    if (own.startsWith("<")
        && !Html.is(own)
        && own.replaceAll("(?s)<!\\[CDATA\\[.*?]]>|\"[^\"<]*\"", "").contains("\0")) {
      note(
          step,
          "in this XML, Twinbox cannot tell text from markup, so a value can add elements",
          "Put text into <![CDATA[…]]>, and set an XML Content-Type.");
    }
    for (String function : functions(value)) {
      long inputs = Template.REFERENCE.matcher(function).results().count();
      if (!KEEPS_PIECES.matcher(function).matches()
          && (reads(function, unescaped)
              || inputs > 1 && reads(function, constants)
              || inputs > 0 && function.contains("\":"))) {
        noteChange(step, function);
      }
    }
    if (value instanceof MethodCallExpression bean
        && reads(bean.getMethod() + " " + bean.getRef(), unescaped)) {
      noteChange(step, "this method");
    }
    if (isUnescaped
        && value instanceof SimpleExpression simple
        && (simple.getPretty() != null
            || simple.getTrimResult() != null
            || simple.getResultTypeName() != null
                && !simple.getResultTypeName().endsWith("String"))) {
      noteChange(step, "an option of this expression");
    }
  }

  private boolean isOtherText(ExpressionDefinition value) {
    String own = ownText(value);
    return !Html.is(own)
        && Format.ofStart(own, false) == null
        && (own.length() > 1 || reads(Steps.text(value), texts));
  }

  private List<String> functions(ExpressionDefinition value) {
    return value != null && "simple".equals(value.getLanguage())
        ? Template.functions(camel, camel.resolvePropertyPlaceholders(Steps.text(value)))
        : List.of();
  }

  /** Returns the template with U+0000 for each value, or nothing if it has no values. */
  private String ownText(ExpressionDefinition value) {
    List<String> functions = functions(value);
    String text = functions.isEmpty() ? "" : camel.resolvePropertyPlaceholders(Steps.text(value));
    for (String function : functions) {
      text = text.replace(function, "\0");
    }
    return text;
  }

  private static boolean reads(String expression, Set<String> names) {
    return Template.REFERENCE
        .matcher(expression)
        .results()
        .anyMatch(name -> names.contains(name.group(1) + "." + name.group(2)));
  }

  private void noteChange(ProcessorDefinition<?> step, String what) {
    note(
        step,
        what + " works on a template whose values are not escaped yet",
        "Apply it to the values instead, or to ${body} after a `setBody`.");
  }

  private void note(ProcessorDefinition<?> step, String problem, String remedy) {
    notes.add(Finding.at(step, problem, remedy).asNote());
  }
}

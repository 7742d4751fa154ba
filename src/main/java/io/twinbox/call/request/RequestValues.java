package io.twinbox.call.request;

import io.twinbox.config.Secrets;
import io.twinbox.expression.Format;
import io.twinbox.expression.Json;
import io.twinbox.expression.Texts;
import io.twinbox.expression.Xml;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Expression;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;
import org.apache.camel.model.language.SimpleExpression;
import org.apache.camel.support.builder.ExpressionBuilder;

/** Makes the steps that build a request's URL or body escape the values that they insert. */
final class RequestValues {

  private static final Pattern FORM = Pattern.compile("(?U)[\\w.%&\\[\\]-]+=");
  private static final Pattern KEY_FIELD =
      Pattern.compile(Texts.KEY_NAME + "[\\s\"':,=>]+[^,&\"<]*");
  private static final Pattern MAY_BE_JSON = Pattern.compile("(?s)\\{.*}|\\[.*]|\".*\"");

  private final CamelContext camel;
  private final List<ProcessorDefinition<?>> steps;
  private final Assignments assignments;
  private final boolean sendsForms;
  private final boolean sendsText;

  RequestValues(CamelContext camel, List<ProcessorDefinition<?>> steps) {
    this.camel = camel;
    this.steps = steps;
    this.assignments = new Assignments(camel, steps);
    List<String> types = assignments.contentTypes();
    sendsForms = types.stream().anyMatch(type -> type.contains("x-www-form-urlencoded"));
    sendsText = types.stream().anyMatch(type -> !type.matches(".*(json|x-www-form-urlencoded).*"));
  }

  void escape() {
    Set<String> ofKeys = assignments.usedInKeys();
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step).forEach((name, value) -> prepare(name, value, ofKeys.contains(name)));
      Steps.body(step).forEach(body -> prepareBody(body, ofKeys.contains(Assignments.BODY)));
    }
  }

  private void prepare(String name, ExpressionDefinition value, boolean isOfKey) {
    if (isOfKey) {
      Secrets.of(camel).keepLineBreaks(Steps.text(value));
    }
    Format format = Assignments.urlFormat(name);
    if (value instanceof MethodCallExpression bean) {
      if ("java.net.URLEncoder".equals(bean.getBeanTypeName())) {
        wrap(value, encoder -> Texts.afterwards(encoder, Texts::encoded));
      }
    } else if (isConstant(value)) {
      wrap(value, constant -> Texts.afterwards(constant, Texts::own));
    } else if (format != null && !Steps.text(value).isEmpty()) {
      prepareUrl(value, format);
    } else if (isOfKey && !Steps.text(value).isEmpty()) {
      wrap(value, Texts::forKey);
    }
  }

  private void prepareUrl(ExpressionDefinition value, Format format) {
    boolean isOneValue = isOneValue(value);
    keepPieces(value);
    wrap(
        value,
        url ->
            Texts.afterwards(
                ExpressionBuilder.convertToExpression(url, String.class),
                (texts, text) ->
                    texts.escape(isOneValue ? texts.alone(text) : text, any -> format)));
  }

  private void prepareBody(ExpressionDefinition value, boolean isOfKey) {
    if (Steps.text(value).isEmpty()) {
      return;
    }
    if (isOfKey) {
      Secrets.of(camel).keepLineBreaks(Steps.text(value));
    }
    KEY_FIELD
        .matcher(Steps.text(value))
        .results()
        .forEach(field -> Secrets.of(camel).keepLineBreaks(field.group()));
    String outline = assignments.outline(value);
    boolean hasFormat = formatOfBody(outline) != null;
    if (hasFormat) {
      keepPieces(value);
    }
    BiFunction<Texts, Object, Object> asTemplate =
        isConstant(value) ? Texts::own : isOneValue(value) ? Texts::alone : (texts, body) -> body;
    wrap(
        value,
        body -> {
          Expression escaped =
              Texts.afterwards(
                  isOfKey ? Texts.forKey(body) : body,
                  (texts, text) -> texts.escape(asTemplate.apply(texts, text), this::formatOfBody));
          return hasFormat ? Texts.evenInHandler(escaped) : escaped;
        });
  }

  private static boolean isConstant(ExpressionDefinition value) {
    return !Steps.text(value).isEmpty() && Steps.constant(value) != null;
  }

  private boolean isOneValue(ExpressionDefinition value) {
    return value.getLanguage().matches("header|variable") || assignments.outline(value).equals("_");
  }

  /**
   * Guesses from a body template's text whether it is a form, XML or JSON. The Content-Type header
   * is not reliable here, because the route may set it after the body, or more than once.
   */
  private Format formatOfBody(String outline) {
    if (sendsForms && FORM.matcher(outline).lookingAt()) {
      return Format.FORM;
    }
    if (Xml.is(outline)) {
      return Format.XML;
    }
    return Json.begins(outline) || (!sendsText && MAY_BE_JSON.matcher(outline).matches())
        ? Format.JSON
        : null;
  }

  /**
   * Stops Camel from trimming or pretty-printing a rendered template. Both would copy the string,
   * and {@link Texts} knows which parts to escape only for the original String object.
   */
  private static void keepPieces(ExpressionDefinition value) {
    if (value instanceof SimpleExpression simple) {
      simple.setTrimResult(null);
      simple.setPretty(null);
    }
  }

  private void wrap(ExpressionDefinition value, UnaryOperator<Expression> wrapper) {
    Steps.decorate(camel, value, wrapper);
  }
}

package io.twinbox.request;

import io.twinbox.camel.Format;
import io.twinbox.camel.Steps;
import io.twinbox.camel.Template;
import io.twinbox.camel.Texts;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.Message;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;
import org.apache.camel.model.language.SimpleExpression;
import org.apache.camel.model.language.TypedExpressionDefinition;
import org.apache.camel.support.ExpressionAdapter;
import org.apache.camel.support.builder.ExpressionBuilder;

/**
 * Decides when a call's values are escaped. A URL or a body is escaped by the step that sets it, if
 * its format is clear, so that later steps can sign or parse it. The rest waits for the request.
 */
record RequestValues(CamelContext camel) {

  void prepare(List<ProcessorDefinition<?>> steps) {
    boolean sendsForms =
        steps.stream()
            .flatMap(step -> Steps.headers(step).stream())
            .anyMatch(header -> Steps.text(header).contains("x-www-form-urlencoded"));
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step).forEach(this::prepareAssignment);
      Steps.body(step).forEach(body -> prepareBody(body, sendsForms));
    }
  }

  /** Escapes what the steps have left, and returns the body that is sent. */
  static Object send(Exchange exchange) {
    Texts texts = Texts.of(exchange);
    Message message = exchange.getMessage();
    for (Map.Entry<String, Object> header : message.getHeaders().entrySet()) {
      header.setValue(texts.header(header.getKey(), header.getValue()));
    }
    String contentType = message.getHeader(Exchange.CONTENT_TYPE, String.class);
    return BodyEncoder.encode(texts.body(message.getBody(), contentType), contentType);
  }

  private void prepareAssignment(String name, ExpressionDefinition value) {
    String text = Steps.text(value);
    Format format = Format.ofHeader(name.replaceFirst("^header\\.", ""));
    if (value instanceof MethodCallExpression bean) {
      if ("java.net.URLEncoder".equals(bean.getBeanTypeName())
          && String.valueOf(bean.getMethod()).startsWith("encode")) {
        afterwards(value, Texts::encoded);
      }
    } else if (isConstant(value)) {
      afterwards(value, Texts::constant);
    } else if (format != null && !text.isEmpty()) {
      switch (value.getLanguage()) {
        case "simple" -> escape(value, text, format);
        case "header", "variable" ->
            escape(value, "${%s.%s}".formatted(value.getLanguage(), text), format);
        default -> {}
      }
    }
  }

  private void prepareBody(ExpressionDefinition body, boolean sendsForms) {
    String text = Steps.text(body);
    Format format = Format.ofStart(text, sendsForms);
    if (format != null && body.getLanguage().equals("simple")) {
      escape(body, text, format);
    } else if (isConstant(body)) {
      afterwards(body, Texts::constant);
    } else if (!text.isEmpty()) {
      afterwards(body, (texts, result) -> texts.earlyBody(result, sendsForms));
    }
  }

  private static boolean isConstant(ExpressionDefinition value) {
    return value != null && value.getExpression() != null && Steps.constant(value) != null;
  }

  private void escape(ExpressionDefinition value, String text, Format format) {
    Expression escaped =
        Template.escaped(camel, camel.resolvePropertyPlaceholders(text).trim(), format);
    if (value instanceof TypedExpressionDefinition typed && typed.getResultTypeName() != null) {
      String name = camel.resolvePropertyPlaceholders(typed.getResultTypeName());
      escaped =
          ExpressionBuilder.convertToExpression(
              escaped, camel.getClassResolver().resolveClass(name));
    }
    replace(value, escaped);
  }

  /** In a call, passes each string that the expression returns through the function. */
  private void afterwards(ExpressionDefinition value, BiFunction<Texts, String, Object> function) {
    Expression original = value.createExpression(camel);
    replace(
        value,
        new ExpressionAdapter() {
          @Override
          public Object evaluate(Exchange exchange) {
            Object result = original.evaluate(exchange, Object.class);
            Texts texts = Texts.of(exchange);
            return texts != null && result instanceof String text
                ? function.apply(texts, text)
                : result;
          }

          @Override
          public String toString() {
            return original.toString();
          }
        });
  }

  /** Hawtio still shows the expression as it is written. */
  private static void replace(ExpressionDefinition value, Expression expression) {
    value.setExpressionType(new SimpleExpression(expression));
  }
}

package io.twinbox.handler.request;

import io.twinbox.config.Edition;
import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.template.Absent;
import io.twinbox.handler.template.Texts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.language.ExpressionDefinition;

/**
 * Keeps {@link Absent} values out of requests, statements and splits. A step that sets a header, a
 * variable or the body from such a value does not fail itself, because no request or statement may
 * follow. The next one fails instead.
 *
 * <p>Edition 0.9 covers only missing fields in requests.
 */
public final class RequiredValues {

  private final CamelContext camel;
  private final boolean coversAll;

  private RequiredValues(CamelContext camel) {
    this.camel = camel;
    this.coversAll = Edition.includes(camel, Edition.V0_10);
  }

  public static void addTo(CamelContext camel, List<ProcessorDefinition<?>> steps, boolean ofCall) {
    if (Edition.includes(camel, ofCall ? Edition.V0_9 : Edition.V0_10)) {
      steps.forEach(new RequiredValues(camel)::addTo);
    }
  }

  private void addTo(ProcessorDefinition<?> step) {
    Steps.assignments(step).forEach((name, value) -> watch(value, name.startsWith("header.")));
    Steps.body(step).forEach(body -> watch(body, true));
    if (coversAll && step instanceof SplitDefinition split) {
      watchSplit(split.getExpression());
    }
  }

  /**
   * Watches the expression of an assignment.
   *
   * @param isSent false for a variable or property. It may become null, so that a condition can
   *     test it, and is checked when it is used.
   */
  private void watch(ExpressionDefinition value, boolean isSent) {
    if (value == null || value.getLanguage().equals("constant")) {
      return;
    }
    afterEvaluation(
        value,
        Steps.asSimple(value).orElse(""),
        (exchange, result) -> {
          RequestSequence call = RequestSequence.of(exchange);
          boolean rejectsNull = coversAll && call != null && (isSent || result.value != null);
          for (Absent absent : result.absent) {
            if (call != null && (absent.isMissing() || rejectsNull)) {
              call.withholdRequests(absent);
            } else if (absent.isMissing() && coversAll) {
              absent.withholdStatements(exchange);
            }
          }
        });
  }

  private void watchSplit(ExpressionDefinition list) {
    String source = Steps.asSimple(list).orElse("${…}");
    afterEvaluation(
        list,
        source,
        (exchange, result) -> {
          if (!result.absent.isEmpty()) {
            throw result.absent.get(0).inSplit();
          }
          // Camel would skip the element.
          if (result.value instanceof Collection<?> elements
              && elements.stream().anyMatch(Objects::isNull)
              && !Absent.isIntended(source)) {
            throw new Absent(source, false).inSplit();
          }
        });
  }

  private record Result(Object value, List<Absent> absent) {}

  private void afterEvaluation(
      ExpressionDefinition expression, String source, BiConsumer<Exchange, Result> action) {
    Steps.decorate(
        camel,
        expression,
        original ->
            Texts.wrap(
                original,
                exchange -> {
                  List<Absent> absent = new ArrayList<>();
                  Object value =
                      Absent.collect(absent, () -> original.evaluate(exchange, Object.class));
                  if (value == null && source.contains("${") && !Absent.isIntended(source)) {
                    absent.add(new Absent(source, false));
                  }
                  action.accept(exchange, new Result(value, absent));
                  return value;
                }));
  }
}

package io.twinbox.handler.request;

import static io.twinbox.handler.template.Absent.Reason.MISSING;
import static io.twinbox.handler.template.Absent.Reason.OPTIONAL;

import io.twinbox.config.Edition;
import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.template.Absent;
import io.twinbox.handler.template.Texts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.language.ExpressionDefinition;

/**
 * Keeps {@link Absent} values out of requests, statements and splits. A step that builds a header
 * or a text from such a value does not fail itself, because no request or statement may follow. The
 * next one fails instead. A variable or the body may become null, and is checked when it is used.
 *
 * <p>Edition 0.9 covers only missing fields in requests.
 */
public final class RequiredValues {

  private static final String SPLIT = "split";

  private RequiredValues() {}

  public static void addTo(CamelContext camel, List<ProcessorDefinition<?>> steps, boolean ofCall) {
    if (!Edition.includes(camel, ofCall ? Edition.V0_9 : Edition.V0_10)) {
      return;
    }
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step).forEach((name, value) -> watch(camel, value, name));
      Steps.body(step).forEach(body -> watch(camel, body, Assignments.BODY));
      if (step instanceof SplitDefinition split && Edition.includes(camel, Edition.V0_10)) {
        watch(camel, split.getExpression(), SPLIT);
      }
    }
  }

  private static void watch(CamelContext camel, ExpressionDefinition value, String target) {
    if (value != null && !value.getLanguage().equals("constant")) {
      String source = Steps.asSimple(value).orElse("${…}");
      Steps.decorate(
          camel,
          value,
          original ->
              Texts.wrap(original, exchange -> evaluate(original, source, target, exchange)));
    }
  }

  private static Object evaluate(
      Expression original, String source, String target, Exchange exchange) {
    List<Absent> found = new ArrayList<>();
    Object value = Absent.collect(found, source, () -> original.evaluate(exchange, Object.class));
    RequestSequence call = RequestSequence.of(exchange);
    boolean coversAll = Edition.includes(exchange.getContext(), Edition.V0_10);
    Absent worst = found.stream().max(Comparator.comparing(Absent::reason)).orElse(null);
    if (call != null && target.equals(Assignments.BODY)) {
      call.requireBody(!source.equals("${null}"));
    }
    if (target.equals(SPLIT)) {
      requireList(value, worst, source);
      return value;
    }
    // Record why the value is null. Leave out the body, which other kinds of steps also set.
    if (coversAll && value == null && !target.equals(Assignments.BODY)) {
      worst.storeIn(target, exchange);
    }
    if (worst == null || (coversAll && value == null && !target.startsWith("header."))) {
      return value;
    }
    if (call != null && (coversAll ? worst.reason() != OPTIONAL : worst.reason() == MISSING)) {
      call.withholdRequests(worst);
    } else if (call == null && coversAll && !worst.isNullInSql()) {
      worst.withholdStatements(exchange);
    }
    return value;
  }

  private static void requireList(Object list, Absent absent, String source) {
    if (absent != null && absent.reason() != OPTIONAL) {
      throw absent.inSplit();
    }
    if (list instanceof Collection<?> elements
        && elements.stream().anyMatch(Objects::isNull)
        && !Absent.isIntended(source)) {
      throw new IllegalArgumentException(
          "The split was not run, because %1$s has an element that is null. Fix the data first. Only if such elements may be skipped, write ${optional(%1$s)}"
              .formatted(source));
    }
  }
}

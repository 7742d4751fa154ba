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
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.ToDefinition;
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
  private static final Pattern OUTPUT_HEADER = Pattern.compile("[?&]outputHeader=([^&]+)");

  private RequiredValues() {}

  public static void addTo(CamelContext camel, List<ProcessorDefinition<?>> steps, boolean ofCall) {
    if (!Edition.includes(camel, ofCall ? Edition.V0_9 : Edition.V0_10)) {
      return;
    }
    Set<String> results = resultsOf(steps);
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step)
          .forEach((name, value) -> watch(camel, value, name, !results.contains(name)));
      Steps.body(step).forEach(body -> watch(camel, body, Assignments.BODY, false));
      if (step instanceof SplitDefinition split && Edition.includes(camel, Edition.V0_10)) {
        watch(camel, split.getExpression(), SPLIT, false);
      }
    }
  }

  /** Returns the variables and headers that get the result of a statement or a request. */
  private static Set<String> resultsOf(List<ProcessorDefinition<?>> steps) {
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (ProcessorDefinition<?> step : steps) {
      if (step instanceof ToDefinition to) {
        names.add("variable." + to.getVariableReceive());
        OUTPUT_HEADER
            .matcher(to.getEndpointUri())
            .results()
            .forEach(it -> names.add("header." + it.group(1)));
      } else if (step instanceof EnrichDefinition enrich) {
        names.add("variable." + enrich.getVariableReceive());
      }
    }
    return names;
  }

  private static void watch(
      CamelContext camel, ExpressionDefinition value, String target, boolean keepsReason) {
    if (value != null && !value.getLanguage().equals("constant")) {
      String source = Steps.asSimple(value).orElse("${…}");
      Steps.decorate(
          camel,
          value,
          original ->
              Texts.wrap(
                  original, exchange -> evaluate(original, source, target, keepsReason, exchange)));
    }
  }

  private static Object evaluate(
      Expression original, String source, String target, boolean keepsReason, Exchange exchange) {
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
    // Record why the value is null, unless another kind of step may replace it with its own null.
    if (coversAll && value == null && keepsReason) {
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

package io.twinbox.call.request;

import static io.twinbox.expression.Absent.Reason.OPTIONAL;

import io.twinbox.expression.Absent;
import io.twinbox.expression.Expr;
import io.twinbox.expression.Texts;
import io.twinbox.expression.UnmatchedXPaths;
import io.twinbox.expression.XPathValues;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.SimpleExpression;
import org.apache.camel.model.language.SingleInputTypedExpressionDefinition;
import org.apache.camel.model.language.XPathExpression;

/**
 * Keeps {@link Absent} values out of requests, statements and splits. A header, a variable, a
 * property or the body may become null, and is checked when it is used. A text or a map that is
 * built from an absent value cannot be checked later, so the next request or statement fails.
 */
public final class RequiredValues {

  private static final String SPLIT = "split";
  private static final Set<String> NAMES_ONE_VALUE =
      Set.of("header", "variable", "exchangeProperty");

  private RequiredValues() {}

  public static void addTo(CamelContext camel, List<ProcessorDefinition<?>> steps) {
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step).forEach((name, value) -> watch(camel, value, name));
      Steps.body(step).forEach(body -> watch(camel, body, Assignments.BODY));
      // As in Simple, a header or a variable that is a condition by itself must have one reading.
      Steps.conditions(step).stream()
          .filter(it -> NAMES_ONE_VALUE.contains(it.getLanguage()))
          .forEach(
              it -> it.setExpressionType(new SimpleExpression(Steps.asSimple(it).orElseThrow())));
      if (step instanceof SplitDefinition split) {
        watch(camel, split.getExpression(), SPLIT);
      }
    }
  }

  private static void watch(CamelContext camel, ExpressionDefinition value, String target) {
    if (value == null || value.getLanguage().equals("constant")) {
      return;
    }
    String source =
        Steps.asSimple(value).orElse(target.equals(SPLIT) ? "${…}" : "${%s}".formatted(target));
    // A step may compute the name of its header or variable.
    Expression name = camel.resolveLanguage("simple").createExpression(target);
    Function<Exchange, String> nameIn =
        Expr.of(target) instanceof Expr.Text
            ? exchange -> target
            : exchange -> name.evaluate(exchange, String.class);
    Steps.decorate(
        camel,
        value,
        original -> {
          Expression read =
              value instanceof XPathExpression xpath
                  ? XPathValues.orNull(camel, xpath, original)
                  : original;
          return Texts.wrap(
              original,
              exchange -> evaluate(read, value, source, nameIn.apply(exchange), exchange));
        });
  }

  private static Object evaluate(
      Expression original,
      ExpressionDefinition written,
      String source,
      String target,
      Exchange exchange) {
    List<Absent> found = new ArrayList<>();
    Object value = Absent.collect(found, source, () -> original.evaluate(exchange, Object.class));
    String language = written.getLanguage();
    if (value == null && language.equals("xpath") && target.equals(SPLIT)) {
      throw new IllegalArgumentException(
          "The split was not run, because its XPath matches nothing. Check its names and namespaces. Only if there may be no match, put the split into a `filter` with the same XPath");
    }
    UnmatchedXPaths.record(
        exchange,
        target,
        value == null
            && (language.equals("xpath")
                || (Steps.asSimple(written).isPresent()
                    && UnmatchedXPaths.areCopiedBy(original, exchange))));
    if (value == null && NAMES_ONE_VALUE.contains(language)) {
      found = List.of(Absent.storedIn(language + "." + Steps.text(written), source, exchange));
    } else if (!language.equals("simple") && !NAMES_ONE_VALUE.contains(language)) {
      found.addAll(Absent.inHeaders(exchange, name -> mayRead(written, name)));
    }
    Absent worst = found.stream().max(Comparator.comparing(Absent::reason)).orElse(null);
    check(value, worst, source, target, exchange);
    return value;
  }

  /** XPath and tokenize name the headers that they read. Java code can read any of them. */
  private static boolean mayRead(ExpressionDefinition value, String header) {
    return !(value instanceof SingleInputTypedExpressionDefinition query)
        || (query.getSource() + " " + Steps.text(query))
            .matches("(?isU).*(\\$|header\\W+)%s\\b.*".formatted(Pattern.quote(header)));
  }

  private static void check(
      Object value, Absent absent, String source, String target, Exchange exchange) {
    RequestSequence call = RequestSequence.of(exchange);
    if (target.equals(Assignments.BODY)) {
      exchange.removeProperty(Absent.property(target));
      if (call != null) {
        call.gaps().requireBody(source);
      }
    }
    if (target.equals(SPLIT)) {
      requireList(value, absent, source);
    } else if (value == null && target.startsWith("header.")) {
      absent.storeIn(target, exchange);
      if (isForbidden(absent, exchange)) {
        absent.defer(exchange);
      }
    } else if (value == null) {
      // Many kinds of step can set the body to null, so its reason could become outdated.
      if (!target.equals(Assignments.BODY)) {
        absent.storeIn(target, exchange);
      }
    } else if (absent != null) {
      use(absent, exchange);
    }
  }

  private static boolean isForbidden(Absent absent, Exchange exchange) {
    return RequestSequence.of(exchange) == null
        ? !absent.isNullInSql()
        : absent.reason() != OPTIONAL;
  }

  /** Makes the next request or statement fail, unless the value may be absent there. */
  static void use(Absent absent, Exchange exchange) {
    if (!isForbidden(absent, exchange)) {
      return;
    }
    RequestSequence call = RequestSequence.of(exchange);
    if (call == null) {
      absent.withholdStatements(exchange);
    } else {
      call.gaps().withhold(absent);
    }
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

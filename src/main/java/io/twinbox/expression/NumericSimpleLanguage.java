package io.twinbox.expression;

import io.twinbox.errors.StartupException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.Predicate;
import org.apache.camel.language.simple.SimpleLanguage;
import org.apache.camel.language.simple.SimplePredicateParser;
import org.apache.camel.language.simple.ast.BinaryExpression;
import org.apache.camel.language.simple.ast.LiteralNode;
import org.apache.camel.language.simple.ast.SimpleFunctionEnd;
import org.apache.camel.language.simple.ast.SimpleFunctionStart;
import org.apache.camel.language.simple.ast.SimpleNode;

/**
 * Extends Camel's Simple language so that conditions compare numbers as decimals. Camel's version
 * converts both sides to integers if it can, so that 100.5 is not greater than 100.
 *
 * <p>The class is registered in {@code META-INF/services/org/apache/camel/language/simple}.
 */
public final class NumericSimpleLanguage extends SimpleLanguage {

  /** Matches the Simple functions and ternary conditions that truncate decimals to integers. */
  private static final Pattern WHOLE_NUMBERS =
      Pattern.compile(
          "\\$(?:simple)?\\{\\s*((?:abs|average|max|min|sum)(?=\\()|[^{}]*(?:[<>]|[!=]=\\s*[\\d-])[^{}]*\\s\\?(?=\\s))");

  private static final Pattern TERNARY = Pattern.compile("\\s\\?\\s");

  public static void requireActive(CamelContext camel) {
    if (!(camel.resolveLanguage("simple") instanceof NumericSimpleLanguage)) {
      throw new StartupException(
          "Camel uses its own `simple` language, in which 100.5 > 100 is false",
          "Put Twinbox's classes before Camel's on the class path, as `java -jar twinbox.jar` does.");
    }
  }

  /** Rejects functions that truncate decimals. */
  private static void requireDecimals(String text) {
    Matcher inexact = WHOLE_NUMBERS.matcher(text);
    if (inexact.find()) {
      throw new IllegalArgumentException(
          "`%s` would treat 100.75 as 100. Calculate in SQL, and compare in a `choice`"
              .formatted(inexact.group(1)));
    }
  }

  @Override
  public Expression createExpression(String written) {
    String text = Names.confine(written);
    Brackets.requirePairs(text);
    requireDecimals(text);
    String expression = isStaticResource(text) ? loadResource(text) : text;
    if (isDynamicResource(text)) {
      return super.createExpression(text);
    }
    CamelContext camel = getCamelContext();
    Expression plain =
        SimpleFunctions.areUsedIn(expression) || expression.contains("?:")
            ? new ExpressionParser(camel, expression).parseExpression()
            : super.createExpression(text);
    if (!hasSimpleFunction(expression) && !Html.is(expression)) {
      return plain;
    }
    Template template = new Template(camel, expression, plain);
    return TERNARY.matcher(expression).find() ? withOneReading(template, expression) : template;
  }

  /** Camel evaluates the condition of a ternary itself, without {@link #createPredicate}. */
  private Expression withOneReading(Template template, String text) {
    // The placeholders after an init block need its variables, so they cannot be tried alone.
    List<String> parts =
        text.contains("$init{") ? List.of(text) : Template.functions(getCamelContext(), text);
    List<String> ternaries = parts.stream().filter(TERNARY.asPredicate()).toList();
    return Texts.wrap(
        template,
        exchange -> {
          for (String ternary : ternaries) {
            UnmatchedXPaths.requireOneReading(ternary, exchange, it -> textOf(ternary, it));
          }
          return template.evaluate(exchange, Object.class);
        });
  }

  private String textOf(String ternary, Exchange exchange) {
    Expression plain = new ExpressionParser(getCamelContext(), ternary).parseExpression();
    plain.init(getCamelContext());
    return Absent.allowedIn(() -> Objects.toString(plain.evaluate(exchange, Object.class), ""));
  }

  @Override
  public Predicate createPredicate(String written) {
    String text = Names.confine(written);
    Brackets.requirePairs(text);
    requireDecimals(text);
    if (isDynamicResource(text)) {
      return super.createPredicate(text);
    }
    String condition = isStaticResource(text) ? loadResource(text) : text;
    Predicate predicate = new Parser(getCamelContext(), condition).parsePredicate();
    return new Predicate() {
      @Override
      public void init(CamelContext camel) {
        predicate.init(camel);
      }

      @Override
      public boolean matches(Exchange exchange) {
        return Absent.allowedIn(() -> {
          UnmatchedXPaths.requireOneReading(condition, exchange, predicate::matches);
          return predicate.matches(exchange);
        });
      }

      @Override
      public String toString() {
        return predicate.toString();
      }
    };
  }

  private static final class Parser extends SimplePredicateParser {

    Parser(CamelContext camel, String condition) {
      super(camel, condition, true, null);
    }

    @Override
    protected void parseTokensAndCreateNodes() {
      super.parseTokensAndCreateNodes();
      nodes.replaceAll(
          node -> node instanceof BinaryExpression ? new SimpleComparison(node.getToken()) : node);
      DefaultOperator.useIn(nodes);
      removeQuotesInFunctions();
    }

    /**
     * Camel would paste the quoted value of <code>${concat(${a},'${b}')}</code> into the function's
     * text, without the quotes, and then run that text. An unquoted value is passed as a value.
     */
    private void removeQuotesInFunctions() {
      List<SimpleNode> quotes = new ArrayList<>();
      int depth = 0;
      for (SimpleNode node : List.copyOf(nodes)) {
        if (node instanceof SimpleFunctionStart) {
          depth++;
        } else if (node instanceof SimpleFunctionEnd && --depth == 0) {
          // Keep the function's quotes if one is unclosed, so that Camel rejects the condition.
          nodes.removeAll(quotes.size() % 2 == 0 ? quotes : List.of());
          quotes.clear();
        } else if (depth > 0 && isQuote(node)) {
          quotes.add(node);
        }
      }
    }

    private static boolean isQuote(SimpleNode node) {
      return !(node instanceof LiteralNode) && node.getToken().getText().matches("['\"]");
    }
  }
}

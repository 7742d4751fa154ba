package io.twinbox.handler.camel;

import com.google.common.base.CharMatcher;
import io.twinbox.errors.StartupException;
import io.twinbox.handler.template.Absent;
import io.twinbox.handler.template.Html;
import io.twinbox.handler.template.Names;
import io.twinbox.handler.template.SimpleFunctions;
import io.twinbox.handler.template.Template;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.Predicate;
import org.apache.camel.language.simple.SimpleExpressionParser;
import org.apache.camel.language.simple.SimpleLanguage;
import org.apache.camel.language.simple.SimplePredicateParser;
import org.apache.camel.language.simple.ast.BinaryExpression;
import org.apache.camel.language.simple.ast.LiteralNode;
import org.apache.camel.language.simple.ast.NumericExpression;
import org.apache.camel.language.simple.ast.SimpleFunctionEnd;
import org.apache.camel.language.simple.ast.SimpleFunctionStart;
import org.apache.camel.language.simple.ast.SimpleNode;
import org.apache.camel.language.simple.types.BinaryOperatorType;
import org.apache.camel.language.simple.types.SimpleToken;
import org.apache.camel.support.ExpressionAdapter;
import org.apache.camel.support.ObjectHelper;
import org.apache.camel.support.builder.ExpressionBuilder;
import org.apache.camel.support.builder.PredicateBuilder;

/**
 * Extends Camel's Simple language so that conditions compare numbers as decimals. Camel's version
 * converts both sides to integers if it can, so that 100.5 is not greater than 100.
 *
 * <p>The class is registered in {@code META-INF/services/org/apache/camel/language/simple}.
 */
public final class NumericSimpleLanguage extends SimpleLanguage {

  /** Limits a number's length, as the JSON parser does, because parsing takes quadratic time. */
  private static final int MAX_DIGITS = 1_000;

  private static final Pattern TOO_MANY_DIGITS =
      Pattern.compile("[+-]?[\\p{Nd}.]{%d}".formatted(MAX_DIGITS + 1));

  private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");
  private static final Pattern NEGATIVE = Pattern.compile("-[\\d.]+");

  /**
   * Matches a top-level field of the body. Conditions read such a field directly, because Camel
   * would parse the field's path again for each message.
   */
  private static final Pattern FIELD = Pattern.compile("\\$\\{body\\[([a-zA-Z_]\\w*)]}");

  /** Matches the Simple functions and ternary conditions that truncate decimals to integers. */
  private static final Pattern WHOLE_NUMBERS =
      Pattern.compile(
          "\\$(?:simple)?\\{\\s*((?:abs|average|max|min|sum)(?=\\()|[^{}]*(?:[<>]|[!=]=\\s*[\\d-])[^{}]*\\s\\?(?=\\s))");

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
        SimpleFunctions.areUsedIn(expression)
            ? new SimpleExpressionParser(camel, expression, true, new SimpleFunctions(camel))
                .parseExpression()
            : super.createExpression(text);
    return hasSimpleFunction(expression) || Html.is(expression)
        ? new Template(camel, expression, plain)
        : plain;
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
        return Absent.allowedIn(() -> predicate.matches(exchange));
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
          node -> node instanceof BinaryExpression ? new Comparison(node.getToken()) : node);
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

  private static final class Comparison extends BinaryExpression {

    Comparison(SimpleToken operator) {
      super(operator);
    }

    @Override
    public Expression createExpression(CamelContext camel, String condition) {
      return switch (getOperator()) {
        case EQ, NOT_EQ, GT, GTE, LT, LTE, IN, NOT_IN, RANGE, NOT_RANGE, CONTAINS, NOT_CONTAINS -> {
          Expression left = getLeft().createExpression(camel, condition);
          Matcher path = FIELD.matcher(getLeft().toString());
          String field = path.matches() ? path.group(1) : null;
          Expression right = rightOperand(camel, condition);
          yield new ExpressionAdapter() {
            @Override
            public Object evaluate(Exchange exchange) {
              return isSatisfied(
                  exchange,
                  field != null && exchange.getMessage().getBody() instanceof Map<?, ?> fields
                      ? fields.get(field)
                      : left.evaluate(exchange, Object.class),
                  getOperator(),
                  right.evaluate(exchange, Object.class));
            }

            @Override
            public String toString() {
              return Comparison.this.toString();
            }
          };
        }
        default -> super.createExpression(camel, condition);
      };
    }

    /** Returns the right operand, keeping a decimal literal exact. Camel would use a double. */
    private Expression rightOperand(CamelContext camel, String condition) {
      if (getRight() instanceof NumericExpression number && number.getNumber() instanceof Double) {
        String written = number.getToken().getText();
        if (written.equals("-")) {
          Matcher negative = NEGATIVE.matcher(condition);
          written = negative.find(number.getToken().getIndex()) ? negative.group() : null;
        }
        return ExpressionBuilder.constantExpression(number(written));
      }
      return getRight().createExpression(camel, condition);
    }
  }

  private static boolean isSatisfied(
      Exchange exchange, Object left, BinaryOperatorType operator, Object right) {
    return switch (operator) {
      case NOT_EQ -> !isSatisfied(exchange, left, BinaryOperatorType.EQ, right);
      case NOT_IN -> !isSatisfied(exchange, left, BinaryOperatorType.IN, right);
      case NOT_RANGE -> !isSatisfied(exchange, left, BinaryOperatorType.RANGE, right);
      case NOT_CONTAINS -> !isSatisfied(exchange, left, BinaryOperatorType.CONTAINS, right);
      case IN -> {
        // Remove white space around commas, so that the list 'EUR, USD' matches USD.
        Object values =
            right instanceof String text && CharMatcher.whitespace().matchesAnyOf(text)
                ? COMMA.matcher(text).replaceAll(",")
                : right;
        yield contains(exchange, ObjectHelper.createIterator(values), left);
      }
      case CONTAINS ->
          left instanceof Collection<?> values
              ? contains(exchange, values.iterator(), right)
              : PredicateBuilder.contains(
                      ExpressionBuilder.constantExpression(left),
                      ExpressionBuilder.constantExpression(right))
                  .matches(exchange);
      case RANGE -> {
        String[] limits = String.valueOf(right).split("\\.\\.");
        if (limits.length != 2) {
          throw new IllegalArgumentException("range needs two numbers, such as '1..10'");
        }
        yield isSatisfied(exchange, left, BinaryOperatorType.GTE, limits[0])
            && isSatisfied(exchange, left, BinaryOperatorType.LTE, limits[1]);
      }
      default -> compare(exchange, left, operator, right);
    };
  }

  private static boolean contains(Exchange exchange, Iterator<?> values, Object value) {
    boolean found = false;
    while (!found && values.hasNext()) {
      found = compare(exchange, value, BinaryOperatorType.EQ, values.next());
    }
    return found;
  }

  private static boolean compare(
      Exchange exchange, Object left, BinaryOperatorType operator, Object right) {
    // Test two strings for equality as text, not as numbers: 1.10 and 1.1 may be version numbers.
    boolean numbers =
        left instanceof Number || right instanceof Number || operator != BinaryOperatorType.EQ;
    BigDecimal a = numbers ? number(left) : null;
    BigDecimal b = numbers ? number(right) : null;
    if (a != null && b != null) {
      int order = a.compareTo(b);
      return switch (operator) {
        case GT -> order > 0;
        case GTE -> order >= 0;
        case LT -> order < 0;
        case LTE -> order <= 0;
        default -> order == 0;
      };
    }
    Expression first = ExpressionBuilder.constantExpression(left);
    Expression second = ExpressionBuilder.constantExpression(right);
    return (switch (operator) {
          case GT -> PredicateBuilder.isGreaterThan(first, second);
          case GTE -> PredicateBuilder.isGreaterThanOrEqualTo(first, second);
          case LT -> PredicateBuilder.isLessThan(first, second);
          case LTE -> PredicateBuilder.isLessThanOrEqualTo(first, second);
          default -> PredicateBuilder.isEqualTo(first, second);
        })
        .matches(exchange);
  }

  private static BigDecimal number(Object value) {
    if (value instanceof Number || value instanceof String) {
      String text = value.toString().strip();
      if (TOO_MANY_DIGITS.matcher(text).lookingAt()) {
        throw new IllegalArgumentException(
            "A condition cannot compare a number of more than %d digits".formatted(MAX_DIGITS));
      }
      try {
        return new BigDecimal(text);
      } catch (NumberFormatException e) {
        return null;
      }
    }
    return null;
  }
}

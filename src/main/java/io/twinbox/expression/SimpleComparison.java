package io.twinbox.expression;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Lists;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.language.simple.ast.BinaryExpression;
import org.apache.camel.language.simple.ast.NumericExpression;
import org.apache.camel.language.simple.types.BinaryOperatorType;
import org.apache.camel.language.simple.types.SimpleToken;
import org.apache.camel.support.ExpressionAdapter;
import org.apache.camel.support.ObjectHelper;
import org.apache.camel.support.builder.ExpressionBuilder;
import org.apache.camel.support.builder.PredicateBuilder;

/** A comparison in a condition. It is exact for decimals, and fails if it has two readings. */
final class SimpleComparison extends BinaryExpression {
  /** Limits a number's length, as the JSON parser does, because parsing takes quadratic time. */
  static final int MAX_DIGITS = 1_000;

  private static final Pattern TOO_MANY_DIGITS =
      Pattern.compile("[+-]?[\\p{Nd}.]{%d}".formatted(MAX_DIGITS + 1));

  private static final Pattern PLAIN_NUMBER = Pattern.compile("[+-]?\\d+(\\.\\d+)?");
  private static final Pattern TIME =
      Pattern.compile("[\\d-]{10}T[\\d:]{8}(\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");
  private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");
  private static final Pattern NEGATIVE = Pattern.compile("-[\\d.]+");

  SimpleComparison(SimpleToken operator) {
    super(operator);
  }

  @Override
  public Expression createExpression(CamelContext camel, String condition) {
    if (!getOperator().name().matches("(NOT_)?(EQ|EQ_IGNORE|IN|RANGE|CONTAINS)|[GL]TE?")) {
      return super.createExpression(camel, condition);
    }
    Expression left = getLeft().createExpression(camel, condition);
    // Read a top-level field directly, because Camel would parse its path again for each message.
    String field =
        Expr.of(getLeft().toString()) instanceof Expr.Read read
                && read.root().equals("body")
                && read.isField()
                && read.path().size() == 1
            ? read.keys().getFirst()
            : null;
    Expression right = rightOperand(camel, condition);
    return new ExpressionAdapter() {
      @Override
      public Object evaluate(Exchange exchange) {
        Object first =
            field != null && exchange.getMessage().getBody() instanceof Map<?, ?> fields
                ? fields.get(field)
                : left.evaluate(exchange, Object.class);
        Object second = right.evaluate(exchange, Object.class);
        boolean result = isSatisfied(exchange, first, getOperator(), second);
        if (first == null) {
          requireOneReadingOfNull(exchange, second, result);
        }
        return result;
      }

      @Override
      public String toString() {
        return SimpleComparison.this.toString();
      }
    };
  }

  /** Fails if plain Camel, which reads null as 0 after `long:`, would take another branch. */
  private void requireOneReadingOfNull(Exchange exchange, Object right, boolean result) {
    if (Expr.of(getLeft().toString()).is("int", "integer", "long")
        && result != isSatisfied(exchange, 0, getOperator(), right)) {
      throw new IllegalArgumentException(
          "%s is missing or null, and could be meant to count as `0`. If so, give it a default with ?:. Otherwise, compare the plain value with null first"
              .formatted(getLeft()));
    }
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

  private static boolean isSatisfied(
      Exchange exchange, Object left, BinaryOperatorType operator, Object right) {
    return switch (operator) {
      case NOT_EQ -> !isSatisfied(exchange, left, BinaryOperatorType.EQ, right);
      case NOT_EQ_IGNORE -> !isSatisfied(exchange, left, BinaryOperatorType.EQ_IGNORE, right);
      case EQ_IGNORE -> {
        requireOneReading(left, right);
        yield PredicateBuilder.isEqualToIgnoreCase(
                ExpressionBuilder.constantExpression(left),
                ExpressionBuilder.constantExpression(right))
            .matches(exchange);
      }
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
    List<?> all = Lists.newArrayList(values);
    // An equal text settles it, even if another one is the same number.
    return (value instanceof String && all.contains(value))
        || all.stream().anyMatch(other -> compare(exchange, value, BinaryOperatorType.EQ, other));
  }

  private static boolean compare(
      Exchange exchange, Object left, BinaryOperatorType operator, Object right) {
    if (operator == BinaryOperatorType.EQ) {
      requireOneReading(left, right);
    }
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
    if (operator != BinaryOperatorType.EQ) {
      requireOneOrder(left, right);
      requireOneOrder(right, left);
    }
    Expression first = ExpressionBuilder.constantExpression(left);
    Expression second = ExpressionBuilder.constantExpression(right);
    boolean result =
        (switch (operator) {
              case GT -> PredicateBuilder.isGreaterThan(first, second);
              case GTE -> PredicateBuilder.isGreaterThanOrEqualTo(first, second);
              case LT -> PredicateBuilder.isLessThan(first, second);
              case LTE -> PredicateBuilder.isLessThanOrEqualTo(first, second);
              default -> PredicateBuilder.isEqualTo(first, second);
            })
            .matches(exchange);
    if (result
        && right instanceof Boolean
        && left instanceof String text
        && !text.equalsIgnoreCase(right.toString())) {
      throw new IllegalArgumentException(
          "The condition compares a text such as `yes` with false, and Camel would find them equal. Compare with the text in quotes, as in == 'no'");
    }
    return result;
  }

  private static void requireOneReading(Object value, Object other) {
    if (value instanceof String text
        && other instanceof String second
        && !text.equals(second)
        && PLAIN_NUMBER.matcher(text).matches()
        && PLAIN_NUMBER.matcher(second).matches()
        && number(text).compareTo(number(second)) == 0) {
      throw new IllegalArgumentException(
          "The condition compares two texts that differ, but are the same number, such as 007 and 7. To compare texts, put a sign before both, as in '#${body[plan]}' == '#007'. To compare numbers, write == 7 without quotes, or ${convertTo(VALUE,java.math.BigDecimal)}");
    }
  }

  /** Fails if ordering these values as texts, as Camel does, could give a wrong result. */
  private static void requireOneOrder(Object value, Object other) {
    if (!(value instanceof String text) || text.isBlank()) {
      return;
    }
    if (other instanceof Number) {
      throw new IllegalArgumentException(
          "The condition compares a number with a text that is no number, such as 1,000.00. Fix the data first, or convert the text with ${replace(…)}");
    }
    if (other instanceof String second
        && TIME.matcher(text).matches()
        && TIME.matcher(second).matches()
        && Integer.signum(text.compareTo(second))
            != Integer.signum(Instant.parse(text).compareTo(Instant.parse(second)))) {
      throw new IllegalArgumentException(
          "The condition compares two times whose texts have another order. Compare them in SQL, with CAST(:#time AS timestamptz)");
    }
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

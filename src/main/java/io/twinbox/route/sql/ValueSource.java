package io.twinbox.route.sql;

import io.twinbox.expression.Absent;
import io.twinbox.expression.Expr;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.component.google.pubsub.GooglePubsubConstants;
import org.apache.camel.component.sql.SqlHelper;

/** Finds the value of a named parameter in a message. */
final class ValueSource {

  private static final String EARLIER_BODIES = "twinboxEarlierBodies";

  private final String name;

  /** The outermost object of a nested field, such as the body in <code>${body[a][b]}</code>. */
  private final ValueSource root;

  private final List<String> keys;
  private volatile Expression expression;

  ValueSource(String name) {
    this.name = name;
    Expr.Read field = Expr.of(name) instanceof Expr.Read read && read.isField() ? read : null;
    keys = field == null ? List.of() : field.keys();
    root = keys.isEmpty() ? null : new ValueSource("${" + field.root() + "}");
  }

  /** Records the current body before an SQL statement runs, as the result may replace the body. */
  @SuppressWarnings("ReferenceEquality") // An equal body from another step is another source.
  static void rememberBody(Exchange exchange) {
    if (exchange.getMessage().getBody() instanceof Map<?, ?> body) {
      List<?> earlier = earlierBodies(exchange);
      if (earlier.isEmpty() || earlier.getLast() != body) {
        // Append to a copy, because all branches of a Camel `split` share the original list.
        List<Object> bodies = new ArrayList<>(earlier);
        bodies.add(body);
        exchange.setProperty(EARLIER_BODIES, bodies);
      }
    }
  }

  private static List<?> earlierBodies(Exchange exchange) {
    return exchange.getProperty(EARLIER_BODIES) instanceof List<?> bodies ? bodies : List.of();
  }

  @SuppressWarnings("ReferenceEquality") // An equal body from another step is another source.
  Object value(Exchange exchange, Object body) {
    if (!name.startsWith("$")) {
      if (!(body instanceof Map<?, ?> fields && fields.containsKey(name))) {
        return headerOrVariable(exchange, body);
      }
      // A `jdbc` step passes the headers in place of the body.
      if (fields.get(name) == null && body == exchange.getMessage().getHeaders()) {
        Absent.inHeaders(exchange, name::equalsIgnoreCase).forEach(ValueSource::require);
      }
      return fields.get(name);
    }
    if (root == null) {
      return evaluateRequired(exchange, body);
    }
    // Read nested fields without Camel, which is slow, and fails if a parent field is null.
    Object value = root.evaluate(exchange, body);
    boolean isMissing = value == null;
    for (int i = 0; i < keys.size() && value != null; i++) {
      if (value instanceof Map<?, ?> fields) {
        value = fields.get(keys.get(i));
        isMissing = value == null && !fields.containsKey(keys.get(i));
      } else if (value instanceof List<?> list && isIndex(keys.get(i), list)) {
        value = list.get(Integer.parseInt(keys.get(i)));
      } else {
        return evaluate(exchange, body);
      }
    }
    if (isMissing) {
      require(new Absent(name, Absent.Reason.MISSING));
    }
    return value;
  }

  /** Returns whether the route has marked this value with `optional`, here or where it was set. */
  boolean isOptional(Exchange exchange) {
    String inner =
        Expr.of(name) instanceof Expr.Read read && read.path().isEmpty() ? read.root() : name;
    return Absent.isIntended(name)
        || Stream.of(inner, "header." + inner, "variable." + inner)
            .anyMatch(it -> Absent.storedIn(it, name, exchange).reason() == Absent.Reason.OPTIONAL);
  }

  private static void require(Absent absent) {
    if (!absent.isNullInSql()) {
      throw absent.inStatement();
    }
  }

  private Object evaluateRequired(Exchange exchange, Object body) {
    List<Absent> found = new ArrayList<>();
    Object value = Absent.collect(found, name, () -> evaluate(exchange, body));
    found.forEach(ValueSource::require);
    return value;
  }

  private static boolean isIndex(String key, List<?> list) {
    return key.length() < 10
        && key.chars().allMatch(Character::isDigit)
        && Integer.parseInt(key) < list.size();
  }

  @SuppressWarnings("ReferenceEquality") // An equal body from another step is another source.
  private Object evaluate(Exchange exchange, Object body) {
    if (name.equals("${body}") && body != null) {
      return body;
    }
    if (body != exchange.getMessage().getBody()) {
      return SqlHelper.lookupParameter(name, exchange, body);
    }
    if (expression == null) {
      expression = exchange.getContext().resolveLanguage("simple").createExpression(name);
    }
    return expression.evaluate(exchange, Object.class);
  }

  /**
   * Returns the header or variable with the SQL parameter's name. Throws if a Pub/Sub attribute
   * would silently be used in place of a payload field with the same name. That can happen after a
   * query result has replaced the payload.
   */
  private Object headerOrVariable(Exchange exchange, Object body) {
    // Camel removes a variable that becomes null.
    if (!SqlHelper.hasParameter(name, exchange, body)
        && exchange.getProperty(Absent.property("variable." + name)) == null) {
      throw new IllegalArgumentException(
          "Cannot find key [%s] in the message's body or headers%s"
              .formatted(
                  name,
                  body instanceof List
                      ? ". The body is the result of an earlier statement. To keep the payload, add `noop: true` there"
                      : exchange.getVariable("response") == null
                          ? ""
                          : ". The body is the event's payload, and the call's response is in ${variable.response}"));
    }
    Object value = SqlHelper.lookupParameter(name, exchange, body);
    if (value == null) {
      String kind = exchange.getMessage().getHeaders().containsKey(name) ? "header." : "variable.";
      require(Absent.storedIn(kind + name, "${" + kind + name + "}", exchange));
    }
    for (Object earlier : earlierBodies(exchange)) {
      if (earlier instanceof Map<?, ?> fields
          && fields.containsKey(name)
          && value instanceof String text
          && !text.equals(String.valueOf(fields.get(name)))
          && exchange.getMessage().getHeader(GooglePubsubConstants.ATTRIBUTES)
              instanceof Map<?, ?> attributes
          && attributes.containsValue(text)) {
        throw new IllegalArgumentException(
            "`%1$s` is both a field and an attribute, and the body no longer has the field. To keep the payload, add `noop: true` to earlier statements. For the attribute, write :#${header.%1$s}"
                .formatted(name));
      }
    }
    return value;
  }
}

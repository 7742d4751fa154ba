package io.twinbox.expression;

import com.google.common.collect.Iterables;
import io.twinbox.expression.Absent.Reason;
import io.twinbox.expression.Expr.Read;
import java.util.List;
import java.util.Map;
import org.apache.camel.Exchange;

/** A template's reference to a header or field, such as <code>${body[lines][0][sku]}</code>. */
record Field(String source, Read read, List<String> keys) {

  /** Returns the field whose value an expression passes on, or null. */
  static Field of(Expr expression) {
    if (expression.is("~>", "?~>")) {
      return of(expression.parts().getFirst());
    }
    return expression.uncast() instanceof Read read
            && read.name() instanceof Expr.Text
            && !read.root().endsWith(".")
            && (read.path().isEmpty() || !read.keys().isEmpty())
        ? new Field(expression.source(), read, read.keys())
        : null;
  }

  /** Returns the field's value, or null unless only objects lead to it. */
  Object value(Exchange exchange) {
    Object value = Absent.read(read.scope(), read.name().unquoted(), exchange);
    for (String key : keys) {
      value = value instanceof Map<?, ?> fields ? fields.get(key) : null;
    }
    return read.isField() ? value : null;
  }

  /**
   * Returns why the field is absent, or null if it has a value. A list index that is out of range
   * is left for Camel to report.
   */
  Absent absence(Exchange exchange) {
    String name = read.name().unquoted();
    Object value = Absent.read(read.scope(), name, exchange);
    if (value == null) {
      // A lookup that finds no row sets its outputHeader to null, so that header exists.
      boolean isUnset =
          read.scope().equals("header") && !exchange.getMessage().getHeaders().containsKey(name);
      return keys.isEmpty() && !isUnset
          ? Absent.storedIn(read.root(), source, exchange)
          : new Absent(source, Reason.MISSING);
    }
    for (String key : keys) {
      if (value instanceof Map<?, ?> fields) {
        if (!fields.containsKey(key)) {
          return new Absent(source, Reason.MISSING);
        }
        value = fields.get(key);
      } else if (value instanceof List<?> items && key.matches("\\d{1,9}")) {
        value = Iterables.get(items, Integer.parseInt(key), "out of range");
      } else {
        break;
      }
    }
    return value == null ? new Absent(source, Reason.NULL) : null;
  }
}

package io.twinbox.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.camel.Exchange;
import org.apache.camel.util.StringHelper;

/**
 * A value that a route has read, but that is missing or null.
 *
 * @param source the expression that reads the value
 */
public record Absent(String source, Reason reason) {

  public enum Reason {
    /** The route has said that the value may be absent. */
    OPTIONAL,
    /** The field exists, and is null. */
    NULL,
    /** Nothing says that null is meant, as after a lookup that has found no row. */
    UNKNOWN,
    /** The field or header does not exist. */
    MISSING
  }

  private static final String PROPERTY = "twinboxAbsent ";

  private static final String DEFERRED = "twinboxDeferred";

  /** Camel evaluates a function's arguments itself, so only the thread can carry this list. */
  private static final ThreadLocal<List<Absent>> FOUND = new ThreadLocal<>();

  /** Evaluates an expression, and adds the absent values that it reads to the given list. */
  public static Object collect(List<Absent> found, String source, Supplier<Object> evaluation) {
    return reportingTo(found, () -> explainNull(source, evaluation));
  }

  /** Evaluates something that may read absent values, such as a condition. */
  public static <T> T allowedIn(Supplier<T> evaluation) {
    return reportingTo(null, evaluation);
  }

  private static <T> T reportingTo(List<Absent> found, Supplier<T> evaluation) {
    List<Absent> outer = FOUND.get();
    FOUND.set(found);
    try {
      return evaluation.get();
    } finally {
      FOUND.set(outer);
    }
  }

  /** Reports a null result, unless the evaluation has already reported what it comes from. */
  static Object explainNull(String source, Supplier<Object> evaluation) {
    int reported = areCollected() ? FOUND.get().size() : -1;
    Object value = evaluation.get();
    if (value == null && areCollected() && FOUND.get().size() == reported) {
      new Absent(source, isIntended(source) ? Reason.OPTIONAL : Reason.UNKNOWN).report();
    }
    return value;
  }

  public static boolean isIntended(String expression) {
    return Expr.of(expression).has("optional", "null");
  }

  static boolean areCollected() {
    return FOUND.get() != null;
  }

  void report() {
    FOUND.get().add(this);
  }

  /** Records why a variable, a property or a header is null, for the steps that read it later. */
  public void storeIn(String variable, Exchange exchange) {
    exchange.setProperty(property(variable), this);
  }

  /** Returns the exchange property that says why a variable, such as "variable.total", is null. */
  public static String property(String variable) {
    return PROPERTY
        + (variable.startsWith("header") ? variable.toLowerCase(Locale.ROOT) : variable);
  }

  /** Returns why a variable, such as "variable.total", is null. */
  public static Absent storedIn(String variable, String source, Exchange exchange) {
    // The handler gets no response if the call has made no request.
    return exchange.getProperty(property(variable)) instanceof Absent stored
        ? stored
        : new Absent(source, variable.equals("variable.response") ? Reason.NULL : Reason.UNKNOWN);
  }

  /** Returns why headers that a step has set to an absent value are still null. */
  public static List<Absent> inHeaders(Exchange exchange, Predicate<String> names) {
    List<Absent> found = new ArrayList<>();
    for (Map.Entry<String, Object> header : exchange.getMessage().getHeaders().entrySet()) {
      if (header.getValue() == null
          && names.test(header.getKey())
          && exchange.getProperty(property("header." + header.getKey())) instanceof Absent stored) {
        found.add(stored);
      }
    }
    return found;
  }

  /** Returns why the headers, variables and properties that a function may read are null. */
  static List<Absent> readBy(Expr function, Exchange exchange) {
    List<Absent> found = new ArrayList<>();
    for (Map.Entry<String, Object> property : exchange.getProperties().entrySet()) {
      String kind = StringHelper.between(property.getKey(), PROPERTY, ".");
      String name = StringHelper.after(property.getKey(), ".");
      if (property.getValue() instanceof Absent stored
          && function.all(Expr.Read.class).anyMatch(value -> value.mayRead(kind, name))
          && read(kind, name, exchange) == null) {
        found.add(stored);
      }
    }
    return found;
  }

  static Object read(String kind, String name, Exchange exchange) {
    return switch (kind) {
      case "body" -> exchange.getMessage().getBody();
      case "header" -> exchange.getMessage().getHeader(name);
      case "variable" -> exchange.getVariable(name);
      default -> exchange.getProperty(name);
    };
  }

  /** Records that a header has become null, so that later steps watch all nulls closely. */
  public void defer(Exchange exchange) {
    exchange.getProperties().putIfAbsent(DEFERRED, this);
  }

  /** Returns the first value that would have failed in a header if it had been used, or null. */
  public static Absent deferred(Exchange exchange) {
    return (Absent) exchange.getProperty(DEFERRED);
  }

  /** Returns whether the value may enter a statement, in which an explicit null is a value. */
  public boolean isNullInSql() {
    return reason == Reason.OPTIONAL || reason == Reason.NULL;
  }

  /** Makes the exchange's next SQL statement fail. */
  public void withholdStatements(Exchange exchange) {
    exchange.getProperties().putIfAbsent(PROPERTY, this);
  }

  public static void requireNoneForStatement(Exchange exchange) {
    if (exchange.getProperty(PROPERTY) instanceof Absent absent) {
      throw absent.inStatement();
    }
  }

  public IllegalArgumentException inStatement() {
    return error("The statement was not run", "runs the statement with NULL");
  }

  public IllegalArgumentException inRequest() {
    return error("The request was not sent", "sends the request without the value");
  }

  public IllegalArgumentException inSplit() {
    return error("The split was not run", "skips the split");
  }

  private IllegalArgumentException error(String consequence, String effect) {
    return new IllegalArgumentException(
        "%1$s, because %2$s is %3$s. Fix the data first, or the name if it is misspelt. Only if the value may be absent, write ${optional(%2$s)}, which %4$s"
            .formatted(consequence, source, reason == Reason.MISSING ? "missing" : "null", effect));
  }
}

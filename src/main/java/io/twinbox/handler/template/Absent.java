package io.twinbox.handler.template;

import java.util.List;
import java.util.function.Supplier;
import org.apache.camel.Exchange;

/**
 * A value that a route has used without {@code optional}, although it is missing or null.
 *
 * @param source the expression that reads the value
 * @param isMissing whether the field or header does not exist, rather than being null
 */
public record Absent(String source, boolean isMissing) {

  private static final String PROPERTY = "twinboxAbsentValue";

  /** Camel evaluates a function's arguments itself, so only the thread can carry this list. */
  private static final ThreadLocal<List<Absent>> FOUND = new ThreadLocal<>();

  /** Evaluates an expression, and adds the absent values that it uses to the given list. */
  public static <T> T collect(List<Absent> found, Supplier<T> evaluation) {
    List<Absent> outer = FOUND.get();
    FOUND.set(found);
    try {
      return evaluation.get();
    } finally {
      FOUND.set(outer);
    }
  }

  /** Evaluates something that may read absent values, such as a condition. */
  public static <T> T allowedIn(Supplier<T> evaluation) {
    return collect(null, evaluation);
  }

  /** Returns whether the route's author has said that this expression's result may be null. */
  public static boolean isIntended(String expression) {
    return expression.contains("{optional(") || expression.contains("{null}");
  }

  static boolean areCollected() {
    return FOUND.get() != null;
  }

  void report() {
    FOUND.get().add(this);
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
    return error("The statement was not run", "which runs the statement with NULL");
  }

  public IllegalArgumentException inRequest() {
    return error("The request was not sent", "which sends the request without the value");
  }

  public IllegalArgumentException inSplit() {
    return error("The split was not run", "which skips what is absent");
  }

  private IllegalArgumentException error(String consequence, String effect) {
    return new IllegalArgumentException(
        "%1$s, because %2$s is %3$s. Fix the data first, or the name if it is misspelt. Only if the value may be absent, write ${optional(%2$s)}, %4$s"
            .formatted(consequence, source, isMissing ? "missing" : "null", effect));
  }
}

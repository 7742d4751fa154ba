package io.twinbox.expression;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.util.StringHelper;

/**
 * Remembers what is null because an XPath had no match. Plain Camel has an empty text there, so a
 * condition may have been written for either.
 *
 * @param targets the names of those values, such as header.id or body
 */
public record UnmatchedXPaths(Set<String> targets) {
  private static final String PROPERTY = "twinboxNoMatch";

  /** Records whether a step's value is an unmatched XPath, or a copy of one. */
  public static void record(Exchange exchange, String target, boolean isUnmatched) {
    if (isUnmatched || in(exchange).contains(target)) {
      // The parts of a split share their properties' values, so never change the set itself.
      Set<String> targets = new HashSet<>(in(exchange));
      targets.remove(target);
      targets.addAll(isUnmatched ? List.of(target) : List.of());
      exchange.setProperty(PROPERTY, new UnmatchedXPaths(targets));
    }
  }

  /** Returns whether an expression whose result is null has passed an unmatched XPath on. */
  public static boolean areCopiedBy(Expression value, Exchange exchange) {
    return !in(exchange).isEmpty()
        && ""
            .equals(withEmptyTexts(exchange, in(exchange), it -> value.evaluate(it, Object.class)));
  }

  /** Fails if plain Camel would take another branch, unless the condition tests for null. */
  static void requireOneReading(
      Expr condition, Exchange exchange, Function<Exchange, Object> evaluation) {
    if (in(exchange).isEmpty()) {
      return;
    }
    List<String> unguarded =
        in(exchange).stream().filter(it -> readsUnguarded(condition, it)).sorted().toList();
    if (!unguarded.isEmpty()
        && !evaluation.apply(exchange).equals(withEmptyTexts(exchange, unguarded, evaluation))) {
      throw new IllegalArgumentException(
          "${%s} is null because its XPath has no match, and could be meant to count as an empty text. If so, put the XPath into string(). Otherwise, compare the value with null first"
              .formatted(unguarded.get(0)));
    }
  }

  private static boolean readsUnguarded(Expr condition, String target) {
    return reads(condition, target)
        && condition
            .all()
            .filter(test -> test.is("==", "!=") && reads(test.parts().getFirst(), target))
            .noneMatch(
                test -> Set.of("null", "true", "false").contains(test.parts().getLast().source()));
  }

  private static boolean reads(Expr value, String target) {
    String kind = StringHelper.before(target, ".", target);
    return value
        .all(Expr.Read.class)
        .anyMatch(it -> it.mayRead(kind, StringHelper.after(target, ".", "")));
  }

  private static Set<String> in(Exchange exchange) {
    return exchange.getProperty(PROPERTY) instanceof UnmatchedXPaths known
        ? known.targets
        : Set.of();
  }

  /** Evaluates as plain Camel would, on a copy of the exchange. Returns null if that fails. */
  private static Object withEmptyTexts(
      Exchange original, Collection<String> targets, Function<Exchange, Object> evaluation) {
    Exchange copy = original.copy();
    copy.removeProperty(PROPERTY);
    for (String target : targets) {
      String name = StringHelper.after(target, ".");
      if (target.startsWith("header.")) {
        copy.getMessage().getHeaders().putIfAbsent(name, "");
      } else if (target.startsWith("exchangeProperty.")) {
        copy.getProperties().putIfAbsent(name, "");
      } else if (target.startsWith("variable.")) {
        copy.getVariables().putIfAbsent(name, "");
      } else if (target.equals("body") && copy.getMessage().getBody() == null) {
        copy.getMessage().setBody("");
      }
    }
    try {
      return evaluation.apply(copy);
    } catch (RuntimeException e) {
      return null;
    }
  }
}

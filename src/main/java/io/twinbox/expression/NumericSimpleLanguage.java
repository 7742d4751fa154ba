package io.twinbox.expression;

import io.twinbox.errors.StartupException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

  public static void requireActive(CamelContext camel) {
    if (!(camel.resolveLanguage("simple") instanceof NumericSimpleLanguage)) {
      throw new StartupException(
          "Camel uses its own `simple` language, in which 100.5 > 100 is false",
          "Put Twinbox's classes before Camel's on the class path, as `java -jar twinbox.jar` does.");
    }
  }

  /** Rejects functions that truncate decimals. */
  private static void requireDecimals(String text) {
    for (Expr function : Expr.of(text).all().toList()) {
      if (function instanceof Expr.Call call && call.is("abs", "average", "max", "min", "sum")) {
        throw roundedIn(call.name());
      } else if (function.is("?") && isRounded(function.parts().getFirst())) {
        throw roundedIn(function.parts().getFirst().source() + " ?");
      }
    }
  }

  /** The rule misleading-expression reports a condition whose operands are in braces or quotes. */
  private static boolean isRounded(Expr condition) {
    return hasNoBraces(condition)
        && condition
            .all(Expr.Operation.class)
            .anyMatch(it -> it.comparesNumbers() && !it.source().endsWith("'"));
  }

  private static boolean hasNoBraces(Expr partOfTernary) {
    return Expr.of(partOfTernary.source()) instanceof Expr.Text;
  }

  private static IllegalArgumentException roundedIn(String function) {
    return new IllegalArgumentException(
        "`%s` would treat 100.75 as 100. Calculate in SQL, and compare in a `choice`"
            .formatted(function));
  }

  @Override
  public Expression createExpression(String written) {
    String text = Guards.inTemplate(written);
    Brackets.requirePairs(written);
    requireDecimals(text);
    String expression = isStaticResource(text) ? loadResource(text) : text;
    if (isDynamicResource(text)) {
      return super.createExpression(text);
    }
    CamelContext camel = getCamelContext();
    Expr tree = Expr.of(expression);
    Expression plain =
        SimpleFunctions.areUsedIn(tree) || expression.contains("?:")
            ? new ExpressionParser(camel, expression).parseExpression()
            : super.createExpression(text);
    if (tree instanceof Expr.Text && !Html.is(expression)) {
      return plain;
    }
    Template template = new Template(camel, expression, plain);
    return tree.has("?") ? withOneReading(template, tree) : template;
  }

  /** Camel evaluates the condition of a ternary itself, without {@link #createPredicate}. */
  private Expression withOneReading(Template template, Expr tree) {
    // The placeholders after an init block need its variables, so they cannot be tried alone.
    List<Expr> parts = tree.source().contains("$init{") ? List.of(tree) : tree.pieces();
    List<Expr> ternaries = parts.stream().filter(part -> part.has("?")).toList();
    List<Expression> flags =
        tree.all()
            .filter(it -> it.is("?"))
            .map(it -> it.parts().getFirst())
            .filter(it -> it instanceof Expr.Read read && read.isField())
            .map(it ->
                super.createExpression(hasNoBraces(it) ? "${" + it.source() + "}" : it.source()))
            .toList();
    return Texts.wrap(
        template,
        exchange -> {
          flags.forEach(flag -> Guards.withOneReading(flag.evaluate(exchange, Object.class)));
          for (Expr ternary : ternaries) {
            UnmatchedXPaths.requireOneReading(
                ternary, exchange, it -> textOf(ternary.source(), it));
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
    Brackets.requirePairs(written);
    requireDecimals(written);
    if (isDynamicResource(written)) {
      return super.createPredicate(Guards.inTemplate(written));
    }
    String text = isStaticResource(written) ? loadResource(written) : written;
    Expr condition = Expr.condition(text);
    String guarded = Guards.inCondition(text);
    SimpleFunctions functions =
        guarded.equals(text.strip()) ? null : new SimpleFunctions(getCamelContext());
    // Parse the text as it is written first, so that an error quotes that.
    Predicate plain = new Parser(getCamelContext(), text, null).parsePredicate();
    Predicate predicate =
        functions == null
            ? plain
            : new Parser(getCamelContext(), guarded, functions).parsePredicate();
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
        return plain.toString();
      }
    };
  }

  private static final class Parser extends SimplePredicateParser {

    Parser(CamelContext camel, String condition, SimpleFunctions functions) {
      super(camel, condition, true, functions);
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

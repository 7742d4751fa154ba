package io.twinbox.expression;

import com.google.common.base.Suppliers;
import io.twinbox.config.Secrets;
import io.twinbox.expression.Piece.Own;
import io.twinbox.expression.Piece.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.TypeConverter;
import org.apache.camel.language.simple.ast.LiteralNode;
import org.apache.camel.language.simple.ast.SimpleNode;
import org.apache.camel.support.ExpressionAdapter;
import org.apache.camel.support.builder.ExpressionBuilder;
import org.apache.camel.util.ObjectHelper;

/**
 * An expression in Camel's Simple language. In a call, it records which parts of its result are
 * inserted values, so that they can be escaped. Outside a call, it delegates to Camel. In both
 * cases, it reports the {@link Absent} values that it uses.
 */
public final class Template extends ExpressionAdapter {

  /**
   * A part of the template. If it tests a value, as `?:` does, that value may be absent.
   *
   * @param givesSetting whether its value is a setting or the route's own text
   */
  private record Node(
      Expr tree,
      Expression expression,
      Predicate<Exchange> givesSetting,
      Field field,
      List<Field> usedAsText) {

    boolean isLiteral() {
      return tree instanceof Expr.Text;
    }

    boolean testsValues() {
      return tree.is("?:", "isEmpty");
    }

    void reportAbsentField(Exchange exchange) {
      Absent absent = field == null || !Absent.areCollected() ? null : field.absence(exchange);
      if (absent != null) {
        absent.report();
      }
    }

    /** A function can hide a null header in its result, as `boolean:` does by returning false. */
    void reportNullHeaders(Exchange exchange) {
      if (tree.has("bean", "getHeaders", "headers") || tree.reads().contains("header.")) {
        Absent.inHeaders(exchange, name -> true).forEach(Absent::report);
      }
      // After a test, a default or `optional`, the function's other arguments report themselves.
      if (!tree.has("optional", "iif", "not", "isEmpty", "?", "?:")) {
        Absent.readBy(tree, exchange).forEach(Absent::report);
      }
    }

    Object evaluate(Exchange exchange) {
      Supplier<Object> evaluation = () -> expression.evaluate(exchange, Object.class);
      Object value =
          Absent.explainNull(
              tree.source(),
              () -> {
                reportAbsentField(exchange);
                return testsValues() ? Absent.allowedIn(evaluation) : evaluation.get();
              });
      if (!isLiteral() && Absent.areCollected() && Absent.deferred(exchange) != null) {
        reportNullHeaders(exchange);
      }
      return value;
    }
  }

  /** The functions that would turn an object into a text such as {city=Bonn}. */
  private static final String[] TEXT_FUNCTIONS = {
    "capitalize",
    "concat",
    "join",
    "lowercase",
    "normalizeWhitespace",
    "replace",
    "string",
    "substring",
    "trim",
    "uppercase"
  };

  private static final Pattern ENCODER =
      Pattern.compile("(type:)?java\\.net\\.URLEncoder\\W+(method=)?encode\\(");

  private final Expression outsideCalls;
  private final Supplier<Parser> parsed;

  public Template(CamelContext camel, String text, Expression outsideCalls) {
    this.outsideCalls = outsideCalls;
    this.parsed = Suppliers.memoize(() -> new Parser(camel, text));
  }

  @Override
  public void init(CamelContext camel) {
    outsideCalls.init(camel);
  }

  @Override
  public Object evaluate(Exchange exchange) {
    return evaluate(exchange, Object.class);
  }

  @Override
  public <T> T evaluate(Exchange exchange, Class<T> type) {
    Texts texts = Texts.of(exchange);
    if (texts == null && !(Absent.areCollected() && Absent.deferred(exchange) != null)) {
      return evaluateOutsideCalls(exchange, type);
    }
    parsed.get().initBlock.evaluate(exchange, Object.class);
    List<Node> nodes = parsed.get().parts;
    Object result;
    if (texts == null) {
      result = evaluateEachPart(nodes, exchange);
    } else if (nodes.size() == 1 && !nodes.get(0).isLiteral()) {
      result = value(nodes.get(0), exchange);
    } else {
      result = texts.join(nodes.stream().map(node -> piece(node, exchange)).toList());
    }
    return exchange.getContext().getTypeConverter().convertTo(type, exchange, result);
  }

  /** Reports each part that is null. A handler can read a null header in many ways. */
  private static Object evaluateEachPart(List<Node> nodes, Exchange exchange) {
    if (nodes.size() == 1) {
      return nodes.get(0).evaluate(exchange);
    }
    TypeConverter types = exchange.getContext().getTypeConverter();
    return nodes.stream()
        .map(node -> types.convertTo(String.class, exchange, node.evaluate(exchange)))
        .filter(Objects::nonNull)
        .collect(Collectors.joining());
  }

  private <T> T evaluateOutsideCalls(Exchange exchange, Class<T> type) {
    if (Absent.areCollected()) {
      List<Node> nodes = parsed.get().parts;
      nodes.forEach(node -> node.reportAbsentField(exchange));
      if (nodes.stream().anyMatch(Node::testsValues)) {
        return Absent.allowedIn(() -> outsideCalls.evaluate(exchange, type));
      }
    }
    return outsideCalls.evaluate(exchange, type);
  }

  @Override
  public String toString() {
    return outsideCalls.toString();
  }

  private static Object value(Node node, Exchange exchange) {
    Object value = node.evaluate(exchange);
    if (!Texts.of(exchange).buildsKey()) {
      node.usedAsText.forEach(it -> Texts.requireText(it.value(exchange), it.source()));
    }
    // Camel bypasses Secrets for the environment, so the trailing line break is still there.
    if (value instanceof String text
        && beginsWithVariable(node.tree)
        && !Texts.of(exchange).buildsKey()) {
      value = Secrets.withoutLineBreak(text);
    }
    if (node.tree.is("bean")
        && ENCODER.matcher(node.tree.parts().getFirst().source()).lookingAt()) {
      return Texts.of(exchange).encoded(value);
    }
    // Do not escape text that the route's author has supplied. That is a setting, or a string that
    // is quoted in the expression itself, such as 'a' in `condition ? 'a' : 'b'`.
    boolean isOwn =
        node.givesSetting.test(exchange)
            || (value instanceof String text && node.tree.source().contains("'" + text + "'"));
    return isOwn ? Texts.of(exchange).own(value) : value;
  }

  private static boolean beginsWithVariable(Expr tree) {
    return tree.is("?:", "~>")
        ? beginsWithVariable(tree.parts().getFirst())
        : tree instanceof Expr.Setting setting && setting.kind().endsWith("env");
  }

  private static Piece piece(Node node, Exchange exchange) {
    Texts texts = Texts.of(exchange);
    Object value =
        node.isLiteral() ? node.expression.evaluate(exchange, Object.class) : value(node, exchange);
    String text = exchange.getContext().getTypeConverter().convertTo(String.class, exchange, value);
    if (node.givesSetting.test(exchange)) {
      return new Own(Objects.toString(text, ""));
    }
    if (value instanceof List<?> items && items.stream().allMatch(texts::isJson)) {
      String array = List.copyOf(items).toString();
      return new Value(array, array, node.tree);
    }
    Object object = value instanceof Number && texts.buildsKey() ? text : value;
    return Objects.requireNonNullElseGet(
        texts.find(value), () -> new Value(Objects.toString(text, ""), object, node.tree));
  }

  private static final class Parser extends ExpressionParser {

    private final List<Node> parts = new ArrayList<>();
    private final Expression initBlock;

    Parser(CamelContext camel, String text) {
      super(camel, text);
      initBlock = parseExpression();
      initBlock.init(camel);
    }

    @Override
    protected Expression doParseExpression() {
      nodes.forEach(node -> parts.add(part(node)));
      return ExpressionBuilder.constantExpression("");
    }

    private Node part(SimpleNode node) {
      Expression part = node.createExpression(camelContext, expression);
      part.init(camelContext);
      Expr tree =
          node instanceof LiteralNode ? new Expr.Text(node.toString()) : Expr.of(node.toString());
      return new Node(
          tree,
          part,
          trust(node, tree),
          Field.of(tree),
          tree.is(TEXT_FUNCTIONS)
              ? tree.parts().stream()
                  .flatMap(it -> it.pieces().stream())
                  .map(Field::of)
                  .filter(Objects::nonNull)
                  .toList()
              : List.of());
    }

    /** Trust follows the value, so a setting does not pass it on to a default from the message. */
    private Predicate<Exchange> trust(SimpleNode node, Expr tree) {
      if (tree.isTrusted()) {
        return _ -> true;
      } else if (node instanceof DefaultOperator choice) {
        Node preferred = part(choice.getLeft());
        return preferred.givesSetting.and(exchange ->
            ObjectHelper.isNotEmpty(preferred.expression.evaluate(exchange, Object.class)));
      }
      return _ -> false;
    }
  }
}

package io.twinbox.camel;

import com.google.common.base.Suppliers;
import io.twinbox.camel.Piece.Derived;
import io.twinbox.camel.Piece.Kind;
import io.twinbox.camel.Piece.Own;
import io.twinbox.camel.Piece.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.language.simple.SimpleExpressionParser;
import org.apache.camel.language.simple.ast.LiteralNode;
import org.apache.camel.language.simple.ast.SimpleNode;
import org.apache.camel.support.ExpressionAdapter;
import org.apache.camel.support.builder.ExpressionBuilder;

/**
 * A simple expression. In a call, it tells {@link Texts} which pieces of its result are values, so
 * that they can be escaped once the {@link Format} is known. Elsewhere, it is Camel's own.
 */
public final class Template extends ExpressionAdapter {

  /**
   * Finds what an expression reads. The groups are the kind and the name, unless it is the body.
   */
  public static final Pattern REFERENCE =
      Pattern.compile("\\b(?:body|(variable|header|exchangeProperty)(?:s|As)?[.:\\[(]'?([\\w-]+))");

  /** What comes from the route or its settings instead of the message. */
  private static final Pattern SETTING =
      Pattern.compile("\\$\\{(properties:|env[.:]|sys(env)?[.:]|headers?[.:\\[]CamelHttp)");

  /** Matches one call of URLEncoder, with which routes had to encode their values in 0.3.0. */
  private static final Pattern ENCODER =
      Pattern.compile(
          "\\$\\{bean:(type:)?java\\.net\\.URLEncoder\\W+(method=)?encode\\(([^{}]|\\{[^{}]*})*}");

  private static final Pattern JOIN = Pattern.compile("\\$\\{join\\([^$]*(\\$\\{[^$]*})?\\)}");

  private record Node(String source, Expression expression, boolean isLiteral, boolean isSetting) {}

  private final Expression outsideCalls;
  private final Supplier<Parser> parsed;

  Template(CamelContext camel, String text, Expression outsideCalls) {
    this.outsideCalls = outsideCalls;
    this.parsed = Suppliers.memoize(() -> new Parser(camel, text));
  }

  /** Returns a template whose result is escaped at once, because its format is known. */
  public static Expression escaped(CamelContext camel, String text, Format format) {
    Template template = new Template(camel, text, null);
    return new ExpressionAdapter() {
      @Override
      public Object evaluate(Exchange exchange) {
        // A handler may share the route with the call.
        boolean inCall = Texts.of(exchange) != null;
        Exchange call = inCall ? exchange : exchange.copy();
        if (!inCall) {
          Texts.turnOn(call);
        }
        List<Piece> pieces = template.pieces(call);
        return pieces.size() == 1 && pieces.get(0) instanceof Value value && value.object() == null
            ? null
            : Texts.of(call).own(format.write(pieces));
      }

      @Override
      public String toString() {
        return text;
      }
    };
  }

  /** Returns a template's functions, without those inside others. */
  public static List<String> functions(CamelContext camel, String text) {
    return new Parser(camel, text)
        .parts.stream().filter(n -> !n.isLiteral && !n.isSetting).map(Node::source).toList();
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
    if (texts == null) {
      return outsideCalls.evaluate(exchange, type);
    }
    List<Node> nodes = parsed.get().parts;
    Object result;
    if (nodes.size() == 1 && !nodes.get(0).isLiteral) {
      parsed.get().initBlock.evaluate(exchange, Object.class);
      result = value(nodes.get(0), exchange);
    } else {
      result = texts.remember(text(pieces(exchange)));
    }
    return exchange.getContext().getTypeConverter().convertTo(type, exchange, result);
  }

  @Override
  public String toString() {
    return outsideCalls.toString();
  }

  /** HTML is escaped at once. It keeps its pieces only if it may be a part of JSON or a form. */
  private static Piece text(List<Piece> pieces) {
    if (Html.isWhole(pieces)) {
      return new Value(Text.join(Html.escape(pieces)), Kind.HTML);
    }
    boolean hasHtml = Html.is(Text.outline(pieces));
    String raw = hasHtml ? Text.of(pieces).readable() : Text.join(pieces);
    if (pieces.size() > 1 && pieces.get(0) instanceof Text first) {
      // A variable that collects items would otherwise nest once for each.
      pieces.remove(0);
      pieces.addAll(0, first.pieces());
    }
    return new Text(pieces, raw, hasHtml);
  }

  private List<Piece> pieces(Exchange exchange) {
    parsed.get().initBlock.evaluate(exchange, Object.class);
    List<Piece> pieces = new ArrayList<>();
    for (Node node : parsed.get().parts) {
      Object value = value(node, exchange);
      pieces.add(
          value != null && (node.isLiteral || node.isSetting)
              ? new Own(value.toString())
              : piece(value, node.source, exchange));
    }
    return pieces;
  }

  /** Evaluates a node, and notes where its result comes from. */
  private static Object value(Node node, Exchange exchange) {
    Texts texts = Texts.of(exchange);
    Object value = node.expression.evaluate(exchange, Object.class);
    if (node.isLiteral || !(value instanceof String result) || texts.find(value) != null) {
      return value;
    }
    if (ENCODER.matcher(node.source).matches()) {
      return texts.encoded(result);
    }
    // A condition may have chosen one of its constants.
    if (node.isSetting || node.source.contains("'" + result + "'")) {
      return texts.own(result);
    }
    List<Text> templates = new ArrayList<>();
    boolean hasValues = false;
    for (Object input : inputs(node.source, exchange)) {
      // Any other constant is an option, such as the name of a field to read.
      if (texts.find(input) instanceof Text template
          && (!template.isConstant() || template.raw().contains("\""))) {
        templates.add(template);
      } else if (!(input instanceof Number)) {
        hasValues = true;
      }
    }
    if (templates.isEmpty() && (hasValues || !JOIN.matcher(node.source).matches())) {
      return result;
    }
    Value plain = new Value(result, result, Kind.PLAIN, node.source);
    return texts.remember(Text.of(List.of(new Derived(plain, templates, hasValues))));
  }

  /** Returns what a function reads. For {@code join}, these are the items. */
  private static List<?> inputs(String function, Exchange exchange) {
    Matcher join = JOIN.matcher(function);
    if (join.matches()) {
      String items = Objects.toString(join.group(1), "${body}");
      Expression list = exchange.getContext().resolveLanguage("simple").createExpression(items);
      list.init(exchange.getContext());
      if (list.evaluate(exchange, Object.class) instanceof List<?> values) {
        return values;
      }
    }
    return REFERENCE
        .matcher(function)
        .results()
        .map(
            name ->
                switch (String.valueOf(name.group(1))) {
                  case "variable" -> exchange.getVariable(name.group(2));
                  case "header" -> exchange.getMessage().getHeader(name.group(2));
                  case "exchangeProperty" -> exchange.getProperty(name.group(2));
                  default -> exchange.getMessage().getBody();
                })
        .toList();
  }

  private static Piece piece(Object value, String source, Exchange exchange) {
    Texts texts = Texts.of(exchange);
    Piece known = texts.find(value);
    if (known != null) {
      return known;
    }
    if (value instanceof List<?> items
        && !items.isEmpty()
        && items.stream()
            .allMatch(
                item -> texts.find(item) instanceof Text t && Json.isWhole(t.fullOutline()))) {
      List<Piece> array = new ArrayList<>();
      for (Object item : items) {
        array.add(new Own(array.isEmpty() ? "[" : ", "));
        array.add(texts.find(item));
      }
      array.add(new Own("]"));
      return Text.of(array);
    }
    String raw = exchange.getContext().getTypeConverter().convertTo(String.class, exchange, value);
    return new Value(Objects.toString(raw, ""), texts.fields("", value), Kind.PLAIN, source);
  }

  private static final class Parser extends SimpleExpressionParser {

    private final List<Node> parts = new ArrayList<>();
    private final Expression initBlock;

    Parser(CamelContext camel, String text) {
      super(camel, text, true, new SimpleFunctions(camel));
      initBlock = parseExpression();
      initBlock.init(camel);
    }

    @Override
    protected Expression doParseExpression() {
      for (SimpleNode node : nodes) {
        Expression part = node.createExpression(camelContext, expression);
        part.init(camelContext);
        String source = node.toString();
        parts.add(
            new Node(
                source, part, node instanceof LiteralNode, SETTING.matcher(source).lookingAt()));
      }
      return ExpressionBuilder.constantExpression("");
    }
  }
}

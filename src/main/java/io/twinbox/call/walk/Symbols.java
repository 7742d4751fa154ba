package io.twinbox.call.walk;

import io.twinbox.expression.Expr;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;

/**
 * Evaluates a call's expressions without a message. A value that depends on the message becomes a
 * symbol, so two equal results are equal for every message. A symbol carries marks, which say what
 * it is made of. Routes do not contain such characters of the private use area.
 */
public final class Symbols {

  /** Marks every symbol. */
  public static final String OF_MESSAGE = "\uE000";

  /** Marks a value that can differ between two attempts of a call. */
  public static final String CHANGES = "\uE001";

  /** Marks a lookup's value that is stored for a retry, but would differ after a restore. */
  public static final String LOOKED_UP = "\uE002";

  /** Marks a value that is made of the event's id. */
  public static final String OF_EVENT = "\uE003";

  public static final String EVENT = OF_MESSAGE + "event" + OF_EVENT;

  private static final Set<String> CHANGING =
      Set.of(
          "uuid",
          "random",
          "id",
          "exchangeId",
          "messageId",
          "messageTimestamp",
          "threadId",
          "threadName",
          "hostname",
          "hostName",
          "HOSTNAME",
          "POD_NAME",
          "CamelCorrelationId",
          "CamelGooglePubsubMessageId",
          "CamelGooglePubsubPublishTime");

  /** Matches the functions whose argument or path makes them change. */
  private static final Pattern CHANGING_USE =
      Pattern.compile(
          "date[\\w-]*\\((now|millis|exchangeCreated)|exchange\\(\\)\\.(getE|e)xchangeId"
              + "|(bean|type)\\(.*\\bjava\\..*\\b(random\\w*|now|currentTimeMillis|nanoTime)\\b");

  /** Matches a column of a lookup that is random or has the time. Group 1 is its name. */
  private static final Pattern CHANGING_COLUMN =
      Pattern.compile(
          "(?isU)\\b(?:(?:gen_random_\\w+|uuid_generate_v[14]\\w*|uuidv[47]|random|now|clock_timestamp)\\s*\\(|current_(?:date|time|timestamp)\\b)"
              + ".*?(?:\\bAS\\s+\"?(\\w+)\"?\\s*(?:,|\\z)|\\z)");

  /** The values by kind and name, such as "header.id". */
  final Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final CamelContext camel;

  Symbols(CamelContext camel) {
    this.camel = camel;
  }

  /** Returns a symbol that equals no other, and has the marks of its inputs. */
  static String unknown(String inputs) {
    return symbol(inputs + UUID.randomUUID());
  }

  private static String symbol(String source) {
    return Stream.of(CHANGES, LOOKED_UP, OF_EVENT)
        .filter(source::contains)
        .reduce(OF_MESSAGE + Integer.toHexString(source.hashCode()) + OF_MESSAGE, String::concat);
  }

  /** Returns a value that is one of two. It is made of the event's id only if both are. */
  static String either(String one, String other) {
    String both = one.equals(other) ? one : one + "|" + other;
    return one.contains(OF_EVENT) && other.contains(OF_EVENT) ? both : both.replace(OF_EVENT, "");
  }

  String get(String name) {
    return values.getOrDefault(name, symbol(name.toLowerCase(Locale.ROOT)));
  }

  String evaluate(ExpressionDefinition value) {
    Expr tree = Steps.tree(value);
    if (value instanceof MethodCallExpression) {
      return unknown(evaluate(tree));
    } else if (Steps.asSimple(value).isEmpty()) {
      return evaluate(tree);
    }
    String text = camel.resolvePropertyPlaceholders(tree.source());
    return value.getLanguage().equals("constant") ? text : evaluate(Expr.of(text));
  }

  String evaluate(Expr value) {
    List<String> parts = value.parts().stream().map(this::evaluate).toList();
    return switch (value) {
      case Expr.Text text -> text.source();
      case Expr.Sequence _ -> String.join("", parts);
      case Expr.Step step -> "." + step.name() + parts;
      case Expr.Operation choice when choice.is("?:", "?") ->
          function(
              either(parts.get(parts.size() - 2), parts.getLast())
                  + parts.getFirst().replace(OF_EVENT, ""));
      case Expr.Operation operation -> function(operation.operator() + parts);
      case Expr.Setting setting when setting.kind().equals("properties") ->
          camel
              .getPropertiesComponent()
              .resolveProperty(parts.getFirst())
              .orElseGet(() -> function(parts.toString()));
      case Expr.Setting _ -> function(parts + (CHANGING.contains(parts.getFirst()) ? CHANGES : ""));
      case Expr.Read read -> read(read, parts);
      case Expr.Call call -> call(call, parts);
    };
  }

  private String call(Expr.Call call, List<String> parts) {
    int arguments = call.arguments().size();
    String text =
        "%s(%s)%s"
            .formatted(
                call.name(),
                String.join(",", parts.subList(0, arguments)),
                String.join("", parts.subList(arguments, parts.size())));
    boolean changes = CHANGING.contains(call.name()) || CHANGING_USE.matcher(text).lookingAt();
    return call.is("map", "list") ? text : function(text + (changes ? CHANGES : ""));
  }

  /** A function without inputs, such as `routeId`, may have another result in another consumer. */
  private String function(String call) {
    return symbol(call.contains(OF_MESSAGE) ? call : call + camel.getName());
  }

  private String read(Expr.Read read, List<String> parts) {
    String name = read.name().unquoted();
    String value =
        name.startsWith("Camel") && CHANGING.contains(name)
            ? symbol(name + CHANGES)
            : get(read.root());
    if (!read.keys().isEmpty()) {
      // Take the field from a map or a JSON template of the route, and else know nothing about it.
      Matcher field =
          Pattern.compile(
                  "(?U)\\b\\Q%s\\E\"?\\s*[:,]\\s*\"?([^,\")]*)".formatted(read.keys().getLast()))
              .matcher(value);
      value = field.find() ? field.group(1) : symbol(value.hashCode() + read.keys().toString());
    }
    return read.isField() ? value : symbol(value + parts);
  }

  /** Returns the result of a lookup, with a field for each column that can change. */
  String lookUp(String sql) {
    String columns = sql.split("(?iU)\\bFROM\\s+[\\w.\"]++(?!\\s*[()])|\\bWHERE\\b", 2)[0];
    return CHANGING_COLUMN
        .matcher(columns)
        .results()
        .map(column -> "," + Objects.toString(column.group(1), "") + "," + symbol(sql + LOOKED_UP))
        .reduce(unknown(evaluate(Expr.of(columns))), String::concat);
  }
}

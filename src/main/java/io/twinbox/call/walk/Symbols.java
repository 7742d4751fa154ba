package io.twinbox.call.walk;

import io.twinbox.call.request.Assignments;
import io.twinbox.expression.Names;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.model.language.MethodCallExpression;

/**
 * Evaluates a call's expressions without a message. A value that depends on the message becomes a
 * symbol, so two equal results are equal for every message.
 */
final class Symbols {
  /** Marks a symbol. Routes do not contain characters of the private use area. */
  static final String OF_MESSAGE = "\uE000";

  /** Marks a symbol whose value can differ between two attempts of a call. */
  static final String CHANGES = "\uE001";

  private static final Pattern CHANGING =
      Pattern.compile(
          "(?U)^(string:|long:)?(uuid|random|exchangeId|id$|messageId|messageTimestamp|thread(Id|Name)|host[nN]ame)"
              + "|^date(-with-timezone)?:(now|millis|exchangeCreated)|^exchange\\.(getE|e)xchangeId"
              + "|env[.:](HOSTNAME|POD_NAME)|CamelCorrelationId|CamelGooglePubsub(MessageId|PublishTime)"
              + "|\\bjava\\..*\\b(random\\w*|now|currentTimeMillis|nanoTime)\\b");

  /** Matches a column of a lookup that is random or has the time. Group 1 is its name. */
  private static final Pattern CHANGING_COLUMN =
      Pattern.compile(
          "(?isU)\\b(?:(?:gen_random_\\w+|uuid_generate_v[14]\\w*|uuidv[47]|random|now|clock_timestamp)\\s*\\(|current_(?:date|time|timestamp)\\b)"
              + ".*?(?:\\bAS\\s+\"?(\\w+)\"?\\s*(?:,|\\z)|\\z)");

  private static final Pattern INNERMOST = Pattern.compile(Names.START + "([^{}]*)}");
  private static final Pattern PLAIN =
      Pattern.compile("(?U)(?:body|\\w+[.:][\\w-]+|headers?\\['?[\\w-]+'?])(?:\\['?([\\w-]+)'?])?");

  /** The values by kind and name, such as "header.id". */
  final Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final CamelContext camel;

  Symbols(CamelContext camel) {
    this.camel = camel;
  }

  /** Returns a symbol that equals no other, and can change if one of its inputs can. */
  static String unknown(String inputs) {
    return symbol(inputs + UUID.randomUUID(), inputs.contains(CHANGES));
  }

  private static String symbol(String source, boolean changes) {
    return OF_MESSAGE + Integer.toHexString(source.hashCode()) + (changes ? CHANGES : OF_MESSAGE);
  }

  String get(String name) {
    return values.getOrDefault(name, symbol(name.toLowerCase(Locale.ROOT), false));
  }

  String evaluate(ExpressionDefinition value) {
    if (value instanceof MethodCallExpression bean) {
      return unknown(
          function("%s %s %s".formatted(bean.getBeanTypeName(), bean.getRef(), bean.getMethod())));
    }
    String text = Steps.asSimple(value).orElse("${body " + symbol(Steps.text(value), false) + "}");
    text = camel.resolvePropertyPlaceholders(text);
    return value != null && value.getLanguage().equals("constant") ? text : evaluate(text);
  }

  String evaluate(String template) {
    String text = template;
    while (INNERMOST.matcher(text).find()) {
      text =
          INNERMOST
              .matcher(text)
              .replaceAll(it ->
                  Matcher.quoteReplacement(
                      function(it.group(1)).replace('{', '(').replace('}', ')')));
    }
    return text;
  }

  /** Returns the result of a lookup, with a field for each column that can change. */
  String lookUp(String sql) {
    String columns = sql.split("(?iU)\\bFROM\\s+[\\w.\"]++(?!\\s*[()])|\\bWHERE\\b", 2)[0];
    return CHANGING_COLUMN
        .matcher(columns)
        .results()
        .map(column -> "," + Objects.toString(column.group(1), "") + "," + symbol(sql, true))
        .reduce(unknown(evaluate(columns)), String::concat);
  }

  private String function(String source) {
    if (source.matches("(?s)(map|list)\\(.*")) {
      return source;
    } else if (source.startsWith("properties:")) {
      return camel
          .getPropertiesComponent()
          .resolveProperty(source.substring(source.indexOf(':') + 1))
          .orElse(source);
    }
    List<String> inputs =
        Assignments.readBy(source).stream().map(it -> get(it.replace("[", ""))).toList();
    Matcher plain = PLAIN.matcher(source);
    if (CHANGING.matcher(source).find()) {
      return symbol(source, true);
    } else if (plain.matches() && inputs.size() == 1) {
      return plain.group(1) == null ? inputs.get(0) : field(inputs.get(0), plain.group(1));
    }
    String call = source + inputs;
    // A function without inputs, such as ${routeId}, may have another result in another consumer.
    return symbol(
        call.contains(OF_MESSAGE) ? call : call + camel.getName(), call.contains(CHANGES));
  }

  private static String field(String value, String name) {
    Matcher field =
        Pattern.compile("(?U)\\b%s\"?\\s*[:,]\\s*\"?([^,\")]*)".formatted(name)).matcher(value);
    return field.find() ? field.group(1) : symbol(value + name, false);
  }
}

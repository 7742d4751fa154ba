package io.twinbox.expression;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.twinbox.expression.Expr.Call;
import io.twinbox.expression.Expr.Operation;
import io.twinbox.expression.Expr.Read;
import io.twinbox.expression.Expr.Sequence;
import io.twinbox.expression.Expr.Setting;
import io.twinbox.expression.Expr.Step;
import io.twinbox.expression.Expr.Text;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.util.StringQuoteHelper;

/**
 * Reads the {@link Expr} of a text. Camel's own tree has only the nesting of functions, and leaves
 * their paths and arguments as text.
 *
 * <p>Each level is read from a mask of the same length, in which the nested functions are hidden.
 */
public final class ExprReader {

  static final LoadingCache<String, Expr> TEMPLATES =
      CacheBuilder.newBuilder()
          .maximumWeight(4_000_000)
          .weigher((String text, Expr _) -> text.length() + 100)
          .build(CacheLoader.from(ExprReader::template));

  /** In a mask, a function is this character, followed by {@link #HIDDEN}. */
  private static final String FUNCTION = "\uFDE0";

  public static final String HIDDEN = "\uFDE1";
  public static final String MASKED = FUNCTION + HIDDEN + "*+";
  private static final String QUOTED = "'[^']*+'|\"[^\"]*+\"";
  private static final String CHAIN = "\\s+(\\?:|\\??~>)\\s+";
  private static final int MAX_DEPTH = 100;

  private static final Pattern ONE_FUNCTION = Pattern.compile(MASKED);
  private static final Pattern QUOTES = Pattern.compile(QUOTED);
  private static final Pattern VALUE =
      Pattern.compile("%1$s(?:%2$s(?:%1$s|%3$s|\\S+))*+".formatted(MASKED, CHAIN, QUOTED));

  /** The operators, beginning with those that bind least. */
  private static final List<Pattern> OPERATORS =
      Stream.of(
              "\\s(&&|\\|\\|)\\s",
              "\\s([=!]=|!?[=~]~|[<>]=?|(?:!|not )?(?:contains|regex|in|is|range|equals|(?:starts|ends) ?[wW]ith))\\s",
              CHAIN)
          .map(Pattern::compile)
          .toList();

  private static final Pattern LITERAL = Pattern.compile("(?s)['\"\\d-].*|null|true|false|");
  private static final Pattern NAME = Pattern.compile("(?U)[\\w" + FUNCTION + HIDDEN + "-]*+");

  private static final Pattern SCOPE =
      Pattern.compile(
          "(?:mandatory(?=BodyAs))?((?i:body)|header|variable|exchangeProperty)s?(As)?");

  /** The functions that search the body, unless their first argument names another input. */
  private static final List<String> QUERIES = List.of("jq", "jsonpath", "simpleJsonpath", "xpath");

  /** The functions that work on the body if they have at most 0, 1 and 2 arguments. */
  private static final List<List<String>> OF_BODY =
      Stream.of(
              """
              abs average base64Decode base64Encode capitalize ceil distinct floor htmlClean
              htmlDecode htmlParse isAlpha isAlphaNumeric isEmpty isNumeric kindOfType length
              lowercase max min normalizeWhitespace quote reverse safeQuote shuffle size sort sum
              toJson toPrettyJson trim unquote uppercase
              """,
              "collate concat contains convertTo skip split substringAfter substringBefore",
              "join replace substring substringBetween")
          .map(Splitter.on(CharMatcher.whitespace()).omitEmptyStrings()::splitToList)
          .toList();

  /** Matches an input without braces. In a date, an offset and a format may follow. */
  private static final Pattern INPUT =
      Pattern.compile("\\s*(header|variable|exchangeProperty|property)[:.](.*?)(?=[+-]\\d|:|$)");

  private static final Read IMPLIED_BODY = new Read("", "body", new Text(""), List.of());

  private ExprReader() {}

  /** Returns where the function ends that begins at this position, or -1 if none begins there. */
  public static int endOfFunction(String text, int start) {
    int depth = 0;
    for (int i = start; i < text.length(); i++) {
      if (text.startsWith("${", i) || text.startsWith("$simple{", i)) {
        depth++;
      } else if (depth == 0) {
        return -1;
      } else if (text.startsWith("{{", i)) {
        // The placeholder of a setting, which Camel replaces first.
        depth += 2;
        i++;
      } else if (text.startsWith("\\}", i)) {
        i++;
      } else if (text.charAt(i) == '}' && --depth == 0) {
        return i + 1;
      }
      if (depth > MAX_DEPTH) {
        throw new IllegalArgumentException(
            "More than %d functions are nested".formatted(MAX_DEPTH));
      }
    }
    return text.length();
  }

  /** Returns a text of the same length, in which each function matches {@link #MASKED}. */
  public static String mask(String text) {
    StringBuilder mask = new StringBuilder();
    for (int i = 0; i < text.length(); i = mask.length()) {
      int end = endOfFunction(text, i);
      String own = text.startsWith(FUNCTION, i) ? HIDDEN : text.substring(i, i + 1);
      mask.append(end < 0 ? own : FUNCTION + HIDDEN.repeat(end - i - 1));
    }
    return mask.toString();
  }

  private static String maskWithQuotes(String text) {
    return QUOTES.matcher(mask(text)).replaceAll(it -> HIDDEN.repeat(it.group().length()));
  }

  private static Expr template(String text) {
    return sequence(text, VALUE);
  }

  private static Expr sequence(String text, Pattern values) {
    List<Expr> parts = new ArrayList<>();
    int end = 0;
    for (MatchResult value : values.matcher(mask(text)).results().toList()) {
      parts.add(new Text(text.substring(end, value.start())));
      end = value.end();
      String source = text.substring(value.start(), end);
      parts.add(
          ONE_FUNCTION.matcher(value.group()).matches()
              ? function(source, source.substring(source.indexOf('{') + 1, closing(source, '}')))
              : operation(source, OPERATORS.size() - 1, false));
    }
    parts.add(new Text(text.substring(end)));
    parts.removeIf(part -> part.source().isEmpty());
    return parts.size() > 1
        ? new Sequence(text, List.copyOf(parts))
        : parts.stream().findFirst().orElse(new Text(text));
  }

  private static int closing(String text, char bracket) {
    return text.endsWith(String.valueOf(bracket)) ? text.length() - 1 : text.length();
  }

  /** Reads a condition. In a ternary, its first operand is a function even without braces. */
  static Expr condition(String text, boolean isBare) {
    return operation(text.strip(), 0, isBare);
  }

  private static Expr operation(String text, int level, boolean isBare) {
    if (level == OPERATORS.size()) {
      return operand(text, isBare);
    }
    List<MatchResult> found = OPERATORS.get(level).matcher(maskWithQuotes(text)).results().toList();
    if (found.isEmpty()) {
      return operation(text, level + 1, isBare);
    }
    MatchResult last = found.getLast();
    return new Operation(
        text,
        last.group(1),
        List.of(
            operation(text.substring(0, last.start()).strip(), level, isBare),
            operation(text.substring(last.end()).strip(), level + 1, isBare && level == 0)));
  }

  private static Expr operand(String text, boolean isBare) {
    return isBare && endOfFunction(text, 0) < 0 && !LITERAL.matcher(text).matches()
        ? function(text, text)
        : sequence(text, ONE_FUNCTION);
  }

  private static Expr function(String source, String inside) {
    String mask = maskWithQuotes(inside);
    int question = mask.indexOf(" ? ");
    int colon = question < 0 ? -1 : mask.indexOf(" : ", question);
    if (colon > question + 2) {
      return new Operation(
          source,
          "?",
          List.of(
              condition(inside.substring(0, question), true),
              operand(inside.substring(question + 3, colon).strip(), true),
              operand(inside.substring(colon + 3).strip(), true)));
    }
    String text = inside.strip().substring(inside.strip().startsWith("in.") ? 3 : 0);
    String name = nameIn(text);
    String tail = text.substring(name.length());
    Matcher scope = SCOPE.matcher(name);
    if (scope.matches()) {
      return read(source, scope.group(1).replace("Body", "body"), scope.group(2) != null, tail);
    } else if (List.of("properties", "propertiesExist", "env", "sysenv", "sys").contains(name)
        && !tail.isEmpty()) {
      int end = (mask(tail) + ":").indexOf(':', 1);
      String fallback = tail.substring(Math.min(end + 1, tail.length()));
      return new Setting(source, name, template(tail.substring(1, end)), template(fallback));
    }
    return call(source, name, tail);
  }

  private static Expr call(String source, String name, String tail) {
    List<Expr> arguments = new ArrayList<>();
    int end = tail.startsWith(":") ? tail.length() : endOfBrackets(tail, '(', ')');
    if (tail.startsWith(":")) {
      arguments.add(
          Call.CASTS.contains(name)
              ? operand(tail.substring(1), true)
              : template(tail.substring(1)));
    } else if (end > 0) {
      arguments.addAll(arguments(tail.substring(0, end)));
    } else if (name.contains("$")) {
      arguments.add(template(name));
    } else if (name.startsWith("body") || name.endsWith("Body")) {
      arguments.add(IMPLIED_BODY);
    }
    if (name.equals("iif") && !arguments.isEmpty()) {
      arguments.set(0, condition(arguments.getFirst().source(), false));
    } else if ((QUERIES.contains(name) || name.startsWith("date")) && !arguments.isEmpty()) {
      addInput(arguments, QUERIES.contains(name));
    } else if (OF_BODY.stream().skip(arguments.size()).anyMatch(names -> names.contains(name))) {
      arguments.add(IMPLIED_BODY);
    }
    return new Call(source, name, List.copyOf(arguments), path(tail.substring(end)));
  }

  private static void addInput(List<Expr> arguments, boolean impliesBody) {
    String first = arguments.getFirst().source();
    Matcher input = INPUT.matcher(mask(first));
    if (input.lookingAt()) {
      String scope = input.group(1).replace("property", "exchangeProperty");
      Expr name = template(first.substring(input.start(2), input.end()));
      arguments.set(0, template(first.substring(input.end())));
      arguments.addFirst(new Read(first.substring(0, input.end()), scope, name, List.of()));
    } else if (impliesBody) {
      arguments.add(IMPLIED_BODY);
    }
  }

  private static Read read(String source, String scope, boolean converts, String tail) {
    List<Step> path = new ArrayList<>();
    Expr name = new Text("");
    int end = 0;
    if (converts && tail.startsWith("(")) {
      end = endOfBrackets(tail, '(', ')');
      List<Expr> arguments = arguments(tail.substring(0, end));
      name = scope.equals("body") || arguments.isEmpty() ? name : arguments.getFirst();
      path.add(new Step("", "as", List.of()));
    } else if (!scope.equals("body") && tail.startsWith("[")) {
      end = endOfBrackets(tail, '[', ']');
      name = template(tail.substring(1, closing(tail.substring(0, end), ']')));
    } else if (!scope.equals("body") && !tail.isEmpty()) {
      name = template(nameIn(tail.substring(1)));
      end = 1 + name.source().length();
    }
    path.addAll(path(tail.substring(end)));
    return new Read(source, scope, name, List.copyOf(path));
  }

  private static List<Step> path(String text) {
    List<Step> path = new ArrayList<>();
    for (String rest = text; !rest.isEmpty(); ) {
      String step = rest.substring(rest.startsWith("?") ? 1 : 0);
      String name = step.startsWith(".") ? nameIn(step.substring(1)) : "";
      int end = endOfBrackets(step, '[', ']');
      if (end > 0) {
        String key = step.substring(1, closing(step.substring(0, end), ']'));
        path.add(new Step(step.substring(0, end), "get", List.of(template(key))));
      } else if (!name.isEmpty() && !name.contains("$")) {
        int start = 1 + name.length();
        end = start + endOfBrackets(step.substring(start), '(', ')');
        path.add(new Step(step.substring(0, end), name, arguments(step.substring(start, end))));
      } else {
        end = step.length();
        path.add(new Step(step, "", List.of(template(step))));
      }
      rest = step.substring(end);
    }
    return List.copyOf(path);
  }

  private static String nameIn(String text) {
    Matcher name = NAME.matcher(mask(text));
    return text.substring(0, name.lookingAt() ? name.end() : 0);
  }

  /** Returns the length of the brackets with which a text begins, or 0 if it does not. */
  private static int endOfBrackets(String text, char open, char close) {
    String mask = open == '(' ? maskWithQuotes(text) : mask(text);
    int depth = 0;
    for (int i = 0; i < mask.length(); i++) {
      depth += mask.charAt(i) == open ? 1 : mask.charAt(i) == close ? -1 : 0;
      if (depth <= 0) {
        return i == 0 ? 0 : i + 1;
      }
    }
    return mask.length();
  }

  /** Reads the arguments in a pair of parentheses. They keep their spaces and quotes. */
  private static List<Expr> arguments(String brackets) {
    String text = brackets.length() < 2 ? "" : brackets.substring(1, closing(brackets, ')'));
    String mask = maskWithQuotes(text) + ",";
    List<Expr> arguments = new ArrayList<>();
    for (int start = 0; start < text.length(); start = mask.indexOf(',', start) + 1) {
      arguments.add(template(text.substring(start, mask.indexOf(',', start))));
    }
    return List.copyOf(arguments);
  }

  /** Splits and unquotes arguments as Camel does, but keeps each nested function whole. */
  static String[] split(String text) {
    Matcher functions = ONE_FUNCTION.matcher(mask(text));
    Iterator<String> nested =
        functions.results().map(it -> text.substring(it.start(), it.end())).toList().iterator();
    return Stream.of(StringQuoteHelper.splitSafeQuote(mask(text), ',', true, false))
        .map(it -> functions.reset(it).replaceAll(_ -> Matcher.quoteReplacement(nested.next())))
        .toArray(String[]::new);
  }
}

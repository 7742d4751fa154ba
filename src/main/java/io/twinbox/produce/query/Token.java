package io.twinbox.produce.query;

import io.twinbox.files.SqlText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A word, an operator, a function call or a pair of parentheses in a BigQuery query. Comments and
 * the content of strings are left out.
 *
 * @param text the upper-case text without backticks, or empty for plain parentheses. Time units get
 *     the prefix #, to tell them from columns, and quoted keywords get the prefix _
 * @param end the end offset, which for a function call is after the closing parenthesis
 * @param inside the tokens between the parentheses, or null if there are no parentheses
 */
public record Token(String text, int position, int end, List<Token> inside) {

  /** Matches the query parameter `since`. */
  public static final String SINCE = "@SINCE";

  public static final String UNTIL = "@UNTIL";
  public static final String CLOCK = "CURRENT_(TIMESTAMP|DATETIME|DATE|TIME)";
  public static final String AGGREGATE =
      "SUM|COUNT|COUNTIF|AVG|MIN|MAX|(MIN|MAX)_BY|ANY_VALUE|\\w+_AGG|(LOGICAL|BIT)_(AND|OR|XOR)|APPROX_.*|(STDDEV|VAR|COVAR|PERCENTILE)_.*|STDDEV|VARIANCE|CORR";

  private static final String NAME = "(?:`[^`]*+`|\\w++)";
  private static final Pattern TOKEN =
      Pattern.compile("@*+" + NAME + "(?:\\." + NAME + "){0,9}(?:\\.\\*)?|[<>!]=|<>|[^\\s\\p{Z};]");

  private static final Pattern KEYWORD =
      Pattern.compile(
          "SELECT|DISTINCT|ALL|FROM|JOIN|ON|WHERE|GROUP|WINDOW|BY|HAVING|QUALIFY|AS|AND|OR|NOT|BETWEEN|CASE|WHEN|THEN|ELSE|END"
              + "|IS|NULL|TRUE|FALSE|INTERVAL|ORDER|ASC|DESC|LIMIT|PARTITION|INNER|LEFT|RIGHT|FULL|CROSS");

  private static final String UNIT =
      "(MICRO|MILLI)?SECOND|MINUTE|HOUR|DAY|(ISO)?WEEK|MONTH|QUARTER|(ISO)?YEAR";

  /** The deepest nesting of parentheses that is parsed, to prevent a stack overflow. */
  private static final int MAX_DEPTH = 100;

  /** Returns the outermost tokens. There are none if the parentheses do not match. */
  public static List<Token> read(SqlText sql) {
    Deque<List<Token>> outer = new ArrayDeque<>();
    List<Token> tokens = new ArrayList<>();
    Matcher found = TOKEN.matcher(withQuotes(sql));
    while (found.find() && outer.size() < MAX_DEPTH) {
      String text =
          sql.toString()
              .substring(found.start(), found.end())
              .replace("`", "")
              .toUpperCase(Locale.ROOT);
      if (found.group().equals("(") || found.group().equals("[")) {
        boolean isCall = text.equals("(") && !tokens.isEmpty() && tokens.getLast().isName();
        Token name = isCall ? tokens.removeLast() : new Token("", found.start(), 0, null);
        List<Token> inside = new ArrayList<>();
        tokens.add(new Token(name.name(), name.position, 0, inside));
        outer.push(tokens);
        tokens = inside;
      } else if (found.group().equals(")") || found.group().equals("]")) {
        if (outer.isEmpty()) {
          return List.of();
        }
        tokens = outer.pop();
        Token open = tokens.removeLast();
        tokens.add(new Token(open.text, open.position, found.end(), open.inside));
      } else {
        boolean isUnit = text.matches(UNIT) && expectsUnit(tokens, outer.peek());
        boolean isQuoted = found.group().startsWith("`") && KEYWORD.matcher(text).matches();
        tokens.add(
            new Token(
                (isUnit ? "#" : isQuoted ? "_" : "") + text, found.start(), found.end(), null));
      }
    }
    return outer.isEmpty() ? tokens : List.of();
  }

  /** Replaces comments and string contents with spaces. Quotes stay, to mark each string. */
  private static CharSequence withQuotes(SqlText sql) {
    StringBuilder code = new StringBuilder(sql.code());
    Pattern.compile("['\"]")
        .matcher(sql.uncommented())
        .results()
        .forEach(quote -> code.setCharAt(quote.start(), '\''));
    return code;
  }

  private static boolean expectsUnit(List<Token> before, List<Token> outer) {
    String function = outer == null ? "" : outer.getLast().text;
    if (function.matches(".*_(TRUNC|DIFF)|LAST_DAY|EXTRACT")) {
      int argument = function.equals("EXTRACT") ? 0 : function.endsWith("_DIFF") ? 2 : 1;
      return before.stream().filter(token -> token.is(",")).count() == argument;
    }
    List<Token> last = before.subList(Math.max(0, before.size() - 3), before.size());
    return last.stream().anyMatch(token -> token.is("INTERVAL"));
  }

  public static Stream<Token> names(List<Token> tokens) {
    return split(tokens, "AS").stream()
        .limit(1)
        .flatMap(List::stream)
        .flatMap(token -> token.inside() == null ? Stream.of(token) : names(token.inside()))
        .filter(Token::isName);
  }

  public String written() {
    return is("@.*") ? text.toLowerCase(Locale.ROOT) : text + "()";
  }

  /** Returns this token and all inside it, except those of subqueries. */
  public Stream<Token> all() {
    return inside == null || isQuery()
        ? Stream.of(this)
        : Stream.concat(Stream.of(this), inside.stream().flatMap(Token::all));
  }

  public boolean is(String pattern) {
    return text.matches(pattern);
  }

  public boolean isName() {
    return inside == null && is("[A-Z_].*") && !KEYWORD.matcher(text).matches();
  }

  public String name() {
    return text.substring(text.lastIndexOf('.') + 1);
  }

  public String qualifier() {
    return text.substring(0, Math.max(0, text.indexOf('.')));
  }

  public boolean isQuery() {
    return inside != null
        && !inside.isEmpty()
        && (inside.get(0).is("SELECT|WITH|FROM")
            || (inside.get(0).text.isEmpty()
                && inside.get(0).isQuery()
                && (inside.size() == 1 || inside.get(1).is("UNION|INTERSECT|EXCEPT|ORDER|LIMIT"))));
  }

  public static List<List<Token>> split(List<Token> tokens, String separator) {
    List<List<Token>> parts = new ArrayList<>();
    int start = 0;
    for (int i = 0; i <= tokens.size(); i++) {
      if (i == tokens.size() || tokens.get(i).is(separator)) {
        parts.add(tokens.subList(start, i));
        start = i + 1;
      }
    }
    parts.removeIf(List::isEmpty);
    return parts;
  }

  /** Returns the index of the first matching token, or the size of the list if none matches. */
  public static int indexOf(List<Token> tokens, Predicate<Token> wanted) {
    return (int) tokens.stream().takeWhile(wanted.negate()).count();
  }
}

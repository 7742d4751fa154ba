package io.twinbox.files;

import io.twinbox.errors.Finding;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;

/**
 * Recognises the comments and string literals in SQL by the database's rules, so that a search for
 * a name or an operator can skip them.
 */
public final class SqlText {

  public enum Dialect {
    POSTGRESQL,
    BIGQUERY
  }

  /** Matches the words that callers search for, which mean nothing inside a quoted name. */
  private static final Pattern KEYWORD =
      Pattern.compile(
          "(?iU)\\b(all|and|any|as|asc|at|begin|between|by|case|conflict|delete|desc|distinct|do|else|end|except|exception"
              + "|fetch|for|from|group|having|in|insert|intersect|into|is|join|like|limit|lock|merge|not|offset|on|only|or"
              + "|order|returning|select|set|table|then|to|union|update|using|values|when|where|window|with|zone)\\b");

  private static final Set<String> PREFIXES = Set.of("e", "b", "x", "n");

  private static final Set<String> BIGQUERY_PREFIXES = Set.of("r", "b", "rb", "br");

  private final String sql;
  private final boolean bigQuery;
  private final StringBuilder code;
  private final StringBuilder uncommented;

  public SqlText(String sql) {
    this(sql, Dialect.POSTGRESQL);
  }

  public SqlText(String sql, Dialect dialect) {
    this.sql = sql;
    this.bigQuery = dialect == Dialect.BIGQUERY;
    this.code = new StringBuilder(sql);
    this.uncommented = new StringBuilder(sql);
    int position = 0;
    while (position < sql.length()) {
      position = skipPart(position);
    }
  }

  /**
   * Returns the SQL with spaces in place of comments, string literals, and punctuation inside
   * quoted identifiers. A keyword in a quoted identifier is disguised, so "order" becomes "_rder".
   * Offsets and line numbers are preserved.
   */
  public String code() {
    return code.toString();
  }

  /** Replaces each (...) and [...] in the SQL with a space. */
  public static String withoutBrackets(String code) {
    String outer = code.replaceAll("[(\\[][^()\\[\\]]*[)\\]]", " ");
    return outer.equals(code) ? code : withoutBrackets(outer);
  }

  /** Returns the SQL with spaces in place of comments. Offsets and line numbers are preserved. */
  public String uncommented() {
    return uncommented.toString();
  }

  public String withoutEnd() {
    int end = sql.length();
    while (end > 0 && isBlankOrSemicolon(uncommented.charAt(end - 1))) {
      end--;
    }
    return sql.substring(0, end);
  }

  /** Returns a function that maps the start offset of a token or comment to its end offset. */
  public static IntUnaryOperator tokens(String sql) {
    return new SqlText(sql)::skipPart;
  }

  @Override
  public String toString() {
    return sql;
  }

  /** Returns the 1-based line number of a character offset. */
  public int line(int position) {
    return Finding.line(sql, position);
  }

  private static boolean isBlankOrSemicolon(char c) {
    return Character.isWhitespace(c) || c == ';';
  }

  private int skipPart(int start) {
    char c = sql.charAt(start);
    if (sql.startsWith("--", start) || bigQuery && c == '#') {
      return comment(start, endOfLine(start));
    }
    if (sql.startsWith("/*", start)) {
      return comment(start, endOfComment(start));
    }
    if (Character.isDigit(c)) {
      return endOfWord(start, false);
    }
    if (isWord(c, false)) {
      int end = endOfWord(start, !bigQuery);
      String word = sql.substring(start, end).toLowerCase(Locale.ROOT);
      boolean quoted =
          end < sql.length()
              && (sql.charAt(end) == '\'' || bigQuery && sql.charAt(end) == '"')
              && (bigQuery ? BIGQUERY_PREFIXES : PREFIXES).contains(word);
      return quoted ? literal(start, endOfQuote(end, bigQuery || word.equals("e"))) : end;
    }
    return switch (c) {
      case '\'' -> literal(start, endOfQuote(start, bigQuery));
      case '"' ->
          bigQuery
              ? literal(start, endOfQuote(start, true))
              : identifier(start, endOfQuote(start, false));
      case '`' -> bigQuery ? identifier(start, endOfQuote(start, true)) : start + 1;
      case '$' -> bigQuery ? start + 1 : dollarQuote(start);
      default -> start + 1;
    };
  }

  private int comment(int start, int end) {
    blank(uncommented, start, end);
    return literal(start, end);
  }

  private int literal(int start, int end) {
    blank(code, start, end);
    return end;
  }

  private int identifier(int start, int end) {
    for (int i = start + 1; i < end - 1; i++) {
      if (!isWord(sql.charAt(i), false)) {
        blank(code, i, i + 1);
      }
    }
    if (!bigQuery) {
      KEYWORD
          .matcher(sql)
          .region(start, end)
          .results()
          .forEach(it -> code.setCharAt(it.start(), '_'));
    }
    return end;
  }

  private void blank(StringBuilder text, int start, int end) {
    for (int i = start; i < end; i++) {
      if (sql.charAt(i) != '\n' && sql.charAt(i) != '\r') {
        text.setCharAt(i, ' ');
      }
    }
  }

  private static boolean isWord(char c, boolean dollar) {
    return Character.isLetterOrDigit(c) || c == '_' || c > 127 || c == '$' && dollar;
  }

  private int endOfWord(int start, boolean dollar) {
    int end = start;
    while (end < sql.length() && isWord(sql.charAt(end), dollar)) {
      end++;
    }
    return end;
  }

  private int endOfLine(int start) {
    int end = start;
    while (end < sql.length() && sql.charAt(end) != '\n' && sql.charAt(end) != '\r') {
      end++;
    }
    return end;
  }

  /** Returns the end offset of a block comment. Comments nest in PostgreSQL, not in BigQuery. */
  private int endOfComment(int start) {
    int depth = 0;
    int i = start;
    while (i < sql.length()) {
      if (sql.startsWith("/*", i) && (depth == 0 || !bigQuery)) {
        depth++;
        i += 2;
      } else if (sql.startsWith("*/", i)) {
        depth--;
        i += 2;
        if (depth == 0) {
          return i;
        }
      } else {
        i++;
      }
    }
    return i;
  }

  private int endOfQuote(int start, boolean escapes) {
    String quote = sql.substring(start, start + 1);
    if (bigQuery && sql.startsWith(quote.repeat(3), start)) {
      quote = quote.repeat(3);
    }
    String doubled = quote + quote;
    int i = start + quote.length();
    while (i < sql.length()) {
      if (escapes && sql.charAt(i) == '\\') {
        i += 2;
      } else if (!bigQuery && sql.startsWith(doubled, i)) {
        i += 2;
      } else if (sql.startsWith(quote, i)) {
        return i + quote.length();
      } else {
        i++;
      }
    }
    return sql.length();
  }

  /** Skips a dollar-quoted string such as {@code $tag$text$tag$}, but not a parameter like $1. */
  private int dollarQuote(int start) {
    int tag = endOfWord(start + 1, false);
    if (tag == sql.length() || sql.charAt(tag) != '$' || Character.isDigit(sql.charAt(start + 1))) {
      return start + 1;
    }
    String quote = sql.substring(start, tag + 1);
    int end = sql.indexOf(quote, tag + 1);
    return literal(start, end < 0 ? sql.length() : end + quote.length());
  }
}

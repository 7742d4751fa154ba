package io.twinbox.files;

import io.twinbox.errors.Finding;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * A statement in which comments and literals are recognised as the database does it, so that a
 * search for a name or an operator can skip them.
 */
public final class SqlText {

  /** What the database takes for a comment or a literal. */
  public enum Dialect {
    POSTGRESQL,
    BIGQUERY
  }

  /** The prefix of a literal, as in {@code E'it\\'s'}. */
  private static final Set<String> PREFIXES = Set.of("e", "b", "x", "n");

  private static final Set<String> BIGQUERY_PREFIXES = Set.of("r", "b", "rb", "br");

  private final String sql;
  private final boolean bigQuery;
  private final StringBuilder code;
  private final StringBuilder uncommented;

  /** Reads a statement for PostgreSQL. */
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
   * The text with spaces in place of comments and literals, and of non-alphanumerics in a quoted
   * identifier. Positions and lines are those of the text.
   */
  public String code() {
    return code.toString();
  }

  /** Returns code with a space in place of each pair of brackets and its content. */
  public static String withoutBrackets(String code) {
    String outer = code.replaceAll("[(\\[][^()\\[\\]]*[)\\]]", " ");
    return outer.equals(code) ? code : withoutBrackets(outer);
  }

  /** The text with spaces in place of comments. Positions and lines are those of the text. */
  public String uncommented() {
    return uncommented.toString();
  }

  /** The text without the semicolon, the comments and trailing spaces. */
  public String withoutEnd() {
    int end = sql.length();
    while (end > 0 && isBlankOrSemicolon(uncommented.charAt(end - 1))) {
      end--;
    }
    return sql.substring(0, end);
  }

  /** Returns where the word, literal, comment or sign ends that begins at a position. */
  public static IntUnaryOperator tokens(String sql) {
    return new SqlText(sql)::skipPart;
  }

  /** The text as it was given. */
  @Override
  public String toString() {
    return sql;
  }

  /** The line of a position, counted from 1. */
  public int line(int position) {
    return Finding.line(sql, position);
  }

  private static boolean isBlankOrSemicolon(char c) {
    return Character.isWhitespace(c) || c == ';';
  }

  /** Returns where the part that begins here ends. */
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

  /** In PostgreSQL, comments can contain comments. */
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

  /** Such as {@code $$text$$} or {@code $body$text$body$}; but {@code $1} is a parameter. */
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

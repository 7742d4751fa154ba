package io.twinbox.handler.check;

import io.twinbox.files.SqlText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells from a statement's text whether it reads a table, and whether it takes a lock. */
public final class TableReads {
  private static final String NAME = SqlText.NAME;
  private static final Pattern INNERMOST = Pattern.compile("\\(([^()]*)\\)");

  /** Stands for a pair of brackets whose content has been looked at. */
  private static final String BRACKETS = " @ ";

  /** Excludes the arguments of functions such as extract(year FROM day). */
  private static final Pattern QUERY =
      Pattern.compile("(?iU)\\b(SELECT|UPDATE|DELETE|MERGE|TABLE|JOIN)\\b");

  private static final Pattern SOURCES =
      Pattern.compile(
          "(?isU)(?:\\b(?:DELETE|DISTINCT)\\s+FROM\\b|\\b(?:FROM|JOIN|USING|(?<!(?:CREATE|TEMP|TEMPORARY|DROP|TRUNCATE)\\s{1,9})TABLE)\\b(.*?)(?=\\b(?:JOIN|WHERE|GROUP|ORDER|HAVING|WINDOW|RETURNING|UNION|EXCEPT|INTERSECT|CONFLICT|WHEN)\\b|;|$))");

  /** Matches a name that no arguments follow, and so is not a function. */
  private static final Pattern TABLE =
      Pattern.compile(
          "(?isU)\\s*+(?:(?:ONLY|LATERAL)\\b\\s*)?+(?!ROWS\\s+FROM)((?>NAME(?:\\s*\\.\\s*NAME)*))(?!\\s*@)"
              .replace("NAME", NAME));

  private static final Pattern WITH_QUERY =
      Pattern.compile(
          "(?i)(NAME)\\s*(?:\\([^()]*\\)\\s*)?AS\\s*(?:(?:NOT\\s+)?MATERIALIZED\\s*)?\\("
              .replace("NAME", NAME));

  private static final String CHANGED =
      "\\s+(?:ONLY\\s+)?(?:NAME\\.)?(?>(NAME))".replace("NAME", NAME);
  private static final Pattern SEARCH =
      Pattern.compile("(?iU)\\b(?:UPDATE|DELETE\\s+FROM)" + CHANGED);
  private static final Pattern PLAIN_INSERT =
      Pattern.compile("(?iU)\\bINSERT\\s+INTO" + CHANGED + "(?![^;]*\\bON\\s+CONFLICT\\b)");

  private static final Pattern LOCK =
      Pattern.compile(
          "(?iU)\\bFOR\\s+(NO\\s+KEY\\s+|KEY\\s+)?(UPDATE|SHARE)\\b|(^|;)\\s*LOCK\\b|\\bpg_(try_)?advisory_(xact_)?lock");

  private TableReads() {}

  /**
   * Returns whether a handler could decide on rows that another message is changing. One that takes
   * any lock is trusted, because a snapshot from before the lock would miss what it has waited for.
   */
  public static boolean areUnlocked(List<String> statements) {
    return (statements.stream().anyMatch(code -> readsTable(code, code))
            || insertsWhereItHasSearched(String.join(";", statements)))
        && statements.stream().noneMatch(LOCK.asPredicate());
  }

  /** UPDATE, DELETE and MERGE lock the rows that they find, but not one that is being inserted. */
  private static boolean insertsWhereItHasSearched(String code) {
    Set<String> searched = names(SEARCH, code);
    return names(PLAIN_INSERT, code).stream().anyMatch(searched::contains)
        || code.matches("(?isU).*\\bNOT\\s+MATCHED\\b[^;]*\\bINSERT\\b.*");
  }

  private static Set<String> names(Pattern pattern, String code) {
    return pattern
        .matcher(code)
        .results()
        .map(it -> it.group(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  /** Returns the queries of the WITH clauses. A match ends after the query's opening bracket. */
  public static List<MatchResult> withQueries(String code) {
    return WITH_QUERY.matcher(code).results().toList();
  }

  /** Returns whether a part of a statement reads a table, other than one that it changes. */
  public static boolean readsTable(String part, String statement) {
    Set<String> ownNames = new HashSet<>();
    for (MatchResult query : withQueries(statement)) {
      // A query may be named like the table that it reads.
      String body =
          statement.substring(query.end(), SqlText.closingBracket(statement, query.end()));
      if (!body.matches(
          "(?isU).*\\b(FROM|JOIN)\\s+%s(?!\\w).*".formatted(Pattern.quote(query.group(1))))) {
        ownNames.add(query.group(1).toLowerCase(Locale.ROOT));
      }
    }
    List<String> levels = new ArrayList<>();
    String rest = part;
    while (INNERMOST.matcher(rest).find()) {
      INNERMOST.matcher(rest).results().forEach(inner -> levels.add(inner.group(1)));
      rest = INNERMOST.matcher(rest).replaceAll(BRACKETS);
    }
    levels.add(rest);
    return levels.stream()
        .filter(QUERY.asPredicate())
        .flatMap(level -> SOURCES.matcher(level).results())
        .filter(sources -> sources.group(1) != null)
        .flatMap(sources -> Stream.of(sources.group(1).split(",")))
        .map(TABLE::matcher)
        .anyMatch(table ->
            table.lookingAt() && !ownNames.contains(table.group(1).toLowerCase(Locale.ROOT)));
  }
}

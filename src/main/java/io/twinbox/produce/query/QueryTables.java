package io.twinbox.produce.query;

import com.google.common.collect.Iterables;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.EditedSql.Edit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the table references in a BigQuery query, and can replace them with test data. A CTE, an
 * alias or a column that has a table's name is left unchanged.
 */
public final class QueryTables {

  /** BigQuery's pseudo-columns, which {@code SELECT *} leaves out, with their types. */
  public static final Map<String, String> PSEUDO_COLUMNS =
      Map.of(
          "_PARTITIONTIME", "TIMESTAMP",
          "_PARTITIONDATE", "DATE",
          "_TABLE_SUFFIX", "STRING",
          "_FILE_NAME", "STRING");

  /** The prefix for simulated pseudo-columns, whose real names are reserved by BigQuery. */
  public static final String PREFIX = "twinbox";

  /**
   * SQL that adds BigQuery's pseudo-columns, such as _PARTITIONTIME, to the test data that replaces
   * a table. Only real tables can have them, so they are put in a separate STRUCT column. That way,
   * {@code alias.*} still returns only the regular columns.
   */
  private static final String WITH_PSEUDO_COLUMNS =
      """
      ((SELECT STRUCT(
        (SELECT AS STRUCT twinbox.* EXCEPT (twinbox_PARTITIONTIME, twinbox_PARTITIONDATE, twinbox_TABLE_SUFFIX, twinbox_FILE_NAME)) AS own,
        $time AS _PARTITIONTIME,
        DATE($time) AS _PARTITIONDATE,
        IFNULL(twinbox_TABLE_SUFFIX, FORMAT_TIMESTAMP('%%Y%%m%%d', $time)) AS _TABLE_SUFFIX,
        twinbox_FILE_NAME AS _FILE_NAME) AS %3$s
      FROM %1$s AS twinbox) CROSS JOIN UNNEST([%3$s.own]) AS %2$s)
      """
          .replace(
              "$time",
              "COALESCE(twinbox_PARTITIONTIME, TIMESTAMP(IFNULL(twinbox_PARTITIONDATE,"
                  + " CURRENT_DATE())))")
          .replace('\n', ' ');

  private static final String PART = "(?:`[^`]++`|\\w++(?:-\\w++)*+\\*?)";
  private static final Pattern PATH = Pattern.compile(PART + "(?:\\s*\\.\\s*" + PART + ")*+");

  private static final String AFTER_FROM =
      "SELECT|WHERE|GROUP|HAVING|QUALIFY|WINDOW|ORDER|LIMIT|UNION|INTERSECT|EXCEPT";
  private static final String AFTER_TABLE =
      AFTER_FROM + "|,|JOIN|INNER|LEFT|RIGHT|FULL|OUTER|CROSS|ON|USING|TABLESAMPLE|(UN)?PIVOT|WITH";

  /** A table name in the query. The alias is null if the table is a function's argument. */
  private record Reference(TableName name, int start, int end, String alias) {

    String pseudoColumns() {
      return PREFIX + "_" + start;
    }
  }

  /** The scope of one SELECT: the tables and aliases that its FROM clause introduces. */
  private record Scope(Scope outer, Set<String> aliases, List<Reference> tables) {

    Scope(Scope outer) {
      this(outer, new HashSet<>(), new ArrayList<>());
    }

    boolean hasAlias(String alias) {
      return aliases.contains(key(alias)) || (outer != null && outer.hasAlias(alias));
    }
  }

  private record Use(Scope scope, Token token, Token next) {}

  private final String sql;
  private final String uncommented;
  private final List<Reference> references = new ArrayList<>();
  private final List<Use> names = new ArrayList<>();
  private final List<Use> stars = new ArrayList<>();

  /** The end positions of the BigQuery pipe queries that implicitly select all columns. */
  private final List<Use> pipeEnds = new ArrayList<>();

  public QueryTables(String sql) {
    SqlText text = new SqlText(sql, SqlText.Dialect.BIGQUERY);
    this.sql = sql;
    uncommented = text.uncommented();
    read(new Token("", 0, 0, Token.read(text)), new Scope(null), false);
  }

  public List<TableName> all() {
    return references.stream().map(Reference::name).distinct().toList();
  }

  private void read(Token parentheses, Scope first, boolean isJoin) {
    List<Token> tokens = parentheses.inside();
    // Read nested expressions last, because they can use aliases that are defined later.
    List<Use> nested = new ArrayList<>();
    Scope scope = first;
    boolean inFrom = isJoin;
    boolean hasSelected = false;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      Token previous = at(tokens, i - 1);
      boolean afterPipe = previous.is(">") && at(tokens, i - 2).is("\\|");
      if (afterPipe && hasSelected) {
        scope = new Scope(first.outer);
      }
      hasSelected |= token.is("SELECT") || (afterPipe && token.is("AGGREGATE"));
      if (inFrom && !afterPipe && (i == 0 || previous.is("FROM|JOIN|,")) && !isOperand(tokens, i)) {
        i = readSource(tokens, i, scope, nested);
      } else if (previous.is("TABLE") && token.isName() && !parentheses.is("APPENDS|CHANGES")) {
        Matcher path = path(token);
        references.add(
            new Reference(TableName.of(path.group()), previous.position(), path.end(), null));
      } else if (token.is("FROM") && !previous.is("DISTINCT") && !parentheses.is("EXTRACT")) {
        scope = scope.aliases.isEmpty() ? scope : new Scope(first.outer);
        inFrom = true;
      } else if (token.is("JOIN|" + AFTER_FROM) && token.inside() == null) {
        scope = token.is("SELECT") && !afterPipe ? new Scope(first.outer) : scope;
        inFrom = token.is("JOIN");
      } else if (afterPipe) {
        inFrom = false;
      } else if (token.inside() != null) {
        nested.add(new Use(scope, token, null));
      } else if (token.is("\\*") && previous.is("SELECT|DISTINCT|ALL|STRUCT|,")) {
        stars.add(new Use(scope, token, at(tokens, i + 1)));
      } else if (token.isName() && !previous.is("AS|\\.")) {
        names.add(new Use(scope, token, null));
      }
    }
    if (!hasSelected && !isJoin && !scope.tables.isEmpty()) {
      pipeEnds.add(new Use(scope, tokens.getLast(), null));
    }
    nested.forEach(use -> read(use.token, new Scope(use.scope), false));
  }

  /** A join condition may contain IS DISTINCT FROM, which is followed by a value, not a table. */
  private static boolean isOperand(List<Token> tokens, int i) {
    return at(tokens, i - 1).is("FROM") && at(tokens, i - 2).is("DISTINCT");
  }

  /** Parses one item of a FROM clause with its alias, and returns the index of its last token. */
  private int readSource(List<Token> tokens, int start, Scope scope, List<Use> nested) {
    Token first = tokens.get(start);
    Matcher path = path(first);
    int i = start;
    while (path != null && i + 1 < tokens.size() && tokens.get(i + 1).position() < path.end()) {
      i++;
    }
    Token last = tokens.get(i);
    if (last.isQuery() && last.is("")) {
      read(last, new Scope(scope.outer), false);
    } else if (last.inside() != null && last.is("")) {
      read(last, scope, true);
    } else if (last.inside() != null) {
      nested.add(new Use(scope, last, null));
    }
    String alias = null;
    Token next = at(tokens, i + 1);
    if (next.is("AS") || (next.isName() && !next.is("FOR|" + AFTER_TABLE))) {
      i = Math.min(i + (next.is("AS") ? 2 : 1), tokens.size() - 1);
      alias = text(tokens.get(i));
    }
    // Drop FOR SYSTEM_TIME AS OF, because the test data that replaces a table has no history.
    if (at(tokens, i + 1).is("FOR")) {
      while (i + 1 < tokens.size() && !tokens.get(i + 1).is(AFTER_TABLE + "|\\|")) {
        i++;
      }
    }
    if (path != null && last.inside() == null) {
      TableName name = TableName.of(path.group());
      boolean isOneWord = path.group().matches(PART);
      if (alias == null) {
        boolean isTaken = isOneWord && scope.aliases.contains(key(name.table()));
        alias = isTaken ? PREFIX + first.position() : "`" + name.table() + "`";
      }
      // Skip a dotted name that starts with an alias: it refers to an array column, not a table.
      if (!name.dataset().isEmpty() && (isOneWord || !scope.hasAlias(root(path.group())))) {
        Reference table = new Reference(name, first.position(), tokens.get(i).end(), alias);
        references.add(table);
        scope.tables.add(table);
      }
    }
    scope.aliases.add(key(String.valueOf(alias)));
    return i;
  }

  private Matcher path(Token token) {
    Matcher path = PATH.matcher(uncommented).region(token.position(), sql.length());
    return path.lookingAt() ? path : null;
  }

  private static Token at(List<Token> tokens, int i) {
    return 0 <= i && i < tokens.size() ? tokens.get(i) : new Token("?", 0, 0, null);
  }

  private String text(Token token) {
    return sql.substring(token.position(), token.end());
  }

  private static String root(String path) {
    return path.replaceFirst("(?s)(" + PART + ").*", "$1");
  }

  private static String key(String alias) {
    return alias.replace("`", "").toUpperCase(Locale.ROOT);
  }

  /**
   * Returns the query with its tables replaced by other SQL, such as test data.
   *
   * @param isPartitioned used to decide which table of a join _PARTITIONTIME belongs to
   * @param rows returns a table's replacement, or null to keep the table. Its second argument asks
   *     it to add columns like _PARTITIONTIME, with {@link #PREFIX} before their names
   */
  public EditedSql replace(
      Predicate<TableName> isPartitioned, BiFunction<TableName, Boolean, String> rows) {
    SortedMap<Integer, Edit> edits = new TreeMap<>();
    Set<Reference> withPseudoColumns = new HashSet<>();
    for (Use use : names) {
      Token name = use.token;
      boolean isPseudo = PSEUDO_COLUMNS.containsKey(name.name());
      String root = root(text(name));
      Reference table = isPseudo || root.contains(".") ? owner(use, isPartitioned) : null;
      if (table != null && isPseudo) {
        withPseudoColumns.add(table);
        edits.put(name.position(), new Edit(name.end(), table.pseudoColumns() + "." + name.name()));
      } else if (table != null) {
        edits.put(name.position(), new Edit(name.position() + root.length(), table.alias));
      }
    }
    exclude(withPseudoColumns, edits);
    for (Reference table : references) {
      String source = rows.apply(table.name, withPseudoColumns.contains(table));
      String form =
          withPseudoColumns.contains(table)
              ? WITH_PSEUDO_COLUMNS
              : table.alias == null ? "(SELECT * FROM %s)" : "%s AS %s";
      if (source != null) {
        edits.put(
            table.start,
            new Edit(table.end, form.formatted(source, table.alias, table.pseudoColumns())));
      }
    }
    return new EditedSql(sql, edits);
  }

  private Reference owner(Use use, Predicate<TableName> isPartitioned) {
    String qualifier = use.token.qualifier().isEmpty() ? null : key(root(text(use.token)));
    for (Scope scope = use.scope; scope != null; scope = scope.outer) {
      Reference found =
          scope.tables.stream()
              .filter(table -> table.name.isWildcard() || !use.token.is("_TABLE_SUFFIX"))
              .filter(table ->
                  qualifier == null
                      || qualifier.equals(key(table.alias))
                      || qualifier.equals(key(table.name.toString())))
              .min(Comparator.comparing(table -> !isPartitioned.test(table.name)))
              .orElse(null);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Adds EXCEPT to each {@code SELECT *}, to keep simulated pseudo-columns out of the result. */
  private void exclude(Set<Reference> withPseudoColumns, Map<Integer, Edit> edits) {
    for (Use use : Iterables.concat(stars, pipeEnds)) {
      String columns =
          use.scope.tables.stream()
              .filter(withPseudoColumns::contains)
              .map(Reference::pseudoColumns)
              .collect(Collectors.joining(", "));
      if (columns.isEmpty()) {
        continue;
      }
      String star = "* EXCEPT (" + columns;
      if (use.next == null) {
        edits.put(use.token.end(), new Edit(use.token.end(), "|> SELECT " + star + ")"));
      } else if (use.next.is("EXCEPT") && use.next.inside() != null) {
        int open = uncommented.indexOf('(', use.next.position());
        edits.put(use.token.position(), new Edit(open + 1, star + ","));
      } else {
        edits.put(use.token.position(), new Edit(use.token.end(), star + ")"));
      }
    }
  }
}

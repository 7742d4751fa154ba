package io.twinbox.produce.query;

import io.twinbox.files.SqlText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The outline of a query: its clauses, the queries that it reads, and what its columns are computed
 * from. It accepts any text, and leaves syntax errors to BigQuery. A UNION, or a query in
 * parentheses, is a {@code SELECT *} from its branches.
 */
public final class Select {

  private static final String CLAUSE = "SELECT|FROM|WHERE|GROUP|HAVING|QUALIFY|WINDOW|ORDER|LIMIT";

  public record Use(Select select, Token token, Token next) {

    public static Set<String> columns(List<Use> uses) {
      return uses.stream()
          .map(Use::token)
          .filter(Token::isName)
          .map(Token::name)
          .collect(Collectors.toSet());
    }

    public static boolean has(List<Use> uses, String pattern) {
      return uses.stream().anyMatch(use -> use.token().is(pattern));
    }

    /** Returns what stands in this call's OVER, or null if it has none. */
    public List<Token> window() {
      if (next == null || !next.is("OVER")) {
        return null;
      }
      // Where a window has a name, all the named ones stand for it.
      return next.inside() != null
          ? next.inside()
          : select.clause("WINDOW").stream()
              .filter(it -> it.inside() != null)
              .flatMap(it -> it.inside().stream())
              .toList();
    }

    public static boolean shareColumn(List<Use> some, List<Use> others) {
      return !Collections.disjoint(columns(some), columns(others));
    }
  }

  /** An item of the SELECT list. The name is empty for an expression without an alias. */
  public record Column(String name, List<Token> value) {}

  private final Map<String, List<Token>> clauses = new HashMap<>();
  private final Map<String, Select> named;
  private final boolean isPipe;
  private final List<Select> branches = new ArrayList<>();
  private final List<Column> columns = new ArrayList<>();

  /** The subqueries and CTEs in the FROM clause, by alias. A table or an array maps to null. */
  private final Map<String, Select> sources = new LinkedHashMap<>();

  /** The subqueries of this SELECT, keyed by their offset in the SQL. */
  private final Map<Integer, Select> subqueries = new HashMap<>();

  /** The subqueries of {@code IN (SELECT ...)} and {@code UNNEST(ARRAY(SELECT ...))}. */
  private final List<Select> filters = new ArrayList<>();

  public static Select read(SqlText sql) {
    return new Select(Token.read(sql), Map.of());
  }

  private Select(List<Token> all, Map<String, Select> outer) {
    named = new HashMap<>(outer);
    List<Token> written = readWith(all);
    List<Token> tokens = Pipes.asSelect(written);
    isPipe = !tokens.equals(written);
    int end = Token.indexOf(tokens, token -> token.is("ORDER|LIMIT"));
    List<List<Token>> parts = branches(tokens.subList(0, end));
    if (parts.size() > 1 || (parts.size() == 1 && parts.get(0).get(0).isQuery())) {
      for (List<Token> part : parts) {
        branches.add(new Select(part.get(0).isQuery() ? part.get(0).inside() : part, named));
      }
      readClauses(tokens.subList(end, tokens.size()));
      return;
    }
    readClauses(tokens);
    readSources();
    Token.split(clause("SELECT"), ",").forEach(this::readColumn);
    if (columns.isEmpty()) {
      columns.add(new Column("*", List.of(new Token("*", 0, 0, null))));
    }
    clauses.values().forEach(this::readSubqueries);
  }

  private List<Token> readWith(List<Token> tokens) {
    int i = tokens.size() > 1 && tokens.get(1).is("RECURSIVE") ? 1 : 0;
    for (;
        i + 3 < tokens.size()
            && tokens.get(i).is("WITH|RECURSIVE|,")
            && tokens.get(i + 3).isQuery();
        i += 4) {
      named.put(tokens.get(i + 1).text(), new Select(tokens.get(i + 3).inside(), named));
    }
    return tokens.subList(i < 4 ? 0 : i, tokens.size());
  }

  private static List<List<Token>> branches(List<Token> tokens) {
    List<List<Token>> parts = new ArrayList<>();
    int start = 0;
    for (int i = 0; i + 2 < tokens.size(); i++) {
      if (tokens.get(i).is("UNION|INTERSECT|EXCEPT")
          && tokens.get(i + 1).is("ALL|DISTINCT")
          && start < i) {
        parts.add(tokens.subList(start, i));
        start = i + 2;
      }
    }
    parts.add(tokens.subList(start, tokens.size()));
    parts.removeIf(List::isEmpty);
    return parts;
  }

  private void readClauses(List<Token> tokens) {
    List<Token> clause = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      // The FROM in the operator IS DISTINCT FROM does not start a clause.
      if (token.is(CLAUSE) && !(token.is("FROM") && i > 0 && tokens.get(i - 1).is("DISTINCT"))) {
        clause = clauses.computeIfAbsent(token.text(), name -> new ArrayList<>());
      } else if (!token.is("BY")) {
        clause.add(token);
      }
    }
  }

  private void readSources() {
    for (List<Token> source : Token.split(clause("FROM"), ",|JOIN")) {
      Token table = source.get(0);
      List<Token> rest =
          source.subList(1, source.size()).stream().filter(token -> !token.is("AS")).toList();
      String alias = !rest.isEmpty() && rest.get(0).isName() ? rest.get(0).text() : table.name();
      Select query = table.isQuery() ? subquery(table) : named.get(table.text());
      sources.put(sources.containsKey(alias) ? alias + sources.size() : alias, query);
    }
  }

  private void readColumn(List<Token> item) {
    List<Token> value =
        item.subList(
            Token.indexOf(
                item, token -> !token.is("DISTINCT|ALL|AS|STRUCT") || token.inside() != null),
            item.size());
    int last = value.size() - 1;
    if (last > 0 && value.get(last).isName() && value.get(last - 1).is("AS|END|[\\w@'].*|")) {
      int end = value.get(last - 1).is("AS") ? last - 1 : last;
      columns.add(new Column(value.get(last).name(), value.subList(0, end)));
    } else if (last >= 0) {
      columns.add(
          new Column(
              last == 0 || value.get(0).name().equals("*") ? value.get(0).name() : "", value));
    }
  }

  private void readSubqueries(List<Token> tokens) {
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.isQuery()) {
        Select query = subquery(token);
        if (token.is("IN") && i > 0) {
          filters.add(query);
        }
      } else if (token.inside() != null) {
        readSubqueries(token.inside());
        if (token.is("UNNEST")) {
          token.inside().stream()
              .filter(Token::isQuery)
              .map(this::subquery)
              .filter(array -> !readsOwnArray(array))
              .forEach(filters::add);
        }
      }
    }
  }

  private boolean readsOwnArray(Select subquery) {
    return subquery.clause("FROM").stream()
        .limit(1)
        .anyMatch(token -> token.is("UNNEST") || isColumnOfSource(token));
  }

  /** A name in backticks is a table, even if its dataset is named like a source. */
  private boolean isColumnOfSource(Token token) {
    boolean hasBackticks = token.end() - token.position() > token.text().length();
    return !hasBackticks && !token.qualifier().isEmpty() && sources.containsKey(token.qualifier());
  }

  private Select subquery(Token token) {
    return subqueries.computeIfAbsent(
        token.position(), position -> new Select(token.inside(), named));
  }

  /** Returns the tokens of a clause such as WHERE. For GROUP BY, pass "GROUP". */
  public List<Token> clause(String keyword) {
    return clauses.getOrDefault(keyword, List.of());
  }

  /** Returns whether an ORDER BY orders the result, and not only a subquery. */
  public boolean isOrdered() {
    // In pipe syntax, later operators keep the order.
    Stream<Select> inner =
        isPipe
            ? sources.values().stream().limit(1)
            : branches.stream().filter(_ -> branches.size() == 1);
    return !clause("ORDER").isEmpty() || inner.anyMatch(it -> it != null && it.isOrdered());
  }

  public List<Column> columns() {
    return columns;
  }

  public Map<String, Select> sources() {
    return sources;
  }

  public List<Select> branches() {
    return branches;
  }

  public List<Select> inputs() {
    List<Select> inputs = new ArrayList<>(branches);
    sources.values().stream().filter(source -> source != null).forEach(inputs::add);
    inputs.addAll(filters);
    return inputs;
  }

  public List<Select> all() {
    List<Select> all = new ArrayList<>(List.of(this));
    for (int i = 0; i < all.size(); i++) {
      List<Select> used = all.get(i).inputs();
      used.addAll(all.get(i).subqueries.values());
      used.stream().distinct().filter(select -> !all.contains(select)).forEach(all::add);
    }
    return all;
  }

  /** Returns the tokens that a column of the result is computed from. */
  public List<Use> trace(String column) {
    Trace trace = new Trace();
    trace.column(this, column);
    return trace.uses;
  }

  /** Returns an expression's tokens, with each subquery column expanded to its definition. */
  public List<Use> trace(List<Token> expression) {
    Trace trace = new Trace();
    trace.expression(this, expression);
    return trace.uses;
  }

  /** Returns the tokens that a GROUP BY or ORDER BY item is computed from. */
  public List<Use> traceKey(List<Token> key) {
    for (int i = 0; i < columns.size(); i++) {
      if (key.size() == 1
          && List.of(columns.get(i).name, String.valueOf(i + 1)).contains(key.get(0).text())) {
        return trace(columns.get(i).value);
      }
    }
    return branches.isEmpty() ? trace(key) : branches.get(0).traceKey(key);
  }

  private static final class Trace {

    private final List<Use> uses = new ArrayList<>();
    private final Set<Column> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Caches lookups of columns, because a chain of self-joins would take exponential time. */
    private final Map<Map.Entry<Select, String>, Boolean> visited = new HashMap<>();

    /**
     * Collects the tokens that a result column is computed from ("*" for all columns). Returns
     * whether the query selects the column by name.
     */
    boolean column(Select select, String name) {
      Boolean known = visited.get(Map.entry(select, name));
      if (known != null) {
        return known;
      }
      boolean found = false;
      for (Select branch : select.branches) {
        // Match the column by position, because only the first branch of a UNION names the columns.
        int index =
            select.branches.get(0).columns.stream().map(Column::name).toList().indexOf(name);
        found |=
            index >= 0
                    && index < branch.columns.size()
                    && !branch.columns.get(index).name.equals("*")
                ? value(branch, branch.columns.get(index))
                : column(branch, name);
      }
      for (Column column : select.columns) {
        if (column.name.equals("*")) {
          found |=
              !excludes(column, name) && inSources(select, column.value.get(0).qualifier(), name);
        } else if (name.equals("*") || column.name.equals(name)) {
          found |= value(select, column);
        }
      }
      visited.put(Map.entry(select, name), found);
      return found;
    }

    /** When a whole row is traced, the columns that {@code * EXCEPT (a)} keeps are not traced. */
    private static boolean excludes(Column star, String name) {
      return star.value.stream()
          .filter(token -> token.is("EXCEPT|REPLACE") && token.inside() != null)
          .flatMap(token -> token.inside().stream())
          .anyMatch(token -> name.equals("*") || token.text().equals(name));
    }

    private boolean value(Select select, Column column) {
      if (seen.add(column)) {
        expression(select, column.value);
      }
      return true;
    }

    private boolean inSources(Select select, String alias, String name) {
      boolean found = false;
      for (Map.Entry<String, Select> source : select.sources.entrySet()) {
        if (source.getValue() != null && (alias.isEmpty() || alias.equals(source.getKey()))) {
          found |= column(source.getValue(), name);
        }
      }
      return found;
    }

    void expression(Select select, List<Token> tokens) {
      for (int i = 0; i < tokens.size(); i++) {
        Token token = tokens.get(i);
        if (token.isQuery()) {
          column(select.subquery(token), "*");
        } else if (token.is("AS")) {
          i++;
        } else if (!token.isName() || !isComputed(select, token)) {
          uses.add(new Use(select, token, i + 1 < tokens.size() ? tokens.get(i + 1) : null));
          expression(select, token.inside() == null ? List.of() : token.inside());
        }
      }
    }

    /** Also looks the name up as a subquery's alias, which on its own means the whole row. */
    private boolean isComputed(Select select, Token name) {
      return inSources(select, name.qualifier(), name.name())
          || inSources(select, name.text(), "*");
    }
  }
}

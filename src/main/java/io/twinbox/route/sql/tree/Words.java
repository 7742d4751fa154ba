package io.twinbox.route.sql.tree;

import com.google.common.collect.Multimap;
import com.google.common.collect.MultimapBuilder;
import io.twinbox.files.SqlText;
import io.twinbox.route.sql.tree.Analysis.Query;
import io.twinbox.route.sql.tree.Catalog.Name;
import io.twinbox.route.sql.tree.Catalog.Routine;
import io.twinbox.route.sql.tree.Effects.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The words of one SQL statement. They stand in for a tree where PostgreSQL has none: in PL/pgSQL,
 * and in a script whose tables exist only while it runs. Their verdicts err on the safe side.
 */
record Words(String sql, List<Word> words) {

  /**
   * A name, a string or a sign.
   *
   * @param text in lower case unless it is quoted. A string begins with a single quote
   * @param depth the number of round brackets around it
   */
  record Word(String text, int start, int end, int depth) {}

  /** A query in WITH, from its name to its closing bracket. */
  record WithQuery(Word name, Words body, int end) {}

  static final Set<String> COMMANDS = Set.of("select", "insert", "update", "delete", "merge");
  private static final Set<String> CLAUSES =
      Set.of("from", "using", "where", "group", "order", "returning", "into");
  private static final Set<String> OWN_ROW =
      Set.of("return", "new", "old", "null", "coalesce", "(", ",", ")");

  private static final Set<String> CONFLICTS =
      Set.of(
          "others",
          "sqlstate",
          "transaction_rollback",
          "serialization_failure",
          "integrity_constraint_violation",
          "unique_violation",
          "exclusion_violation");

  /** Splits SQL into its statements. */
  static List<Words> statements(String sql) {
    IntUnaryOperator endOfToken = SqlText.tokens(sql);
    SqlText text = new SqlText(sql);
    String code = text.code();
    String uncommented = text.uncommented();
    List<List<Word>> statements = new ArrayList<>(List.of(new ArrayList<>()));
    int depth = 0;
    for (int start = 0, end; start < sql.length(); start = end) {
      end = sql.startsWith("??", start) ? start + 2 : endOfToken.applyAsInt(start);
      String token = sql.substring(start, end);
      depth -= token.equals(")") ? 1 : 0;
      if (token.equals(";") && depth == 0) {
        statements.add(new ArrayList<>());
      } else if (!Character.isWhitespace(uncommented.charAt(start))) {
        String word =
            code.charAt(start) == ' '
                ? "'"
                : token.startsWith("\"") ? token : token.toLowerCase(Locale.ROOT);
        statements.getLast().add(new Word(word, start, end, depth));
      }
      depth += token.equals("(") ? 1 : 0;
    }
    return statements.stream().filter(it -> !it.isEmpty()).map(it -> new Words(sql, it)).toList();
  }

  String get(int i) {
    return i >= 0 && i < words.size() ? words.get(i).text() : "";
  }

  IntStream find(String word) {
    return IntStream.range(0, words.size())
        .filter(i -> get(i).equals(word) && !get(i - 1).equals("."));
  }

  boolean has(String word) {
    return find(word).findAny().isPresent();
  }

  private List<Word> outermost() {
    return words.stream().filter(word -> word.depth() == words.getFirst().depth()).toList();
  }

  int countParameters() {
    return (int) find("?").count();
  }

  boolean mayChangeRows() {
    return has("insert") || has("merge") || find("update").anyMatch(i -> !isLockingClause(i));
  }

  /**
   * Returns whether this seems to read tables, and to do nothing else.
   *
   * @param mayCall whether it may have brackets, and thus call a function that writes
   */
  boolean isLookup(boolean mayCall) {
    return onlySelects() && has("from") && (mayCall || !has("("));
  }

  boolean mayReturnRows() {
    return has("returning") || Set.of("SELECT", "").contains(query("").command());
  }

  boolean onlySelects() {
    return query("").command().equals("SELECT") && !mayChangeRows() && !has("delete");
  }

  private boolean isLockingClause(int i) {
    return Set.of("for", "key").contains(get(i - 1)) && !get(i + 1).equals("in");
  }

  /**
   * Returns SQL with the same parameters for which PostgreSQL prints a tree. For CALL, that is a
   * SELECT of its arguments, and for CREATE TABLE AS, its query.
   */
  String withTree() {
    StringBuilder query = new StringBuilder(sql.substring(0, words.getLast().end()));
    int start = words.getFirst().start();
    if (get(0).equals("call") && has("(")) {
      // Blank out the names of arguments, as in `amount => ?`.
      IntStream.range(2, words.size())
          .filter(i -> Set.of("=>", ":=").contains(get(i - 1) + get(i)))
          .forEach(i -> blank(query, words.get(i - 2).start(), words.get(i).end()));
      return "SELECT "
          + query.substring(words.get(find("(").min().orElseThrow()).end(), query.length() - 1);
    }
    if (get(0).equals("create") && has("?")) {
      start = find("as").map(i -> words.get(i).end()).findFirst().orElse(start);
    }
    return query.substring(start);
  }

  private static void blank(StringBuilder text, int start, int end) {
    text.replace(start, end, " ".repeat(end - start));
  }

  List<WithQuery> withQueries() {
    List<WithQuery> queries = new ArrayList<>();
    Word name = null;
    int open = -1;
    for (int i = 1; i < words.size() && get(0).equals("with"); i++) {
      Word word = words.get(i);
      if (word.depth() > 0) {
        continue;
      }
      if (Set.of("with", "recursive", ",").contains(get(i - 1))) {
        name = word;
      } else if (get(i).equals("(")) {
        open = Set.of("as", "materialized").contains(get(i - 1)) ? i : -1;
      } else if (get(i).equals(")") && open >= 0 && open + 1 < i) {
        queries.add(new WithQuery(name, new Words(sql, words.subList(open + 1, i)), word.end()));
      }
    }
    return queries;
  }

  Analysis analyse(Catalog catalog) {
    List<Query> withQueries =
        withQueries().stream().map(it -> it.body().query(it.name().text())).toList();
    Effects effects = new Effects();
    addEffects(effects, catalog);
    return new Analysis(Map.of(), query(""), withQueries, effects);
  }

  Query query(String name) {
    List<String> outer = outermost().stream().map(Word::text).toList();
    String command =
        outer.stream()
            .limit(get(0).equals("with") ? outer.size() : 1)
            .filter(COMMANDS::contains)
            .findFirst()
            .orElse("");
    int conflict = outer.indexOf("conflict");
    boolean maySkip =
        conflict >= 0 && outer.contains("values") && !outer.subList(0, conflict).contains("select");
    return new Query(name, command.toUpperCase(Locale.ROOT), maySkip, Value.unknown());
  }

  List<Routine> procedures(Catalog catalog) {
    return get(0).equals("call") ? catalog.routines(name(1)) : List.of();
  }

  void addEffects(Effects effects, Catalog catalog) {
    effects.isOpaque |= has("execute") || (has("refresh") && has("view"));
    effects.excludesReaders |= Stream.of("lock", "truncate", "alter", "drop").anyMatch(this::has);
    effects.takesLock |=
        find("lock").anyMatch(i -> Variables.BEFORE_STATEMENT.contains(get(i - 1)) && isName(i + 1))
            || IntStream.concat(find("update"), find("share")).anyMatch(this::isLockingClause);
    effects.catchesConflicts |=
        CONFLICTS.stream()
            .anyMatch(it -> find(it).anyMatch(i -> Set.of("when", "or").contains(get(i - 1))));
    if (effects.times.stream().anyMatch(this::has)) {
      effects.times.addAll(Variables.assignedBy(this));
    }
    // A function runs after its arguments, and a write after all but its last clauses.
    Multimap<Integer, Runnable> byEnd = MultimapBuilder.treeKeys().arrayListValues().build();
    for (int i = 0; i < words.size(); i++) {
      for (Action action : actions(i)) {
        Words clause = slice(i, endOfDepth(i, words.get(i).depth()));
        TableWords use = new TableWords(clause, catalog.table(name(i + 1)));
        if (action.writes()) {
          byEnd.put(i + clause.first("conflict", "returning"), () -> use.addWrite(effects, action));
        } else {
          byEnd.put(i, () -> effects.add(use.read(this)));
        }
      }
      if (get(i + 1).equals("(")
          && isName(i)
          && !get(i - (get(i - 1).equals(".") ? 3 : 1)).equals("into")) {
        Name called = name(get(i - 1).equals(".") ? i - 2 : i);
        byEnd.put(
            endOfDepth(i + 2, words.get(i).depth() + 1),
            () -> catalog.routines(called).forEach(effects::call));
      }
      if (get(i).equals("'") && (get(0).equals("do") || has("execute"))) {
        effects.call(Routine.anonymous(string(words.get(i))));
      }
    }
    byEnd.values().forEach(Runnable::run);
  }

  Words slice(int from, int until) {
    return new Words(sql, words.subList(from, until));
  }

  /** Returns the index of the next word with fewer brackets around it, or the number of words. */
  private int endOfDepth(int from, int depth) {
    int end = from;
    while (end < words.size() && words.get(end).depth() >= depth) {
      end++;
    }
    return end;
  }

  /** Returns the index of the first such word outside brackets, or else the number of words. */
  int first(String... wanted) {
    return Stream.of(wanted)
        .flatMapToInt(this::find)
        .filter(i -> words.get(i).depth() == words.getFirst().depth())
        .min()
        .orElse(words.size());
  }

  /** Returns whether a trigger may assign its row as a whole, or return another one. */
  boolean replacesRow() {
    return find("new")
            .anyMatch(i ->
                Set.of(":", "=").contains(get(i + 1))
                    || (Set.of("into", "for").contains(get(i - 1)) && !get(i + 1).equals(".")))
        || words.stream()
            .map(Word::text)
            .dropWhile(it -> !it.equals("return"))
            .anyMatch(it -> !OWN_ROW.contains(it));
  }

  /** Returns what the statement does to the table whose name follows this word. */
  private List<Action> actions(int i) {
    String before = get(i - 1);
    // A name before an equals sign is a column or an option of RAISE.
    return switch (isName(i + 1) && !get(i + 2).equals("=") ? get(i) : "") {
      case "into" ->
          switch (before) {
            case "insert" -> actionsOfInsert();
            case "merge" -> List.of(Action.INSERT, Action.UPDATE, Action.DELETE);
            default -> List.of();
          };
      case "update" ->
          isLockingClause(i) || get(i + 1).equals("set") ? List.of() : List.of(Action.UPDATE);
      case "truncate" -> List.of(Action.DELETE);
      case "from", "join", "using" ->
          List.of(before.equals("delete") ? Action.DELETE : Action.READ);
      case "table" ->
          Set.of("lock", "truncate").contains(before) ? List.of() : List.of(Action.READ);
      case "(" -> Set.of("from", "join", "(").contains(before) ? List.of(Action.READ) : List.of();
      case "," -> isInFrom(i) ? List.of(Action.READ) : List.of();
      default -> List.of();
    };
  }

  private List<Action> actionsOfInsert() {
    Action insert =
        find("do").anyMatch(i -> get(i + 1).equals("update"))
            ? Action.INSERT_OR_UPDATE
            : has("conflict") ? Action.INSERT_OR_SKIP : Action.INSERT;
    // DO SELECT reads the row, unless it has FOR UPDATE or FOR NO KEY UPDATE.
    boolean reads =
        find("do")
            .filter(i -> get(i + 1).equals("select"))
            .anyMatch(
                i -> !(get(i + 2).equals("for") && Set.of("update", "no").contains(get(i + 3))));
    return reads ? List.of(insert, Action.READ) : List.of(insert);
  }

  private boolean isInFrom(int comma) {
    int depth = words.get(comma).depth();
    for (int i = comma; i >= 0 && words.get(i).depth() >= depth; i--) {
      if (words.get(i).depth() == depth && CLAUSES.contains(get(i))) {
        return Set.of("from", "using").contains(get(i));
      }
    }
    return false;
  }

  boolean isName(int i) {
    return !get(i).isEmpty()
        && (Character.isLetter(get(i).charAt(0)) || "_\"".contains(get(i).substring(0, 1)));
  }

  private Name name(int start) {
    int i = Set.of("only", "table").contains(get(start)) ? start + 1 : start;
    return get(i + 1).equals(".")
        ? new Name(null, unquoted(i), unquoted(i + 2))
        : new Name(null, null, unquoted(i));
  }

  String unquoted(int i) {
    return get(i).replace("\"", "");
  }

  List<String> spelling() {
    return words.stream()
        .map(it -> it.text().equals("'") ? sql.substring(it.start(), it.end()) : it.text())
        .toList();
  }

  private String string(Word literal) {
    String text = sql.substring(literal.start(), literal.end());
    int quote = text.startsWith("$") ? text.indexOf('$', 1) + 1 : text.indexOf('\'') + 1;
    return text.startsWith("$")
        ? text.substring(quote, Math.max(quote, text.length() - quote))
        : text.substring(quote, Math.max(quote, text.length() - 1)).replace("''", "'");
  }
}

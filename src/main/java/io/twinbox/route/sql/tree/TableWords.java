package io.twinbox.route.sql.tree;

import static java.util.stream.Collectors.toSet;

import io.twinbox.route.sql.tree.Catalog.Table;
import io.twinbox.route.sql.tree.Effects.Access;
import io.twinbox.route.sql.tree.Effects.Action;
import io.twinbox.route.sql.tree.Effects.Search;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Finds out from the words of a statement which rows and columns of a table it uses.
 *
 * @param clause begins with the word before the table's name, and ends with its bracket
 */
record TableWords(Words clause, Table table) {

  private static final Set<String> ENDS_OF_VALUE = Set.of(",", "and", "for", "into", "returning");

  /** Returns a read of every column that the whole statement may name. */
  Access read(Words statement) {
    Set<Integer> named =
        statement.has("*")
            ? Access.ANY_COLUMN
            : new TableWords(statement, table)
                .columns(IntStream.range(0, statement.words().size()));
    return new Access(Action.READ, table, search(), named, Map.of());
  }

  private Search search() {
    int where = clause.first("where");
    int end = Math.max(where, clause.first("returning"));
    boolean joins = clause.slice(1, where).first("from", "using") < where - 1;
    Map<Integer, Value> fixed = new HashMap<>();
    for (int i = where; i < end && !joins && !clause.slice(where, end).has("or"); i++) {
      if (get(i + 1).equals("=")
          && depth(i) == depth(where)
          && !Set.of("any", "some").contains(get(i + 2))) {
        Value value = valueAt(i + 2);
        columns(IntStream.of(i)).forEach(column -> fixed.put(column, value));
      }
    }
    return new Search(columns(IntStream.range(where, end)), fixed);
  }

  void addWrite(Effects effects, Action action) {
    // These may be on the left side of an assignment, as in SET (a, b) = ….
    IntStream assigned =
        IntStream.range(0, clause.first("where"))
            .filter(i -> Set.of("set", ",", "(").contains(get(i - 1)));
    Access access =
        new Access(
            action,
            table,
            action.inserts() ? null : search(),
            action == Action.UPDATE ? columns(assigned) : Access.ANY_COLUMN,
            inserted());
    if (comparesTime(access, effects.times)) {
      effects.add(Access.impliedRead(table));
    }
    effects.add(access);
  }

  /** Returns whether a write compares the time with a column in which others may store theirs. */
  private boolean comparesTime(Access write, Set<String> times) {
    IntPredicate isTime =
        i -> {
          if (!get(i - 2).equals("excluded")) {
            return times.contains(get(i));
          }
          Value given = write.inserted().get(number(i));
          // A column that VALUES leaves out gets its default, which may be the time.
          return (given == null && !write.inserted().isEmpty())
              || times.stream().anyMatch((given == null ? clause : given.words)::has);
        };
    return IntStream.range(0, size())
        .filter(i -> Set.of("where", "when", "and", "or").contains(get(i - 1)))
        .anyMatch(start -> {
          int end = start + clause.slice(start, size()).first("and", "or", "then", "returning");
          return IntStream.range(start, end).anyMatch(isTime)
              && write.updatesAnyOf(columns(IntStream.range(start, end)));
        });
  }

  /** Returns the first row of an INSERT's VALUES, by the numbers of the columns. */
  private Map<Integer, Value> inserted() {
    int values = clause.first("values");
    List<Integer> named = items(0, values);
    List<Integer> row = items(values, size());
    Map<Integer, Value> inserted = new HashMap<>();
    for (int i = 0; i < (named.isEmpty() ? row.size() : Math.min(named.size(), row.size())); i++) {
      inserted.put(named.isEmpty() ? i + 1 : number(named.get(i)), valueAt(row.get(i)));
    }
    return inserted;
  }

  /** Returns where the items begin, in the first brackets between two words. */
  private List<Integer> items(int from, int until) {
    return IntStream.range(from, until)
        .dropWhile(i -> !get(i - 1).equals("("))
        .takeWhile(i -> depth(i) > depth(from))
        .filter(i -> depth(i) == depth(from) + 1 && Set.of("(", ",").contains(get(i - 1)))
        .boxed()
        .toList();
  }

  /** Returns an item of a list, or one side of a condition, which is known only by its spelling. */
  private Value valueAt(int start) {
    int end = start;
    while (end < size()
        && depth(end) - (ENDS_OF_VALUE.contains(get(end)) ? 1 : 0) >= depth(start)) {
      end++;
    }
    Value value = Value.unknown();
    value.words = clause.slice(start, end);
    return value;
  }

  /** Returns the numbers of the table's columns that the words with these indexes may name. */
  private Set<Integer> columns(IntStream indexes) {
    return indexes
        .filter(i -> !(get(i - 1).equals(".") && Set.of("new", "old").contains(get(i - 2))))
        .mapToObj(this::number)
        .filter(number -> number > 0)
        .collect(toSet());
  }

  private int number(int column) {
    return table.columns().indexOf(clause.unquoted(column)) + 1;
  }

  private String get(int i) {
    return clause.get(i);
  }

  private int depth(int i) {
    return clause.words().get(i).depth();
  }

  private int size() {
    return clause.words().size();
  }
}

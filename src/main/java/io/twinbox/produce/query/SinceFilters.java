package io.twinbox.produce.query;

import static io.twinbox.produce.query.Select.Use.has;
import static io.twinbox.produce.query.Token.AGGREGATE;
import static io.twinbox.produce.query.Token.SINCE;
import static io.twinbox.produce.query.Token.names;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.twinbox.produce.query.Select.Use;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the conditions that hide a table's older rows from a SELECT, also through subqueries. */
public final class SinceFilters {
  private final Map<Select, Multimap<String, Condition>> known = new HashMap<>();

  /** Returns, by table alias, the conditions that filter a SELECT's rows by {@code @since}. */
  public Multimap<String, Condition> of(Select select) {
    Multimap<String, Condition> filters = known.get(select);
    if (filters != null) {
      return filters;
    }
    Multimap<String, Condition> found = LinkedHashMultimap.create();
    select.branches().stream()
        .filter(branch -> !aggregates(branch))
        .forEach(branch -> found.putAll("", of(branch).values()));
    select
        .sources()
        .forEach((alias, source) -> {
          if (source != null && !onlyFindsIds(select, alias, source)) {
            found.putAll(alias, of(source).values());
          }
        });
    for (String clause : List.of("FROM", "WHERE")) {
      for (Condition condition : Condition.in(select, select.clause(clause))) {
        if (has(condition.uses(), SINCE) && !Use.columns(condition.uses()).isEmpty()) {
          found.put(
              names(condition.tokens()).findFirst().map(Token::qualifier).orElse(""), condition);
        }
      }
    }
    known.put(select, found);
    return found;
  }

  /**
   * Returns whether a joined subquery just finds changed ids, and so hides none of their older
   * rows. Such a subquery aggregates, and has no column that the outer query adds up.
   */
  private static boolean onlyFindsIds(Select outer, String alias, Select source) {
    List<String> columns = source.columns().stream().map(Select.Column::name).toList();
    return outer.sources().size() > 1
        && aggregates(source)
        && sums(outer.clause("SELECT"))
            .flatMap(sum -> names(sum.inside()))
            .noneMatch(name ->
                name.qualifier().equals(alias)
                    || (name.qualifier().isEmpty() && columns.contains(name.name())));
  }

  private static Stream<Token> sums(List<Token> tokens) {
    return tokens.stream()
        .filter(token -> token.inside() != null)
        .flatMap(token -> token.is("SUM|AVG") ? Stream.of(token) : sums(token.inside()));
  }

  private static boolean aggregates(Select select) {
    boolean hasWholeRows = select.columns().stream().anyMatch(it -> it.name().equals("*"));
    Select only = select.sources().size() == 1 ? select.sources().values().iterator().next() : null;
    return !select.clause("GROUP").isEmpty()
        || (only != null && aggregates(only))
        || select.clause("SELECT").stream()
            .anyMatch(token ->
                token.is("DISTINCT")
                    ? !hasWholeRows
                    : token.is(AGGREGATE) && token.inside() != null);
  }
}

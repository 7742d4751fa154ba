package io.twinbox.route.sql.tree;

import static java.util.stream.Collectors.toMap;

import io.twinbox.files.SqlText;
import io.twinbox.files.Waiver;
import io.twinbox.route.sql.tree.Analysis.Query;
import io.twinbox.route.sql.tree.Assumption.Truth;
import io.twinbox.route.sql.tree.Words.WithQuery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides how to see that each write of a step has changed a row. PostgreSQL counts only the rows
 * of a statement's main part, so a write in WITH can be checked only if that count depends on it.
 */
public final class RowCounts {

  /** A write in WITH that can change no row unnoticed, and its position in the SQL. */
  public record Unchecked(String name, int position) {}

  /**
   * Says that a statement has to return or change a row.
   *
   * @param write the keyword of the write that has otherwise failed, such as UPDATE
   * @param searches false for a write such as INSERT … VALUES, which only a trigger can stop
   */
  public record Check(int statement, String write, boolean searches) {}

  public final List<Check> checks = new ArrayList<>();
  public final List<Unchecked> unchecked = new ArrayList<>();

  /**
   * @param sql the text of the model's statements, with its comments
   */
  public RowCounts(SqlModel model, SqlText sql) {
    List<Words> texts = Words.statements(sql.toString());
    List<WithQuery> written = texts.stream().flatMap(it -> it.withQueries().stream()).toList();
    Set<WithQuery> waived = new HashSet<>();
    for (int comment : Waiver.in(sql)) {
      waived.add(ownerOf(comment, written, sql));
    }
    for (int i = 0; i < Math.min(texts.size(), model.statements.size()); i++) {
      add(i, model.statements.get(i), texts.get(i).withQueries(), waived);
    }
  }

  public static boolean hasWaiver(SqlText sql) {
    return !Waiver.in(sql).isEmpty();
  }

  /** Returns whether SQL has any write that may have to change a row. */
  public static boolean mayApplyTo(String sql) {
    return Words.statements(sql).stream().anyMatch(Words::mayChangeRows);
  }

  /** Counts the statements that are an UPDATE or a MERGE, which needs no database. */
  public static long countUpdates(String sql) {
    return Words.statements(sql).stream()
        .filter(it -> Set.of("UPDATE", "MERGE").contains(it.query("").command()))
        .count();
  }

  /** A comment belongs to the query on whose lines it stands, or else to the next one. */
  private static WithQuery ownerOf(int comment, List<WithQuery> queries, SqlText sql) {
    WithQuery next = null;
    for (WithQuery query : queries.reversed()) {
      if (query.name().start() < comment) {
        return sql.line(comment) <= sql.line(query.end()) ? query : next;
      }
      next = query;
    }
    return next;
  }

  private void add(int number, Analysis statement, List<WithQuery> written, Set<WithQuery> waived) {
    Query main = statement.main();
    List<Query> queries = statement.withQueries();
    List<Query> writes = new ArrayList<>();
    for (int i = 0; i < queries.size(); i++) {
      if (queries.get(i).mustChangeRow()
          && !hasRows(queries.get(i), List.of())
          && !(i < written.size() && waived.contains(written.get(i)))) {
        writes.add(queries.get(i));
      }
    }
    // If the main part has a row, so have these queries.
    List<Query> proven = new ArrayList<>(queries.stream().filter(it -> needs(main, it)).toList());
    Query shown = writes.stream().filter(proven::contains).findFirst().orElse(null);
    if (main.mustChangeRow()) {
      checks.add(new Check(number, main.command(), !hasRows(main, List.of())));
    } else if (shown != null
        && main.command().equals("SELECT")
        && hasRows(main, proven.stream().filter(writes::contains).toList())) {
      checks.add(new Check(number, shown.command(), true));
    } else {
      proven.clear();
    }
    for (Query write : writes) {
      if (!hasRows(write, proven)) {
        int i = queries.indexOf(write);
        unchecked.add(
            new Unchecked(write.name(), i < written.size() ? written.get(i).name().start() : 0));
        // A write that only depends on this one is not a further mistake.
        proven.add(write);
      }
    }
  }

  private static boolean needs(Query query, Query other) {
    return assuming(Truth.FALSE, List.of(other)).truth(query.hasRows()) == Truth.FALSE;
  }

  private static boolean hasRows(Query query, List<Query> withRows) {
    return assuming(Truth.TRUE, withRows).truth(query.hasRows()) == Truth.TRUE;
  }

  private static Assumption assuming(Truth hasRows, Collection<Query> queries) {
    return new Assumption(Map.of(), queries.stream().collect(toMap(Query::hasRows, _ -> hasRows)));
  }
}

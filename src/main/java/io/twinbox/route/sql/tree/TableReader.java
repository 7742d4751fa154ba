package io.twinbox.route.sql.tree;

import static io.twinbox.route.sql.tree.TreeReader.CONFLICT_SELECTS;
import static io.twinbox.route.sql.tree.TreeReader.CONFLICT_UPDATES;
import static io.twinbox.route.sql.tree.TreeReader.DELETE;
import static io.twinbox.route.sql.tree.TreeReader.INSERT;
import static io.twinbox.route.sql.tree.TreeReader.MERGE;
import static io.twinbox.route.sql.tree.TreeReader.SELECT;
import static io.twinbox.route.sql.tree.TreeReader.UPDATE;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.twinbox.route.sql.tree.Analysis.Query;
import io.twinbox.route.sql.tree.Catalog.Name;
import io.twinbox.route.sql.tree.Effects.Access;
import io.twinbox.route.sql.tree.Effects.Action;
import io.twinbox.route.sql.tree.Effects.Search;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds out from PostgreSQL's tree what a statement reads, writes, locks and calls. */
final class TableReader {

  private static final Map<Integer, String> COMMANDS =
      Map.of(
          SELECT, "SELECT", UPDATE, "UPDATE", INSERT, "INSERT", DELETE, "DELETE", MERGE, "MERGE");

  private static final int FOR_NO_KEY_UPDATE = 3;
  private static final int SKIP_LOCKED = 1;

  private final Catalog catalog;
  private final TreeReader values;
  private final Effects effects = new Effects();

  /** The values on which it depends whether the statement selects a row. */
  private final Set<Value> filters = new HashSet<>();

  private TableReader(Catalog catalog) {
    this.catalog = catalog;
    values = new TreeReader(catalog);
  }

  /** Returns nothing for a statement such as DO or LOCK, whose tree says nothing. */
  static Optional<Analysis> read(String tree, Catalog catalog) {
    // A table's rules can add queries to the statement's own.
    List<Node> queries = Node.parse(tree).stream().filter(it -> !it.has("utilityStmt")).toList();
    return queries.stream()
        .filter(query -> query.is("canSetTag", true))
        .findFirst()
        .map(main -> new TableReader(catalog).read(main, queries));
  }

  private Analysis read(Node main, List<Node> queries) {
    // Version 19 keeps a copy of JSON_ARRAY's query, which never runs and has unresolved views.
    queries.forEach(query -> query.withDescendants().forEach(node -> node.remove("orig_query")));
    queries.forEach(query -> query.withDescendants().forEach(this::readValues));
    queries.forEach(query -> query.withDescendants().forEach(this::readEffects));
    List<Query> withQueries =
        main.nodes("cteList").stream()
            .sorted(Comparator.comparingInt(with -> with.number("location")))
            .map(with -> query(with.text("ctename"), with.node("ctequery")))
            .toList();
    return new Analysis(values.parameters, query("", main), withQueries, effects);
  }

  private Query query(String name, Node query) {
    // INSERT … VALUES … ON CONFLICT is meant to skip a row.
    boolean maySkip = query.has("onConflict") && insertsValues(query);
    return new Query(name, COMMANDS.get(query.number("commandType")), maySkip, values.value(query));
  }

  /** The SELECT of an INSERT, which may find no row, would be an item of FROM. */
  private static boolean insertsValues(Node insert) {
    return insert.has("jointree")
        && insert.node("jointree").nodes("fromlist").stream()
            .allMatch(item -> TreeReader.source(item).has("values_lists"));
  }

  private void readValues(Node node) {
    if (node.has("opno") && node.has("args")) {
      // Going from the inside out keeps the stack short for a long sum.
      values.value(node);
    }
    if (node.tag.equals("QUERY") && (node.parent == null || !node.is("commandType", SELECT))) {
      values.markResults(node);
    }
    boolean ordersLimitedRows =
        node.has("ressortgroupref")
            && !node.is("ressortgroupref", 0)
            && node.parent.has("limitCount");
    if (ordersLimitedRows || Set.of("quals", "mergeJoinCondition").contains(node.field)) {
      Value filter = values.value(node);
      filters.addAll(filter.sources());
      filter.isResult |= node.enclosing("QUERY", 0).is("commandType", MERGE);
    }
  }

  private void readCalls(Node node) {
    Stream.of("funcid", "opfuncid")
        .filter(node::has)
        .flatMap(id -> catalog.routines(Name.of(node.oid(id))).stream())
        .forEach(effects::call);
  }

  private void readEffects(Node node) {
    readCalls(node);
    if (node.is("relkind", "v")) {
      // The tree has only the view's query. Looking it up makes TableVersions watch it.
      tableOf(node);
    }
    effects.takesLock |= node.tag.equals("ROWMARKCLAUSE");
    if (node.tag.equals("RANGETBLREF")) {
      readSource(node.enclosing("QUERY", 0), node.number("rtindex"), TreeReader.source(node));
    } else if (node.tag.equals("QUERY") && !node.is("commandType", SELECT)) {
      readWrite(node, TreeReader.target(node));
      node.nodes("onConflict", "returningList")
          .forEach(late -> late.withDescendants().forEach(this::readCalls));
    }
  }

  /** Returns whether a write compares the time with a column in which others may store theirs. */
  private boolean comparesTime(Node write, Node table) {
    Set<Integer> updated = columnsOf(TreeReader.assignments(write));
    return Streams.stream(write.withDescendants())
        .filter(node -> node.is("opresulttype", TreeReader.BOOLEAN))
        .map(comparison -> values.value(comparison).sources())
        .filter(sources ->
            sources.stream()
                .anyMatch(it -> Variables.TIMES.contains(it.name) || "now".equals(it.constant)))
        .flatMap(sources -> numbersOf(values.columnsOf(table), sources).stream())
        .anyMatch(it -> updated.contains(it) || tableOf(table).derivedColumns().contains(it));
  }

  private void readSource(Node query, int index, Node table) {
    if (!table.is("rtekind", 0) || query.is("resultRelation", index)) {
      return;
    }
    boolean isLocked =
        query.nodes("rowMarks").stream()
            .anyMatch(lock ->
                lock.is("rti", index)
                    && lock.number("strength") >= FOR_NO_KEY_UPDATE
                    && !lock.is("waitPolicy", SKIP_LOCKED));
    boolean isInPolicyOrRule =
        query
            .withAncestors()
            .anyMatch(node ->
                Set.of("securityQuals", "withCheckOptions").contains(node.field)
                    || (node.parent == null && node.is("canSetTag", false)));
    if (isLocked) {
      add(Action.LOCK, table, search(query, table), List.of());
    } else {
      addRead(
          isInPolicyOrRule ? Action.IMPLIED_READ : Action.READ,
          table,
          values.columnsOf(table).keySet());
    }
  }

  private void readWrite(Node query, Node table) {
    if (comparesTime(query, table)) {
      effects.add(Access.impliedRead(tableOf(table)));
    }
    if (query.is("commandType", MERGE)) {
      add(Action.LOCK, table, search(query, table), List.of());
    }
    for (Node write :
        query.is("commandType", MERGE) ? query.nodes("mergeActionList") : List.of(query)) {
      Search search = write.equals(query) ? search(query, table) : null;
      if (write.is("commandType", UPDATE)) {
        add(Action.UPDATE, table, search, TreeReader.assignments(write));
      } else if (write.is("commandType", DELETE)) {
        add(Action.DELETE, table, search, List.of());
      } else if (write.is("commandType", INSERT)) {
        readInsert(write, table);
      }
    }
  }

  private void readInsert(Node insert, Node table) {
    Map<Integer, Value> row = new HashMap<>();
    if (insertsValues(insert)) {
      insert
          .nodes("targetList")
          .forEach(entry -> row.put(entry.number("resno"), values.value(entry)));
    }
    Action action = Action.INSERT;
    List<Node> updates = List.of();
    for (Node conflict : insert.nodes("onConflict")) {
      action =
          conflict.is("action", CONFLICT_UPDATES) ? Action.INSERT_OR_UPDATE : Action.INSERT_OR_SKIP;
      updates = conflict.nodes("onConflictSet");
    }
    effects.add(new Access(action, tableOf(table), null, columnsOf(updates), row));
    for (Node conflict : insert.nodes("onConflict")) {
      if (conflict.is("action", CONFLICT_SELECTS)) {
        effects.takesLock |= conflict.number("lockStrength") > 0;
        // With a lock, it has waited for the row and keeps it, as an upsert does.
        if (conflict.number("lockStrength") < FOR_NO_KEY_UPDATE) {
          addRead(Action.READ, table, Access.ANY_COLUMN);
        }
      }
    }
  }

  private void add(Action action, Node table, Search search, List<Node> assignments) {
    effects.add(new Access(action, tableOf(table), search, columnsOf(assignments), Map.of()));
  }

  private void addRead(Action action, Node table, Set<Integer> columns) {
    effects.add(new Access(action, tableOf(table), null, Set.copyOf(columns), Map.of()));
  }

  private Catalog.Table tableOf(Node table) {
    return catalog.table(Name.of(table.oid("relid")));
  }

  private static Set<Integer> columnsOf(List<Node> assignments) {
    return assignments.stream().map(entry -> entry.number("resno")).collect(toSet());
  }

  private Search search(Node query, Node table) {
    Map<Integer, Value> columns = values.columnsOf(table);
    Map<Value, Value> fixed = new HashMap<>();
    Stream.of(query.nodes("jointree", "mergeJoinCondition"), query.node("jointree").nodes("quals"))
        .flatMap(List::stream)
        .flatMap(condition -> terms(values.value(condition)))
        .filter(term -> term.kind == Value.Kind.IN || term.name.equals("="))
        .forEach(term -> {
          for (int side = 0; side < 2; side++) {
            if (Collections.disjoint(term.inputs.get(1 - side).sources(), columns.values())) {
              Value wanted = term.inputs.get(1 - side);
              fixed.put(term.inputs.get(side), term.kind == Value.Kind.IN ? items(wanted) : wanted);
            }
          }
        });
    return new Search(
        numbersOf(columns, filters),
        Maps.toMap(numbersOf(columns, fixed.keySet()), it -> fixed.get(columns.get(it))));
  }

  /** Returns one of the items of a list, which are unknown unless the statement spells them out. */
  private static Value items(Value list) {
    return new Value(Value.Kind.ONE_OF, list.kind == Value.Kind.ARRAY ? list.inputs : List.of());
  }

  private static Stream<Value> terms(Value condition) {
    return condition.kind == Value.Kind.AND
        ? condition.inputs.stream().flatMap(TableReader::terms)
        : Stream.of(condition);
  }

  private static Set<Integer> numbersOf(Map<Integer, Value> columns, Set<Value> wanted) {
    return columns.keySet().stream()
        .filter(it -> wanted.contains(columns.get(it)))
        .collect(toSet());
  }
}

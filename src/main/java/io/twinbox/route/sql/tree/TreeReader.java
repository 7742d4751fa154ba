package io.twinbox.route.sql.tree;

import static io.twinbox.route.sql.tree.Value.Kind.AND;
import static io.twinbox.route.sql.tree.Value.Kind.IN;
import static io.twinbox.route.sql.tree.Value.Kind.IS_NULL;
import static io.twinbox.route.sql.tree.Value.Kind.NOT;
import static io.twinbox.route.sql.tree.Value.Kind.ONE_OF;
import static io.twinbox.route.sql.tree.Value.Kind.OR;

import io.twinbox.route.sql.tree.Value.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Translates the expressions and queries in PostgreSQL's tree of a statement into {@link Value}s.
 * The tree's format is internal to PostgreSQL, and only this class and {@link TableReader} know it.
 * The names and numbers are those of primnodes.h and parsenodes.h in versions 14 to 19.
 */
final class TreeReader {

  static final int SELECT = 1;
  static final int UPDATE = 2;
  static final int INSERT = 3;
  static final int DELETE = 4;
  static final int MERGE = 5;
  static final int CONFLICT_SKIPS = 1;
  static final int CONFLICT_UPDATES = 2;
  static final int CONFLICT_SELECTS = 3;
  static final int BOOLEAN = 16;

  private static final int EXPLICIT_CAST = 1;
  private static final int IMPLICIT_CAST = 2;
  private static final int SCALAR_SUBQUERY = 4;
  private static final int RETURNING_OLD = 1;

  /** The statement's parameters by their numbers, which begin at 1. */
  final Map<Integer, Value> parameters = new HashMap<>();

  private final Catalog catalog;
  private final Map<Node, Value> values = new HashMap<>();
  private final Map<Node, Map<Integer, Value>> columns = new HashMap<>();

  TreeReader(Catalog catalog) {
    this.catalog = catalog;
  }

  /** Marks what the statement, or a write in its WITH, stores and returns. */
  void markResults(Node query) {
    value(query).asResult();
    for (Node entry : assignments(query)) {
      Value stored = value(entry).asResult();
      if (!query.is("commandType", SELECT)) {
        stored.column = tableColumn(target(query), entry.number("resno"));
      }
    }
    if (query.parent == null) {
      query.nodes("targetList", "returningList").stream()
          .map(entry ->
              query.has("setOperations") ? column(query, entry.number("resno")) : value(entry))
          .forEach(Value::asResult);
    }
  }

  /**
   * Returns the value of an expression. For a query, that is whether it returns or changes rows.
   */
  Value value(Node node) {
    if (!values.containsKey(node)) {
      values.put(node, translate(node));
    }
    return values.get(node);
  }

  private Value of(Kind kind, List<Node> inputs) {
    return new Value(kind, inputs.stream().map(this::value).toList());
  }

  /** Version 14 omits the EXPR of some tags. */
  private Value translate(Node node) {
    return switch (node.tag) {
      case "QUERY" -> rows(node);
      case "FROMEXPR" ->
          // The condition of a MERGE does not drop the rows of its source.
          node.parent.is("commandType", MERGE)
              ? of(AND, node.nodes("fromlist"))
              : of(AND, node.children());
      case "JOINEXPR" -> join(node);
      case "RANGETBLREF" -> rowsOfSource(source(node));
      case "TARGETENTRY" -> Value.when(conditionOfList(node.parent), value(node.node("expr")));
      case "VAR" -> variable(node);
      case "PARAM" -> parameter(node);
      case "CONST" ->
          Value.constant(isTrue(node) ? AND : ONE_OF, node.list("constvalue").toString());
      // Numbers 1 to 8 are CURRENT_TIMESTAMP and its relatives.
      case "SQLVALUEFUNCTION" ->
          Value.constant(
              ONE_OF, node.number("op") >= 1 && node.number("op") <= 8 ? "now" : node.text("op"));
      case "FUNCEXPR" ->
          node.is("funcformat", EXPLICIT_CAST) || node.is("funcformat", IMPLICIT_CAST)
              ? castByFunction(node)
              : function(Kind.FUNCTION, node, "funcid");
      case "COERCEVIAIO", "ARRAYCOERCEEXPR" -> cast(node);
      case "OPEXPR" -> operator(node);
      case "SCALARARRAYOPEXPR" -> anyOrAll(node);
      case "AGGREF" -> function(Kind.AGGREGATE, node, "aggfnoid");
      case "WINDOWFUNC" -> function(Kind.AGGREGATE, node, "winfnoid");
      case "CASEEXPR", "CASE" -> choice(node);
      case "COALESCEEXPR", "COALESCE", "MINMAXEXPR", "MINMAX" ->
          of(
              node.tag.startsWith("COALESCE") ? Kind.COALESCE : Kind.EXTREME,
              node.nodes("args").stream().filter(it -> !it.is("constisnull", true)).toList());
      case "NULLIFEXPR" -> value(node.node("args"));
      case "NULLTEST" -> negated(node.is("nulltesttype", 1), of(IS_NULL, node.nodes("arg")));
      case "BOOLEXPR" ->
          of(node.is("boolop", "and") ? AND : node.is("boolop", "or") ? OR : NOT, node.children());
      case "ARRAYEXPR", "ARRAY" -> of(Kind.ARRAY, node.children());
      case "SUBLINK" -> subquery(node);
      case "BOOLEANTEST",
          "DISTINCTEXPR",
          "JSONCONSTRUCTOREXPR",
          "JSONEXPR",
          "ROWCOMPAREEXPR",
          "ROWCOMPARE",
          "ROWEXPR",
          "ROW",
          "SUBSCRIPTINGREF",
          "XMLEXPR" ->
          of(Kind.FUNCTION, node.children());
      // Any other node, including one of a later version, passes its inputs on.
      default ->
          node.children().size() == 1
              ? value(node.children().getFirst())
              : of(ONE_OF, node.children());
    };
  }

  private static boolean isTrue(Node constant) {
    return constant.is("consttype", BOOLEAN)
        && constant.has("constvalue")
        && constant.constant() != 0;
  }

  private static Value negated(boolean isNegated, Value value) {
    return isNegated ? Value.of(NOT, value) : value;
  }

  private Value rows(Node query) {
    query.nodes("limitCount", "limitOffset").forEach(limit -> value(limit).asResult());
    if (query.has("setOperations")) {
      // An INTERSECT or an EXCEPT can drop rows, and so can an OFFSET.
      return Value.of(AND, of(OR, branches(query)), Value.unknown());
    }
    List<Node> conditions = new ArrayList<>(query.nodes("havingQual"));
    if (!query.is("hasAggs", true) || query.has("groupClause")) {
      conditions.add(query.node("jointree"));
    }
    if (query.has("groupingSets")
        || query.nodes("mergeActionList").stream().anyMatch(action -> action.is("matchKind", 1))) {
      // An empty grouping set and WHEN NOT MATCHED BY SOURCE need no row as their input.
      return Value.unknown(of(AND, conditions));
    }
    boolean mayDropRows =
        query.has("limitOffset")
            || query.is("hasTargetSRFs", true)
            || query.has("mergeActionList")
            || query.nodes("onConflict").stream()
                .anyMatch(it -> it.is("action", CONFLICT_SKIPS) || it.has("onConflictWhere"));
    return mayDropRows ? Value.of(AND, of(AND, conditions), Value.unknown()) : of(AND, conditions);
  }

  private Value join(Node join) {
    if (join.is("jointype", 0)) {
      return of(AND, join.nodes("larg", "rarg", "quals"));
    }
    join.nodes("quals").forEach(condition -> value(condition).asResult());
    return switch (join.number("jointype")) {
      case 1 -> value(join.node("larg"));
      case 3 -> value(join.node("rarg"));
      default -> of(OR, join.nodes("larg", "rarg"));
    };
  }

  private Value rowsOfSource(Node source) {
    List<Node> calls = source.nodes("functions").stream().map(it -> it.node("funcexpr")).toList();
    calls.forEach(call -> value(call).asResult());
    boolean hasRow =
        source.has("values_lists") || calls.stream().anyMatch(it -> !it.is("funcretset", true));
    return hasRow ? Value.of(AND) : of(ONE_OF, queryOf(source).limit(1).toList());
  }

  /** Returns the query behind an item of FROM, if it is a subquery, a view or a name of WITH. */
  private static Stream<Node> queryOf(Node source) {
    if (!source.has("ctename")) {
      return source.nodes("subquery").stream();
    }
    return source.enclosing("QUERY", source.number("ctelevelsup")).nodes("cteList").stream()
        .filter(with -> with.is("ctename", source.text("ctename")))
        .map(with -> with.node("ctequery"))
        // Within a recursive query, follow only the part that begins it.
        .map(query -> source.is("self_reference", true) ? branches(query).getFirst() : query);
  }

  private static List<Node> branches(Node union) {
    return union.nodes("rtable").stream().flatMap(it -> it.nodes("subquery").stream()).toList();
  }

  /** Returns the item of FROM to which a RANGETBLREF refers. */
  static Node source(Node reference) {
    return reference.enclosing("QUERY", 0).nodes("rtable").get(reference.number("rtindex") - 1);
  }

  static Node target(Node write) {
    return write.nodes("rtable").get(write.number("resultRelation") - 1);
  }

  /** Returns the condition under which the entries of a target list are computed. */
  private Value conditionOfList(Node owner) {
    List<Node> conditions = new ArrayList<>(owner.nodes("onConflictWhere", "qual", "aggfilter"));
    // An aggregate inside a subquery can add up the rows of an outer query.
    int levelsUp = owner.has("agglevelsup") ? owner.number("agglevelsup") : 0;
    conditions.add(owner.enclosing("QUERY", levelsUp).node("jointree"));
    Value condition = of(AND, conditions);
    List<Node> actions =
        owner.tag.equals("MERGEACTION") ? owner.parent.nodes(owner.field) : List.of();
    for (Node earlier : actions.stream().takeWhile(action -> !action.equals(owner)).toList()) {
      // Version 17 has replaced the field "matched" with "matchKind".
      if (Stream.of("matched", "matchKind").allMatch(it -> earlier.is(it, owner.text(it)))) {
        condition = Value.of(AND, condition, Value.of(NOT, of(AND, earlier.nodes("qual"))));
      }
    }
    return condition;
  }

  /** Returns the entries that give a write's columns their values. */
  static List<Node> assignments(Node write) {
    return Stream.concat(Stream.of(write), write.nodes("onConflict", "mergeActionList").stream())
        .flatMap(owner -> owner.nodes("targetList", "onConflictSet").stream())
        .filter(entry -> entry.is("resjunk", false))
        .toList();
  }

  private Value entries(List<Node> list, int number) {
    return of(ONE_OF, list.stream().filter(entry -> entry.is("resno", number)).toList());
  }

  private Value column(Node query, int number) {
    if (query.has("setOperations")) {
      return new Value(ONE_OF, branches(query).stream().map(it -> column(it, number)).toList());
    }
    return entries(
        query.nodes(query.is("commandType", SELECT) ? "targetList" : "returningList"), number);
  }

  private Value variable(Node variable) {
    Node query = variable.enclosing("QUERY", variable.number("varlevelsup"));
    int table = variable.number("varno");
    int number = variable.number("varattno");
    Node source = query.nodes("rtable").get(table - 1);
    if (query.nodes("onConflict").stream().anyMatch(it -> it.is("exclRelIndex", table))) {
      return entries(query.nodes("targetList"), number);
    }
    if (query.is("resultRelation", table)
        && !variable.is("varreturningtype", RETURNING_OLD)
        && variable.withAncestors().anyMatch(query.nodes("returningList")::contains)) {
      return entries(assignments(query), number);
    }
    if (source.is("rtekind", 0) || number <= 0) {
      return tableColumn(source, number);
    }
    List<Object> rows = new ArrayList<>(source.list("values_lists"));
    rows.addAll(List.of(source.list("joinaliasvars"), source.list("groupexprs"), calls(source)));
    Stream<Value> listed =
        rows.stream()
            .flatMap(row -> ((List<?>) row).stream().skip(number - 1L).limit(1))
            .flatMap(item -> Node.flatten(item).stream())
            .map(this::value);
    return new Value(
        ONE_OF, Stream.concat(listed, queryOf(source).map(it -> column(it, number))).toList());
  }

  /** Returns the function that gives each column of an item of FROM, such as unnest(a, b). */
  private static List<Node> calls(Node source) {
    return source.nodes("functions").stream()
        .flatMap(it -> Stream.generate(() -> it.node("funcexpr")).limit(it.number("funccolcount")))
        .toList();
  }

  private Value tableColumn(Node table, int number) {
    return columnsOf(table).computeIfAbsent(number, _ -> Value.of(ONE_OF));
  }

  /** Returns the columns of a table that the statement uses, by their numbers. */
  Map<Integer, Value> columnsOf(Node table) {
    return columns.computeIfAbsent(table, _ -> new HashMap<>());
  }

  private Value parameter(Node node) {
    int id = node.number("paramid");
    if (node.is("paramkind", 0)) {
      return parameters.computeIfAbsent(
          id, _ -> typed(Value.of(Kind.PARAMETER), node.oid("paramtype"), -1, false));
    }
    if (node.is("paramkind", 2)) {
      // This stands for a column of the subquery in `x IN (SELECT …)`.
      return column(node.enclosing("SUBLINK", 0).node("subselect"), id);
    }
    // This stands for a column of the subquery in `SET (a, b) = (SELECT …)`.
    for (Node other : node.enclosing("QUERY", 0).withDescendants()) {
      if (other.is("subLinkId", id >> 16)) {
        return column(other.node("subselect"), id & 0xffff);
      }
    }
    return Value.unknown();
  }

  private Value subquery(Node link) {
    Node query = link.node("subselect");
    Value hasRows = of(ONE_OF, List.of(query));
    Value test = of(ONE_OF, link.nodes("testexpr"));
    List<Node> compared = link.has("testexpr") ? link.node("testexpr").nodes("args") : List.of();
    return switch (link.number("subLinkType")) {
      case 0 -> hasRows;
      case 1 ->
          isOperator(link.node("testexpr"), "<>")
              ? Value.of(NOT, of(IN, compared))
              : Value.unknown(test);
      case 2 ->
          Value.of(AND, hasRows, isOperator(link.node("testexpr"), "=") ? of(IN, compared) : test);
      case SCALAR_SUBQUERY -> column(query, 1).onlyIf(hasRows);
      case 6 -> Value.of(Kind.ARRAY, column(query, 1));
      default -> Value.unknown(test);
    };
  }

  private Value castByFunction(Node call) {
    // After the value come the type's modifier, and whether the cast is explicit.
    List<Node> arguments = call.nodes("args");
    return typed(
        of(Kind.CAST, arguments.subList(0, 1)),
        call.oid("funcresulttype"),
        arguments.size() > 1 ? arguments.get(1).constant() : -1,
        arguments.size() > 2 ? isTrue(arguments.get(2)) : call.is("funcformat", EXPLICIT_CAST));
  }

  private Value cast(Node cast) {
    return typed(
        of(Kind.CAST, cast.nodes("arg")),
        cast.oid("resulttype"),
        cast.has("resulttypmod") ? cast.number("resulttypmod") : -1,
        cast.is("coerceformat", EXPLICIT_CAST));
  }

  private Value typed(Value value, long type, int modifier, boolean isExplicit) {
    value.limit = catalog.limit(type, modifier);
    value.isExplicit = isExplicit;
    return value;
  }

  private Value function(Kind kind, Node call, String id) {
    Value function = of(kind, call.nodes("args"));
    function.isSet = call.is("funcretset", true);
    for (Catalog.Routine routine : catalog.routines(Catalog.Name.of(call.oid(id)))) {
      function.name = routine.isBuiltIn() ? routine.name() : "";
      function.isStrict = routine.isStrict();
    }
    return function;
  }

  private Value operator(Node node) {
    Value operator = function(Kind.FUNCTION, node, "opfuncid");
    String sign = catalog.operator(node.oid("opno"));
    operator.name = sign.equals("<>") ? "=" : sign;
    Value result = negated(sign.equals("<>"), operator);
    for (Node operand : node.nodes("args")) {
      if (node.is("opresulttype", BOOLEAN) && operand.is("subLinkType", SCALAR_SUBQUERY)) {
        // No comparison is true if its subquery has no row.
        result = Value.of(AND, of(ONE_OF, operand.nodes("subselect")), result);
      }
    }
    return result;
  }

  private boolean isOperator(Node node, String sign) {
    return node.has("opno") && catalog.operator(node.oid("opno")).equals(sign);
  }

  private Value anyOrAll(Node node) {
    boolean isAny = node.is("useOr", true);
    return isOperator(node, isAny ? "=" : "<>")
        ? negated(!isAny, of(IN, node.children()))
        : of(Kind.FUNCTION, node.children());
  }

  private Value choice(Node choice) {
    Value result = value(choice.node("defresult"));
    for (Node branch : choice.nodes("args").reversed()) {
      Value condition =
          choice.has("arg") ? of(Kind.FUNCTION, choice.nodes("arg")) : value(branch.node("expr"));
      result = Value.when(condition, value(branch.node("result")), result);
    }
    return result;
  }
}

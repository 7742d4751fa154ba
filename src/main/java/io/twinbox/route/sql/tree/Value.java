package io.twinbox.route.sql.tree;

import com.google.common.collect.Sets;
import com.google.common.graph.Traverser;
import io.twinbox.route.sql.tree.Catalog.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A value that a statement computes. The values form a graph in which subqueries, WITH, views and
 * aliases are resolved, so that all spellings of a statement look alike. Whether a query returns
 * any row is a Boolean value too.
 */
final class Value {

  enum Kind {
    PARAMETER,
    /** One of its inputs, unchanged. Without inputs, it is a column or a constant. */
    ONE_OF,
    /** Its first input if the condition is true, and otherwise its second, if it has one. */
    IF,
    CAST,
    /** A function, or an operator, whose name is its sign. */
    FUNCTION,
    AGGREGATE,
    /** COALESCE, GREATEST or LEAST, which are null only if all their inputs are. */
    COALESCE,
    EXTREME,
    ARRAY,
    /** Whether the first input is in the list that is the second. */
    IN,
    IS_NULL,
    /** Without inputs, this is the constant TRUE. */
    AND,
    OR,
    NOT
  }

  final Kind kind;
  final List<Value> inputs;
  final List<Value> users = new ArrayList<>();

  /** The name of a function, which is empty if Twinbox knows nothing about it. */
  String name = "";

  /** Whether a null in any input makes this function's result null. */
  boolean isStrict;

  /** Its words, if its statement has no tree. */
  Words words;

  /** Tells a constant from the others, including one such as CURRENT_DATE. */
  String constant;

  /** Whether this is a function that returns any number of rows. */
  boolean isSet;

  Value condition;

  /** What the type of a parameter or a cast can hold. */
  Limit limit;

  /** Whether the statement asks for this cast, as opposed to PostgreSQL having added it. */
  boolean isExplicit;

  /** Whether the statement stores or returns this value, or selects its rows by it. */
  boolean isResult;

  /** The column in which the statement stores this value, if any. */
  Value column;

  Value(Kind kind, List<Value> inputs) {
    this.kind = kind;
    this.inputs = inputs;
    inputs.forEach(input -> input.users.add(this));
  }

  static Value of(Kind kind, Value... inputs) {
    return new Value(kind, List.of(inputs));
  }

  /** Returns a value that depends on the inputs in some way that is not followed. */
  static Value unknown(Value... inputs) {
    return of(Kind.FUNCTION, inputs);
  }

  static Value when(Value condition, Value... branches) {
    Value choice = of(Kind.IF, branches);
    choice.condition = condition;
    condition.users.add(choice);
    return choice;
  }

  /** Returns this value as the result of a subquery, which is null without a row. */
  Value onlyIf(Value hasRows) {
    Value result = of(Kind.ONE_OF, this);
    result.condition = hasRows;
    return result;
  }

  static Value constant(Kind kind, String identity) {
    Value constant = of(kind);
    constant.constant = identity;
    return constant;
  }

  Value asResult() {
    isResult = true;
    return this;
  }

  /**
   * Returns whether this is a NOT IN, and the input is its list.
   *
   * @param isList whether the input is a list even though the tree has one item, and so shows
   *     {@code <>}
   */
  boolean excludes(Value input, boolean isList) {
    return (kind == Kind.IN || (isList && name.equals("=")))
        && input.equals(inputs.getLast())
        && isNegated();
  }

  private boolean isNegated() {
    return users.stream()
        .anyMatch(user ->
            user.kind == Kind.NOT
                ? !user.isNegated()
                : (user.kind == Kind.AND || user.kind == Kind.OR) && user.isNegated());
  }

  /** Returns this value and all that it is an input of, as long as they pass the test. */
  Set<Value> follow(Predicate<Value> passesOn) {
    return Sets.newLinkedHashSet(
        Traverser.<Value>forGraph(value ->
                value.users.stream()
                    .filter(user -> !value.equals(user.condition) && passesOn.test(user))
                    .toList())
            .breadthFirst(this));
  }

  /** Returns this value and all that it depends on. */
  Set<Value> sources() {
    return Sets.newHashSet(
        Traverser.<Value>forGraph(value ->
                Stream.concat(value.inputs.stream(), Stream.ofNullable(value.condition)).toList())
            .breadthFirst(this));
  }
}

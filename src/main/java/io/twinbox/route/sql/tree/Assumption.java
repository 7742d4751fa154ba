package io.twinbox.route.sql.tree;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Works out what follows for a statement if some values are null, or some queries have no rows. */
final class Assumption {

  enum Truth {
    FALSE,
    /** Like FALSE, this selects no row, but neither does its negation. */
    NULL,
    UNKNOWN,
    TRUE
  }

  private static final Set<String> NULL_AGGREGATES = Set.of("sum", "min", "max", "avg");

  private final Map<Value, Nulls> nulls;
  private final Map<Value, Truth> truths;

  Assumption(Map<Value, Nulls> nulls, Map<Value, Truth> truths) {
    this.nulls = new HashMap<>(nulls);
    this.truths = new HashMap<>(truths);
  }

  Truth truth(Value value) {
    if (!truths.containsKey(value)) {
      List<Value> inputs = value.inputs;
      truths.put(
          value,
          switch (value.kind) {
            case AND ->
                inputs.stream().map(this::truth).min(Comparator.naturalOrder()).orElse(Truth.TRUE);
            case OR ->
                inputs.stream().map(this::truth).max(Comparator.naturalOrder()).orElse(Truth.FALSE);
            case NOT ->
                switch (truth(inputs.getFirst())) {
                  case TRUE -> Truth.FALSE;
                  case FALSE -> Truth.TRUE;
                  case NULL, UNKNOWN -> truth(inputs.getFirst());
                };
            // A comparison may be meant to filter a list, but not to drop all rows.
            case FUNCTION -> nulls(value) == Nulls.SOME_ROWS ? Truth.NULL : Truth.UNKNOWN;
            case IS_NULL -> isNull(inputs.getFirst()) ? Truth.TRUE : Truth.UNKNOWN;
            case ONE_OF, IF ->
                inputs.size() == 1 && !mayLackRow(value) ? truth(inputs.getFirst()) : Truth.UNKNOWN;
            default -> Truth.UNKNOWN;
          });
    }
    return truths.get(value);
  }

  private boolean mayLackRow(Value value) {
    return value.kind == Value.Kind.ONE_OF
        && value.condition != null
        && truth(value.condition) != Truth.TRUE;
  }

  /** Returns the inputs that a choice can still choose. */
  List<Value> candidates(Value choice) {
    return switch (choice.condition == null ? Truth.UNKNOWN : truth(choice.condition)) {
      case TRUE -> choice.inputs.subList(0, 1);
      case FALSE, NULL -> choice.inputs.subList(1, choice.inputs.size());
      case UNKNOWN -> choice.inputs;
    };
  }

  /** Returns whether the value is null, at least in the rows that the assumed nulls are in. */
  boolean isNull(Value value) {
    return nulls(value) == Nulls.SOME_ROWS || nulls(value) == Nulls.ALL_ROWS;
  }

  Nulls nulls(Value value) {
    if (!nulls.containsKey(value)) {
      List<Nulls> inputs = candidates(value).stream().map(this::nulls).sorted().toList();
      nulls.put(
          value, inputs.isEmpty() ? Nulls.NONE : nulls(value, inputs.getFirst(), inputs.getLast()));
    }
    return nulls.get(value);
  }

  private static Nulls nulls(Value value, Nulls fewest, Nulls most) {
    return switch (value.kind) {
      case ONE_OF, IF, CAST -> most == Nulls.ALL_ROWS && fewest != most ? Nulls.SOME_ROWS : most;
      case COALESCE, EXTREME -> most == Nulls.IN_LIST ? most : fewest;
      case ARRAY -> most == Nulls.NONE ? most : Nulls.IN_LIST;
      case AGGREGATE ->
          most == Nulls.ALL_ROWS && NULL_AGGREGATES.contains(value.name) ? most : Nulls.NONE;
      case FUNCTION -> {
        if (value.name.equals("unnest")) {
          yield most == Nulls.IN_LIST ? Nulls.SOME_ROWS : Nulls.NONE;
        }
        yield value.isStrict && most != Nulls.IN_LIST ? most : Nulls.NONE;
      }
      default -> Nulls.NONE;
    };
  }
}

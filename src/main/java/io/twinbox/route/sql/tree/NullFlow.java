package io.twinbox.route.sql.tree;

import io.twinbox.route.sql.tree.Assumption.Truth;
import io.twinbox.route.sql.tree.Value.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Follows a null parameter through a statement, to see whether it spoils a result. */
public final class NullFlow {

  public enum Harm {
    /** The null is only stored, compared, tested or replaced. */
    NONE,
    /** It makes the result of a calculation NULL. */
    CALCULATION,
    /** It is in the list of a NOT IN, which is then true for no row. */
    NOT_IN
  }

  private static final Set<String> OPERATORS = Set.of("+", "-", "*", "/", "%", "^", "|", "&", "||");

  private final Assumption assumption;
  private final boolean isList;
  private final Set<List<Object>> visited = new HashSet<>();

  private NullFlow(Assumption assumption, boolean isList) {
    this.assumption = assumption;
    this.isList = isList;
  }

  /**
   * Returns the harm that the nulls of one parameter do.
   *
   * @param isList whether the parameter stands for all the items of an IN (…)
   * @param nulls the nulls of this parameter and of others, by their indexes
   */
  public static Harm of(SqlModel model, int parameter, boolean isList, Map<Integer, Nulls> nulls) {
    Map<Value, Nulls> assumed = new HashMap<>();
    nulls.forEach((i, where) -> assumed.put(model.parameters.get(i), where));
    return new NullFlow(new Assumption(assumed, Map.of()), isList)
        .follow(model.parameters.get(parameter), Harm.NONE);
  }

  /** Follows a value that is null or, once harm is done, a value that depends on a spoiled one. */
  private Harm follow(Value value, Harm done) {
    if (value.isResult && done != Harm.NONE) {
      return done;
    }
    for (Value user : value.users) {
      Harm harm = done == Harm.NONE ? harmOf(user, value) : done;
      if ((harm != Harm.NONE || assumption.nulls(user) != Nulls.NONE)
          && !isHandledBy(user, value)
          && visited.add(List.of(user, harm))) {
        Harm result = follow(user, harm);
        if (result != Harm.NONE) {
          return result;
        }
      }
    }
    return Harm.NONE;
  }

  private Harm harmOf(Value user, Value input) {
    if (user.excludes(input, isList)) {
      return Harm.NOT_IN;
    }
    return user.kind == Kind.FUNCTION
            && assumption.isNull(user)
            && (OPERATORS.contains(user.name) || erasesItsColumn(user))
        ? Harm.CALCULATION
        : Harm.NONE;
  }

  /** Returns whether a null result replaces its own input, as in {@code SET n = power(n, ?)}. */
  private boolean erasesItsColumn(Value function) {
    Set<Value> sources = function.sources();
    return function.follow(assumption::isNull).stream().anyMatch(it -> sources.contains(it.column));
  }

  private boolean isHandledBy(Value user, Value input) {
    return switch (user.kind) {
      case IS_NULL -> assumption.isNull(input);
      // If all its inputs are null, the default is to blame, which is the last.
      case COALESCE ->
          assumption.isNull(input)
              && !(assumption.isNull(user) && input.equals(user.inputs.getLast()));
      case AND, OR -> Set.of(Truth.TRUE, Truth.FALSE).contains(assumption.truth(user));
      case IF -> !input.equals(user.condition) && !assumption.candidates(user).contains(input);
      default -> false;
    };
  }
}

package io.twinbox.route.sql.tree;

import com.google.common.collect.Sets;
import io.twinbox.route.sql.tree.Catalog.Limit;
import io.twinbox.route.sql.tree.Value.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What a statement does with the value of a parameter.
 *
 * @param isCompared whether the parameter itself is one side of a comparison
 * @param isOrdered whether its value is one side of a comparison such as {@code <}
 * @param isExcluded whether it is the list of a NOT IN
 * @param isJoined whether its value is concatenated with {@code ||}
 * @param isTrimmed whether its value loses spaces, as in {@code trim}
 * @param isScaled whether it goes into a multiplication or a division
 * @param isDivided whether it goes into a division
 * @param endsAsInteger whether it, or a calculation with it, is cast to an integer or stored as one
 * @param roundings the types that would round the value itself, or a sum that contains it
 * @param cuts the types of the casts that would cut the value as a text
 */
public record Uses(
    boolean isCompared,
    boolean isOrdered,
    boolean isExcluded,
    boolean isJoined,
    boolean isTrimmed,
    boolean isScaled,
    boolean isDivided,
    boolean endsAsInteger,
    List<Limit> roundings,
    List<Limit> cuts) {

  private static final Set<String> ORDERS = Set.of("<", "<=", ">", ">=");

  /** The operators and functions whose result can contain their input as it is. */
  private static final Set<String> KEEP_TEXT =
      names(
          "|| btrim ltrim rtrim lower upper min max any_value first_value last_value lag lead unnest array_agg array_append array_prepend array_cat");

  private static final Set<String> KEEP_DECIMALS =
      Sets.union(KEEP_TEXT, names("+ - @ abs sum trim_scale"));

  private static final Set<String> CALCULATE = Sets.union(KEEP_DECIMALS, names("* / % ^"));

  private static Set<String> names(String names) {
    return Set.of(names.split(" "));
  }

  static Uses of(Value parameter) {
    Set<Value> asText = parameter.follow(through(KEEP_TEXT));
    Set<Value> calculated = parameter.follow(through(CALCULATE));
    return new Uses(
        parameter.users.stream()
            .anyMatch(it -> it.kind == Kind.IN || it.name.equals("=") || ORDERS.contains(it.name)),
        asText.stream().flatMap(it -> it.users.stream()).anyMatch(it -> ORDERS.contains(it.name)),
        asText.stream().anyMatch(it -> it.users.stream().anyMatch(user -> user.excludes(it, true))),
        asText.stream().anyMatch(it -> it.name.equals("||")),
        asText.stream().anyMatch(it -> it.name.endsWith("trim")),
        calculated.stream().anyMatch(it -> it.name.equals("*") || it.name.equals("/")),
        calculated.stream().anyMatch(it -> it.name.equals("/")),
        limits(calculated, _ -> true).stream().anyMatch(Limit::isInteger),
        // Whoever writes CAST(… AS real) means to round.
        limits(
            parameter.follow(through(KEEP_DECIMALS)),
            it ->
                it.limit.decimals() != null || (it.limit.type().equals("real") && !it.isExplicit)),
        limits(asText, it -> it.limit.length() != null && (it.isExplicit || it.equals(parameter))));
  }

  private static Predicate<Value> through(Set<String> functions) {
    return value ->
        switch (value.kind) {
          case ONE_OF, IF, CAST, COALESCE, EXTREME, ARRAY -> true;
          default -> functions.contains(value.name);
        };
  }

  private static List<Limit> limits(Set<Value> values, Predicate<Value> applies) {
    return values.stream()
        .filter(value -> Objects.nonNull(value.limit) && applies.test(value))
        .map(value -> value.limit)
        .distinct()
        .toList();
  }
}

package io.twinbox.route.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.singleton;

import io.twinbox.route.sql.tree.Catalog.Limit;
import io.twinbox.route.sql.tree.NullFlow;
import io.twinbox.route.sql.tree.NullFlow.Harm;
import io.twinbox.route.sql.tree.Nulls;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/** Rejects a value that would change or vanish on its way into a table. */
record Amounts(SqlParameters statement, ParameterTypes types, Connection database) {
  private static final Set<String> DECIMALS =
      Set.of("numeric", "money", "float4", "float8", "_numeric", "_float4");
  private static final Pattern FRACTION =
      Pattern.compile("\\s*+[+-]?\\d*+\\.\\d++([eE][+-]?\\d+)?\\s*");
  private static final String NULL_IN_LIST =
      "contains a null, so NOT IN would be true for no row. Fix the data first. Only if a null means nothing here, write <> ALL (array_remove(CAST(%s AS text[]), NULL)), with the column's type instead of text";

  /** A FLOAT64 is printed with up to 17 digits, of which only 15 are certain. */
  private static final int FLOAT_DIGITS = 17;

  private static final MathContext CERTAIN_DIGITS = new MathContext(15);

  /** Rejects what would make any statement find the wrong rows, including a call's lookup. */
  void checkSearch(List<Object> values) {
    for (int i = 0; i < values.size(); i++) {
      if (statement.all().get(i).list()
          && values.get(i) instanceof List<?> list
          && list.isEmpty()) {
        throw new IllegalArgumentException(
            "The list %1$s is empty, and PostgreSQL does not accept IN (). Write %2$s (:#%1$s)"
                .formatted(
                    statement.all().get(i).name(),
                    types.uses(i).isExcluded() ? "<> ALL" : "= ANY"));
      }
      for (Limit cut : types.uses(i).cuts()) {
        if (longest(values.get(i), types.uses(i).isTrimmed()) > cut.length()) {
          throw rejected(
              i,
              "would be cut, because it is cast to %s. Cast it to text. Only if cutting is meant, write %s"
                  .formatted(cut.type(), forEach(i, "left(%s, " + cut.length() + ")")));
        }
      }
      if (values.get(i) != null && harm(values, i) == Harm.NOT_IN) {
        throw rejected(i, NULL_IN_LIST);
      }
    }
  }

  /**
   * Rejects what would make a handler's statement store or return a wrong amount.
   *
   * @param isOptional whether the route has said that the parameter with this index may be absent
   */
  void checkAmounts(List<Object> values, IntPredicate isOptional) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      Harm harm = harm(values, i);
      if (harm != Harm.NONE && !isOptional.test(i)) {
        throw harm == Harm.NOT_IN
            ? rejected(
                i,
                "is null, so NOT IN would be true for no row. Fix the data first, or test it with IS NULL")
            : nullInCalculation(i, values.get(i));
      }
      for (Object element : isList(i) ? elements(values.get(i)) : singleton(values.get(i))) {
        requireExact(i, element);
      }
    }
  }

  /** Any other list is bound as JSON. */
  private boolean isList(int i) {
    return statement.all().get(i).list() || types.type(i).startsWith("_");
  }

  private static Collection<?> elements(Object value) {
    return value instanceof Collection<?> list ? list : singleton(value);
  }

  /** Returns the characters of the longest text. Trailing spaces do not count, as in PostgreSQL. */
  private static long longest(Object value, boolean isTrimmed) {
    return elements(value).stream()
        .map(it -> it instanceof byte[] bytes ? new String(bytes, UTF_8) : Objects.toString(it, ""))
        .mapToLong(text -> (isTrimmed ? text.strip() : text.stripTrailing()).codePoints().count())
        .max()
        .orElse(0);
  }

  private Nulls nulls(List<Object> values, int i) {
    if (values.get(i) == null) {
      return Nulls.ALL_ROWS;
    }
    if (!isList(i) || elements(values.get(i)).stream().allMatch(Objects::nonNull)) {
      return Nulls.NONE;
    }
    return statement.all().get(i).list() ? Nulls.SOME_ROWS : Nulls.IN_LIST;
  }

  private Harm harm(List<Object> values, int i) {
    if (nulls(values, i) == Nulls.NONE) {
      return Harm.NONE;
    }
    // A test of another list's elements says nothing about the rows in which this one has a null.
    Map<Integer, Nulls> nulls = new HashMap<>();
    for (int other = 0; other < values.size(); other++) {
      if (values.get(other) == null || values.get(other).equals(values.get(i))) {
        nulls.put(other, nulls(values, other));
      }
    }
    return NullFlow.of(types.model(), i, statement.all().get(i).list(), nulls);
  }

  private void requireExact(int i, Object value) throws SQLException {
    // Other types can hold a fraction too, as in coalesce(:#amount, 0) or nullif(:#amount, '').
    boolean mayBeRounded =
        DECIMALS.contains(types.type(i))
            ? value instanceof Number || value instanceof String
            : value instanceof BigDecimal
                || value instanceof Double
                || value instanceof Float
                || (value instanceof String text && FRACTION.matcher(text).matches());
    BigDecimal number = mayBeRounded ? NumberText.parse(value.toString()) : null;
    if (number == null || number.signum() == 0) {
      return;
    }
    for (Limit limit : types.usesOfDecimal(database, i).roundings()) {
      Integer decimals = limit.decimals();
      if (decimals == null
          ? !fitsFloat(number)
          : number.scale() > decimals && withoutNoise(number).scale() > decimals) {
        throw rejected(
            i,
            "would be rounded, because it is stored as %s. Widen that type. Only if rounding is meant, write %s"
                .formatted(
                    limit.type(),
                    forEach(
                        i, decimals == null ? "CAST(%s AS real)" : "round(%s, " + decimals + ")")));
      }
    }
  }

  private static BigDecimal withoutNoise(BigDecimal number) {
    BigDecimal digits = number.stripTrailingZeros();
    return digits.precision() > FLOAT_DIGITS
        ? digits
        : digits.round(CERTAIN_DIGITS).stripTrailingZeros();
  }

  private static boolean fitsFloat(BigDecimal number) {
    float stored = number.floatValue();
    return Float.isFinite(stored)
        && new BigDecimal(Float.toString(stored)).compareTo(withoutNoise(number)) == 0;
  }

  private IllegalArgumentException rejected(int i, String problem) {
    String written = statement.written(i);
    return new IllegalArgumentException(
        "The value of %s %s"
            .formatted(written, problem.replace("%s", written.replace("#in:", "#"))));
  }

  /** Applies advice to each element of a list, because round and left take no array. */
  private String forEach(int i, String call) {
    return isList(i) ? call.formatted("element") + " for each element of unnest(%s)" : call;
  }

  private IllegalArgumentException nullInCalculation(int i, Object value) {
    if (value != null) {
      return rejected(
          i,
          "has a null element, so a calculation with it would result in NULL. Fix the data first, or give the element a default with coalesce");
    }
    String name = Objects.toString(statement.all().get(i).name(), "name");
    return new IllegalArgumentException(
        "The value of %1$s is null, so a calculation with it would result in NULL. Fix the data first, or give it a default, as in coalesce(%1$s, %4$s). Only if NULL is meant, write :%2$s${optional(%3$s)}"
            .formatted(
                statement.written(i),
                statement.mark(),
                name.startsWith("$") ? name : "${body[" + name + "]}",
                types.uses(i).isJoined() ? "''" : "0"));
  }
}

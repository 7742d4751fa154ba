package io.twinbox.handler.parameters;

import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rejects a value that would change or vanish on its way into a table. */
record Amounts(SqlParameters statement, ParameterTypes types, Connection database) {
  private static final Set<String> DECIMALS =
      Set.of("numeric", "money", "float4", "float8", "_numeric", "_float4");
  private static final Pattern FRACTION =
      Pattern.compile("\\s*+[+-]?\\d*+\\.\\d++([eE][+-]?\\d+)?\\s*");
  private static final Pattern SCALE =
      Pattern.compile(
          "(?i)smallint|integer|bigint|(?:numeric|decimal)\\s*\\(\\s*\\d+\\s*(?:,\\s*(-?\\d+)\\s*)?\\)");

  /** A FLOAT64 is printed with up to 17 digits, of which only 15 are certain. */
  private static final int FLOAT_DIGITS = 17;

  private static final MathContext CERTAIN_DIGITS = new MathContext(15);

  /**
   * @param isOptional whether the route has said that the parameter with this index may be absent
   */
  void check(List<Object> values, IntPredicate isOptional) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      Object value = values.get(i);
      if (value == null) {
        List<Integer> coalesce = types.destinations().coalesceEndingWith(i);
        boolean becomesNull =
            coalesce.isEmpty()
                ? types.destinations().isCalculatedWith(database, i)
                : coalesce.stream().allMatch(other -> values.get(other) == null);
        if (becomesNull && !isOptional.test(i)) {
          throw nullInCalculation(i);
        }
      } else if (value instanceof Collection<?> list && types.type(i).startsWith("_")) {
        for (Object element : list) {
          requireExact(i, element);
        }
      } else {
        requireExact(i, value);
      }
    }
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
    for (String type : types.destinations().storedAs(database, i)) {
      Matcher scale = SCALE.matcher(type);
      if (scale.matches()) {
        int decimals = scale.group(1) == null ? 0 : Integer.parseInt(scale.group(1));
        if (number.scale() > decimals && withoutNoise(number).scale() > decimals) {
          throw rejected(i, type, "round(%s, " + decimals + ")");
        }
      } else if (type.equals("real") && !fitsFloat(number)) {
        throw rejected(i, type, "CAST(%s AS real)");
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

  private IllegalArgumentException rejected(int i, String type, String rounding) {
    String written = statement.written(i);
    return new IllegalArgumentException(
        "The value of %s would be rounded, because it is stored as %s. Widen that type. Only if rounding is meant, write %s"
            .formatted(written, type, rounding.replace("%s", written)));
  }

  private IllegalArgumentException nullInCalculation(int i) {
    String name = Objects.toString(statement.all().get(i).name(), "name");
    return new IllegalArgumentException(
        "The value of %1$s is null, so a calculation with it would result in NULL. Fix the data first, or give it a default, as in coalesce(%1$s, 0). Only if NULL is meant, write :%2$s${optional(%3$s)}"
            .formatted(
                statement.written(i),
                statement.mark(),
                name.startsWith("$") ? name : "${body[" + name + "]}"));
  }
}

package io.twinbox.route.sql;

import static io.twinbox.route.sql.NumberText.INTEGER_BITS;
import static io.twinbox.route.sql.NumberText.asInteger;
import static io.twinbox.route.sql.NumberText.isNumber;
import static io.twinbox.route.sql.NumberText.parse;
import static io.twinbox.route.sql.NumberText.plain;
import static io.twinbox.route.sql.NumberText.skipDigits;
import static java.util.Collections.singleton;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.twinbox.route.camel.StrictDecoding;
import io.twinbox.route.sql.tree.Catalog.Limit;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.postgresql.util.PGobject;
import org.springframework.jdbc.core.SqlTypeValue;
import org.springframework.jdbc.core.StatementCreatorUtils;

/**
 * Converts a message's values to the types of an SQL statement's parameters, and rejects values
 * that do not fit. If a parameter's type is unknown, numeric values are bound as exact decimals.
 *
 * @param values one value for each parameter. The value of {@code :#in:name} is a list
 */
record TypedValues(
    SqlParameters statement, ParameterTypes types, List<Object> values, Connection database) {

  private static final ObjectMapper JSON =
      new ObjectMapper().disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);

  private static final Pattern ISO_DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");

  private static final Pattern TIME = Pattern.compile(ISO_DATE + "[T ]\\d");

  /** Matches "infinity" and dates with a month name, where day and month cannot be confused. */
  private static final Pattern NAMED_MONTH =
      Pattern.compile(
          "(?i)[+-]?infinity|.{0,20}(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec).{0,30}\\d{4}.*");

  /** A value sent as text for PostgreSQL to parse. If the type is null, PostgreSQL infers it. */
  private record Literal(String text, String type) {}

  /**
   * Binds the values, using cached parameter types. Returns false if a conversion may have lost
   * information, so that the caller can check whether the cached types are out of date.
   */
  boolean bindTo(PreparedStatement prepared) throws SQLException {
    BitSet compared = comparedNumbers();
    boolean unchanged = true;
    int index = 0;
    for (int i = 0; i < values.size(); i++) {
      for (Object value : statement.all().get(i).list() ? elements(i) : singleton(values.get(i))) {
        if (value instanceof String text
            && types.type(i).equals("text")
            && types.uses(i).isOrdered()
            && TIME.matcher(text).lookingAt()
            && !types.linkedParameters(database, i).isEmpty()) {
          throw rejected(
              i, "is a time, but would be compared as text", "Write CAST(%s AS timestamptz)");
        }
        Object converted =
            compared.get(i) && !(value instanceof Collection)
                ? new Literal(Objects.toString(value, null), "numeric")
                : convert(i, value);
        set(prepared, ++index, converted);
        if (value instanceof Collection<?> list && types.type(i).startsWith("_")) {
          String type = types.type(i).substring(1);
          for (Object element : list) {
            unchanged &=
                element == null
                    || isUnchanged(i, element, new Literal(element(i, type, element), type));
          }
        } else if (converted instanceof Literal literal) {
          unchanged &= isUnchanged(i, value, literal);
        }
      }
    }
    return unchanged;
  }

  /**
   * Returns whether the value was converted to its SQL type without loss. If so, it is safe to bind
   * even if a migration has changed the column's type since that type was cached.
   */
  private boolean isUnchanged(int i, Object value, Literal literal) {
    String text = literal.text();
    return text == null
        || switch (Objects.toString(literal.type(), "")) {
          case "int2", "int4", "int8" ->
              text.equals(value.toString()) && !types.uses(i).isDivided();
          case "numeric", "float4", "float8" -> isNumber(value);
          case "date" -> ISO_DATE.matcher(text).matches();
          case "uuid" -> text.matches("[0-9a-f-]{36}");
          case "bool" -> text.equals("true") || text.equals("false");
          default -> true;
        };
  }

  private Collection<?> elements(int i) {
    return values.get(i) instanceof Collection<?> list ? list : singleton(values.get(i));
  }

  /**
   * Finds parameters that hold numbers and are compared only with other such parameters, as in
   * {@code :#a >= :#b}. PostgreSQL would compare them as text, where 9 is greater than 10.
   */
  private BitSet comparedNumbers() throws SQLException {
    BitSet numbers = new BitSet();
    for (int i = 0; i < values.size(); i++) {
      if (types.type(i).equals("text") && hasOnlyNumbers(i)) {
        List<Integer> partners = types.linkedParameters(database, i);
        if (!partners.isEmpty() && partners.stream().allMatch(this::hasOnlyNumbers)) {
          numbers.set(i);
          partners.forEach(numbers::set);
        }
      }
    }
    return numbers;
  }

  private boolean hasOnlyNumbers(int i) {
    for (Object value : elements(i)) {
      if (value != null && !isNumber(value)) {
        return false;
      }
    }
    return true;
  }

  private static void set(PreparedStatement prepared, int index, Object value) throws SQLException {
    if (!(value instanceof Literal literal)) {
      StatementCreatorUtils.setParameterValue(prepared, index, SqlTypeValue.TYPE_UNKNOWN, value);
    } else if (literal.text() == null) {
      prepared.setNull(index, Types.OTHER, literal.type());
    } else if (literal.type() == null) {
      prepared.setObject(index, literal.text(), Types.OTHER);
    } else {
      PGobject typed = new PGobject();
      typed.setType(literal.type());
      typed.setValue(literal.text());
      prepared.setObject(index, typed);
    }
  }

  private Object convert(int i, Object value) throws SQLException {
    String type = types.type(i);
    if (value == null) {
      return new Literal(null, types.declared(i));
    }
    if (value instanceof byte[] bytes) {
      return takesBytes(i, type)
          ? bytes
          : convert(i, StrictDecoding.decode(bytes, StandardCharsets.UTF_8, name(i)));
    }
    if (value instanceof Map || value instanceof Collection) {
      return structure(i, type, value);
    }
    if (type.equals(ParameterTypes.ANY)
        || !(value instanceof String || value instanceof Number || value instanceof Boolean)) {
      // Objects from a bean or an earlier statement have their own type, so bind them unchanged.
      return value;
    }
    return value instanceof Boolean ? convertOther(i, type, value) : scalar(i, type, value);
  }

  private Object scalar(int i, String type, Object value) throws SQLException {
    String text = value.toString();
    return switch (type) {
      case "int2", "int4", "int8" -> number(i, type, text);
      case "numeric" ->
          types.hasGuessedNumeric() ? number(i, "int8", text) : new Literal(text, type);
      // Bind numbers as exact decimals, because a float could lose digits. PostgreSQL infers a
      // float parameter even where the user expects none, as in round(:#amount).
      case "float4", "float8" -> new Literal(text, isNumber(value) ? "numeric" : type);
      case "date", "time", "timetz", "timestamp", "timestamptz" -> time(i, type, text);
      case "uuid", "bool" ->
          value instanceof String ? new Literal(text, type) : convertOther(i, type, value);
      // Bind the value unchanged, because a backslash in a bytea literal would begin an escape.
      case "bytea" -> value;
      default -> convertOther(i, type, value);
    };
  }

  /**
   * Prefers the value's Java type to the type that PostgreSQL infers. For example, {@code tags ||
   * :#tag} should append a string, but PostgreSQL would try to parse the string as an array.
   */
  private Object convertOther(int i, String type, Object value) throws SQLException {
    if (type.startsWith("_") && INTEGER_BITS.containsKey(type.substring(1)) && isNumber(value)) {
      return number(i, type.substring(1), value.toString());
    }
    if (value instanceof String string) {
      // Avoid varchar where possible, because it makes comparisons with citext case-sensitive.
      boolean mayDiffer = type.startsWith("_") || types.uses(i).isJoined();
      return type.equals("text") || mayDiffer && types.accepts(database, i, "varchar")
          ? value
          : new Literal(string, types.declared(i));
    }
    String own = value instanceof Boolean ? "bool" : value instanceof Integer ? "int4" : "numeric";
    boolean joined = type.equals("text") && types.uses(i).isJoined();
    if (type.equals(own) || !joined && types.accepts(database, i, own)) {
      return value;
    }
    if (type.equals("interval")) {
      throw rejected(i, "has no unit", "Write %s * interval '1 second'");
    }
    return new Literal(
        value instanceof BigDecimal d ? plain(d) : value.toString(), types.declared(i));
  }

  /**
   * Converts a number for a parameter whose inferred type is an integer. The number may still be a
   * fraction, because a mere comparison with 0 makes PostgreSQL infer that type. Throws if an
   * integer column would round the fraction, unless the SQL multiplies or divides it first.
   */
  private Object number(int i, String integer, String text) throws SQLException {
    BigDecimal number = parse(text);
    if (number == null) {
      // Pass an unparsable number on to PostgreSQL, which reports the error or reads it as NaN.
      return new Literal(text, types.type(i).startsWith("_") ? integer : types.type(i));
    }
    String whole = asInteger(number, "int8");
    boolean decimal;
    if (whole == null) {
      // Allow a fraction that the SQL multiplies or divides, even if the result goes into an
      // integer column. For example, 19.99 * 100 is a whole number.
      decimal =
          types.model().hasAllTrees()
              && types.usesOfDecimal(database, i).roundings().stream().noneMatch(Limit::isInteger);
    } else if (types.uses(i).isDivided() || !types.model().hasAllTrees()) {
      decimal = !types.usesOfDecimal(database, i).endsAsInteger();
    } else {
      // Prefer to bind a whole number as an integer, so that PostgreSQL can use an index. Use a
      // decimal if a multiplication could overflow, or to keep the decimal places of 2.00.
      decimal = types.uses(i).isScaled() || number.scale() > 0;
    }
    if (decimal && types.accepts(database, i, "numeric")) {
      return new Literal(number.toString(), "numeric");
    }
    if (whole == null) {
      throw rejected(
          i,
          "does not fit the integer that the statement needs",
          "To round it, write CAST(round(CAST(%s AS numeric)) AS int)");
    }
    return new Literal(whole, asInteger(number, integer) == null ? "int8" : integer);
  }

  /**
   * Converts a date or time. A time must have a time zone if and only if its SQL type has one,
   * unless the SQL casts the parameter explicitly.
   */
  private Object time(int i, String type, String text) throws SQLException {
    if (!type.equals("time") && !type.equals("timetz") && !hasUnambiguousDate(text.strip())) {
      if (text.strip().matches("0|\\d{9,13}(\\.\\d+)?")) {
        throw rejected(i, "is a number and not a time", "For Unix seconds, write to_timestamp(%s)");
      }
      throw rejected(
          i,
          "is not a date such as 2026-04-03, so day and month could be swapped",
          "Name its format, as in to_date(%s, 'DD.MM.YYYY')");
    }
    if (type.equals("date") || hasZone(text) == type.endsWith("tz") || text.endsWith("infinity")) {
      return new Literal(text, type);
    }
    if (types.accepts(database, i, "varchar")) {
      return text;
    }
    throw type.endsWith("tz")
        ? rejected(i, "has no time zone", "Write CAST(%s AS timestamp) AT TIME ZONE 'UTC'")
        : rejected(
            i,
            "has a time zone, which would be dropped",
            "Write CAST(%s AS timestamptz) AT TIME ZONE 'UTC'");
  }

  private static boolean hasUnambiguousDate(String text) {
    int digits = skipDigits(text, 0);
    return digits == 4 || digits == 8 || NAMED_MONTH.matcher(text).matches();
  }

  /** Returns whether a timestamp has a time zone. Any suffix other than AM or PM counts as one. */
  private static boolean hasZone(String text) {
    int i = text.indexOf(':') >= 0 ? text.indexOf(':') : text.indexOf('T') + 1;
    while (i > 0 && i < text.length()) {
      if ("0123456789:. AaPpMm".indexOf(text.charAt(i++)) < 0) {
        return true;
      }
    }
    return false;
  }

  private Object structure(int i, String type, Object value) throws SQLException {
    if (value instanceof Collection<?> list && type.startsWith("_")) {
      List<Object> elements = new ArrayList<>();
      for (Object element : list) {
        elements.add(element == null ? null : element(i, type.substring(1), element));
      }
      String array = database.createArrayOf("text", elements.toArray()).toString();
      return new Literal(array, null);
    }
    if (type.equals("hstore")) {
      return value;
    }
    return new Literal(json(value), type.equals(ParameterTypes.ANY) ? "jsonb" : types.declared(i));
  }

  private String element(int i, String type, Object value) throws SQLException {
    if (value instanceof Map || value instanceof Collection) {
      return json(value);
    }
    if (value instanceof String text && (type.equals("date") || type.startsWith("time"))) {
      // In an array of timestamps, check only that each date is unambiguous. Do not require a time
      // zone, because the user cannot apply AT TIME ZONE to a whole array.
      time(i, type.startsWith("timestamp") ? "date" : type, text);
    }
    BigDecimal number = INTEGER_BITS.containsKey(type) ? parse(value.toString()) : null;
    String whole = number == null ? null : asInteger(number, type);
    return whole != null ? whole : value.toString();
  }

  /** Returns whether to bind a byte array to this parameter as it is, rather than as text. */
  private boolean takesBytes(int i, String type) throws SQLException {
    return type.equals("bytea")
        || type.equals(ParameterTypes.ANY)
        || type.equals("text")
            && types.accepts(database, i, "bytea")
            && !types.accepts(database, i, TypeSearch.USELESS);
  }

  private static String json(Object value) {
    try {
      return JSON.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private String name(int i) {
    return "The value of " + statement.written(i);
  }

  private IllegalArgumentException rejected(int i, String problem, String remedy) {
    return new IllegalArgumentException(
        "%s %s. %s".formatted(name(i), problem, remedy.replace("%s", statement.written(i))));
  }
}

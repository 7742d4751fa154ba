package io.twinbox.handler.parameters;

import io.twinbox.database.SqlResources;
import io.twinbox.files.SqlText;
import io.twinbox.handler.parameters.Operand.Use;
import io.twinbox.handler.parameters.SqlParameters.Placeholder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.postgresql.util.ServerErrorMessage;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Follows each parameter to the column or the calculation that it goes into. It gives the parameter
 * a wrong type, so that PostgreSQL's error names that place. Each answer is found when first
 * needed.
 */
final class Destinations {
  private static final String COLUMN_TYPE = SqlResources.read("sql/consume/column-type.sql");

  /** A number plus this type is this type again, so the error comes from the target column. */
  private static final String ADDABLE = "pg_lsn";

  /** This type has no arithmetic, so it stops at the first calculation. */
  private static final String INERT = "xid";

  private static final Pattern NO_OPERATOR =
      Pattern.compile("(?U)[-+*/%%^] %1$s$|\\b%1$s [-+*/%%^] ".formatted(INERT));

  private static final Pattern TESTED =
      Pattern.compile("(?iU)(::\\w+|\\s+AS[\\w\\s]+(\\([^()]*\\))?\\))?\\)?\\s+IS\\b");

  /** Matches the type of a cast that follows a parameter directly. */
  private static final Pattern OWN_CAST =
      Pattern.compile(
          "(?iU)\\s*(?:::|AS\\s)\\s*((?:numeric|decimal)\\s*\\([\\d\\s,-]+\\)|(?:real|float4)\\b)");

  private static final String CHANGED_TABLE =
      "(?U)\\b(?:INTO|(?<!\\b(?:DO|THEN|FOR|KEY)\\s{1,99})UPDATE)\\s+(?:ONLY\\s+)?(NAME(?:\\.NAME)?)"
          .replace("NAME", SqlText.NAME);

  private record Column(String name, String type) {}

  private final SqlParameters statement;
  private final ParameterTypes types;
  private final ValueUses code;
  private final Map<Integer, List<String>> storedAs = new ConcurrentHashMap<>();
  private final Map<Integer, Boolean> calculated = new ConcurrentHashMap<>();
  private final Map<Integer, List<Integer>> coalesces = new ConcurrentHashMap<>();

  Destinations(SqlParameters statement, ParameterTypes types) {
    this.statement = statement;
    this.types = types;
    code = new ValueUses(statement.masked());
  }

  /**
   * Returns the types, such as numeric(12,2), that could round the value: that of its own cast, and
   * those of the columns in which it is stored or added directly. A cast to real means to round.
   */
  List<String> storedAs(Connection database, int i) throws SQLException {
    if (!storedAs.containsKey(i)) {
      Placeholder parameter = statement.all().get(i);
      List<String> found = new ArrayList<>();
      columnType(database, parameter, sameValues(parameter)).ifPresent(found::add);
      List<Placeholder> aliases = code.usesOfAlias(parameter);
      for (Placeholder alias : aliases) {
        columnType(database, alias, aliases).ifPresent(found::add);
      }
      Matcher cast = OWN_CAST.matcher(code.after(parameter));
      if (cast.lookingAt() && cast.group(1).endsWith(")")) {
        found.add(cast.group(1));
      } else if (cast.lookingAt()) {
        found.remove("real");
      }
      storedAs.put(i, found);
    }
    return storedAs.get(i);
  }

  private Optional<String> columnType(
      Connection database, Placeholder value, List<Placeholder> sameValues) throws SQLException {
    List<Operand> cast = List.of(code.operand(value));
    if (cast.get(0).use() == Use.SCALED) {
      return Optional.empty();
    }
    ServerErrorMessage error = types.errorWith(database, statement.sql(), cast, ADDABLE);
    if (error != null && "select_common_type".equals(error.getRoutine())) {
      // The rows of a UNION or of VALUES need one type, as do both sides of a double entry.
      cast = sameValues.stream().map(code::operand).distinct().toList();
      error = types.errorWith(database, statement.sql(), cast, ADDABLE);
    }
    if (error != null && error.getMessage().endsWith(" - " + ADDABLE)) {
      // This type cannot be subtracted from a number, so let the statement add it.
      StringBuilder adding = new StringBuilder(statement.sql());
      code.find("-(?!>)").forEach(minus -> adding.setCharAt(minus.start(), '+'));
      error = types.errorWith(database, adding.toString(), cast, ADDABLE);
    }
    return column(database, value, error).map(Column::type);
  }

  /** Returns whether a null in this parameter would make the result of a calculation NULL. */
  boolean isCalculatedWith(Connection database, int i) throws SQLException {
    if (!calculated.containsKey(i)) {
      Placeholder parameter = statement.all().get(i);
      calculated.put(i, !isTested(parameter) && reachesCalculation(database, parameter));
    }
    return calculated.get(i);
  }

  /**
   * Returns the indexes of the parameters that make a calculation NULL if they are all null, as in
   * {@code n + coalesce(:#a, :#b)}. The list is empty unless parameter i is the last of them.
   */
  List<Integer> coalesceEndingWith(int i) {
    return coalesces.computeIfAbsent(
        i,
        last -> {
          int start = code.startOfCalculatedCoalesce(statement.all().get(last));
          List<Integer> all =
              IntStream.rangeClosed(0, last)
                  .filter(other -> start >= 0 && statement.all().get(other).start() > start)
                  .boxed()
                  .toList();
          return all.stream().anyMatch(it -> isTested(statement.all().get(it))) ? List.of() : all;
        });
  }

  /** Returns whether an IS NULL guards this use of the parameter. */
  private boolean isTested(Placeholder parameter) {
    return Stream.concat(
            sameValues(parameter).stream().filter(it -> !code.areSiblings(it, parameter)),
            code.usesOfAlias(parameter).stream())
        .anyMatch(value -> TESTED.matcher(code.after(value)).lookingAt());
  }

  private List<Placeholder> sameValues(Placeholder value) {
    return value.name() == null
        ? List.of(value)
        : statement.all().stream().filter(other -> value.name().equals(other.name())).toList();
  }

  private boolean reachesCalculation(Connection database, Placeholder parameter)
      throws SQLException {
    Calculation direct = code.calculation(parameter);
    if (direct != Calculation.PASSED) {
      return direct == Calculation.CALCULATED;
    }
    List<Placeholder> uses = new ArrayList<>(code.usesOfAlias(parameter));
    ServerErrorMessage error =
        types.errorWith(database, statement.sql(), List.of(code.operand(parameter)), INERT);
    // ON CONFLICT and RETURNING pass an inserted value on under its column's name.
    column(database, parameter, error)
        .ifPresent(column -> uses.addAll(code.usesOfInserted(column.name)));
    return (error != null && NO_OPERATOR.matcher(error.getMessage()).find())
        || uses.stream().anyMatch(use -> code.calculation(use) == Calculation.CALCULATED);
  }

  /** Returns the column to which the error says that the wrong type cannot be assigned. */
  private Optional<Column> column(
      Connection database, Placeholder value, ServerErrorMessage error) {
    if (error == null || !"transformAssignedExpr".equals(error.getRoutine())) {
      return Optional.empty();
    }
    // Prefer the table that is named last before the parameter.
    int position = value.start();
    String[] tables =
        code.find(CHANGED_TABLE)
            .sorted(
                Comparator.comparingInt(
                    it -> it.start() < position ? position - it.start() : it.start()))
            .map(it -> statement.sql().substring(it.start(1), it.end(1)))
            .toArray(String[]::new);
    return new JdbcTemplate(new SingleConnectionDataSource(database, true))
            .query(
                COLUMN_TYPE,
                (row, n) -> new Column(row.getString(1), row.getString(2)),
                tables,
                error.getMessage())
            .stream()
            .findFirst();
  }
}

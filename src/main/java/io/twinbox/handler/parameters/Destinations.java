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
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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

  /** This type can be added to a number and stays itself, so it gets as far as the column. */
  private static final String ADDABLE = "pg_lsn";

  /** This type has no arithmetic, so it stops at the first calculation. */
  private static final String INERT = "xid";

  private static final Pattern NO_OPERATOR =
      Pattern.compile("[-+*/%%^] %1$s$|\\b%1$s [-+*/%%^] ".formatted(INERT));

  private static final Pattern CAST = Pattern.compile("(?i)\\b(CAST)\\s*\\(");

  /** Matches the type of a cast that follows a parameter directly. */
  private static final Pattern OWN_CAST =
      Pattern.compile(
          "(?i)\\s*(?:::|AS\\s)\\s*((?:numeric|decimal)\\s*\\([\\d\\s,-]+\\)|(?:real|float4)\\b)");

  private static final Pattern AS_TYPE =
      Pattern.compile("(?i)\\bAS\\s[\\w\\s.\"]+(\\([^()]*\\))?(\\[])?\\s*$");

  private static final Pattern CHANGED_TABLE =
      Pattern.compile(
          "(?i)\\b(?:INTO|(?<!\\b(?:DO|THEN|FOR|KEY)\\s{1,99})UPDATE)\\s+(?:ONLY\\s+)?((?:\\w+|\"[^\"]+\")(?:\\.(?:\\w+|\"[^\"]+\"))?)");

  private record Column(String name, String type) {}

  private final SqlParameters statement;
  private final ParameterTypes types;
  private final String code;
  private final Map<Integer, List<String>> storedAs = new ConcurrentHashMap<>();
  private final Map<Integer, Boolean> calculated = new ConcurrentHashMap<>();

  Destinations(SqlParameters statement, ParameterTypes types) {
    this.statement = statement;
    this.types = types;
    code = statement.masked();
  }

  /**
   * Returns the types, such as numeric(12,2), that could round the value: that of its own cast, and
   * that of the column in which it is stored or added directly. A cast to real means to round.
   */
  List<String> storedAs(Connection database, int i) throws SQLException {
    if (!storedAs.containsKey(i)) {
      Matcher cast = OWN_CAST.matcher(code).region(statement.all().get(i).end(), code.length());
      List<String> found = new ArrayList<>(columnType(database, i).stream().toList());
      if (cast.lookingAt() && cast.group(1).endsWith(")")) {
        found.add(cast.group(1));
      } else if (cast.lookingAt()) {
        found.remove("real");
      }
      storedAs.put(i, found);
    }
    return storedAs.get(i);
  }

  private Optional<String> columnType(Connection database, int i) throws SQLException {
    Operand operand = operand(i);
    if (operand.use() == Use.SCALED) {
      return Optional.empty();
    }
    List<Operand> cast = List.of(operand);
    ServerErrorMessage error = types.errorWith(database, statement.sql(), cast, ADDABLE);
    if (error != null && "select_common_type".equals(error.getRoutine())) {
      // The rows of a UNION or of VALUES need one type, as do both sides of a double entry.
      cast = sameValues(i).mapToObj(this::operand).distinct().toList();
      error = types.errorWith(database, statement.sql(), cast, ADDABLE);
    }
    if (error != null && error.getMessage().endsWith(" - " + ADDABLE)) {
      // This type cannot be subtracted from a number, so let the statement add it.
      StringBuilder adding = new StringBuilder(statement.sql());
      Pattern.compile("-(?!>)")
          .matcher(code)
          .results()
          .forEach(it -> adding.setCharAt(it.start(), '+'));
      error = types.errorWith(database, adding.toString(), cast, ADDABLE);
    }
    return column(database, i, error).map(Column::type);
  }

  /** Returns whether a null in this parameter would make the result of a calculation NULL. */
  boolean isCalculatedWith(Connection database, int i) throws SQLException {
    if (!calculated.containsKey(i)) {
      calculated.put(i, !isTested(i) && reachesCalculation(database, i));
    }
    return calculated.get(i);
  }

  private IntStream sameValues(int i) {
    String name = statement.all().get(i).name();
    return IntStream.range(0, statement.all().size())
        .filter(j -> j == i || (name != null && name.equals(statement.all().get(j).name())));
  }

  /** Returns whether the statement has `IS NULL` or the like for the same value. */
  private boolean isTested(int i) {
    return sameValues(i)
        .anyMatch(
            j ->
                code.substring(statement.all().get(j).end())
                    .matches("(?is)(::\\w+|\\s+AS[\\w\\s]+(\\([^()]*\\))?\\))?\\s+IS\\b.*"));
  }

  private boolean reachesCalculation(Connection database, int i) throws SQLException {
    Placeholder parameter = statement.all().get(i);
    Calculation direct = Calculation.of(code, parameter.start(), parameter.end());
    if (direct != Calculation.PASSED) {
      return direct == Calculation.CALCULATED;
    }
    ServerErrorMessage error =
        types.errorWith(database, statement.sql(), List.of(operand(i)), INERT);
    if (error != null && NO_OPERATOR.matcher(error.getMessage()).find()) {
      return true;
    }
    // ON CONFLICT reads the inserted value by its column's name.
    return column(database, i, error).stream()
        .map(
            it ->
                Pattern.compile("(?i)\\bexcluded\\.\"?%s\\b\"?".formatted(Pattern.quote(it.name))))
        .flatMap(inserted -> inserted.matcher(code).results())
        .anyMatch(use -> Calculation.of(code, use.start(), use.end()) == Calculation.CALCULATED);
  }

  /** Returns the whole expression of a parameter, including its casts. */
  private Operand operand(int i) {
    StringBuilder uncast = new StringBuilder(code);
    for (MatchResult cast : CAST.matcher(code).results().toList()) {
      int end = SqlText.closingBracket(code, cast.end());
      Matcher type = AS_TYPE.matcher(code).region(cast.end(), end);
      if (type.find()) {
        // To Operand, abs(x) is a function that passes its argument on.
        uncast.replace(cast.start(), cast.end(1), "abs ");
        uncast.replace(type.start(), end, " ".repeat(end - type.start()));
      }
    }
    // Underscores make a cast with :: an ordinary word of the expression.
    return Operand.of(
        Calculation.CAST.matcher(uncast).replaceAll(it -> "_".repeat(it.group().length())),
        statement.all().get(i));
  }

  /** Returns the column to which the error says that the wrong type cannot be assigned. */
  private Optional<Column> column(Connection database, int i, ServerErrorMessage error) {
    if (error == null || !"transformAssignedExpr".equals(error.getRoutine())) {
      return Optional.empty();
    }
    // Prefer the table that is named last before the parameter.
    int position = statement.all().get(i).start();
    String[] tables =
        CHANGED_TABLE
            .matcher(code)
            .results()
            .sorted(
                Comparator.comparing(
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

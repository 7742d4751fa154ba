package io.twinbox.command.reconcile;

import static java.util.stream.Collectors.joining;

import io.twinbox.command.reconcile.Columns.Column;
import io.twinbox.command.reconcile.Columns.ValueType;
import io.twinbox.errors.Causes;
import io.twinbox.errors.SqlState;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** A user's query that sums amounts in the consumer's own PostgreSQL tables. */
final class PostgresTotals {

  /** Matches :since, :until, and jsonb's operator {@code ?}, which JDBC needs as {@code ??}. */
  private static final Pattern MARK = Pattern.compile("(?U)(?<!:):(since|until)\\b|\\?\\??");

  private static final String EMPTY_AGGREGATE =
      """
      strict $.** ? (@."Node Type" == "Aggregate").Plans[*] ? (@."Actual Rows" == 0 && @."Actual Loops" > 0)
      """;

  private final Path file;
  private final JdbcOperations jdbc;
  private final String subquery;
  private final List<Object> values = new ArrayList<>();
  private final Set<String> parameters = new HashSet<>();
  private final List<Column> columns;

  PostgresTotals(Path file, NamedParameterJdbcTemplate jdbc, Instant since, Instant until) {
    this.file = file;
    this.jdbc = jdbc.getJdbcOperations();
    SqlText text = new SqlText(TopicFile.read(file));
    StringBuilder sql = new StringBuilder(text.withoutEnd());
    int length = sql.length();
    for (MatchResult mark : MARK.matcher(text.code()).results().toList()) {
      int shift = sql.length() - length;
      sql.replace(mark.start() + shift, mark.end() + shift, mark.group(1) == null ? "??" : "?");
      if (mark.group(1) != null) {
        parameters.add("@" + mark.group(1).toUpperCase(Locale.ROOT));
        values.add((mark.group(1).equals("since") ? since : until).atOffset(ZoneOffset.UTC));
      }
    }
    subquery = "(\n" + sql + "\n) AS totals";
    String select = "SELECT * FROM " + subquery + " LIMIT 0";
    columns = explained(() -> this.jdbc.query(select, PostgresTotals::read, values.toArray()));
  }

  private static List<Column> read(ResultSet rows) throws SQLException {
    ResultSetMetaData result = rows.getMetaData();
    List<Column> columns = new ArrayList<>();
    for (int i = 1; i <= result.getColumnCount(); i++) {
      ValueType type =
          switch (result.getColumnType(i)) {
            case Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC ->
                ValueType.EXACT_NUMBER;
            case Types.REAL, Types.DOUBLE -> ValueType.FLOATING_POINT;
            case Types.TIMESTAMP -> ValueType.TIMESTAMP;
            default -> ValueType.OTHER;
          };
      columns.add(new Column(result.getColumnLabel(i), type));
    }
    return columns;
  }

  List<Column> columns() {
    return columns;
  }

  boolean hasSpan() {
    return !values.isEmpty();
  }

  /** Takes the name as BigQuery writes it, such as {@link Token#SINCE}. */
  boolean uses(String parameter) {
    return parameters.contains(parameter);
  }

  /**
   * Runs the query again, and returns whether each of its aggregates had rows. That tells postings
   * which add up to zero from a count of nothing.
   */
  boolean sumsRows() {
    String explain = "EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) SELECT * FROM " + subquery;
    String plan = explained(() -> jdbc.queryForObject(explain, String.class, values.toArray()));
    return !jdbc.queryForObject(
        "SELECT jsonb_path_exists(CAST(? AS jsonb), CAST(? AS jsonpath))",
        Boolean.class,
        plan,
        EMPTY_AGGREGATE);
  }

  /** Runs the query, and saves its sums in the column {@code side} of the table twinbox_amount. */
  void load(Columns order, String side) {
    String names = order.groups().stream().map(this::groupValue).collect(joining(", "));
    String totals =
        IntStream.range(0, order.totals().size())
            .mapToObj(i -> "(%d, CAST(%s AS numeric))".formatted(i, quote(order.totals().get(i))))
            .collect(joining(", "));
    String insert =
        """
        INSERT INTO pg_temp.twinbox_amount (names, total, %s)
        SELECT CAST(ARRAY[%s] AS text[]), amount.*
        FROM %s, LATERAL (VALUES %s) AS amount
        """
            .formatted(side, names, subquery, totals);
    explained(() -> jdbc.update(insert, values.toArray()));
  }

  /** Returns SQL that normalises a group's value: 1.0 becomes "1", and midnight UTC just a date. */
  private String groupValue(String name) {
    String text =
        switch (column(name).type()) {
          case EXACT_NUMBER -> "CAST(trim_scale(%s) AS text)";
          case TIMESTAMP -> "regexp_replace(CAST(CAST(%s AS timestamp) AS text), ' 00:00:00$', '')";
          default -> "CAST(%s AS text)";
        };
    return text.formatted(quote(name));
  }

  private String quote(String name) {
    return "totals.\"" + column(name).label().replace("\"", "\"\"") + "\"";
  }

  private Column column(String name) {
    return columns.stream().filter(column -> column.name().equals(name)).findAny().orElseThrow();
  }

  private <T> T explained(Supplier<T> statement) {
    try {
      return statement.get();
    } catch (DataAccessException e) {
      if (SqlState.isTransient(e) && !SqlState.isReadOnly(e)) {
        throw e;
      }
      // Drop the error's position, which refers to the generated SQL and not to the user's file.
      String error = Causes.describe(e).replaceAll("^ERROR: | Position: \\d+", "");
      throw new IllegalArgumentException(
          "%s: %s%s"
              .formatted(
                  file,
                  error,
                  SqlState.isPermissionDenied(e)
                      ? ". Grant SELECT in business-grants.sql. Read a table with row security through a view of its owner."
                      : ""));
    }
  }
}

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
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** A pair's statement for the consumer's own tables. */
final class PostgresTotals {

  private final Path file;
  private final NamedParameterJdbcTemplate jdbc;
  private final String subquery;
  private final Map<String, Object> span;
  private final List<Column> columns;

  PostgresTotals(Path file, NamedParameterJdbcTemplate jdbc, Instant since, Instant until) {
    this.file = file;
    this.jdbc = jdbc;
    subquery = "(\n" + new SqlText(TopicFile.read(file)).withoutEnd() + "\n) AS totals";
    span = Map.of("since", since.atOffset(ZoneOffset.UTC), "until", until.atOffset(ZoneOffset.UTC));
    columns =
        explained(
            () -> jdbc.query("SELECT * FROM " + subquery + " LIMIT 0", span, PostgresTotals::read));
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

  /** Adds the result to twinbox_amount, in a transaction that can write only temporary tables. */
  void load(Columns order) {
    String names = order.groups().stream().map(this::groupValue).collect(joining(", "));
    String totals =
        IntStream.range(0, order.totals().size())
            .mapToObj(i -> "(%d, CAST(%s AS numeric))".formatted(i, quote(order.totals().get(i))))
            .collect(joining(", "));
    String insert =
        """
        INSERT INTO pg_temp.twinbox_amount (names, total, postgres)
        SELECT CAST(ARRAY[%s] AS text[]), amount.*
        FROM %s, LATERAL (VALUES %s) AS amount
        """
            .formatted(names, subquery, totals);
    jdbc.getJdbcOperations().execute("BEGIN READ ONLY");
    try {
      explained(() -> jdbc.update(insert, span));
    } finally {
      jdbc.getJdbcOperations().execute("COMMIT");
    }
  }

  /** As text, so that a number equals its digits, and midnight UTC equals its date. */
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
      // The position is in our text, not in the file.
      String error = Causes.describe(e).replaceAll("^ERROR: | Position: \\d+", "");
      throw new IllegalArgumentException(
          "%s: %s%s"
              .formatted(
                  file,
                  error,
                  SqlState.isPermissionDenied(e) ? ". Grant SELECT in business-grants.sql." : ""));
    }
  }
}

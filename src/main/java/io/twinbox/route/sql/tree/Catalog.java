package io.twinbox.route.sql.tree;

import static java.util.stream.Collectors.toSet;

import com.google.common.base.Splitter;
import io.twinbox.database.SqlResources;
import io.twinbox.route.sql.tree.Effects.Access;
import io.twinbox.route.sql.tree.Effects.Action;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Looks up types, functions and tables in PostgreSQL's catalog, and remembers the answers. */
public final class Catalog {

  /** A tree names an object by its oid, and words by its name. The other parts are null. */
  record Name(Long oid, String schema, String name) {

    static Name of(long oid) {
      return new Name(oid, null, null);
    }
  }

  /**
   * What a type can hold.
   *
   * @param type its name, such as numeric(12,2). For a domain or an array, that of its values
   * @param decimals the decimal places to which it rounds, or null
   * @param length the characters to which a cast cuts, or null
   */
  public record Limit(String type, Integer decimals, Integer length) {

    public boolean isInteger() {
      return Set.of("smallint", "integer", "bigint").contains(type);
    }
  }

  /**
   * A function, a procedure, or the body of a DO, whose name is empty.
   *
   * @param source its SQL or PL/pgSQL, or null for another language. It is empty for C
   * @param isStable whether it reads with the snapshot of the statement that calls it
   * @param isTwinbox whether it is one of the functions that Twinbox offers to handlers
   */
  public record Routine(
      String name,
      String source,
      boolean isBuiltIn,
      boolean isStrict,
      boolean isStable,
      boolean isTwinbox,
      boolean isOfExtension) {

    static Routine anonymous(String source) {
      return new Routine("", source, false, false, false, false, false);
    }
  }

  /**
   * A table or a view.
   *
   * @param oid 0 if there is no permanent table of this name
   * @param family the table's own name, or that of the table of which it is a partition
   * @param derivedColumns the numbers of its generated columns, and of those that a trigger may set
   * @param lockName its name in a LOCK statement, or null if LOCK cannot protect its readers
   * @param mayExclude whether the user may lock other writers out
   */
  record Table(
      long oid,
      String name,
      String family,
      boolean isView,
      List<String> columns,
      Set<Integer> derivedColumns,
      List<Set<Integer>> uniqueKeys,
      String lockName,
      boolean mayExclude) {}

  final Connection connection;

  /** What has been looked up, including names that were not found. */
  final Set<Table> tables = new HashSet<>();

  final Set<String> functions = new HashSet<>();

  private final JdbcTemplate jdbc;
  private final Map<List<Object>, List<?>> answers = new HashMap<>();

  public Catalog(Connection connection) {
    this.connection = connection;
    jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
  }

  @SuppressWarnings("unchecked") // Each file is always read by the same mapper.
  private <T> List<T> query(String file, RowMapper<T> mapper, Object... arguments) {
    return (List<T>)
        answers.computeIfAbsent(
            List.of(file, Arrays.deepToString(arguments)),
            _ -> jdbc.query(SqlResources.read("sql/catalog/" + file + ".sql"), mapper, arguments));
  }

  Limit limit(long type, int modifier) {
    RowMapper<Limit> limit =
        (row, _) ->
            new Limit(
                row.getString("type"),
                row.getObject("decimals", Integer.class),
                row.getObject("length", Integer.class));
    return query("type", limit, type, modifier).stream().findAny().orElse(null);
  }

  String operator(long oid) {
    return String.join("", query("operator", (row, _) -> row.getString(1), oid));
  }

  List<Routine> routines(Name name) {
    RowMapper<Routine> routine =
        (row, _) ->
            new Routine(
                row.getString("name"),
                row.getString("source"),
                row.getBoolean("is_built_in"),
                row.getBoolean("is_strict"),
                row.getBoolean("is_stable"),
                row.getBoolean("is_twinbox"),
                row.getBoolean("is_of_extension"));
    List<Routine> found = query("routines", routine, name.oid(), name.schema(), name.name());
    functions.add(found.isEmpty() ? String.valueOf(name.name()) : found.getFirst().name());
    return found;
  }

  Table table(Name name) {
    RowMapper<Table> table =
        (row, _) ->
            new Table(
                row.getLong("oid"),
                row.getString("name"),
                row.getString("family"),
                row.getBoolean("is_view"),
                List.of((String[]) row.getArray("columns").getArray()),
                derivedColumns(row),
                Stream.of((String[]) row.getArray("unique_keys").getArray())
                    .map(key ->
                        Splitter.on(' ').splitToStream(key).map(Integer::valueOf).collect(toSet()))
                    .toList(),
                row.getString("lock_name"),
                row.getBoolean("may_exclude"));
    String written = String.valueOf(name.name());
    Table found =
        query("table", table, name.oid(), name.schema(), name.name()).stream()
            .findAny()
            .orElse(
                new Table(0, written, written, false, List.of(), Set.of(), List.of(), null, false));
    tables.add(found);
    return found;
  }

  private static Set<Integer> derivedColumns(ResultSet table) throws SQLException {
    boolean setsAny =
        Stream.of((String[]) table.getArray("trigger_sources").getArray())
            .flatMap(source -> Words.statements(source).stream())
            .anyMatch(Words::replacesRow);
    return Set.of(
        (Integer[]) table.getArray(setsAny ? "changeable_columns" : "derived_columns").getArray());
  }

  /**
   * Returns what a write sets off: triggers, the functions of checks, and foreign keys' actions.
   */
  Effects consequences(Access write) {
    Object[] arguments = {
      write.table().oid(), write.action().events, write.columns().toArray(Integer[]::new)
    };
    Effects effects = new Effects();
    // The write itself is the row with no function.
    for (long function : query("triggers", (row, _) -> row.getLong(1), arguments)) {
      if (function == 0) {
        effects.inOrder.add(Effects.WRITE);
      } else {
        routines(Name.of(function)).forEach(effects::call);
      }
    }
    RowMapper<Map.Entry<Long, Action>> cascade =
        (row, _) -> Map.entry(row.getLong(1), Action.valueOf(row.getString(2)));
    for (Map.Entry<Long, Action> child : query("cascades", cascade, arguments)) {
      effects.add(
          new Access(
              child.getValue(), table(Name.of(child.getKey())), null, Access.ANY_COLUMN, Map.of()));
    }
    return effects;
  }
}

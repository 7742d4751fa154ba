package io.twinbox.database;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Finds the functions and views whose definitions in {@code sql/functions} differ from what the
 * migrations create. Instead of parsing SQL, it runs each definition in a migrated database, and
 * asks PostgreSQL what has changed.
 */
final class FunctionFiles {

  /**
   * Lists the definitions of all functions and views, for comparison. A function's search path is
   * left out, because R__roles.sql overwrites it. Comment lines are left out too, so that rewording
   * a comment needs no migration.
   */
  private static final String DEFINITIONS =
      """
      SELECT kind, signature, text, has_search_path, coalesce(regexp_replace(description, '\\s+', ' ', 'g'), '') AS description
      FROM (SELECT 'FUNCTION', CAST(CAST(oid AS regprocedure) AS text),
                   regexp_replace(pg_get_functiondef(oid), '\\n( SET search_path TO| *--) [^\\n]*', '', 'g'),
                   CAST(proconfig AS text) LIKE '%search_path=%' IS TRUE, obj_description(oid, 'pg_proc'), xmin
            FROM pg_proc
            WHERE pronamespace = CAST('public' AS regnamespace)
            UNION ALL
            SELECT 'VIEW', CAST(CAST(ev_class AS regclass) AS text), concat(reloptions, pg_get_viewdef(ev_class)),
                   false, obj_description(ev_class, 'pg_class'), pg_rewrite.xmin
            FROM pg_class
            JOIN pg_rewrite ON ev_class = pg_class.oid
            WHERE relnamespace = CAST('public' AS regnamespace) AND relkind = 'v'
           ) AS definition (kind, signature, text, has_search_path, description, written_by)
      """;

  private static final String JUST_WRITTEN =
      DEFINITIONS + "WHERE written_by = CAST(pg_current_xact_id() AS xid) ORDER BY signature";

  private static final String LOCK_VIEWS =
      """

      -- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
      SELECT twinbox_lock_with_retries('%s');
      """;

  record Definition(
      String kind, String signature, String text, boolean hasSearchPath, String description) {

    boolean worksLike(Definition other) {
      return other != null && text.equals(other.text) && hasSearchPath == other.hasSearchPath;
    }
  }

  /**
   * One entry of an SQL file: a heading, the lines of a description, an empty line, and a
   * definition.
   */
  private record Section(String place, String description, String sql) {

    static Section parse(Path file, String text) {
      String place = "%s in %s".formatted(text.lines().findFirst().orElse(""), file);
      String[] parts = text.split("\n\n", 2);
      List<String> description = parts[0].lines().skip(1).toList();
      if (parts.length < 2 || !description.stream().allMatch(line -> line.startsWith("--"))) {
        throw new AssertionError(place + " needs an empty line before its definition");
      }
      String words = description.stream().map(line -> line.substring(2)).collect(joining(" "));
      return new Section(place, words.replaceAll("\\s+", " ").strip(), parts[1].strip());
    }
  }

  private final Connection connection;
  private final JdbcTemplate jdbc;
  private final Map<String, Definition> migrated;
  private final Set<String> defined = new HashSet<>();
  private final List<String> viewLocks = new ArrayList<>();
  private final StringBuilder changes = new StringBuilder();

  private FunctionFiles(Connection connection) {
    this.connection = connection;
    jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    migrated = query(DEFINITIONS).stream().collect(toMap(Definition::signature, it -> it));
  }

  /**
   * Returns the SQL that updates a database's functions and views to match the files in a folder.
   *
   * @param scratch a database with all existing migrations applied, which this method changes
   */
  static String changes(Path folder, DataSource scratch) throws IOException, SQLException {
    try (Connection connection = scratch.getConnection()) {
      FunctionFiles files = new FunctionFiles(connection);
      connection.setAutoCommit(false);
      files.defineAll(sections(folder));
      assertThat(files.migrated.keySet().stream().filter(it -> !files.defined.contains(it)))
          .as(
              "These functions or views are missing in %s. Keep them if the last release uses them, or if the manual lists them. Otherwise, write a DROP statement into the migration",
              folder)
          .isEmpty();
      String locks = String.join("; ", files.viewLocks);
      return (locks.isEmpty() ? "" : LOCK_VIEWS.formatted(locks)) + files.changes;
    }
  }

  private static List<Section> sections(Path folder) throws IOException {
    List<Section> sections = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".sql")).sorted().toList()) {
        String[] parts = Files.readString(file).replace("\r\n", "\n").split("(?m)^-- ==== ");
        assertThat(parts[0].replaceAll("--.*", ""))
            .as("In %s, a definition needs the heading `-- ==== NAME`", file)
            .isBlank();
        Stream.of(parts).skip(1).forEach(text -> sections.add(Section.parse(file, text)));
      }
    }
    return sections;
  }

  /** Runs all definitions, and retries those that fail, because they may depend on later ones. */
  private void defineAll(List<Section> sections) throws SQLException {
    List<Section> failed = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    for (Section section : sections) {
      try {
        define(section);
        connection.commit();
      } catch (DataAccessException e) {
        connection.rollback();
        failed.add(section);
        errors.add(section.place + ": " + e.getMostSpecificCause().getMessage());
      }
    }
    if (failed.size() < sections.size()) {
      defineAll(failed);
    } else if (!failed.isEmpty()) {
      throw new AssertionError(String.join("\n", errors));
    }
  }

  private void define(Section section) {
    jdbc.execute(section.sql);
    List<Definition> written = query(JUST_WRITTEN);
    if (!written.stream().allMatch(it -> it.worksLike(migrated.get(it.signature)))) {
      changes.append("\n").append(section.sql).append("\n");
    }
    for (Definition definition : written) {
      if (!defined.add(definition.signature)) {
        throw new AssertionError(section.place + " is defined twice");
      }
      Definition before = migrated.get(definition.signature);
      if (definition.kind.equals("VIEW") && before != null && !definition.worksLike(before)) {
        viewLocks.add("ALTER VIEW %s RESET (security_barrier)".formatted(definition.signature));
      }
      if (!definition.description.equals(section.description)) {
        changes.append(
            "\nCOMMENT ON %s %s IS\n  '%s';\n"
                .formatted(
                    definition.kind, definition.signature, section.description.replace("'", "''")));
      }
    }
  }

  private List<Definition> query(String sql) {
    return jdbc.query(sql, new DataClassRowMapper<>(Definition.class));
  }
}

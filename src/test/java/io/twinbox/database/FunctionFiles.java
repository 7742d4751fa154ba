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
 * Finds what {@code sql/functions} changes in a migrated database. It parses no SQL: each
 * definition runs there, and PostgreSQL tells which functions are different afterwards.
 */
final class FunctionFiles {

  /** The value of a search path is left out, because R__roles.sql replaces it. */
  private static final String FUNCTIONS =
      """
      SELECT CAST(CAST(oid AS regprocedure) AS text) AS signature,
             regexp_replace(pg_get_functiondef(oid), '\\n SET search_path TO [^\\n]*', '') AS definition,
             CAST(proconfig AS text) LIKE '%search_path=%' IS TRUE AS has_search_path,
             coalesce(regexp_replace(obj_description(oid, 'pg_proc'), '\\s+', ' ', 'g'), '') AS description
      FROM pg_proc
      WHERE pronamespace = CAST('public' AS regnamespace)
      """;

  private static final String JUST_WRITTEN =
      FUNCTIONS + "AND xmin = CAST(pg_current_xact_id() AS xid) ORDER BY signature";

  record Function(String signature, String definition, boolean hasSearchPath, String description) {

    boolean worksLike(Function other) {
      return other != null
          && definition.equals(other.definition)
          && hasSearchPath == other.hasSearchPath;
    }
  }

  /** A heading, the lines of a description, an empty line, and a definition. */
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
  private final Map<String, Function> migrated;
  private final Set<String> defined = new HashSet<>();
  private final StringBuilder changes = new StringBuilder();

  private FunctionFiles(Connection connection) {
    this.connection = connection;
    jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    migrated = query(FUNCTIONS).stream().collect(toMap(Function::signature, it -> it));
  }

  /**
   * Returns the statements that give a migrated database the functions of a folder.
   *
   * @param scratch such a database, which this changes
   */
  static String changes(Path folder, DataSource scratch) throws IOException, SQLException {
    try (Connection connection = scratch.getConnection()) {
      FunctionFiles files = new FunctionFiles(connection);
      connection.setAutoCommit(false);
      files.defineAll(sections(folder));
      assertThat(files.migrated.keySet().stream().filter(it -> !files.defined.contains(it)))
          .as(
              "These functions are missing in %s. Keep them if a release has them, because programs and older pods may call them. Otherwise, write a DROP FUNCTION into the migration",
              folder)
          .isEmpty();
      return files.changes.toString();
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

  /** A definition that fails is tried again after the others, because it may call one of them. */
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
    List<Function> functions = query(JUST_WRITTEN);
    if (!functions.stream().allMatch(it -> it.worksLike(migrated.get(it.signature)))) {
      changes.append("\n").append(section.sql).append("\n");
    }
    for (Function function : functions) {
      if (!defined.add(function.signature)) {
        throw new AssertionError(section.place + " is defined twice");
      }
      if (!function.description.equals(section.description)) {
        changes.append(
            "\nCOMMENT ON FUNCTION %s IS\n  '%s';\n"
                .formatted(function.signature, section.description.replace("'", "''")));
      }
    }
  }

  private List<Function> query(String sql) {
    return jdbc.query(sql, new DataClassRowMapper<>(Function.class));
  }
}

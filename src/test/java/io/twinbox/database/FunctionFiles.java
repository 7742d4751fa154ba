package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.files.SqlText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Collects the current definition of each function from the migrations. PostgreSQL tells which
 * function a statement defines: it runs again on the migrated database, and is rolled back.
 */
final class FunctionFiles {

  private static final Pattern CREATE =
      Pattern.compile("(?i)\\bCREATE\\s+(?:OR\\s+REPLACE\\s+)?(FUNCTION|PROCEDURE)\\b");
  private static final Pattern ALTER = Pattern.compile("(?i)ALTER\\s+(FUNCTION|PROCEDURE)\\b");

  private static final String FUNCTIONS =
      """
      SELECT CAST(CAST(oid AS regprocedure) AS text) AS signature, proname AS name, CAST(ctid AS text) AS row_version,
             concat(prosrc, pg_get_function_sqlbody(oid)) AS body,
             coalesce(regexp_replace(obj_description(oid, 'pg_proc') || ' ', '(.{1,120}) ', E'-- \\\\1\\n', 'g'), '') AS description
      FROM pg_proc
      WHERE pronamespace = CAST('public' AS regnamespace)
      """;

  record Function(
      String signature, String name, String rowVersion, String body, String description) {

    /** The first word of its name. */
    String subject() {
      return name.replaceFirst("^pubsub_", "").split("_", -1)[0];
    }
  }

  /**
   * @param comment the lines directly above it
   */
  private record Statement(String migration, String comment, String sql) {

    boolean alters() {
      return ALTER.matcher(sql).lookingAt();
    }
  }

  private final JdbcTemplate jdbc;
  private final Map<String, Function> live = new HashMap<>();

  /** For each signature, its last definition, and the statements that have altered it since. */
  private final Map<String, List<Statement>> current = new HashMap<>();

  private FunctionFiles(Connection connection) {
    jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    functions().forEach(function -> live.put(function.signature, function));
  }

  /**
   * Returns the text of each file by its name.
   *
   * @param migrations their texts by file name, oldest first
   */
  static Map<String, String> of(DataSource migrated, Map<String, String> migrations, String command)
      throws SQLException {
    try (Connection connection = migrated.getConnection()) {
      FunctionFiles files = new FunctionFiles(connection);
      connection.setAutoCommit(false);
      List<Statement> statements = new ArrayList<>();
      migrations.forEach((name, text) -> statements.addAll(statements(name, text)));
      Collections.reverse(statements);
      for (Statement statement : statements) {
        if (statement.alters() || CREATE.matcher(statement.sql).find()) {
          files.replay(statement);
          connection.rollback();
        }
      }
      return files.texts(command);
    }
  }

  private static List<Statement> statements(String migration, String text) {
    String code = new SqlText(text).code();
    List<Statement> statements = new ArrayList<>();
    int from = 0;
    for (int end = code.indexOf(';'); end >= 0; end = code.indexOf(';', from)) {
      int start = end - code.substring(from, end).stripLeading().length();
      String above = text.substring(from, start);
      String comment = above.substring(above.lastIndexOf("\n\n") + 1).stripLeading();
      statements.add(new Statement(migration, comment, text.substring(start, end + 1)));
      from = end + 1;
    }
    return statements;
  }

  private List<Function> functions() {
    return jdbc.query(FUNCTIONS, new DataClassRowMapper<>(Function.class));
  }

  private void replay(Statement statement) {
    try {
      jdbc.execute("SET LOCAL check_function_bodies = off");
      jdbc.execute(CREATE.matcher(statement.sql).replaceFirst("CREATE OR REPLACE $1"));
    } catch (DataAccessException e) {
      // It no longer fits the schema. If it should, its function is reported as having no source.
      return;
    }
    for (Function function : functions()) {
      Function original = live.get(function.signature);
      if (original == null
          || original.rowVersion.equals(function.rowVersion)
          || isFound(original)) {
        continue;
      }
      assertThat(function.body)
          .as("%s in %s is not what the database runs", function.signature, statement.migration)
          .isEqualTo(original.body);
      current.computeIfAbsent(function.signature, key -> new ArrayList<>()).add(0, statement);
    }
  }

  private boolean isFound(Function function) {
    List<Statement> statements = current.get(function.signature);
    return statements != null && !statements.get(0).alters();
  }

  private Map<String, String> texts(String command) {
    assertThat(live.values())
        .filteredOn(function -> !isFound(function))
        .extracting(Function::signature)
        .as("Functions without a source. Give each a CREATE FUNCTION of its own in a migration")
        .isEmpty();
    // A set, because one DO block defines several forms of outbox_put.
    Map<String, LinkedHashSet<String>> subjects = new TreeMap<>();
    live.values().stream()
        .sorted(Comparator.comparing(Function::signature))
        .forEach(
            function ->
                subjects
                    .computeIfAbsent(function.subject(), key -> new LinkedHashSet<>())
                    .add(text(function)));
    Map<String, String> files = new TreeMap<>();
    subjects.forEach(
        (subject, functions) ->
            files.put(
                subject + ".sql",
                """
                -- The %s functions after all migrations, for reading. Twinbox runs the files in sql/schema/, never this one.
                -- There, R__roles.sql sets who may call each function, whose rights it has, and its search path.
                -- Generated by: %s

                %s"""
                    .formatted(subject, command, String.join("\n", functions))));
    return files;
  }

  private String text(Function function) {
    StringBuilder text = new StringBuilder();
    for (Statement statement : current.get(function.signature)) {
      text.append(
          statement.alters()
              ? "\n-- From %s\n".formatted(statement.migration)
              : "-- ==== %s, from %s\n%s\n"
                  .formatted(function.name, statement.migration, function.description));
      text.append(statement.comment).append(statement.sql).append('\n');
    }
    return text.toString();
  }
}

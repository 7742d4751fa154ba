package io.twinbox.dev;

import io.twinbox.files.TopicFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs SQL in the local run's database, so that a developer does not need psql. */
@Command(name = "sql", description = "Runs SQL in the local run's database.")
final class SqlCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private RunningProject project;

  @Parameters(
      paramLabel = "SQL",
      description = "Statements, or the name of a file that ends with .sql")
  private String sql;

  @Override
  public Integer call() throws SQLException {
    PrintWriter out = spec.commandLine().getOut();
    String text = sql.endsWith(".sql") ? TopicFile.read(Path.of(sql)) : sql;
    try (Connection database = project.connect();
        Statement statement = database.createStatement()) {
      for (boolean hasRows = statement.execute(text);
          hasRows || statement.getUpdateCount() >= 0;
          hasRows = statement.getMoreResults()) {
        if (hasRows) {
          print(statement.getResultSet(), out);
        } else {
          out.println("Rows changed: " + statement.getUpdateCount());
        }
      }
      for (SQLWarning warning = statement.getWarnings();
          warning != null;
          warning = warning.getNextWarning()) {
        spec.commandLine().getErr().println(warning.getMessage());
      }
    }
    return 0;
  }

  private static void print(ResultSet result, PrintWriter out) throws SQLException {
    int[] widths = new int[result.getMetaData().getColumnCount()];
    List<String[]> rows = new ArrayList<>();
    while (rows.isEmpty() || result.next()) {
      String[] row = new String[widths.length];
      for (int i = 0; i < row.length; i++) {
        row[i] =
            rows.isEmpty()
                ? result.getMetaData().getColumnLabel(i + 1)
                : Objects.toString(result.getString(i + 1), "");
        widths[i] = Math.max(widths[i], row[i].length());
      }
      rows.add(row);
    }
    for (String[] row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.length; i++) {
        line.append(row[i]).append(" ".repeat(widths[i] - row[i].length() + 2));
      }
      out.println(line.toString().stripTrailing());
    }
    if (rows.size() == 1) {
      out.println("(no rows)");
    }
  }
}

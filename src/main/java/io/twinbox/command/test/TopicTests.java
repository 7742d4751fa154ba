package io.twinbox.command.test;

import io.twinbox.check.FolderCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.core.env.ConfigurableEnvironment;

/** Runs the tests in a consumer's folder, which docs/test-a-topic.md describes. */
public final class TopicTests {

  /**
   * The result of one test.
   *
   * @param mistakes one message for each failure, or none if the test passes
   * @param warnings problems that do not fail the test
   * @param skipped why the local BigQuery cannot run the test, or null if the test has run
   */
  public record Result(String test, List<String> mistakes, List<String> warnings, String skipped) {

    public Result(String test, List<String> mistakes) {
      this(test, mistakes, List.of(), null);
    }

    public boolean passed() {
      return !failed() && skipped == null;
    }

    public boolean failed() {
      return !mistakes.isEmpty();
    }
  }

  private TopicTests() {}

  /** Runs a folder's tests without committing. The settings in {@code others} take precedence. */
  public static List<Result> run(Path topicDir, DataSource server, Map<String, Object> others)
      throws Exception {
    return run(topicDir, () -> new Tables(server, topicDir), others);
  }

  /** Runs a folder's tests. A database is requested only if the folder has tests or a handler. */
  public static List<Result> run(
      Path topicDir, Supplier<TestDatabase> provider, Map<String, Object> others) throws Exception {
    ConfigurableEnvironment settings = TopicSettings.read(topicDir, others);
    List<TestCase> tests = new ArrayList<>();
    for (TestFile file : TestFile.in(topicDir)) {
      file.tests().forEach(test -> tests.add(new TestCase(file, test, settings)));
    }
    List<Result> results = new ArrayList<>();
    if (tests.isEmpty() && !Folders.hasHandler(topicDir)) {
      return results;
    }
    try (TestDatabase tables = provider.get();
        Sandbox database = new Sandbox(tables.dataSource(), "10s")) {
      tables.prepare(database.connection.getConnection());
      try (HandlerRunner handler = new HandlerRunner(topicDir, settings, database)) {
        for (TestCase test : tests) {
          results.add(test.run(handler, tables));
        }
      }
    }
    return results;
  }

  /** Checks a folder against the tables that already exist in the database. */
  public static List<Finding> check(FolderCheck folder, DataSource server) throws SQLException {
    try (Sandbox database = new Sandbox(server, "0")) {
      return folder.mistakes(database.connection);
    }
  }

  public static List<Finding> checkWithTables(FolderCheck folder, TestDatabase tables)
      throws SQLException {
    try (Sandbox database = new Sandbox(tables.dataSource(), "10s")) {
      Connection session = database.connection.getConnection();
      tables.prepare(session);
      List<Finding> mistakes = folder.mistakes(database.connection);
      folder.statements().forEach(statement -> tables.check(session, statement));
      return mistakes;
    }
  }
}

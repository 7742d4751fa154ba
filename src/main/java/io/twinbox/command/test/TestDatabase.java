package io.twinbox.command.test;

import io.twinbox.handler.Statement;
import java.sql.Connection;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;

/** Where one folder is checked and tested. */
public interface TestDatabase extends AutoCloseable {

  DataSource dataSource();

  /** Makes the folder's tables visible in a transaction that is never committed. */
  void prepare(Connection session);

  /**
   * Runs a test, and returns its mistakes. It may run again, to find rights that production lacks.
   *
   * @param place the test's file and line
   * @param attempt undoes its work. It gets the role for the handler, or "none" for the session's
   */
  default List<String> test(
      DataSource session, String place, Function<String, List<String>> attempt) {
    return attempt.apply("none");
  }

  /** Looks for rights that a statement lacks in production. */
  default void check(Connection session, Statement statement) {}

  @Override
  default void close() {}
}

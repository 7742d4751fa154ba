package io.twinbox.command.test;

import io.twinbox.route.Statement;
import java.sql.Connection;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;

/** The database in which one topic's or consumer's folder is checked and tested. */
public interface TestDatabase extends AutoCloseable {

  DataSource dataSource();

  /**
   * Makes the tables that the tests need available on this connection. Its transaction is never
   * committed.
   */
  void prepare(Connection session);

  /**
   * Runs a user's test, and returns its failures. An implementation may run it under several
   * PostgreSQL roles, to find out which permissions the handler lacks.
   *
   * @param place the test's file and line
   * @param attempt runs the test under the given role (or "none"), and rolls back
   */
  default List<String> test(
      DataSource session, String place, Function<String, List<String>> attempt) {
    return attempt.apply("none");
  }

  /** Reports database permissions that the statement needs, but would lack in production. */
  default void check(Connection session, Statement statement) {}

  @Override
  default void close() {}
}

package io.twinbox.command.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.check.FolderCheck;
import io.twinbox.project.Project;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.PgConnection;

@Tag("slow")
public class SandboxTest extends TwinboxTest {

  private static final String INSERT = "INSERT INTO effect VALUES ('committed')";

  /** Simulates a user's bean or library that commits or rolls back the handler's transaction. */
  public static class Committer {

    private DataSource database;

    public void setDatabase(DataSource database) {
      this.database = database;
    }

    public void init() throws SQLException {
      end("commit");
    }

    public void handle(Exchange exchange) throws SQLException {
      database = exchange.getContext().getRegistry().findSingleByType(DataSource.class);
      end(exchange.getMessage().getBody(String.class));
    }

    private void end(String how) throws SQLException {
      try (Connection joined = database.getConnection();
          Statement statement = joined.createStatement()) {
        // Twinbox's wrapper would ignore a commit, so get the underlying connection.
        Connection connection = statement.getConnection();
        statement.execute(INSERT);
        switch (how) {
          case "commit" -> connection.commit();
          case "autocommit" -> connection.setAutoCommit(true);
          case "driver" -> connection.unwrap(PgConnection.class).commit();
          case "rollback" -> {
            connection.rollback();
            connection.setAutoCommit(true);
            statement.execute(INSERT);
          }
          default -> statement.execute(how);
        }
      }
    }
  }

  @BeforeEach
  void nameTheConsumer() throws IOException {
    topicFile("topic.properties", "topic.name=orders\ntwinbox.consumer=ledger");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "commit",
        "autocommit",
        "driver",
        "rollback",
        "SET CONSTRAINTS ALL IMMEDIATE; RESET ALL; DISCARD TEMP; COMMIT",
        "ROLLBACK; " + INSERT + "; COMMIT"
      })
  void aHandlerCannotCommitDuringTheRehearseCommand(String how) throws IOException {
    handle("{bean: {beanType: '%s', method: handle}}".formatted(Committer.class.getName()));
    put(how);

    assertThatThrownBy(() -> Rehearsal.run(topicDir, topicDir, jdbc.getDataSource(), 1, line -> {}))
        .hasMessageContaining("The handler has ended its transaction");
    assertThat(effects()).isEmpty();
  }

  @Test
  void aHandlerCannotCommitDuringTheTestCommand() throws Exception {
    handle("{bean: {beanType: '%s', method: handle}}".formatted(Committer.class.getName()));

    assertThat(mistakes("events: [payload: commit], expect: {effect: [what: committed]}"))
        .singleElement()
        .asString()
        .contains("The handler has ended its transaction");
    assertThat(effects()).isEmpty();
  }

  @Test
  void aBeanCannotCommitDuringTheCheckCommand() throws Exception {
    topicFile(
        "handle.camel.yaml",
        """
        - beans: [{name: early, type: '%s', initMethod: init, properties: {database: '#bean:dataSource'}}]
        - from: {uri: 'direct:handle', steps: [bean: {ref: early, method: handle}]}
        """
            .formatted(Committer.class.getName()));

    assertThat(
            TopicTests.check(
                new FolderCheck(Project.in(List.of(topicDir)), topicDir, warning -> {}),
                jdbc.getDataSource()))
        .filteredOn(mistake -> !Checks.isAboutSettings(mistake))
        .asString()
        .containsAnyOf("Twinbox never commits here", "in a read-only transaction");
    assertThat(effects()).isEmpty();
  }

  @Test
  void eachTestEventBehavesAsIfItHadItsOwnTransaction() throws Exception {
    topicFile(
        "business-tables.sql",
        """
        CREATE TABLE seen (what text);
        CREATE TABLE parent (id serial PRIMARY KEY);
        CREATE TABLE child (id int REFERENCES parent DEFERRABLE INITIALLY DEFERRED);
        CREATE FUNCTION apply() RETURNS void LANGUAGE plpgsql AS $$
        BEGIN
          CREATE TEMPORARY TABLE staged () ON COMMIT DROP;
          INSERT INTO child VALUES (nextval('parent_id_seq'));
          INSERT INTO parent VALUES (currval('parent_id_seq'));
          INSERT INTO seen VALUES ('tenant:' || coalesce(current_setting('app.tenant', true), ''));
          SET LOCAL app.tenant = 'other';
        END $$;
        """);
    handle("{to: 'sql:SELECT apply()'}");

    assertThat(
            mistakes(
                "events: [payload: a, payload: b], expect: {seen: [what: 'tenant:', what: 'tenant:']}"))
        .isEmpty();
  }

  @Test
  void aHandlerThatWouldFailInProductionAlsoFailsInAYamlTest() throws Exception {
    topicFile("business-tables.sql", "CREATE SEQUENCE number; SELECT nextval('number')");
    handle("{to: \"sql:SELECT currval('number')\"}");
    assertThat(mistakes("events: [payload: a], error: is not yet defined in this session"))
        .isEmpty();

    handle(
        "{doTry: {steps: [to: 'sql:SELECT :#missing'], doCatch: [{exception: [java.lang.Exception], steps: [log: caught]}]}}");
    assertThat(mistakes("events: [payload: a], error: Cannot find key")).isEmpty();
  }

  private void handle(String step) throws IOException {
    topicFile("handle.camel.yaml", "- from: {uri: 'direct:handle', steps: [%s]}".formatted(step));
  }

  private List<String> mistakes(String test) throws Exception {
    topicFile("one.test.yaml", "- {name: one, %s}".formatted(test));
    return TopicTests.run(topicDir, jdbc.getDataSource(), Map.of()).get(0).mistakes();
  }
}

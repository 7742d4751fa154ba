package io.twinbox.local.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Manual;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RightsTest extends ProjectWithSchema {

  private static final String INSERT = "GRANT INSERT ON line TO :\"consumer\";\n";

  @BeforeEach
  void writeTables() throws IOException {
    tables(
        """
        CREATE TABLE line (item text UNIQUE, n int);
        CREATE SCHEMA shop;
        CREATE TABLE shop."Line" (id serial, item text, other int GENERATED ALWAYS AS IDENTITY);
        CREATE FUNCTION price(item text) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
        REVOKE EXECUTE ON FUNCTION price FROM PUBLIC;
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "INSERT INTO line VALUES (:#item) RETURNING n | GRANT SELECT ON line",
        "INSERT INTO line VALUES (:#item) ON CONFLICT (item) DO UPDATE SET n = 1 | GRANT SELECT, UPDATE ON line",
        "INSERT INTO line VALUES (:#item, price(:#item)) | GRANT EXECUTE ON FUNCTION price(text)",
        "INSERT INTO line SELECT :#item, count(*) FROM pubsub_outbox | GRANT SELECT ON pubsub_outbox",
        "WITH a AS (INSERT INTO shop.\"Line\" (item) VALUES (:#item)) INSERT INTO line VALUES (:#item)"
            + "| GRANT USAGE ON SCHEMA shop TO :\"consumer\"; GRANT INSERT ON shop.\"Line\" TO :\"consumer\";"
            + " GRANT USAGE ON SEQUENCE shop.\"Line_id_seq\""
      })
  void theWarningForAMissingPermissionShowsTheGrantThatFixesIt(String statement, String grants)
      throws IOException {
    file("store.sql", statement);
    file("business-grants.sql", INSERT);
    String missing = grants + " TO :\"consumer\";";
    String remedy = " needs permissions that production lacks. Add: " + missing + "\n";

    assertThat(run(0, "check")).contains("warning: business-grants.sql: store.sql:1" + remedy);
    assertThat(run(0, "test"))
        .contains("the test at a.test.yaml:1" + remedy)
        .endsWith("1 passed\n");

    file("business-grants.sql", INSERT + missing);
    run(0, "check --strict");
    assertPasses();
  }

  @Test
  void withColumnLevelGrantsTheWarningNamesTheMissingColumn() throws IOException {
    file("store.sql", "INSERT INTO line VALUES (:#item, 1)");
    file("business-grants.sql", "GRANT INSERT (item) ON line TO :\"consumer\"");
    assertThat(run(1, "check --strict"))
        .contains("Add: GRANT INSERT (n) ON line TO :\"consumer\";\n");
  }

  @Test
  void aGrantOnAMissingTableWarnsAndTheOtherGrantsStillApply() throws IOException {
    file("business-grants.sql", "-- Rights\nGRANT INSERT ON sample TO :\"consumer\";\n" + INSERT);
    assertThat(run(0, "test"))
        .containsOnlyOnce("warning")
        .contains("business-grants.sql:2: relation \"sample\" does not exist");
  }

  @Test
  void aHandlerInheritsThePermissionsOfRolesGrantedToItsDatabaseUser() throws IOException {
    tables(
        "CREATE TABLE line (id serial, item text); ALTER TABLE line OWNER TO app; ALTER TABLE line_id_seq OWNER TO app");
    file(
        "store.sql",
        "INSERT INTO line (item) SELECT :#item FROM outbox_put('stock', '{}', event_key => :#item)");
    file(
        "business-grants.sql",
        "GRANT CONNECT ON DATABASE shop TO :\"consumer\"; GRANT app TO :\"consumer\"");
    run(0, "check --strict");
    assertPasses();
  }

  @Test
  void aTriggersMissingPermissionIsFoundWithoutConsumingSequenceValues() throws IOException {
    tables(
        """
        CREATE TABLE line (id int GENERATED ALWAYS AS IDENTITY, item text NOT NULL);
        CREATE TABLE log (item text);
        CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES (new.item); RETURN new; END';
        CREATE CONSTRAINT TRIGGER log AFTER INSERT ON line INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION log();
        """);
    file("business-grants.sql", INSERT);
    expect("line: [{id: 1}]");
    file(
        "b.test.yaml",
        "- {name: next, events: [{payload: {item: rug}}], expect: {line: [{id: 2}]}}");
    assertThat(run(0, "test")).containsOnlyOnce("warning").contains("Add: GRANT INSERT ON log TO");
  }

  @Test
  void aMissingPermissionForAQueryInACallRouteIsReported() throws IOException {
    file(
        "call.camel.yaml",
        """
        - route:
            from:
              uri: direct:call
              steps:
                - to: sql:SELECT count(*) FROM line?outputType=SelectOne
                - setBody:
                    simple: '{"lines": ${body}}'
                - to: http://127.0.0.1:1/count
        """);
    file("business-grants.sql", INSERT);
    file(
        "topic.properties",
        "topic.name=orders\nsubscription.name=ledger\ntwinbox.consumer=a\ntwinbox.consume.repeat-call=0s");
    assertThat(run(0, "check"))
        .containsPattern("call.camel.yaml:5 needs .* GRANT SELECT ON line TO");
    assertThat(run(0, "test")).contains("Add: GRANT SELECT ON line TO");
  }

  @Test
  void aTestFailsIfRowLevelSecurityWouldBlockTheHandler() throws IOException {
    tables("CREATE TABLE line (item text); ALTER TABLE line ENABLE ROW LEVEL SECURITY");
    file("business-grants.sql", INSERT);
    assertThat(run(1, "test"))
        .contains("no GRANT helps", "violates row-level security policy")
        .doesNotContain("Add:");
    run(0, "check --strict");
  }

  @Test
  void permissionsAreNotCheckedIfTheGrantsFileUsesAnUnsupportedPsqlCommand() throws IOException {
    file("business-grants.sql", "\\if :{?consumer}\n" + INSERT + "\\endif");
    assertThat(run(0, "test --strict"))
        .contains("note: ", "permissions are not checked", "\\if is not supported");
  }

  @Test
  void theCheckCommandWarnsIfAHandlerCallsOutboxDiscardInsteadOfOutboxCancel() throws IOException {
    file("business-grants.sql", INSERT);
    file(
        "store.sql",
        "SELECT outbox_discard(ARRAY[outbox_event_id('reminders', 'service', :#invoice_id)], 'paid')");
    assertThat(run(1, "check --strict")).contains("outbox_cancel").doesNotContain("GRANT");

    file("store.sql", "SELECT outbox_cancel('reminders', :#invoice_id || '/reminder-1')");
    file("a.test.yaml", Manual.block("emit-from-a-service", "Test a cancellation", "yaml"));
    run(0, "check --strict");
    assertPasses();

    file("store.sql", "SELECT outbox_cancel('reminders', :#invoice_id)");
    assertThat(run(1, "test")).contains("pubsub_outbox_cancelled");
  }
}

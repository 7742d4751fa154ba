package io.twinbox.errors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;
import org.postgresql.util.ServerErrorMessage;
import org.springframework.mock.env.MockEnvironment;

/** Uses real error messages from PostgreSQL 15, PgBouncer 1.18 and the JDBC driver. */
class DatabaseFailureTest {

  private static String explain(Throwable failure) {
    return explain(failure, "geheim");
  }

  private static String explain(Throwable failure, String password) {
    return DatabaseFailure.of(
            new IllegalStateException("wrapped", failure),
            new MockEnvironment()
                .withProperty("spring.datasource.password", password)
                .withProperty("spring.datasource.url", "jdbc:postgresql://db/shop?password=geheim"))
        .toString();
  }

  private static SQLException fatal(String state, String message) {
    return new PSQLException(
        new ServerErrorMessage("SFATAL\0VFATAL\0C%s\0M%s\0".formatted(state, message)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "28P01 | password authentication failed for user \"app\" | Check SPRING_DATASOURCE_USERNAME"
            + " and",
        "28P01 | Passwort-Authentifizierung für Benutzer »app« fehlgeschlagen | Check"
            + " SPRING_DATASOURCE_USERNAME and",
        "3D000 | database \"shop\" does not exist | Create the database, or correct its name",
        "28000 | no pg_hba.conf entry for host \"10.0.0.1\", user \"app\", database \"shop\", no"
            + " encryption | If the server requires SSL, add sslmode=require",
        "28000 | Cloud SQL IAM service account authentication failed for user \"a@b.iam\" | The pod's"
            + " service account needs roles/cloudsql.instanceUser",
        "28P01 | password authentication failed for user \"a@b.iam.gserviceaccount.com\" | The pod's",
        "53300 | sorry, too many clients already | Raise the limit in PostgreSQL",
        "22023 | invalid value for parameter \"TimeZone\": \"IST\" | PostgreSQL does not know the"
            + " time zone",
        "3F000 | no schema has been selected to create in | In SPRING_DATASOURCE_URL, put a schema's",
        "22023 | invalid value for parameter \"search_path\": \"a b\" | In SPRING_DATASOURCE_URL, put",
        "08P01 | unsupported startup parameter: options | The connection goes through PgBouncer. Connect to"
            + " PostgreSQL itself, or set `pool_mode = session`",
        "08P01 | unsupported startup parameter in options: jit | The connection goes through PgBouncer.",
        "57P03 | the database system is starting up | Check that the database is running",
      })
  void theServersErrorMessageIsFollowedByAdvice(String state, String message, String advice) {
    assertThat(explain(fatal(state, message)))
        .startsWith("jdbc:postgresql://db/shop: FATAL: " + message + ". " + advice)
        .hasLineCount(1);
  }

  @Test
  void aFailedLoginOfAnAddressWithoutAPasswordGetsAdviceAboutIam() {
    MockEnvironment person =
        new MockEnvironment().withProperty("spring.datasource.username", "ann@example.com");

    assertThat(
            DatabaseFailure.of(fatal("28P01", "password authentication failed"), person).advice())
        .contains("IAM login")
        .doesNotContain("PASSWORD");
  }

  @Test
  void aNumberInTheMessageIsNotTakenForAnSqlState() {
    String message = "28000 or 53300 may mean the event 1f08c2 or the message 3D000";
    assertThat(explain(fatal("22023", message))).endsWith(message);
  }

  @Test
  void aFailedLoginPointsOutALineBreakInThePassword() {
    assertThat(explain(fatal("28P01", "password authentication failed"), "geheim\n"))
        .endsWith(
            "failed. The password contains a line break. Create its secret with `echo -n`, not"
                + " `echo`.");
  }

  @Test
  void anUnreachableServerIsReportedWithItsUrlAndTheCause() {
    assertThat(explain(unreachable(new UnknownHostException("db"))))
        .startsWith(
            "jdbc:postgresql://db/shop: unknown host db. Check that the database is running");
    assertThat(explain(unreachable(new ConnectException("Connection refused"))))
        .startsWith("jdbc:postgresql://db/shop: Connection refused. Check that");
    assertThat(explain(unreachable(new EOFException())))
        .startsWith(
            "jdbc:postgresql://db/shop: The connection attempt failed. (EOFException). Check");
  }

  private static SQLException unreachable(Exception cause) {
    return new PSQLException(
        "The connection attempt failed.", PSQLState.CONNECTION_UNABLE_TO_CONNECT, cause);
  }

  @Test
  void anSqlErrorIsNotExplainedAsAConnectionProblem() {
    assertThat(explain(new SQLException("relation \"x\" does not exist", "42P01")))
        .isEqualTo("jdbc:postgresql://db/shop: relation \"x\" does not exist");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "invalid input syntax for type json: \"a \"secret\" b\" | invalid input syntax for type"
            + " json: \"...\"",
        "ungültige Eingabesyntax für Typ json: »secret« | ungültige Eingabesyntax für Typ json:"
            + " »...«",
        "syntaxe en entrée invalide pour le type json : « secret » | syntaxe en entrée invalide"
            + " pour le type json : «...»",
      })
  void payloadValuesAreRemovedFromErrorMessagesInAnyServerLanguage(
      String message, String described) {
    assertThat(Causes.describe(new SQLException(message, "22P02"))).isEqualTo(described);
  }
}

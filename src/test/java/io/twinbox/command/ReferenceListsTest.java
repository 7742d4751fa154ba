package io.twinbox.command;

import static io.twinbox.command.ReferenceTest.FIRST_COLUMN;
import static io.twinbox.command.ReferenceTest.find;
import static io.twinbox.command.ReferenceTest.read;
import static io.twinbox.command.ReferenceTest.section;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.FreePort;
import io.twinbox.operate.StateName;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the lists in sql.md and reference.md with the database and the commands. */
class ReferenceListsTest extends CommandTestBase {

  private static final String SIGNATURES =
      """
      SELECT format('%s(%s) RETURNS %s', proname, pg_get_function_arguments(oid), pg_get_function_result(oid))
      FROM pg_proc
      WHERE proname = ?\
      """;

  /** Anybody may execute the overloads that only convert arguments, so all overloads count. */
  private static final String MAY_CALL =
      "SELECT bool_and(has_function_privilege(?, oid, 'EXECUTE')) FROM pg_proc WHERE proname = ?";

  @Test
  void eachListedFunctionHasTheDocumentedSignatureAndRoles() throws IOException {
    jdbc.execute(read("sql/roles/create-roles.sql"));
    jdbc.execute(read("sql/schema/R__roles.sql"));
    List<String> entries =
        find("(?s)\n### (.*?)(?=\n### |\\z)", section("docs/sql.md", "Functions"));
    assertThat(entries).isNotEmpty();
    for (String entry : entries) {
      String name = entry.substring(0, entry.indexOf('\n'));
      String signature = find("(?s)```text\n(.*?)\n```", entry).get(0);
      assertThat(jdbc.queryForList(SIGNATURES, String.class, name))
          .map(it -> it.replace("timestamp with time zone", "timestamptz").replaceAll("::\\w+", ""))
          .contains(signature.replaceAll("\\s+", " ").replace("( ", "("));
      List<String> callers = roles().stream().filter(role -> mayCall(role, name)).sorted().toList();
      assertThat(find("(?m)^Roles: (.+)", entry.replace("`", "")))
          .as(name)
          .containsExactly(mayCall("public", name) ? "none needed" : String.join(", ", callers));
    }
    assertThat(jdbc.queryForList("SELECT proname FROM pg_proc WHERE prosecdef", String.class))
        .filteredOn(name -> mayCall("twinbox_emit", name) && !mayCall("public", name))
        .as("Every function that is granted to services has to be listed")
        .isSubsetOf(find("(?m)^### (.+)", read("docs/sql.md")));
  }

  @Test
  void theListedRolesAreThoseThatTwinboxCreates() throws IOException {
    assertThat(find(FIRST_COLUMN, section("docs/sql.md", "Roles")))
        .containsExactlyInAnyOrderElementsOf(roles());
  }

  @Test
  void everyStateOfReconcileIsListedWithItsKind() throws IOException {
    List<String> states =
        jdbc.query(
            read("sql/reconcile/states.sql")
                .replace(":retention_days", "7")
                .replace(":is_on_demand", "true"),
            (row, number) ->
                "`%s` | %s"
                    .formatted(
                        StateName.inReconcile(row.getString("state")), row.getString("kind")));
    // The report lists stored messages separately from the other events in flight.
    states.add("`stored` | pending");
    assertThat(
            find("(?m)^\\| (`.+?` \\| \\w+)", section("docs/reference.md", "States of reconcile")))
        .hasSameElementsAs(states);
  }

  @Test
  void theListedExitCodesAreThoseInTheHelp() throws IOException {
    run("--help");
    String help = out.toString().split("Exit codes:", 2)[1];
    assertThat(find("(?m)^\\| `(\\d+` \\| .+?) \\|", section("docs/reference.md", "Exit codes")))
        .map(row -> row.replace("` |", ""))
        .containsExactlyElementsOf(find("(\\d+ [^,\n]+)", help));
  }

  @Test
  void commandsExitWithTheListedCodes() throws IOException {
    put("a dead event");
    jdbc.update("UPDATE pubsub_outbox_queue SET due_at = 'infinity', last_error = 'rejected'");
    assertThat(rows("status", "state")).contains("dead");
    assertThat(List.of(run("status"), run("failures"), run("doubts")))
        .containsOnly(exitCode("success"));
    assertThat(commit("outbox-discard --ids=unknown")).isEqualTo(exitCode("failure"));
    assertThat(run("status", "--unknown")).isEqualTo(exitCode("invalid input"));
    assertThat(commit("outbox-replay --wait=0")).isEqualTo(exitCode("not final"));
    settings.put("spring.datasource.url", "jdbc:postgresql://127.0.0.1:" + FreePort.next() + "/db");
    assertThat(run("status")).isEqualTo(exitCode("database unreachable"));
  }

  private static int exitCode(String meaning) throws IOException {
    return Integer.parseInt(
        find("`(\\d+)` \\| " + meaning, section("docs/reference.md", "Exit codes")).get(0));
  }

  private static List<String> roles() throws IOException {
    return find("'(twinbox_\\w+)'", read("sql/roles/create-roles.sql"));
  }

  private boolean mayCall(String role, String function) {
    return jdbc.queryForObject(MAY_CALL, Boolean.class, role, function);
  }
}

package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.call.CallTable.Known;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;

/** What is recorded of calls, by database users who have only the rights of their roles. */
class CallTableTest extends TwinboxTest {

  private CallTable table;

  @BeforeEach
  void roles() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    table =
        new CallTable(
            new NamedParameterJdbcTemplate(as("consume")),
            new CallProperties(Duration.ofHours(23)),
            "ledger");
  }

  @AfterEach
  void stop() {
    table.destroy();
  }

  private DataSource as(String role) {
    DriverManagerDataSource user = (DriverManagerDataSource) dataSource(databaseUrl);
    user.setUrl(databaseUrl + "?options=-c%20role=twinbox_" + role);
    return user;
  }

  private long store(String key, int attempts, int failures, String due) {
    return jdbc.queryForObject(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, published_at, reason, attempts, failures, due_at)
        VALUES ('ledger', ?, ?, '', '{}', now(), '', ?, ?, CAST(? AS timestamptz))
        RETURNING id
        """,
        Long.class,
        key,
        key,
        attempts,
        failures,
        due);
  }

  private void operate(String operation, Map<String, String> arguments) {
    MockEnvironment settings = new MockEnvironment().withProperty("twinbox.consumer", "ledger");
    SqlFile file =
        SqlFile.readAll("operation", settings).stream()
            .filter(candidate -> candidate.name().equals(operation))
            .findAny()
            .orElseThrow();
    assertThat(new SqlOperations(as("maintain"), settings).run(file, arguments, "mia", true).rows())
        .as(operation)
        .containsExactly(Map.of("requested", 1L));
  }

  @Test
  void operatorsDecideAboutCallsThatWereRefusedOrHadNoAnswer() {
    store("refused", 10, 10, "infinity");
    long made = store("made", 10, 10, "infinity");
    long neverMade = store("never-made", 10, 10, "infinity");
    for (String key : new String[] {"refused", "made", "never-made"}) {
      assertThat(table.begin(key, null)).returns(key, Known::key).returns(false, Known::maybeBusy);
    }
    table.end("refused", null);

    operate("call-repeat", Map.of("reason", "INC-1"));
    operate("call-answer", Map.of("id", "" + made, "answer", "found", "reason", "INC-2"));
    operate("call-never-made", Map.of("ids", "" + neverMade, "reason", "INC-3"));

    assertThat(table.begin("refused", null)).returns("refused/2", Known::key);
    assertThat(table.begin("made", null)).returns("found", Known::answer);
    assertThat(table.answer("made")).isEqualTo("found");
    assertThat(table.answer("unknown")).isNull();
    assertThat(table.begin("never-made", null)).returns("never-made/2", Known::key);
    assertThat(count("transactional_inbox_dead_letter WHERE replay")).isEqualTo(3);
    assertThat(count("twinbox_audit")).isEqualTo(3);
  }

  @Test
  void aMessageWaitsForTheServiceOnlyIfTheOneBeforeItDoes() {
    store("waits", 0, 7, "tomorrow");
    store("is being tried", 1, 7, "tomorrow");
    store("refused", 2, 2, "tomorrow");
    store("dead", 1, 1, "infinity");
    jdbc.update("UPDATE transactional_inbox_dead_letter SET ordering_key = idempotency_key");

    assertThat(List.of("", "waits", "is being tried", "refused", "dead"))
        .filteredOn(orderingKey -> table.makesNoCall("next", orderingKey))
        .containsExactly("refused", "dead");
  }

  @Test
  void messagesThatWaitForTheServiceAreDueWhenItIsBack() {
    store("waits", 0, 7, "tomorrow");
    store("is being tried", 1, 7, "tomorrow");
    store("dead", 10, 10, "infinity");

    table.wake(Integer.MAX_VALUE);

    assertThat(
            jdbc.queryForList(
                "SELECT idempotency_key FROM transactional_inbox_dead_letter WHERE due_at <= now() AND failures = 1",
                String.class))
        .containsExactly("waits");
  }
}

package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import io.twinbox.config.Schedule;
import io.twinbox.database.Ticks.Outcome;
import io.twinbox.testing.TwinboxTest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class RequestsTest {

  private static SingleConnectionDataSource database;

  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  private final Ticks ticks =
      new Ticks(database, "produce", "orders", "usage", new Schedule("7 5 29 2 * UTC"));
  private int runs;

  @BeforeAll
  static void connect() throws SQLException {
    database =
        new SingleConnectionDataSource(
            TwinboxTest.dataSource(TwinboxTest.createDatabase()).getConnection(), true);
  }

  @AfterAll
  static void disconnect() {
    database.destroy();
  }

  @BeforeEach
  void serveTwoQueries() {
    jdbc.execute(
        """
        TRUNCATE twinbox_tick, twinbox_request, twinbox_process, twinbox_pause, twinbox_database;
        INSERT INTO twinbox_process (id, part, name, process, jobs)
        VALUES (gen_random_uuid(), 'produce', 'orders', 'serve',
                '[{"job": "produce", "topic": "orders", "name": "orders/usage"}, {"job": "produce", "topic": "orders", "name": "orders/fees"}]')
        """);
    ticks.report();
  }

  private long request(String name) {
    jdbc.queryForList("SELECT twinbox_request_run('produce', ?, 'after dbt')", name);
    return jdbc.queryForObject(
        "SELECT max(id) FROM twinbox_audit WHERE name = ?", Long.class, name);
  }

  private long request() {
    return request("orders/usage");
  }

  private Object outcome(long request) {
    return JdbcClient.create(database)
        .sql(SqlResources.read("sql/operations/outcome.sql"))
        .param("repair", request)
        .param("page_start", null)
        .query()
        .singleRow()
        .get("outcome");
  }

  private void poll() {
    ticks.runIfRequested(() -> Outcome.succeeded("run " + ++runs));
  }

  private void pass(String time) {
    jdbc.update("UPDATE twinbox_request SET expires_at = expires_at - CAST(? AS interval)", time);
    jdbc.update("UPDATE twinbox_tick SET leased_until = leased_until - CAST(? AS interval)", time);
  }

  @Test
  void waitingRequestsShareOneRunOfTheirOwnQuery() {
    List<Long> requests = List.of(request(), request(), request("orders/fees"));

    poll();
    poll();

    assertThat(runs).isOne();
    assertThat(requests).map(this::outcome).containsExactly("succeeded", "succeeded", "pending");
  }

  @Test
  void aRequestDuringARunWaitsForARunOfItsOwn() {
    List<Long> requests = new ArrayList<>(List.of(request()));

    ticks.runIfRequested(() -> {
      requests.add(request());
      poll();
      jdbc.update("UPDATE twinbox_tick SET due_at = now()");
      ticks.runIfDue(() -> ++runs > 0);
      return Outcome.succeeded("");
    });

    assertThat(runs).isZero();
    assertThat(requests).map(this::outcome).containsExactly("succeeded", "pending");
    poll();
    assertThat(runs).isOne();
  }

  @Test
  void aLongRunKeepsAWaitingRequestFromExpiring() throws Exception {
    jdbc.update("UPDATE twinbox_tick SET due_at = now()");

    ticks.runIfDue(() -> {
      request();
      pass("9 min");
      invokeMethod(ticks, "renew", UUID.randomUUID());
      pass("9 min");
      return true;
    });
    poll();

    assertThat(runs).isOne();
  }

  @Test
  void aFailedRequestIsNotRetriedAndLeavesTheScheduleAndItsRetriesAlone() {
    jdbc.update("UPDATE twinbox_tick SET attempts = 2, leased_until = now() - interval '30 min'");
    Map<String, Object> tick = jdbc.queryForMap("TABLE twinbox_tick");
    long request = request();

    ticks.runIfRequested(() -> {
      throw new IllegalStateException("no such table");
    });
    poll();

    assertThat(outcome(request)).isEqualTo("failed");
    assertThat(runs).isZero();
    assertThat(jdbc.queryForMap("TABLE twinbox_tick")).isEqualTo(tick);
  }

  @Test
  void aKilledRunIsNotRepeatedAndDoesNotBlockTheSchedule() throws Exception {
    long request = request();
    assertThatThrownBy(() ->
            ticks.runIfRequested(() -> {
              throw new InternalError("killed");
            }))
        .hasMessage("killed");

    pass("61 s");
    poll();

    assertThat(outcome(request)).isEqualTo("interrupted");
    assertThat(runs).isZero();
    jdbc.update("UPDATE twinbox_tick SET due_at = now()");
    ticks.runIfDue(() -> ++runs > 0);
    assertThat(runs).isOne();
  }

  @Test
  void aRequestThatNobodyTakesExpires() {
    long request = request();

    pass("10 min");
    poll();

    assertThat(outcome(request)).isEqualTo("expired");
    assertThat(runs).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT twinbox_pause('produce', 'orders', 'INC-7') | produce of orders is paused",
        "INSERT INTO twinbox_database (held_at) VALUES (now()) | on hold"
      })
  void aPauseOrAHoldCancelsWaitingRequestsAndRefusesNewOnes(String statement, String refusal) {
    long request = request();

    jdbc.execute(statement);
    poll();

    assertThat(outcome(request)).isEqualTo("cancelled");
    assertThat(runs).isZero();
    assertThatThrownBy(this::request).hasMessageContaining(refusal);
  }

  @Test
  void aRequestMustNameOneQueryOfARunningService() {
    assertThatThrownBy(() -> request("orders"))
        .rootCause()
        .hasMessageContaining("--name=orders/fees or --name=orders/usage");
    assertThatThrownBy(() -> request("oders")).hasMessageContaining("It runs that for orders/fees");

    jdbc.update("UPDATE twinbox_process SET seen_at = now() - interval '31 s'");

    assertThatThrownBy(this::request).hasMessageContaining("No running service");
  }

  @Test
  void aQueryThatNoServiceHasIsReportedAsNotChecked() {
    jdbc.execute(
        """
        UPDATE twinbox_process SET jobs = '[{"job": "reconcile", "topic": "orders", "name": "ledger"}]';
        SELECT twinbox_request_run('reconcile', 'orders', 'INC-7')
        """);

    assertThat(
            jdbc.queryForList(
                "SELECT concat_ws(' ', name, outcome) FROM twinbox_request", String.class))
        .containsExactlyInAnyOrder("ledger", "orders/usage not final");
  }
}

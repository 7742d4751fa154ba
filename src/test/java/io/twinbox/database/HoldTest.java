package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.spy;

import io.twinbox.testing.TwinboxTest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Tests when work stops after a suspected restore. {@link RecoveryTest} has real restores. */
class HoldTest extends TwinboxTest {

  private Pause process(boolean obeys, String instance) {
    return process(new RestoreProperties(obeys, instance, null));
  }

  private Pause serveAt(String url) {
    return process(new RestoreProperties(true, "", DatabaseAddress.of("jdbc:postgresql://" + url)));
  }

  private Pause process(RestoreProperties settings) {
    JdbcClient client = JdbcClient.create(jdbc);
    Hold hold = new Hold(client, new RestoreCheck(null), settings, "");
    Pause process = new Pause(client, "dispatch", TOPIC, hold, System::nanoTime);
    process.refresh();
    return process;
  }

  private boolean isHeldAfter(UUID process, String finding) {
    return jdbc.queryForObject(
        "SELECT twinbox_check_database(NULL, ?, ?)", Boolean.class, process, finding);
  }

  private UUID onlyProcess() {
    return jdbc.queryForObject("SELECT id FROM twinbox_process", UUID.class);
  }

  @Test
  void cloningTheDatabaseToAnotherInstanceStopsWorkUntilAnOperatorResumesIt() {
    assertThat(process(true, "").allowsWork()).isTrue();
    Pause old = process(true, "first");
    assertThat(old.allowsWork()).isTrue();
    jdbc.execute("UPDATE twinbox_database SET active_at = '2026-01-01Z'");

    assertThat(process(true, "clone").allowsWork()).isFalse();
    old.refresh();
    assertThat(old.allowsWork()).isFalse();
    assertThat(process(false, "clone").allowsWork()).isTrue();
    assertThat(count("twinbox_hold WHERE backup = '2026-01-01Z'")).isOne();

    jdbc.execute("SELECT twinbox_end_hold(held_at, NULL, 'moved') FROM twinbox_hold");
    old.refresh();
    assertThat(old.allowsWork()).isTrue();
    assertThat(process(true, "clone").allowsWork()).isTrue();
  }

  @Test
  void aNewAddressCausesAHoldUnlessAnotherProcessRunsInThisDatabase() {
    assertThat(serveAt("db/shop?password=hush").allowsWork()).isTrue();
    assertThat(serveAt("pooler/shop").allowsWork()).isTrue();
    assertThat(count("twinbox_database WHERE addresses = '{db:5432/shop,pooler:5432/shop}'"))
        .isOne();
    String beforeTheSnapshot = "UPDATE twinbox_process SET seen_at = pg_postmaster_start_time()";
    jdbc.execute(beforeTheSnapshot);
    assertThat(serveAt("DB:5432/shop").allowsWork()).isTrue();
    jdbc.execute(beforeTheSnapshot);

    assertThat(serveAt("snapshot/shop").allowsWork()).isFalse();

    jdbc.execute("SELECT twinbox_end_hold(held_at, NULL, 'moved') FROM twinbox_hold");
    jdbc.execute(beforeTheSnapshot);
    assertThat(serveAt("snapshot/shop").allowsWork()).isTrue();
  }

  @Test
  void aRestoreThatACommandHasFinishedIsNotHeldAgainForItsAddress() {
    serveAt("db/shop");
    isHeldAfter(null, "operator");
    jdbc.execute(
        "TRUNCATE twinbox_process; SELECT twinbox_end_hold(held_at, NULL, 'restored') FROM twinbox_hold");

    assertThat(serveAt("restored/shop").allowsWork()).isTrue();
  }

  @Test
  void aServiceThatRunsThroughARestoreRecordsItsAddressAgain() {
    Pause service = serveAt("db/shop");
    isHeldAfter(null, "operator");
    service.refresh();
    jdbc.execute("SELECT twinbox_end_hold(held_at, NULL, 'restored') FROM twinbox_hold");
    service.refresh();
    service.refresh();
    jdbc.execute("UPDATE twinbox_process SET seen_at = pg_postmaster_start_time()");

    assertThat(serveAt("snapshot/shop").allowsWork()).isFalse();
  }

  @Test
  void aProxyOnLoopbackNeedsAnInstanceName() {
    JdbcClient client = JdbcClient.create(jdbc);
    String proxy = "localhost:1/shop";

    assertThatThrownBy(() ->
            DatabaseAddress.requireNameBehindProxy(client, new RestoreProperties(true, "", proxy)))
        .hasMessageContaining("behind a proxy");
    DatabaseAddress.requireNameBehindProxy(client, new RestoreProperties(true, "a", proxy));
    DatabaseAddress.requireNameBehindProxy(
        client, new RestoreProperties(true, "", DatabaseAddress.of(databaseUrl)));
  }

  @Test
  void afterAFailoverProcessingResumesUnlessAProcessReportsLostData() {
    process(true, "");
    UUID old = onlyProcess();
    jdbc.execute("UPDATE twinbox_database SET timeline = 'earlier'");

    assertThat(process(true, "").allowsWork()).isFalse();
    assertThat(isHeldAfter(old, "lost nothing")).isFalse();
    assertThat(isHeldAfter(old, "lost work")).isTrue();
    assertThat(isHeldAfter(old, "lost nothing")).isTrue();
  }

  @Test
  void aProcessWithAStaleHeartbeatCannotConfirmThatAFailoverLostNoData() {
    process(true, "");
    UUID cutOff = onlyProcess();
    jdbc.execute("UPDATE twinbox_process SET seen_at = seen_at - interval '1 minute'");
    jdbc.execute("UPDATE twinbox_database SET timeline = 'earlier'");

    assertThat(isHeldAfter(cutOff, "lost nothing")).isTrue();
  }

  @Test
  void aPauseRequestedDuringARestoreTakesEffectBeforeAnyWorkResumes() {
    JdbcClient client = spy(JdbcClient.create(jdbc));
    Hold hold = new Hold(client, new RestoreCheck(null), new RestoreProperties(true, "", null), "");
    Pause process = new Pause(client, "dispatch", TOPIC, hold, System::nanoTime);
    isHeldAfter(null, "operator");
    process.refresh();
    jdbc.execute(
        "SELECT twinbox_pause('dispatch', 'orders', 'why'); SELECT twinbox_end_hold(held_at, NULL, 'why') FROM twinbox_hold");
    List<Boolean> beforeEachStatement = new ArrayList<>();
    doAnswer(
            statement -> {
              beforeEachStatement.add(process.allowsWork());
              return statement.callRealMethod();
            })
        .when(client)
        .sql(anyString());

    process.refresh();

    assertThat(beforeEachStatement).containsOnly(false);
  }

  @Test
  void afterARestoreAFailingMessageWithoutAnEventKeyBecomesADeadLetter() {
    String id = "01a2c3fb-a820-7e9e-9ff3-5b283f56b6fe";
    jdbc.execute("INSERT INTO twinbox_restore VALUES (now() - interval '1 hour', now())");
    jdbc.update(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, published_at, reason, attempts, failures, due_at)
        VALUES ('ledger', ?, '1', '', json_build_object('outbox_id', CAST(? AS text)), now() - interval '1 minute', 'No such table', 1, 1, now())
        """,
        id,
        id);

    jdbc.queryForMap("SELECT inbox_doubt_copies('ledger', ARRAY[?], true)", id);
    jdbc.queryForMap("SELECT call_doubt('ledger', ARRAY[?], '23h', false)", id);

    assertThat(count("inbox_message WHERE state = 'dead' AND call_state IS NULL")).isOne();
  }

  @Test
  void aLostHeartbeatPutsTheDatabaseOnHoldWithoutRecordingABackupTime() {
    process(true, "");

    assertThat(isHeldAfter(UUID.randomUUID(), "lost heartbeat")).isTrue();
    assertThat(count("twinbox_hold WHERE backup IS NULL")).isOne();
  }
}

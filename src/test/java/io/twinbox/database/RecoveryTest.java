package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.FreePort;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

/** Tests restores and failovers by starting PostgreSQL from copies of its data directory. */
@Tag("slow")
class RecoveryTest extends TwinboxTest {

  private final LocalProvider provider = new LocalProvider(0);
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private @TempDir Path folder;
  private EmbeddedPostgres server;
  private Path pidFile;
  private final int port = FreePort.next();
  private ConfigurableApplicationContext pod;

  @BeforeEach
  void serverAndConsumer() throws IOException {
    createTopicAndSubscription(true);
    topicFile(
        "call.camel.yaml",
        "- route: {from: {uri: 'direct:call', steps: [to: '{{provider.url}}/charges']}}");
    provider.answerWith(request -> new Answer(requests.add(request.body()) ? 201 : 500, "{}"));
    startServer("primary");
    databaseUrl = "jdbc:postgresql://127.0.0.1:%d/postgres".formatted(port);
    jdbc = new JdbcTemplate(dataSource(databaseUrl));
    jdbc.execute("CREATE TABLE effect (what text NOT NULL)");
    startPod();
    apply("1");
  }

  @Override
  @AfterEach
  protected void stopEverything() throws InterruptedException {
    super.stopEverything();
    provider.close();
    stopServer();
  }

  @Test
  void restartsAndALosslessFailoverDoNotPutTheDatabaseOnHold() throws IOException {
    stopServer();
    startServer("primary");
    apply("2");

    copy("standby");
    promote("standby");
    apply("3");

    stop(pod);
    stopServer();
    startServer("standby");
    startPod();
    apply("4");
    assertThat(count("twinbox_database WHERE timeline = '00000002' AND held_at IS NULL")).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void switchingToAnOutdatedDatabaseCopyStopsProcessingEvenAfterAPodRestart(boolean isStandby)
      throws IOException {
    copy("copy");
    startServer("primary");
    apply("2");

    stopServer();
    deliver("2");
    deliver("3");
    if (isStandby) {
      promote("copy");
    } else {
      startServer("copy");
    }

    assertHeld("lost work");
    stop(pod);
    startPod();
    assertHeld("lost work");
  }

  @Test
  void aNewPodPutsTheDatabaseOnHoldAfterAPointInTimeRecovery() throws IOException {
    stop(pod);
    copy("recovery");
    startServer("primary");
    String time = jdbc.queryForObject("SELECT CAST(now() AS text)", String.class);
    startPod();
    apply("2");
    stop(pod);
    stopServer();

    Files.createFile(folder.resolve("recovery/recovery.signal"));
    Files.writeString(
        folder.resolve("recovery/postgresql.auto.conf"),
        """
        restore_command = 'cp %s/%%f %%p'
        recovery_target_time = '%s'
        recovery_target_action = promote
        """
            .formatted(folder.resolve("primary/pg_wal"), time));
    startServer("recovery");
    eventually().until(() -> !jdbc.queryForObject("SELECT pg_is_in_recovery()", Boolean.class));
    deliver("2");
    startPod();

    assertHeld("timeline");
  }

  private void assertHeld(String cause) {
    eventually().until(() -> count("twinbox_hold") == 1);
    // Wait for another heartbeat, so that the pod has had time to apply messages by mistake.
    String later = jdbc.queryForObject("SELECT CAST(now() AS text)", String.class);
    eventually().until(() -> count("twinbox_process WHERE seen_at > '%s'".formatted(later)) > 0);
    assertThat(
            jdbc.queryForObject(
                "SELECT cause FROM twinbox_hold WHERE backup IS NOT NULL", String.class))
        .isEqualTo(cause);
    assertThat(requests).containsExactly("1", "2");
    assertThat(effects()).containsExactly("1");
    assertThat(count("inbox_message")).isZero();
    assertThat(backlog()).isPositive();
  }

  private void deliver(String event) {
    publish(List.of(message(event, Map.of("outbox_id", event), "customer")));
  }

  private void apply(String event) {
    deliver(event);
    eventually().until(() -> effects().contains(event) && backlog() == 0);
  }

  private void startPod() {
    pod = start("consume", providerVariable() + "=" + provider.url(), IMPATIENT_POOL);
  }

  private void startServer(String directory) throws IOException {
    server =
        EmbeddedPostgres.builder()
            .setPort(port)
            .setDataDirectory(folder.resolve(directory))
            .setCleanDataDirectory(false)
            .setServerConfig("synchronous_commit", "on")
            .setServerConfig("fsync", "on")
            .setRegisterShutdownHook(false)
            .setPGStartupWait(Patience.LIMIT)
            .start();
    pidFile = folder.resolve(directory).resolve("postmaster.pid");
  }

  private void stopServer() {
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // Wait for the server to exit, because close() gives up waiting after five seconds.
    eventually().until(() -> Files.notExists(pidFile));
  }

  private void copy(String directory) throws IOException {
    stopServer();
    FileSystemUtils.copyRecursively(folder.resolve("primary"), folder.resolve(directory));
    Files.setPosixFilePermissions(
        folder.resolve(directory), PosixFilePermissions.fromString("rwx------"));
  }

  private void promote(String directory) throws IOException {
    Files.createFile(folder.resolve(directory).resolve("standby.signal"));
    startServer(directory);
    jdbc.execute("SELECT pg_promote()");
  }
}

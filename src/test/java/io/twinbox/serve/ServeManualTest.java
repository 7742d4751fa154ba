package io.twinbox.serve;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.pubsub.v1.Subscription;
import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.local.pubsub.TestPubSub;
import io.twinbox.testing.ManagedPostgres;
import io.twinbox.testing.Manual;
import io.twinbox.testing.Tutorial;
import io.twinbox.testing.TwinboxProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

/**
 * Runs the database commands and uses the settings of docs/serve.md and
 * docs/restore-special-cases.md.
 */
@Tag("slow")
class ServeManualTest {

  private final ManagedPostgres postgres = new ManagedPostgres();
  private final TestPubSub pubSub = TestPubSub.start();
  private final JdbcTemplate metering = postgres.superuser("metering");
  @TempDir private Path root;

  @BeforeEach
  void createProjectAndDatabase() throws IOException {
    postgres.assumePsql();
    Tutorial.writeProject(
        Tutorial.FIRST
            + "```console\n$ %s```\n".formatted(Manual.blockWith("start-a-project", "twinbox add")),
        root);
    createTopic("usage", "usage-ledger");
    createTopic("payments", "payments-cashbook");
    assertThat(run("serve", "CREATE DATABASE")).isEmpty();
  }

  private void createTopic(String topic, String subscription) {
    pubSub.createTopic("my-project", topic);
    pubSub.createSubscription(
        Subscription.newBuilder()
            .setName("projects/my-project/subscriptions/" + subscription)
            .setTopic("projects/my-project/topics/" + topic)
            .setEnableMessageOrdering(true)
            .build());
  }

  @AfterEach
  void stop() {
    pubSub.close();
    postgres.close();
  }

  /** Runs the page's code block that has the given text, and returns its errors. */
  private String run(String page, String text) {
    return postgres.shell(root, Manual.blockWith(page, text));
  }

  private String emit(String database) {
    return postgres.shell(
        root, Manual.blockWith("serve", "outbox_put").replace("-d metering", "-d " + database));
  }

  private TwinboxProcess.Launch withSettings(TwinboxProcess.Launch launch, String database) {
    String settings =
        Manual.blockWith("serve", "SPRING_DATASOURCE_URL=")
            .replace("db.example.com:5432/metering", postgres.address() + "/" + database);
    return launch
        .with(
            Splitter.on('\n')
                .omitEmptyStrings()
                .withKeyValueSeparator(Splitter.on('=').limit(2))
                .split(settings))
        .with("SERVER_ADDRESS", "127.0.0.1")
        .with(
            "PUBSUB_EMULATOR_HOST", pubSub.endpoint(), "BIGQUERY_EMULATOR_HOST", pubSub.endpoint());
  }

  /** Runs the page's commands that create tables, in the page's order. */
  private void createTables() {
    for (String line : Manual.blockWith("serve", "twinbox grant").lines().toList()) {
      if (line.equals("TWINBOX_MIGRATIONS=only twinbox")) {
        migrate("metering", 0);
      } else if (line.startsWith("twinbox grant")) {
        String command =
            line.replace("twinbox grant", "grant --deploy=" + root.resolve("deploy"))
                .replace("@db.example.com:5432", ":change-me@" + postgres.address());
        assertThat(
                Commands.line(new MockEnvironment(), TwinboxApplication::run, new TwinboxDev())
                    .execute(command.split(" ")))
            .isZero();
      }
    }
  }

  private TwinboxProcess serve() {
    createTables();
    return withSettings(
            TwinboxProcess.command("serve", root.toString(), "--without=produce"), "metering")
        .start()
        .ready();
  }

  private String migrate(String database, int exitCode) {
    try (TwinboxProcess process =
        withSettings(TwinboxProcess.classes("migrate"), database)
            .with("TWINBOX_MIGRATIONS", "only")
            .start()) {
      assertThat(process.exitCode()).as(process::output).isEqualTo(exitCode);
      return process.output();
    }
  }

  private void assertTheApplicationCanOnlyEmit(TwinboxProcess service) {
    assertThat(emit("metering")).as(service::output).isEmpty();
    eventually().until(() -> metering.queryForList("TABLE cashbook_payments").size() == 1);
    assertThatThrownBy(() -> postgres.as("metering_app", "metering").execute("TABLE pubsub_outbox"))
        .rootCause()
        .hasMessageContaining("permission denied");
  }

  private void assertTheCopyWorks(String database) {
    migrate(database, 0);
    assertThat(postgres.objectsIn(database, "public"))
        .containsExactlyInAnyOrder("ledger_usage", "cashbook_payments");
    assertThat(postgres.as("twinbox", database).queryForList("TABLE transactional_inbox"))
        .hasSize(1);
    assertThat(emit(database)).isEmpty();
  }

  @Test
  void anApplicationEmitsWithItsOwnUserAndASmallServerGetsAWarning() {
    metering.execute("ALTER DATABASE metering CONNECTION LIMIT 22");

    try (TwinboxProcess service = serve()) {
      assertTheApplicationCanOnlyEmit(service);
      assertThat(postgres.objectsIn("metering", "public"))
          .containsExactlyInAnyOrder("ledger_usage", "cashbook_payments");
      eventually().until(() -> service.output().contains("The database allows 22 connections"));
      eventually()
          .until(() -> service.output().contains("The next reconcile of usage-ledger runs at"));
      assertThat(service.output())
          .contains(
              "uses the database jdbc:postgresql://127.0.0.1:",
              "dispatch to the topic usage",
              "consume from the subscription usage-ledger")
          .doesNotContain("change-me");
    }
  }

  @Test
  void sharedFilesAreCreatedTooAndMayUseTwinboxsFunctions() throws IOException {
    Files.writeString(
        root.resolve("topics/business-tables.sql"), "CREATE TABLE customer (id text)");
    Files.writeString(
        root.resolve("topics/usage/business-tables.sql"),
        "CREATE FUNCTION remind() RETURNS void LANGUAGE sql AS $$ SELECT outbox_schedule('usage', '{}', event_key => id, due_at => now()) FROM customer $$");

    createTables();

    assertThat(postgres.objectsIn("metering", "public"))
        .containsExactlyInAnyOrder("customer", "remind", "ledger_usage", "cashbook_payments");
  }

  @Test
  void anInstallationInPublicDoesNotGetASecondOutboxAndInbox() {
    postgres.migrate("twinbox", "metering?currentSchema=public");

    assertThat(migrate("metering", 1)).contains("Twinbox's tables are in the schema public");

    assertThat(postgres.objectsIn("metering", "events")).isEmpty();
  }

  @Test
  void aDumpThatIsRestoredWithOrWithoutOwnersKeepsItsInbox() {
    postgres.assumePgDump();
    try (TwinboxProcess service = serve()) {
      assertTheApplicationCanOnlyEmit(service);
    }

    assertThat(run("restore-special-cases", "metering_2")).isEmpty();
    assertTheCopyWorks("metering_2");

    String withoutOwners =
        "createdb --owner=twinbox metering_3; pg_restore -d metering_3 --no-owner --no-acl backup.dump";
    assertThat(postgres.shell(root, withoutOwners)).isEmpty();
    assertThat(migrate("metering_3", 1)).contains("Twinbox's tables are in the schema events");
    String repair =
        "ADMIN_URL=metering_3 OWNER=twinbox\n"
            + Manual.blockWith("restore-special-cases", "REASSIGN");
    assertThat(postgres.shell(root, repair)).doesNotContainIgnoringCase("error");
    assertTheCopyWorks("metering_3");
  }

  @Test
  @Tag("long")
  void anApplicationEmitsWithoutTheRoleOrWithARoleThatIsCreatedLater() {
    metering.execute("DROP ROLE twinbox_emit");
    try (TwinboxProcess service = serve()) {
      assertThat(emit("metering")).contains("ERROR");
      assertThat(run("serve", "twinbox_allow_emit")).isEmpty();
      assertTheApplicationCanOnlyEmit(service);
    }

    metering.execute("DROP OWNED BY metering_app; CREATE ROLE twinbox_emit ROLE metering_app");

    try (TwinboxProcess service = serve()) {
      assertTheApplicationCanOnlyEmit(service);
    }
  }
}

package io.twinbox.serve;

import static io.twinbox.testing.Patience.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.google.pubsub.v1.Subscription;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.files.TopicFile;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.pubsub.LocalPubSub;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs the psql commands and uses the settings of docs/serve.md, on a new PostgreSQL server. */
@Tag("slow")
class ServeManualTest {

  private static final String PAGE = TopicFile.read(Path.of("docs/serve.md"));

  private final LocalPostgres postgres = LocalPostgres.start();
  private final LocalPubSub pubSub = LocalPubSub.start();
  private final JdbcTemplate shop = new JdbcTemplate(TwinboxTest.dataSource(postgres.url("shop")));
  @TempDir private Path root;

  @BeforeEach
  void createProjectAndDatabase() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/psql")), "psql is not installed");
    try (TwinboxProcess init =
        TwinboxProcess.java(
                "init",
                "-cp",
                System.getProperty("java.class.path"),
                TwinboxDev.class.getName(),
                "init",
                root.toString(),
                "--topic=orders",
                "--consumer=ledger",
                "--no-deploy")
            .start()) {
      assertThat(init.exitCode()).as(init::output).isZero();
    }
    pubSub.createTopic("my-project", "orders");
    pubSub.createSubscription(
        Subscription.newBuilder()
            .setName("projects/my-project/subscriptions/orders-ledger")
            .setTopic("projects/my-project/topics/orders")
            .setEnableMessageOrdering(true)
            .build());
    assertThat(psql("CREATE DATABASE") + psql("business-tables.sql")).isEmpty();
  }

  @AfterEach
  void stop() {
    pubSub.close();
    postgres.close();
  }

  private static Stream<String> lines(String pattern) {
    return PAGE.lines().map(String::strip).filter(line -> line.matches(pattern));
  }

  /** Runs the page's command that has the given text, and returns its errors. */
  private String psql(String text) throws IOException {
    String command = lines("psql .*" + text + ".*").findFirst().orElseThrow();
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).directory(root.toFile());
    shell
        .environment()
        .putAll(
            Map.of(
                "PGHOST",
                "127.0.0.1",
                "PGPORT",
                "" + postgres.port(),
                "PGUSER",
                LocalPostgres.USER,
                "PGPASSWORD",
                command.contains("-U") ? "change-me" : LocalPostgres.PASSWORD,
                "LC_ALL",
                "C"));
    return new String(shell.start().getErrorStream().readAllBytes(), UTF_8);
  }

  private TwinboxProcess serve() {
    String settings =
        lines("[A-Z_]+=\\S+")
            .collect(Collectors.joining("\n"))
            .replace("db.example.com:5432", "127.0.0.1:" + postgres.port());
    return TwinboxProcess.command("serve", root.toString(), "--server.address=127.0.0.1")
        .with(Splitter.on('\n').withKeyValueSeparator('=').split(settings))
        .with(
            "PUBSUB_EMULATOR_HOST", pubSub.endpoint(), "BIGQUERY_EMULATOR_HOST", pubSub.endpoint())
        .start()
        .ready();
  }

  private void assertTheApplicationCanOnlyEmit(TwinboxProcess service) throws IOException {
    assertThat(psql("shop_app .*outbox_put")).as(service::output).isEmpty();
    eventually().until(() -> shop.queryForList("TABLE ledger_orders").size() == 1);
    assertThatThrownBy(() -> shop.execute("SET ROLE shop_app; TABLE pubsub_outbox"))
        .rootCause()
        .hasMessageContaining("permission denied");
  }

  @Test
  void anApplicationEmitsWithItsOwnUserAndASmallServerGetsAWarning() throws IOException {
    assertThat(psql("CREATE ROLE")).isEmpty();
    shop.execute("ALTER DATABASE shop CONNECTION LIMIT 22");

    try (TwinboxProcess service = serve()) {
      assertTheApplicationCanOnlyEmit(service);
      eventually().until(() -> service.output().contains("The database allows 22 connections"));
      eventually()
          .until(() -> service.output().contains("The next reconcile of orders-ledger runs at"));
      assertThat(service.output())
          .contains(
              "uses the database jdbc:postgresql://127.0.0.1:",
              "dispatch to the topic orders",
              "consume from the subscription orders-ledger")
          .doesNotContain("change-me");
    }
  }

  @Test
  @Tag("long")
  void anApplicationEmitsWithoutTheRoleOrWithARoleThatIsCreatedLater() throws IOException {
    shop.execute("CREATE USER shop_app PASSWORD 'change-me'");
    try (TwinboxProcess service = serve()) {
      assertThat(psql("outbox_put")).contains("permission denied");
      assertThat(psql("twinbox_allow_emit")).isEmpty();
      assertTheApplicationCanOnlyEmit(service);
    }

    shop.execute("DROP OWNED BY shop_app; DROP USER shop_app");
    assertThat(psql("CREATE ROLE")).isEmpty();

    try (TwinboxProcess service = serve()) {
      assertTheApplicationCanOnlyEmit(service);
    }
  }
}

package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import io.twinbox.errors.StartupException;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Migrates as an owner who is no superuser, and whose default privileges let web roles in. */
@Tag("slow")
class DefaultPrivilegesTest extends TwinboxTest {
  private final String owner = "owner_" + UUID.randomUUID().toString().replace("-", "");
  private final String web = owner.replace("owner", "web");
  private JdbcTemplate asOwner;
  private String url;

  @BeforeEach
  void databaseWithDefaultPrivileges() {
    jdbc.execute("CREATE USER %s PASSWORD 'a'; CREATE ROLE %s".formatted(owner, web));
    jdbc.execute("CREATE DATABASE %1$s OWNER %1$s TEMPLATE template0".formatted(owner));
    url = databaseUrl.replaceFirst("/[^/]+$", "/" + owner);
    asOwner = new JdbcTemplate(new DriverManagerDataSource(url, owner, "a"));
    asOwner.execute(
        """
        ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO %1$s;
        ALTER DEFAULT PRIVILEGES GRANT ALL ON SEQUENCES TO %1$s;
        ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO %1$s;
        CREATE TABLE call_log (id int)
        """
            .formatted(web));
  }

  @Test
  void aNewInstallationGivesSuchARoleNothingAndKeepsTheDefaultPrivileges() {
    migrate();
    asOwner.execute("CREATE TABLE later (id int)");

    assertThat(access()).containsExactly("call_log", "later");
  }

  @Test
  void anUpgradeStopsBeforeAnyChangeAndItsStatementsRevokeOnlyTheAccessToTwinbox()
      throws IOException {
    loadLastRelease();
    asOwner.execute("GRANT INSERT (payload) ON pubsub_outbox TO " + web);
    List<String> remedy = refusal();
    assertThat(
            asOwner.queryForObject(
                "SELECT max(CAST(version AS int)) FROM twinbox_schema_history", Integer.class))
        .isEqualTo(62);

    asOwner.execute(String.join("\n", remedy.subList(1, remedy.size() - 1)));
    migrate();

    assertThat(access())
        .filteredOn(
            name -> name.matches("(pubsub|trans|twinbox|call|[a-z]+box|produce|reconcile).*"))
        .containsExactly("call_log", "outbox_cancel", "outbox_put", "outbox_schedule");
    assertThat(
            asOwner.queryForObject(
                "SELECT has_column_privilege(?, 'pubsub_outbox', 'payload', 'INSERT')",
                Boolean.class,
                web))
        .isTrue();
  }

  @Test
  void anOperatorCanLetSuchARoleKeepItsAccess() throws IOException {
    loadLastRelease();
    List<String> remedy = refusal();

    asOwner.execute(remedy.get(1).replaceFirst("-- To keep .*: ", ""));
    migrate();

    assertThat(access()).contains("pubsub_outbox", "twinbox_check_address");
  }

  @Test
  void aRoleThatMayReadTheIdsIsNotTakenForOneThatHasBeenLetIn() throws IOException {
    loadLastRelease();
    asOwner.execute("GRANT SELECT (id) ON pubsub_outbox TO " + web);

    assertThat(refusal()).isNotEmpty();
  }

  @Test
  void defaultPrivilegesInAnotherSchemaDoNotStopAnUpgrade() throws IOException {
    asOwner.execute(
        """
        DROP TABLE call_log;
        ALTER DEFAULT PRIVILEGES IN SCHEMA public REVOKE ALL ON TABLES FROM %1$s;
        ALTER DEFAULT PRIVILEGES REVOKE ALL ON SEQUENCES FROM %1$s;
        ALTER DEFAULT PRIVILEGES REVOKE ALL ON FUNCTIONS FROM %1$s;
        CREATE SCHEMA reports;
        ALTER DEFAULT PRIVILEGES IN SCHEMA reports GRANT SELECT ON TABLES TO %1$s
        """
            .formatted(web));
    loadLastRelease();
    asOwner.execute("GRANT SELECT ON produce_run TO " + web);

    migrate();

    assertThat(access()).containsExactly("produce_run");
  }

  private void loadLastRelease() throws IOException {
    asOwner.execute(Files.readString(Path.of("src/test/resources/released/dd58a41.sql")));
  }

  private List<String> refusal() {
    Throwable refusal = Throwables.getRootCause(catchThrowable(this::migrate));
    assertThat(refusal).hasMessageContaining("let the role " + web);
    return ((StartupException) refusal).findings().get(0).remedy().lines().toList();
  }

  private void migrate() {
    stop(
        start(
            "",
            "twinbox.migrations=only",
            "spring.datasource.url=" + url,
            "spring.datasource.username=" + owner,
            "spring.datasource.password=a"));
  }

  private List<String> access() {
    return asOwner.queryForList(
        """
        SELECT relname FROM pg_class, aclexplode(relacl) WHERE grantee = to_regrole(?)
        UNION
        SELECT proname FROM pg_proc, aclexplode(proacl) WHERE grantee = to_regrole(?) AND prosecdef
        ORDER BY 1
        """,
        String.class,
        web,
        web);
  }
}

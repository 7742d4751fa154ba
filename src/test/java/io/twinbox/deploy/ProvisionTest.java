package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs provision.sh with stand-ins for gcloud, bq and sleep. The real ones are not on its path. */
@Tag("slow")
class ProvisionTest {

  /**
   * A fake gcloud, in which each new service account takes $DELAY seconds longer than the previous
   * one to become usable. Only the fake sleep command advances the clock.
   */
  private static final String GCLOUD =
      """
      read -r now < clock
      if [[ $* != 'services enable '* ]] && ! grep -q '^services enable .* pubsub.googleapis.com' done; then
        echo 'ERROR: API not enabled on project' >&2; exit 1
      fi
      if [[ $1 == beta && -n $NO_BETA ]]; then echo 'ERROR: Not installed' >&2; exit 1; fi
      if [[ $* == *@gcp-sa-pubsub* ]] && ! grep -q 'identity create --service=pubsub' done; then
        echo 'ERROR: The service agent does not exist' >&2; exit 1
      fi
      if [[ $* == 'projects describe '* ]]; then echo 4711; exit; fi
      if [[ $1 != beta && $* == *' create '* ]] && grep -qxF -- "$*" done; then
        echo 'ERROR: Resource already exists' >&2; exit 1
      fi
      if [[ $* == 'iam service-accounts create '* ]]; then
        echo $((now + DELAY * (1 + $(grep -c '^iam service-accounts create' done)))) > "$4.usable"
      elif [[ $* =~ (invoices-[a-z]+)@ ]]; then
        read -r usable < "${BASH_REMATCH[1]}.usable" && ((now >= usable)) || {
          echo "ERROR: Service account ${BASH_REMATCH[1]} does not exist" >&2; exit 1
        }
      fi
      echo "$*" >> done
      """;

  @TempDir Path folder;

  @BeforeEach
  void standIns() throws IOException {
    Files.createDirectory(folder.resolve("bin"));
    for (String program : List.of("bash", "grep", "head")) {
      Files.createSymbolicLink(
          folder.resolve("bin").resolve(program), Programs.find(program).orElseThrow());
    }
    program("gcloud", GCLOUD);
    program("bq", GCLOUD);
    program("sleep", "read -r now < clock; echo $((now + $1)) > clock");
    Files.writeString(folder.resolve("clock"), "0\n");
    Files.writeString(folder.resolve("done"), "");
  }

  @Test
  void grantingRolesIsRetriedUntilNewServiceAccountsBecomeUsable() throws Exception {
    assertThat(provision(20)).as(this::output).isZero();

    assertThat(output()).contains("invoices-produce does not exist", "invoices-migrate does not");
    List<String> done = Files.readAllLines(folder.resolve("done"));
    assertThat(done.subList(1, 7)).allMatch(line -> line.startsWith("iam service-accounts create"));
    assertThat(done).doesNotHaveDuplicates();
    assertThat(done).filteredOn(line -> line.startsWith("sql users create")).hasSize(6);
    assertThat(done).filteredOn(line -> line.contains("add-iam-policy-binding")).hasSize(27);
    assertThat(done).filteredOn(line -> line.contains("GRANT")).hasSize(3);

    assertThat(provision(20)).as(this::output).isZero();
    assertThat(output()).doesNotContain("Retrying");
  }

  @Test
  void aTopicCanBeProvisionedWithoutAConsumerSubscription() throws Exception {
    assertThat(provision(0, Map.of("SUBSCRIPTION", ""))).as(this::output).isZero();

    assertThat(Files.readAllLines(folder.resolve("done")))
        .contains("pubsub topics create invoices")
        .filteredOn(line -> line.startsWith("pubsub subscriptions"))
        .singleElement()
        .asString()
        .contains("invoices-dead-kept");
  }

  @Test
  void theReconcileAccountGetsOnlyLoginAndQueryRoles() throws Exception {
    assertThat(provision(0)).as(this::output).isZero();

    assertThat(Files.readAllLines(folder.resolve("done")))
        .filteredOn(line -> line.contains("invoices-recon") && line.contains("roles/"))
        .extracting(line -> line.replaceAll(".*roles/([\\w.]+).*", "$1"))
        .containsExactly(
            "iam.workloadIdentityUser",
            "cloudsql.client",
            "cloudsql.instanceUser",
            "bigquery.jobUser",
            "bigquery.dataViewer");
    assertThat(provision(0, Map.of("RECONCILE", "1", "DATASET", ""))).isZero();
    assertThat(output()).contains("-recon").doesNotContain("bigquery");
  }

  @Test
  void gcloudBetaIsNotNeededIfThePubSubServiceAgentExists() throws Exception {
    Files.writeString(folder.resolve("done"), "identity create --service=pubsub\n");

    assertThat(provision(0, Map.of("NO_BETA", "1"))).as(this::output).isZero();
  }

  @Test
  void nothingIsCreatedIfADatabaseUserWouldExceed63Characters() throws Exception {
    assertThat(provision(0, Map.of("PROJECT", "p".repeat(30), "TOPIC", "t".repeat(20)))).isOne();
    assertThat(output()).startsWith("TOPIC and PROJECT must have at most 49 characters");
    assertThat(folder.resolve("done")).isEmptyFile();

    assertThat(provision(0, Map.of("PROJECT", "p".repeat(30), "TOPIC", "t".repeat(19)))).isZero();
  }

  @Test
  void theProvisioningScriptFailsIfAnErrorPersistsDespiteRetries() throws Exception {
    assertThat(provision(3_600)).isEqualTo(1);
    assertThat(output()).endsWith("ERROR: Service account invoices-produce does not exist\n");
  }

  private void program(String name, String script) throws IOException {
    Path file = folder.resolve("bin").resolve(name);
    Files.writeString(file, "#!/usr/bin/env bash\n" + script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private int provision(int delay) throws IOException, InterruptedException {
    return provision(delay, Map.of());
  }

  private int provision(int delay, Map<String, String> others)
      throws IOException, InterruptedException {
    ProcessBuilder script =
        new ProcessBuilder(Path.of("deploy/provision.sh").toAbsolutePath().toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    script.environment().clear();
    script
        .environment()
        .putAll(
            Map.of(
                "PATH", folder.resolve("bin").toString(),
                "DELAY", String.valueOf(delay),
                "PROJECT", "my-project",
                "TOPIC", "invoices",
                "SUBSCRIPTION", "invoices-ledger",
                "INSTANCE", "twinbox",
                "DATASET", "billing"));
    script.environment().putAll(others);
    return script.start().waitFor();
  }

  private String output() {
    return Assertions.contentOf(folder.resolve("output").toFile());
  }
}

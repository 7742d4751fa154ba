package io.twinbox.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.TwinboxApplication;
import io.twinbox.testing.TwinboxProcess;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** If Twinbox cannot start, it logs one message that explains why, without a stack trace. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class SettingsTest {

  private static final Map<String, String> GOOD =
      Map.of(
          "TWINBOX_ROUTES", "consume",
          "TWINBOX_CONSUMER", "ledger",
          "GOOGLE_CLOUD_PROJECT", "project",
          "SUBSCRIPTION_NAME", "orders-ledger",
          "PUBSUB_EMULATOR_HOST", "127.0.0.1:1",
          "SPRING_DATASOURCE_URL", "jdbc:postgresql://127.0.0.1:1/orders?password=geheim");

  private final CapturedOutput output;

  SettingsTest(CapturedOutput output) {
    this.output = output;
  }

  /** Starts Twinbox with these environment variables, and expects it to fail. */
  private void start(Map<String, String> variables) {
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(
            StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
            new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                new HashMap<>(variables)));
    assertThatThrownBy(() ->
        new SpringApplicationBuilder(TwinboxApplication.class)
            .environment(environment)
            .web(WebApplicationType.NONE)
            .registerShutdownHook(false)
            .run());
    assertThat(output)
        .contains("APPLICATION FAILED TO START")
        .doesNotContain("\tat ", "geheim", "Error creating bean");
  }

  private void startWith(String variable, String value) {
    Map<String, String> variables = new HashMap<>(GOOD);
    variables.put(variable, value);
    start(variables);
  }

  @Test
  void allMissingSettingsAreListed() {
    start(Map.of("TWINBOX_ROUTES", "produce,consume"));
    assertThat(output)
        .contains(
            "Required settings are missing: SPRING_DATASOURCE_URL, GOOGLE_CLOUD_PROJECT.",
            "topic.name=",
            "twinbox.source=",
            "subscription.name=",
            "twinbox.consumer=");
  }

  @Test
  void validRouteSetsAreListed() {
    start(Map.of());
    assertThat(output)
        .contains(
            "TWINBOX_ROUTES is not set. Set it to one or more of produce, receive, dispatch, consume,"
                + " maintain.");
    startWith("TWINBOX_ROUTES", "consumer");
    assertThat(output).contains("Unknown route set `consumer` in TWINBOX_ROUTES.");
  }

  @Test
  void aValueOutsideItsRangeKeepsTheProcessFromStarting() {
    startWith("TWINBOX_MIGRATIONS", "never");
    assertThat(output).contains("Property: twinbox.migrations", "never");
  }

  @Test
  void produceThatRunsOnceDoesNotEndOtherRouteSets() {
    startWith("TWINBOX_ROUTES", "produce,consume");
    assertThat(output).contains("Set TWINBOX_PRODUCE_INTERVAL, such as 15m,");
  }

  @Test
  void aMisspelledVariableIsReportedWithASuggestion() {
    Map<String, String> variables = new HashMap<>(GOOD);
    variables.put("TWINBOX_CONSUME_MAX_ATEMPTS", "5");
    // All valid: another spelling that Spring accepts, and what Kubernetes sets for a service.
    variables.put("TWINBOX_CONSUME_BATCHSIZE", "5");
    variables.put("TWINBOX_RECONCILE_INBOX_URL", "jdbc:postgresql://db/stock");
    variables.put("TWINBOX_SERVICE_HOST", "10.0.0.1");
    variables.put("TWINBOX_PORT_8080_TCP_ADDR", "10.0.0.1");
    // Those of a CI job.
    for (String name : "VERSION JAR JAR_URL IMAGE HOME TAG PASSWORD CONSUME_IMAGE".split(" ")) {
      variables.put("TWINBOX_" + name, "1");
    }
    start(variables);
    assertThat(output)
        .containsOnlyOnce("Unknown setting")
        .contains(
            "Unknown setting TWINBOX_CONSUME_MAX_ATEMPTS. Did you mean"
                + " TWINBOX_CONSUME_MAX_ATTEMPTS?");
  }

  @Test
  void aVariableWithAPartTooManyOrTooFewIsANearMiss() {
    Map<String, String> variables = new HashMap<>(GOOD);
    variables.put("TWINBOX_TOPIC_NAME", "orders");
    variables.put("TWINBOX_CONCURRENCY", "5");
    variables.put("TWINBOX_CONSUME_MAX_RETRIES", "5");
    start(variables);
    assertThat(output)
        .contains(
            "Did you mean TOPIC_NAME?",
            "Did you mean TWINBOX_CONSUME_CONCURRENCY?",
            "Did you mean TWINBOX_CONSUME_MAX_ATTEMPTS?");
  }

  @Test
  void aReferenceToNothingIsReported() {
    startWith("TWINBOX_CONSUMER", "${NO_SUCH}-ledger");
    assertThat(output).contains("TWINBOX_CONSUMER refers to `NO_SUCH`, which is not set.");
  }

  @Test
  void anInvalidValueIsReportedWithItsSetting() {
    startWith("TWINBOX_MIGRATIONS", "later");
    assertThat(output).contains("twinbox.migrations", "\"later\"", "must be run, wait or only");
    startWith("TWINBOX_MIGRATIONS_WAIT", "soon");
    assertThat(output).contains("twinbox.migrations-wait", "'soon' is not a valid duration");
    startWith("TWINBOX_MAINTAIN_PAYLOAD_RETENTION", "31");
    assertThat(output).contains("must be at least an hour, with a unit, such as 31d");
  }

  @Test
  void anUnreachableDatabaseIsReportedWithoutItsPassword() {
    start(GOOD);
    assertThat(output)
        .contains("jdbc:postgresql://127.0.0.1:1/orders: Connection refused")
        .contains("SPRING_DATASOURCE_PASSWORD");
  }

  @Test
  void anInvalidDatabaseUrlIsNotLogged() {
    for (String url :
        new String[] {
          "jdbc:postgresql://app:geheim@db/orders",
          "postgres://app:geheim@db/orders",
          "jdbc:postgresql://db:x/orders?password=geheim",
          "jdbc:postgresql://db/orders?password=geheim%"
        }) {
      startWith("SPRING_DATASOURCE_URL", url);
      assertThat(output).contains("SPRING_DATASOURCE_URL is not a valid PostgreSQL URL.");
    }
  }

  @Test
  void aProcessWithoutGoogleCredentialsExits() {
    Map<String, String> variables = new HashMap<>(GOOD);
    variables.remove("PUBSUB_EMULATOR_HOST");
    // This machine may have a metadata server.
    variables.put("NO_GCE_CHECK", "true");
    try (TwinboxProcess process =
        TwinboxProcess.classes("no-credentials").with(variables).start()) {
      assertThat(process.exitCode()).isEqualTo(1);
      assertThat(process.output())
          .contains("No Google credentials were found. On GKE,")
          .doesNotContain("\tat ");
    }
  }
}

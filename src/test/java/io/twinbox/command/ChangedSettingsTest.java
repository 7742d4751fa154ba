package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deploying a new URL or API key for an external service while calls are unfinished. */
@Tag("slow")
class ChangedSettingsTest extends CommandTestBase {
  @AutoClose private final LocalProvider provider = new LocalProvider(0);

  @BeforeEach
  void consumer() throws IOException {
    topicFile(
        "call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - setHeader: {name: Authorization, simple: "${properties:provider.key}"}
              - to: "{{provider.url}}"
        """);
    settings.put("twinbox.consumer", "ledger");
    createTopicAndSubscription();
    deploy("/main", "old-secret");
  }

  private void stopPods() {
    List.copyOf(running()).forEach(this::stop);
  }

  private void deploy(String path, String key) {
    stopPods();
    provider.reset();
    provider.answerWith(request -> new Answer(200, "paid"));
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE isfinite(due_at)");
    start("consume", providerVariable() + "=" + provider.url() + path, "provider.key=" + key);
  }

  private void fail(String key, int status) {
    provider.answerWith(request -> new Answer(status, "", Map.of("Retry-After", "3600")));
    publish("{}", Map.of("outbox_id", key));
    eventually().until(() -> count("inbox_message WHERE key = '%s'".formatted(key)) == 1);
  }

  private void await(int applied, int dead) {
    eventually()
        .until(() ->
            count("effect") == applied
                && count("inbox_message WHERE state = 'dead' AND NOT replay") == dead);
  }

  @Test
  void aCallWithAnUnknownOutcomeIsNotRetriedAfterTheServiceUrlChanges() {
    fail("unknown", 504);
    fail("refused", 401);

    deploy("/standby", "old-secret");
    await(1, 1);
    repair("inbox-replay");
    await(1, 1);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("refused");

    deploy("/main", "old-secret");
    repair("inbox-replay");
    await(2, 0);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("unknown");
  }

  @Test
  void aRecentCallIsRetriedOnceAnOperatorConfirmsThatANewApiKeyIsForTheSameAccount()
      throws IOException {
    List.of("recent", "old", "edited").forEach(key -> fail(key, 504));
    deploy("/main", "new-secret");
    await(0, 3);
    jdbc.execute(
        """
        UPDATE transactional_inbox_call SET called_at = now() - interval '1 day' WHERE idempotency_key = 'old';
        UPDATE transactional_inbox_call SET route_version = 'other' WHERE idempotency_key = 'edited'
        """);
    assertThat(rows("failures", "repairs", "error"))
        .singleElement()
        .asString()
        .contains("call-same-account", "PROVIDER_KEY")
        .doesNotContain("-secret");

    repair("call-same-account --ids=" + rows("failures", "group").get(0));

    await(1, 2);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("recent");
    assertThat(rows("audit --ids=recent", "action")).containsExactly("call_same_account");
    assertThat(rows("failures", "repairs")).noneMatch(repairs -> repairs.contains("same-account"));
  }

  @Test
  void callsThatWereMadeWithDifferentSettingsCannotBeConfirmedTogether() throws IOException {
    List.of("a-1", "a-2", "a-3").forEach(key -> fail(key, 504));
    deploy("/main", "secret-of-b");
    await(0, 3);
    List.of("b-1", "b-2").forEach(key -> fail(key, 504));
    deploy("/main", "rotated-secret-of-b");
    await(0, 5);
    String group = rows("failures", "group").get(0);

    for (String ids : List.of("a-1,b-1", group)) {
      assertThat(commit("call-same-account --ids=" + ids)).as("%s", out).isNotZero();
    }
    List<String> sets = err.toString().lines().filter(line -> line.contains("--ids=")).toList();
    assertThat(sets).hasSize(2);
    assertThat(sets.get(0)).startsWith("3 of ledger, first made from 20");
    assertThatThrownBy(() ->
            jdbc.execute(
                "SELECT call_decide('same-account', array_agg(id), 'rotated') FROM inbox_dead"))
        .hasMessageContaining("2 different sets of settings");
    assertThat(count("inbox_dead WHERE NOT replay")).isEqualTo(5);

    repair("call-same-account " + sets.get(1).substring(sets.get(1).indexOf("--ids=")));

    await(2, 3);
    assertThat(provider.requests())
        .extracting(Request::key)
        .containsExactlyInAnyOrder("b-1", "b-2");
    assertThat(rows("failures", "advice").get(0)).contains("not only the latest");
    run("call-same-account", "--ids=" + group, "--reason=dry run");
    assertThat(err.toString()).contains("first made from 20", "not only the latest");
  }

  @Test
  void startupFailsIfASecretHasAnInvalidCharacterEncoding() {
    assertThatThrownBy(() -> deploy("/main", "hush\uFFFD"))
        .hasStackTraceContaining("provider.key has characters")
        .hasMessageNotContaining("hush");
  }

  @Test
  void aRepublishedEventCausesNoCallIfTheServiceUrlHasChangedSinceItsCreation() {
    Instant created = Instant.now();
    deploy("/standby", "old-secret");

    publish("{}", Map.of("outbox_id", "a", "outbox_created_at", created.toString()));

    await(0, 1);
    assertThat(provider.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCallIsNotRepeatedAfterARestoreIfTheServiceUrlHasChanged(boolean failsOverFirst) {
    stopPods();
    jdbc.execute(
        """
        UPDATE transactional_inbox_consumer SET began_at = NULL, call_changed_at = NULL;
        INSERT INTO transactional_inbox VALUES ('ledger', 'first', now() - interval '1 day');
        UPDATE twinbox_database SET tables = 'of a backup', active_at = now() - interval '1 hour';
        SELECT outbox_put('orders', '{}', event_key => 'lost')
        """);
    if (failsOverFirst) {
      deploy("/standby", "old-secret");
    }
    assertThat(repair("restore").contains("both the old and the new")).isEqualTo(failsOverFirst);
    deploy("/standby", "old-secret");

    commit("inbox-replay --error-like=Restored");

    await(0, 1);
    assertThat(jdbc.queryForObject("SELECT state FROM inbox_call", String.class))
        .isEqualTo(failsOverFirst ? "unknown, in doubt" : "unknown, settings changed");
    assertThat(provider.requests()).isEmpty();
  }
}

package io.twinbox.assumptions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import com.google.pubsub.v1.ModifyAckDeadlineRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import io.grpc.Status;
import io.twinbox.assumptions.GoogleAssumptions.Limits;
import io.twinbox.local.bigquery.FaultPoints;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.Patience;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the command against the stand-ins. It never reads this machine's environment. */
@Tag("slow")
class GoogleAssumptionsTest {
  private static final Duration SHORT = Duration.ofMillis(300);

  @AutoClose private final FaultyPubSub pubSub = new FaultyPubSub();
  @AutoClose private final TestBigQuery bigQuery = TestBigQuery.start("local");
  private int rows = 14_000;
  private Duration ping = Patience.LIMIT;
  private Duration lease = SHORT;

  @Test
  void everyAssumptionHoldsForTheStandIns() {
    bigQuery.faults().editResponses(GoogleAssumptionsTest::reportCacheHit);

    assertThat(run(0, "--slow").lines().filter(line -> line.matches("\\d[ab ]  holds .*")))
        .hasSize(8);
    assertThat(pubSub.resources).isEmpty();
  }

  @Test
  void whatWasNotExercisedIsNotTried() {
    rows = 2_000;

    assertThat(run(0, "--only=1")).contains("1   not tried", "too few pages");
    assertThat(run(0, "--only=5b")).contains("5b  not tried", "without using its cache");
    assertThat(run(0, "--only=6b")).contains("6b  not tried", "--slow");
  }

  @Test
  void swappedRowsFail() {
    bigQuery.faults().replace("10", "9000");
    bigQuery.faults().replace("9000", "10");

    assertFails("1", "Row 9000 arrived in the place of row 10.");
  }

  @Test
  void aResultThatEndsEarlyFails() {
    bigQuery.faults().editResponses(json -> ((ObjectNode) json).put("totalRows", "1000"));

    assertFails("1", "Read 10,000 of 14,000 rows");
  }

  @Test
  void missingPropertiesFail() {
    pubSub.edit = response -> response.toBuilder().clearSubscriptionProperties().build();

    assertFails("2", "messageOrderingEnabled is false");
  }

  @ParameterizedTest
  @CsvSource({"0, 'After a nack, [3, 2, 1]'", "1, After a closed stream"})
  void messagesThatReturnOutOfOrderFail(int ackDeadline, String detail) {
    pubSub.onRequest =
        request -> {
          if (request instanceof ModifyAckDeadlineRequest lease
              && lease.getAckDeadlineSeconds() == ackDeadline) {
            pubSub.edit = GoogleAssumptionsTest::reverse;
          }
        };

    assertFails("3", detail);
  }

  @Test
  void anotherErrorForAnOversizedRequestFails() {
    pubSub
        .standIn
        .faults()
        .failPublishWhen(
            message -> message.getData().size() > 10_500_000, Status.RESOURCE_EXHAUSTED);

    assertFails("4", "11,000,000 bytes got RESOURCE_EXHAUSTED");
  }

  @Test
  void anEmptyResultWithoutTotalRowsFails() {
    bigQuery.faults().editResponses(json -> ((ObjectNode) json).remove("totalRows"));

    assertFails("5a", "totalRows is null");
  }

  @Test
  void aCachedResultWithoutBilledBytesFails() {
    bigQuery.faults().editResponses(GoogleAssumptionsTest::reportCacheHit);
    bigQuery.faults().rowLevelSecurity(true);

    assertFails("5b", "totalBytesBilled is null");
  }

  @Test
  void anUnansweredPingFails() {
    ping = SHORT;
    pubSub.edit = response -> response.getReceivedMessagesCount() == 0 ? null : response;

    assertFails("6a", "No response");
  }

  @Test
  void aLeaseThatEndsEarlyFails() {
    lease = Patience.LIMIT;
    pubSub.onRequest = request -> pubSub.standIn.expireLeases();

    assertFails("6b", "redelivered after");
  }

  @ParameterizedTest
  @CsvSource({
    "2, CreateTopic",
    "2, CreateSubscription",
    "4, Publish",
    "6a, StreamingPull",
    "6b, StreamingPull"
  })
  void aMissingPermissionIsAnErrorAndLeavesNothingBehind(String number, String method) {
    pubSub.deniedMethod = method;

    assertThat(run(1, "--slow", "--only=" + number))
        .contains("not tried", "Error: PERMISSION_DENIED");
    assertThat(pubSub.resources).isEmpty();
  }

  @Test
  void aMissingPermissionInBigQueryIsAnError() {
    bigQuery.faults().fail(FaultPoints.Call.TABLE_DATA, 2, 403, "accessDenied");

    assertThat(run(1, "--only=1")).contains("not tried", "Access Denied");
    assertThat(run(1, "--only=5a")).contains("not tried", "Access Denied");
  }

  @Test
  void aResourceThatCannotBeDeletedIsNamed() {
    pubSub.deniedMethod = "DeleteSubscription";

    String output = run(1, "--only=2");

    assertThat(pubSub.resources).hasSize(1);
    assertThat(output).contains("holds", "Could not delete " + pubSub.resources.iterator().next());
  }

  /** Only parses the options, so that a broken guard cannot start a client. */
  @Test
  void nothingReachesGoogleByDefault() {
    assertThatThrownBy(() -> Options.parse(Map.of("GOOGLE_CLOUD_PROJECT", "local")))
        .hasMessageContaining("--project=ID");
    assertThatThrownBy(() ->
            Options.parse(Map.of("PUBSUB_EMULATOR_HOST", pubSub.endpoint()), "--project=local"))
        .hasMessageContaining("Set both");
  }

  private void assertFails(String number, String detail) {
    assertThat(run(1, "--slow", "--only=" + number)).contains("  fails  ", detail);
    assertThat(pubSub.resources).isEmpty();
  }

  private String run(int exitCode, String... arguments) {
    Options options =
        Options.parse(
            Map.of(
                "PUBSUB_EMULATOR_HOST",
                pubSub.endpoint(),
                "BIGQUERY_EMULATOR_HOST",
                bigQuery.url()),
            Lists.asList("--project=local", arguments).toArray(String[]::new));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Limits limits = new Limits(rows, Patience.LIMIT, ping, lease);
    int actual = new GoogleAssumptions(options, limits, new PrintStream(bytes, true, UTF_8)).run();
    String output = bytes.toString(UTF_8);
    System.out.print(output);
    assertThat(actual).as(output).isEqualTo(exitCode);
    return output;
  }

  /** The local BigQuery has no cache. */
  private static void reportCacheHit(JsonNode response) {
    if (response.at("/statistics/query") instanceof ObjectNode statistics) {
      statistics.put("cacheHit", true);
    }
  }

  private static StreamingPullResponse reverse(StreamingPullResponse response) {
    return response.toBuilder()
        .clearReceivedMessages()
        .addAllReceivedMessages(Lists.reverse(response.getReceivedMessagesList()))
        .build();
  }
}

package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the command {@code reconcile} chooses the start of the time range that it compares.
 * Each test starts with one BigQuery row whose event was applied three days ago.
 */
@Tag("slow")
class ReconcileSpanTest extends TotalsTestBase {

  @BeforeEach
  void bookARow() {
    settings.put("twinbox.consumer", "ledger");
    row("recent", "EUR", "10", "10", daysAgo(3));
    published("recent", daysAgo(3), true);
  }

  private void readFrom(String source, String time) throws IOException {
    topicFile("query.sql", QUERY);
    topicFile(
        "topic.properties",
        PROPERTIES + "twinbox.source=%s\ntwinbox.produce.from=%s".formatted(source, time));
    jdbc.update(
        "INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', ?, now())",
        source);
  }

  @Test
  void rowsEmittedUnderAnEarlierSourceNameAreNotReportedAsMissing() throws IOException {
    readFrom("usage", daysAgo(100));
    readFrom("renamed", daysAgo(2));

    assertThat(reconcile()).as("%s", out).isZero();

    assertThat(out.toString())
        .contains("1  before the start", "Balanced")
        .doesNotContain("backfill --");
  }

  @Test
  void totalsOfTheWholeLedgerSkipOnlyTheSumsFromBeforeALaterConsumersStart() throws IOException {
    readFrom("usage", daysAgo(200));
    totals(
        "SELECT customer, SUM(amount) AS total, MAX(arrived) AS watermark FROM billing.usage GROUP BY 1",
        "SELECT customer, sum(amount) AS total FROM booking GROUP BY 1");
    row("prepaid", "EUR", "900", null, daysAgo(300));
    assertThat(result()).isEqualTo("different");

    runConsumerSince(daysAgo(4));
    published("earlier", daysAgo(6), false);
    assertThat(result()).isEqualTo("balanced");
    assertThat(balance().at("/period/from").asText()).isEqualTo(daysAgo(4));
  }

  @Test
  void sourceRowsOlderThanTheTopicsStartTimeAreNotComparedByDefault() throws IOException {
    readFrom("usage", daysAgo(5));
    row("old", "EUR", "90", null, now.minusSeconds(5 * 86_400 + 1).toString());

    assertThat(csv("--from=" + daysAgo(9)))
        .singleElement()
        .asString()
        .endsWith("Set --from=" + daysAgo(5) + "\"");
    assertThat(out.toString()).contains("Different").doesNotContain("backfill --");
    assertThat(reconcile()).isZero();
    assertThat(rows("reconcile-status", "state")).containsExactly("balanced");

    row("missed", "EUR", "1", null, daysAgo(5));
    assertThat(reconcile()).isOne();
    assertThat(out.toString()).contains("backfill --from=" + daysAgo(5).replace("Z", ".000000Z"));
  }

  @Test
  void reconcilingATopicWhoseStartTimeIsInTheFutureIsInconclusive() throws IOException {
    readFrom("usage", daysAgo(-1));
    put("from a service");

    assertThat(reconcile()).as("%s", out).isEqualTo(4);
  }

  @Test
  void theReconcileCommandExportsNoDifferencesWhileEventsMayStillArrive() throws IOException {
    readFrom("usage", daysAgo(5));
    row("missed", "EUR", "1", null, daysAgo(4));
    Path consumer = Files.createDirectory(topicDir.resolve("ledger"));
    for (String file :
        new String[] {
          "handle.camel.yaml", "revenue.totals.bigquery.sql", "revenue.totals.postgres.sql"
        }) {
      Files.move(topicDir.resolve(file), consumer.resolve(file));
    }
    Files.writeString(consumer.resolve("topic.properties"), PROPERTIES);
    Path csv = topicDir.resolve("differences.csv");

    run("reconcile", consumer.toString(), "--csv=" + csv);
    assertThat(csv)
        .content()
        .contains("not listed: Events in this time range may still be applied");

    Files.delete(topicDir.resolve("query.sql"));
    run("reconcile", consumer.toString(), "--csv=" + csv);
    assertThat(csv).content().contains("not listed: Rows may not have been emitted yet");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void byDefaultTotalsAreComparedFromTheTimeWhenTheConsumerFirstStarted(
      boolean beganBeforeTheUpgrade) {
    runConsumerSince(beganBeforeTheUpgrade ? null : daysAgo(4));
    row("earlier", "EUR", "90", null, daysAgo(6));
    published("earlier", daysAgo(6), false);

    assertThat(reconcile("--scheduled")).as("%s", out).isZero();
    assertThat(out.toString()).contains("from " + daysAgo(beganBeforeTheUpgrade ? 3 : 4));

    assertThat(result("--from=" + daysAgo(9))).isEqualTo("different");
    assertThat(out.toString()).contains("before the consumer began").doesNotContain("republish");
  }

  @Test
  void theReconcileCommandCountsAppliedEventsThatAreOlderThanTheConsumer() {
    runConsumerSince(daysAgo(4));
    row("history", "EUR", "100", "10", daysAgo(20));
    published("history", daysAgo(20), true);

    assertThat(result()).isEqualTo("different");
  }

  @Test
  void theNightlyRunKeepsReportingAnOldMismatchUntilItIsCorrectedOrAccepted() throws IOException {
    row("old", "EUR", "100", "10", daysAgo(100));
    assertThat(result("--scheduled")).isEqualTo("balanced");
    assertThat(result("--from=" + daysAgo(101))).isEqualTo("different");

    assertThat(result("--scheduled")).isEqualTo("different");
    jdbc.execute("UPDATE booking SET amount = 100 WHERE customer = 'old'");
    assertThat(result("--scheduled")).isEqualTo("balanced");
    assertThat(rows("reconcile-status", "state")).containsExactly("balanced");

    jdbc.execute("UPDATE booking SET amount = 10");
    assertThat(result("--from=" + daysAgo(101))).isEqualTo("different");
    repair("reconcile-accept --name=revenue");
    assertThat(rows("reconcile-status", "state")).containsExactly("accepted");
    assertThat(rows("overview", "detail")).anyMatch(row -> row.startsWith("A difference was"));
    assertThat(result("--scheduled")).isEqualTo("balanced");
  }

  @Test
  void aNightlyReconcileCoversAllTheTimeSinceTheLastSuccessfulComparison() throws IOException {
    topicFile("topic.properties", PROPERTIES + "twinbox.reconcile.period=day");
    assertThat(result("--scheduled", "--until=" + now.minusSeconds(3 * 86_400 - 1)))
        .isEqualTo("balanced");
    row("that evening", "EUR", "1", "1.01", now.minusSeconds(3 * 86_400 - 2).toString());

    assertThat(result("--scheduled")).isEqualTo("different");
  }
}

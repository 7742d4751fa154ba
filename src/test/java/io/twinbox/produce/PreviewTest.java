package io.twinbox.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.command.Commands;
import io.twinbox.config.TopicSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.camel.ProducerTemplate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the command preview as the role twinbox_reconcile, and the limit max-events. */
@Tag("slow")
class PreviewTest extends ProduceFixture {

  private static final String AT = "2026-03-01T10:00:00Z";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void createUsers() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute("CREATE ROLE previewer LOGIN PASSWORD 'p' IN ROLE twinbox_reconcile");
    jdbc.execute("CREATE ROLE allower LOGIN PASSWORD 'p' IN ROLE twinbox_maintain");
  }

  private int twinbox(String command) {
    return twinbox(command, Map.of());
  }

  private int twinbox(String command, Map<String, Object> edits) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    Map<String, Object> login =
        Map.of(
            "spring.datasource.username",
            command.contains("--yes") ? "allower" : "previewer",
            "spring.datasource.password",
            "p");
    return Commands.line(
            TopicSettings.with(TopicSettings.with(twinbox.getEnvironment(), edits), login),
            arguments -> {},
            null)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(command.split(" "));
  }

  private JsonNode preview(String options) throws IOException {
    assertThat(twinbox("preview --json " + options)).as("%s", err).isZero();
    return JSON.readTree(out.toString());
  }

  private static String event(String key, String payload, String attributes, String at) {
    return JSON.createObjectNode()
        .put("event_key", key)
        .put("payload", payload)
        .put("attributes", attributes)
        .put("updated_at", at)
        .toString();
  }

  @Test
  void previewPredictsTheCountsAndSumsOfTheNextRunOnRandomTables() throws IOException {
    Random random = new Random(1);
    query(QUERY.formatted(table) + " ORDER BY updated_at, payload");
    for (int round = 0; round < Integer.getInteger("rounds", 6); round++) {
      String[] rows = new String[1 + random.nextInt(150)];
      for (int i = 0; i < rows.length; i++) {
        int key = random.nextInt(60 * (round + 1));
        rows[i] =
            event(
                key % 40 == 0 ? null : "k" + key,
                "{\"currency\": \"%s\", \"amount\": %d.0%d}"
                    .formatted(key % 2 == 0 ? "EUR" : "USD", key - 50, random.nextInt(2)),
                random.nextInt(15) == 0 ? "{\"n\": 1}" : null,
                Instant.parse(AT).plusSeconds(2_400L * round - random.nextInt(9_000)).toString());
      }
      json(rows);
      JsonNode said = preview("--sum=amount --by=currency");
      assertThat(count("produce_run")).isEqualTo(round);

      run();

      assertThat(lastRun())
          .containsEntry("rows_queued", said.get("new").asLong())
          .containsEntry("rows_changed", said.get("changed").asLong())
          .containsEntry("rows_rejected", said.get("rejected").asLong())
          .containsEntry("bytes_billed", said.get("bytes_billed").asLong())
          .containsEntry(
              "rows_read",
              Stream.of("new", "known", "changed", "rejected", "repeated")
                  .mapToLong(state -> said.get(state).asLong())
                  .sum());
      assertThat(said.get("groups").findValuesAsText("amount"))
          .isEqualTo(
              jdbc.queryForList(
"""
SELECT sum(amount)
FROM pubsub_outbox, jsonb_to_record(CAST(twinbox_text(payload) AS jsonb)) AS p (currency text, amount numeric)
WHERE created_at > (SELECT max(started_at) FROM produce_run)
GROUP BY currency
ORDER BY currency
""",
                  String.class));
    }
  }

  @Test
  void sumsAreExactAndTheCsvEscapesTextThatLooksLikeAFormulaOrANumber(@TempDir Path folder) {
    json(
        event(
            "007",
            "{\"to\": {\"name\": \"=1+1\"}, \"net\": 12345678901234567890.10}",
            "{\"type\": \"a\"}",
            AT),
        event("b", "{\"to\": {\"name\": \"=1+1\"}, \"net\": \"-0.03\"}", "{\"type\": \"a\"}", AT),
        event("c", "{\"net\": \"=2\"}", null, AT),
        event("d", "not JSON", null, AT));
    Path csv = folder.resolve("new.csv");

    assertThat(twinbox("preview --by=to.name,attributes.type --sum=net --csv=" + csv))
        .as("%s", err)
        .isZero();

    assertThat(out.toString())
        .contains(
            "4  new", "12,345,678,901,234,567,890.07", "net is missing or not a number in 2 of");
    assertThat(csv)
        .content(UTF_8)
        .hasLineCount(5)
        .contains(
            "\"'007\",\"'=1+1\",\"a\",",
            ",-0.03,",
            ",\"{\"\"net",
            "\"c\",,,\"'=2\"",
            "\"not JSON\"");
    assertThat(queued()).isEmpty();
    assertThat(count("produce_watermark")).isZero();
  }

  @Test
  void previewsThatExhaustTheDailyBigQueryBudgetDoNotBlockRealRuns() throws IOException {
    rows(180);
    row("key-0", "0", "2026-03-01T10:01:00Z");
    set("twinbox.produce.max-bytes-billed-per-day", 2 * BILLED);

    JsonNode said = preview("--from=" + AT + " --until=2026-03-01T10:01:30Z --step=1m");

    assertThat(said.get("new").asInt()).isEqualTo(90);
    assertThat(said.get("repeated").asInt()).isOne();
    assertThat(said.get("bytes_billed").asLong()).isEqualTo(2 * BILLED);
    assertThat(twinbox("preview")).isOne();
    assertThat(err.toString()).contains("max-bytes-billed-per-day");
    run();
    assertThat(queued()).hasSize(180);
  }

  @Test
  void aRunThatExceedsTheEventLimitEmitsNothingUntilAnOperatorAllowsIt() {
    set("twinbox.produce.max-events", 100);
    rows(3);
    query(
        QUERY
            .formatted(table + ", UNNEST(GENERATE_ARRAY(1, 1000)) AS n")
            .replace("event_key,", "CONCAT(event_key, '/', CAST(n AS STRING)) AS event_key,"));

    assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("3,000 new events");
    assertThat(queued()).isEmpty();
    assertThat(watermark()).startsWith("1970");
    assertThat(lastRun()).containsEntry("bytes_billed", BILLED);

    String[] advice = lastRun().get("error").toString().split("`(twinbox )?", -1);
    assertThat(List.of(advice[1], advice[3])).allMatch(it -> it.contains("--source=orders-source"));
    assertThat(advice[2]).as("The text before produce-allow").contains("reloaded");
    assertThat(twinbox(advice[1])).isOne();
    assertThat(out.toString()).contains("3,000  new");
    assertThat(err.toString()).containsSubsequence("reloaded", "produce-allow");
    assertThat(twinbox(advice[3] + " --yes")).as("%s", err).isZero();
    assertThat(count("twinbox_audit WHERE action = 'produce_allow' AND ids[1] LIKE '3100 events%'"))
        .isOne();
    assertThat(twinbox(advice[1])).isZero();
    run();
    assertThat(queued()).hasSize(3_000);

    row("next", "x", AT);
    assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("1,000 new events");
  }

  private void limitAmountsTo(int limit) {
    set("twinbox.produce.amount-field", "total.net");
    set("twinbox.produce.max-amount", limit);
  }

  private void sale(String key, String net, String at) {
    json(event(key, "{\"total\": {\"net\": %s}}".formatted(net), null, at));
  }

  @Test
  void aRunWhoseNewAmountsExceedTheLimitEmitsNothingUntilAnOperatorAllowsIt() {
    limitAmountsTo(100);
    sale("known", "100", AT);
    run();
    sale("sale", "\"60.005\"", AT);
    sale("refund", "-4e1", AT);

    assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("adds up to 100.005");
    String[] advice = lastRun().get("error").toString().split("`(twinbox )?", -1);
    assertThat(twinbox(advice[1])).isOne();
    assertThat(err.toString()).contains("produce-allow --amount=200.005");
    assertThat(twinbox("produce-allow --events=1000 --reason=events --yes")).isZero();
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining("max-amount allows 100");
    assertThat(queued()).hasSize(1);

    assertThat(twinbox(advice[3] + "-amounts --yes")).as("%s", err).isZero();
    assertThat(twinbox(advice[1])).isZero();
    run();
    assertThat(queued()).hasSize(3);
    sale("next", "101", AT);
    twinbox(advice[3] + "-amounts --yes");
    assertThat(out.toString()).contains("allowed_amount").doesNotContain("200.005");
    assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("adds up to 101");
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "\"12,50\"", "\"NaN\"", "[1]", "1, \"net\": 2", "1 oops"})
  void anUnreadableAmountStopsTheRunDespiteAnAllowance(String net) {
    limitAmountsTo(100);
    sale("fine", "1", AT);
    sale("odd", net, AT);
    twinbox("produce-allow --amount=1000000 --yes --reason=" + table);

    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining("total.net is missing or not a number in 1 of");
    assertThat(queued()).isEmpty();
  }

  @Test
  void maxAmountLimitsAWholeBackfill() {
    limitAmountsTo(100);
    set("twinbox.produce.from", AT);
    set("twinbox.produce.until", "2026-03-01T10:00:08Z");
    set("twinbox.produce.step", "4s");
    sale("first", "60", AT);
    sale("second", "60", "2026-03-01T10:00:05Z");
    Runnable backfill =
        () -> twinbox.getBean(ProducerTemplate.class).sendBody("direct:produce-backfill", null);

    assertThatThrownBy(backfill::run).rootCause().hasMessageContaining("adds up to 120");
    assertThat(twinbox("preview --from=%s --until=2026-03-01T10:00:08Z".formatted(AT))).isOne();
    assertThat(err.toString()).contains("run it with --max-amount=120");
    limitAmountsTo(120);
    backfill.run();
    assertThat(queued()).hasSize(2);
  }

  @Test
  void aRowWithOtherAttributesIsAChangedRow() throws IOException {
    json(
        event("known", "x", "{\"type\": \"order\"}", AT),
        event("retried", "x", "{\"traceparent\": \"1\"}", AT));
    run();
    json(
        event("known", "x", "{\"type\": \"refund\"}", AT),
        event("retried", "x", null, AT),
        event("new", "x", "{\"type\": \"order\"}", AT),
        event("new", "x", "{\"type\": \"refund\"}", AT));

    assertThat(preview("").get("changed").asInt()).isEqualTo(2);
    run();
    assertThat(lastRun()).containsEntry("rows_changed", 2L).containsEntry("rows_queued", 1L);
  }

  @Test
  void onlyNewEventsCountTowardsMaxEvents() {
    rows(5);
    run();
    set("twinbox.produce.max-events", 1);
    row("new", "x", AT);
    row("new", "x", AT);
    row("key-1", "changed", AT);
    row(" ", "rejected", AT);

    run();

    assertThat(queued()).hasSize(6);
  }

  @Test
  void maxEventsLimitsAWholeBackfillEvenAcrossRestarts() {

    set("twinbox.produce.max-events", 5);
    set("twinbox.produce.from", AT);
    set("twinbox.produce.until", "2026-03-01T10:00:12Z");
    set("twinbox.produce.step", "4s");
    rows(12);
    Runnable backfill =
        () -> twinbox.getBean(ProducerTemplate.class).sendBody("direct:produce-backfill", null);
    String range = "--from=%s --until=2026-03-01T10:00:12Z --step=4s".formatted(AT);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(backfill::run)
          .rootCause()
          .message()
          .containsSubsequence("preview " + range, "reloaded", "--max-events");
      assertThat(queued()).hasSize(4);
    }
    assertThat(twinbox("preview " + range)).isOne();
    assertThat(err.toString()).containsSubsequence("reloaded", "--max-events=12");

    set("twinbox.produce.max-events", 12);
    backfill.run();
    assertThat(queued()).hasSize(12);

    // Run the completed backfill again. The events of its earlier runs must not count towards the
    // limit max-events.
    set("twinbox.produce.max-events", 1);
    row("late", "late", AT);
    backfill.run();
    assertThat(queued()).hasSize(13);
    assertThat(count("twinbox_audit WHERE action = 'backfill' AND reason LIKE '%10:00:12Z'"))
        .isEqualTo(4);
  }

  @Test
  void previewRejectsARenamedTopicOrSourceAndDoesNotRecordTheNewName() {
    rows(3);
    run();
    long names = count("twinbox_name");
    Map<String, Object> edited = Map.of("twinbox.source", "edited");

    assertThat(twinbox("preview", Map.of("topic.name", "sales"))).isOne();
    assertThat(err.toString()).contains("topic.name is sales, but orders has used");
    assertThat(twinbox("preview", Map.of("topic.name", "new", "twinbox.source", "new"))).isZero();
    assertThat(twinbox("preview", edited)).isOne();
    assertThat(err.toString()).contains("twinbox.source is edited", "twinbox.produce.from=2026");
    assertThat(count("twinbox_name")).isEqualTo(names);

    assertThat(twinbox(err.toString().split("`", -1)[1].replace("'", ""))).as("%s", err).isZero();
    assertThat(twinbox("preview", edited)).isOne();
    String from = err.toString().replaceAll("(?s).*Set twinbox.produce.from=(\\S+Z).*", "$1");
    assertThat(twinbox("preview", Map.of("twinbox.source", "edited", "twinbox.produce.from", from)))
        .as("%s", err)
        .isZero();
  }

  @Test
  void numbersAreFormattedTheSameInEveryLocale() {
    set("twinbox.produce.max-events", 1);
    rows(1_234);
    Locale original = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.GERMANY);
    try {
      assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("1,234 new events");
      twinbox("preview");
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, original);
    }
    assertThat(out.toString()).contains("1,234  new", "10,485,760 bytes");
  }

  @Test
  void aFailedPreviewNeitherCreatesNorOverwritesTheCsvFile(@TempDir Path folder)
      throws IOException {
    Path csv = Files.writeString(folder.resolve("old.csv"), "earlier");
    query("SELECT nothing");

    assertThat(twinbox("preview --csv=" + csv)).isNotZero();
    assertThat(twinbox("preview --csv=" + folder.resolve("new.csv"))).isNotZero();

    assertThat(csv).hasContent("earlier");
    assertThat(folder.resolve("new.csv")).doesNotExist();
  }

  @Test
  void aUserWhoMayNotCreateTemporaryTablesIsToldWhichGrantIsMissing() {
    rows(1);
    String database = jdbc.queryForObject("SELECT quote_ident(current_database())", String.class);
    jdbc.execute("REVOKE TEMPORARY ON DATABASE %s FROM PUBLIC".formatted(database));

    for (String command : List.of("preview", "reconcile")) {
      assertThat(twinbox(command)).isOne();
      assertThat(err.toString()).contains("GRANT TEMPORARY").doesNotContain("twinbox_maintain");
    }

    jdbc.execute(
        err.toString()
            .split("`", -1)[1]
            .replace("DATABASE_NAME", database)
            .replace("USER_NAME", "previewer"));
    assertThat(twinbox("preview")).isZero();
  }
}

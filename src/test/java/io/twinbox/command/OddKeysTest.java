package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Selects dead letters whose event keys look like lists, numbers or other events' ids. */
@Tag("slow")
class OddKeysTest extends CommandTestBase {
  private static final List<String> WORDS =
      List.of("1", "2", "2028", "0012", "ACME", "Inc.", "stored:1", "event:2", "a");
  private static final List<String> GAPS = List.of(" ", ",", ", ", ";", "  ", "\t", "\n", "/");
  private static final List<String> FRAMES = List.of("%s", "%s", "%s", "'%s'", "{%s}", " %s");

  @BeforeEach
  void selectConsumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  private String deadLetter(String source, String key) {
    String id =
        jdbc.queryForObject(
            "SELECT outbox_put('orders', 'x', event_key => ?, source => ?)",
            String.class,
            key,
            source);
    jdbc.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        VALUES ('ledger', ?, '', '', json_build_object('outbox_id', ?), 10, 'no account')
        ON CONFLICT DO NOTHING
        """,
        id,
        id);
    return id;
  }

  /** Returns the stored messages that a dry run of inbox-discard names. */
  private List<String> selectedBy(String... ids) throws IOException {
    run(
        Stream.concat(Stream.of("inbox-discard", "--json", "--reason=why", "--ids"), Stream.of(ids))
            .toArray(String[]::new));
    return new ObjectMapper().readTree(out.toString()).findValuesAsText("id");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aRepairChangesTheEventInTheRowThatWasCopiedOrNone(long seed) throws IOException {
    Random random = new Random(Long.getLong("seed", 0) + seed);
    List<String> words = new ArrayList<>(WORDS);
    for (int i = 0; i < 20; i++) {
      String key = pick(words, random);
      if (random.nextBoolean()) {
        key += pick(GAPS, random) + pick(words, random);
      }
      String id =
          deadLetter(
              random.nextInt(4) == 0 ? "refunds" : "service", pick(FRAMES, random).formatted(key));
      words.addAll(i % 5 == 0 ? List.of(id, key) : List.of());
    }
    List<String> keys = rows("inbox-dead", "event_key");
    List<Map<String, Object>> listed =
        new SqlOperations(jdbc.getDataSource(), environment())
            .run(
                SqlFile.named("inbox-dead", SqlFile.readAll("operation", environment())),
                Map.of(SqlOperations.FOR_PEOPLE, ""),
                "test",
                false)
            .rows();

    for (int i = 0; i < keys.size(); i++) {
      String id = (String) listed.get(i).get("id");
      assertThat(selectedBy(keys.get(i))).as("the key <%s>", keys.get(i)).isSubsetOf(id);
      assertThat(selectedBy((String) listed.get(i).get("event_key")))
          .as("%s %s", listed.get(i), err)
          .containsExactly(id);
    }
    assertThat(
            selectedBy(
                listed.stream()
                    .map(row -> (String) row.get("id"))
                    .collect(Collectors.joining("\r\n"))
                    .toUpperCase(Locale.ROOT)))
        .hasSameSizeAs(keys);
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Test
  void aKeyWithASpaceOrACommaIsNotSplit() throws IOException {
    Stream.of("2028 0012", "0012", "ACME, Inc./1", "ACME, Inc./2", "B, C", "B")
        .forEach(key -> deadLetter("service", key));

    assertThat(selectedBy("2028 0012")).containsExactly("stored:1");
    assertThat(selectedBy("2029 0012")).isEmpty();
    assertThat(selectedBy(" ACME, Inc./1", "\"ACME, Inc./2\""))
        .containsExactlyInAnyOrder("stored:3", "stored:4");
    assertThat(selectedBy("2028 0012,B, C")).isEmpty();
    assertThat(err.toString()).contains("The id 'B, C' is ambiguous");
    assertThat(selectedBy("B, Inc./3")).isEmpty();
    assertThat(selectedBy("B, 2028 0012")).hasSize(2);
  }

  @Test
  void aPlainNumberNeverSelectsAStoredMessage() throws IOException {
    deadLetter("service", "5000");

    assertThat(commit("erase --ids=1")).isEqualTo(2);

    assertThat(err.toString()).contains("stored:1", "event:1");
    assertThat(count("twinbox_audit")).isZero();
    assertThat(rows("search --for=1", "name")).isEmpty();
    run("inbox-dead");
    assertThat(out.toString()).contains("stored:1");
    assertThat(rows("inbox-dead", "id")).containsExactly("1");
  }

  @Test
  void aKeyThatTwoSourcesHaveIsAmbiguous() {
    deadLetter("service", "R-3");
    deadLetter("refunds", "R-3");

    assertThat(commit("erase --ids=R-3")).isEqualTo(2);

    assertThat(err.toString()).contains("source service", "source refunds");
  }
}

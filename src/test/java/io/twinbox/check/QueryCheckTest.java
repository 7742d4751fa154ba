package io.twinbox.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.QueryDelay;
import io.twinbox.produce.query.QueryModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class QueryCheckTest {

  private static final long SEED = Long.getLong("seed", 71);

  static List<String> queries() {
    return Stream.of(SqlResources.read("query-mistakes.sql").split("\n\n"))
        .skip(1)
        .map(query -> query.replace("NEW", "ts >= @since AND ts < @until"))
        .toList();
  }

  private static List<Finding> mistakes(String query) {
    QueryModel model =
        QueryModel.of(
            Path.of("query.sql"),
            new MockEnvironment(),
            new SqlText(query, SqlText.Dialect.BIGQUERY));
    Report report = new Report();
    Rules.run(report, rule -> rule.query(model, report));
    return report.mistakes.stream().sorted(Comparator.comparingInt(Finding::line)).toList();
  }

  @ParameterizedTest
  @MethodSource("queries")
  void sampleQueriesHaveMistakesOnExactlyTheLinesMarkedWithAComment(String query) {
    List<Finding> mistakes = mistakes(query);
    List<String> lines = query.lines().toList();

    assertThat(mistakes)
        .as(query)
        .map(Finding::line)
        .isEqualTo(
            IntStream.rangeClosed(1, lines.size())
                .filter(line -> lines.get(line - 1).contains(" -- "))
                .boxed()
                .toList());
    mistakes.forEach(mistake ->
        assertThat(mistake.problem()).contains(lines.get(mistake.line() - 1).split(" -- ")[1]));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT SUM(l.price * o.rate) AS payload FROM d.o, UNNEST(o.lines) l WHERE o.ts >= @since GROUP BY o.id",
        "SELECT expired_at AS watermark FROM d.t WHERE expired_at >= @since AND expired_at < @until"
      })
  void aCommentOnItsLineAcceptsWhatDependsOnHowTheTableIsLoaded(String query) {
    assertThat(mistakes(query + "\n-- on purpose")).hasSize(1);
    assertThat(mistakes(query + " -- on purpose: the rows arrive together")).isEmpty();
  }

  @Test
  void theQueriesInTheManualTheExamplesAndTheTemplateHaveNoMistakes() throws Exception {
    List<String> queries = new ArrayList<>();
    Pattern.compile("(?s)```sql\n(.*?)```")
        .matcher(
            Files.readString(Path.of("docs/query.md"))
                + Files.readString(Path.of("docs/query-recipes.md")))
        .results()
        .filter(recipe -> recipe.group(1).contains("AS event_key"))
        .forEach(recipe -> queries.add(recipe.group(1)));
    for (Path folder :
        Folders.in(List.of(Path.of("topics"), Path.of("examples"), Path.of("src/dev/resources")))) {
      if (Folders.hasQuery(folder)) {
        queries.add(Files.readString(folder.resolve("query.sql")));
      }
    }
    assertThat(queries).allSatisfy(query -> assertThat(mistakes(query)).isEmpty());
  }

  @Test
  void commentsSpacesAndLetterCaseDoNotAffectTheResult() {
    Random random = new Random(SEED);
    List<String> gaps = List.of(" ", "\t", "  ", " /* LIMIT 1) RAND( ' */ ");
    for (String query : queries()) {
      String edited =
          Stream.of(query.replace("/* LIMIT 5 */", "").split(" "))
              .map(word -> random.nextBoolean() ? word.toLowerCase(Locale.ROOT) : word)
              .map(word -> word + gaps.get(random.nextInt(gaps.size())))
              .collect(Collectors.joining());
      assertThat(mistakes(edited)).as("seed %d: %s", SEED, edited).isEqualTo(mistakes(query));
    }
  }

  @Test
  void randomlyDamagedQueriesCauseNoException() {
    Random random = new Random(SEED);
    List<String> queries = queries();
    List<String> all = words(String.join(" ", queries));
    for (int i = 0; i < Integer.getInteger("cases", 1_000); i++) {
      List<String> words = new ArrayList<>(words(queries.get(random.nextInt(queries.size()))));
      for (int edits = 1 + random.nextInt(6); edits > 0; edits--) {
        words.set(
            random.nextInt(words.size()),
            random.nextBoolean() ? "" : all.get(random.nextInt(all.size())));
      }
      SqlText query = new SqlText(String.join(" ", words), SqlText.Dialect.BIGQUERY);
      assertThatCode(
              () -> {
                mistakes(query.toString());
                QueryDelay.of(query);
              })
          .as("seed %d: %s", SEED, query)
          .doesNotThrowAnyException();
    }
  }

  private static List<String> words(String query) {
    return List.of(query.split(" +|(?=[(),])|(?<=[(),])"));
  }

  @Test
  @Timeout(180)
  void deeplyNestedAndLongQueriesAreCheckedWithinTheTimeout() {
    assertThat(mistakes("(".repeat(20_000) + "SELECT 1" + ")".repeat(20_000))).isEmpty();
    String selfJoins =
        IntStream.range(0, 60)
            .mapToObj(
                i -> ", t%d AS (SELECT a.k || b.k AS k FROM t%2$d a, t%2$d b)".formatted(i + 1, i))
            .collect(Collectors.joining());
    assertThat(
            mistakes(
                "WITH t0 AS (SELECT RAND() AS k)" + selfJoins + " SELECT k AS event_key FROM t60"))
        .hasSize(1);
  }
}

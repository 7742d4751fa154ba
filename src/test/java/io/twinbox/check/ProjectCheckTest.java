package io.twinbox.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import io.twinbox.produce.query.QueryModel;
import io.twinbox.project.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectCheckTest {

  @TempDir private Path project;

  private void folder(String name, String topic, String subscription) throws IOException {
    Path dir = Files.createDirectories(project.resolve(name));
    Files.writeString(dir.resolve("handle.camel.yaml"), "");
    Files.writeString(
        dir.resolve("topic.properties"),
        "topic.name=%s\nsubscription.name=%s\ntwinbox.consumer=%s"
            .formatted(topic, subscription, name.length() == 1 ? "ledger" : name));
  }

  private List<String> findings() {
    return Rules.ofProject(Project.in(List.of(project))).stream()
        .map(finding -> finding.toString().replace(project + "/", ""))
        .toList();
  }

  @Test
  void aConsumerWithTheWrongTopicNameOrAnotherConsumersSubscriptionIsReported() throws IOException {
    folder("orders", "orders", "orders-ledger");
    folder("orders/billing", "orders", "orders-billing");
    folder("orders/mail", "${ENVIRONMENT}-orders", "${ENVIRONMENT}-mail");
    folder("target/classes/orders", "orders", "orders-ledger");
    assertThat(findings()).isEmpty();

    folder("orders/copy", "oders", "orders-billing");
    assertThat(findings())
        .satisfiesExactly(
            topic -> assertThat(topic).startsWith("orders/copy/topic.properties:1: topic.name is"),
            subscription ->
                assertThat(subscription)
                    .startsWith(
                        "orders/copy/topic.properties:2: orders/billing has the subscription"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', ''",
    "0 6 * * * Europe/Amsterdam, '', ''",
    "0 6 2 * * UTC, 0 6 2 * * UTC, ''",
    "0 6 * * MON UTC, '', another one",
    "on-demand, on-demand, another one"
  })
  void aRareQueryBesideAnotherOneIsNoted(String schedule, String ofOtherQuery, String note)
      throws IOException {
    folder("ledger", "orders", "ledger");
    Files.writeString(project.resolve("ledger/sum.totals.postgres.sql"), "");
    for (String query : List.of("own", "other")) {
      Path dir = Files.createDirectory(project.resolve(query));
      Files.writeString(dir.resolve("query.sql"), "");
      Files.writeString(
          dir.resolve("topic.properties"),
          "topic.name=orders\ntwinbox.produce.schedule="
              + (query.equals("own") ? schedule : ofOtherQuery));
    }

    assertThat(RareQuery.note(Project.in(List.of(project)), project.resolve("own")).stream())
        .hasSize(note.isEmpty() ? 0 : 1)
        .allMatch(it -> it.problem().contains(note));
  }

  @Test
  void twoConsumersWithTheSameNameAreReported() throws IOException {
    folder("a", "orders", "orders-a");
    folder("b", "orders", "orders-b");

    assertThat(Rules.ofProject(Project.in(List.of(project))))
        .singleElement()
        .asString()
        .startsWith(project.resolve("b/topic.properties") + ":3: " + project.resolve("a"));

    Files.writeString(
        project.resolve("b/topic.properties"),
        "\nspring.datasource.url=${OTHER_URL}",
        StandardOpenOption.APPEND);
    assertThat(Rules.ofProject(Project.in(List.of(project)))).isEmpty();
    assertThat(Rules.ofProject(Project.inOneProcess(List.of(project), List.of()))).hasSize(1);
  }

  @Test
  void aFindingNamesTheLineThatSetsTheValue() throws IOException {
    folder("orders", "orders", "orders-ledger");
    folder("orders/copy", "", "");
    Files.writeString(
        project.resolve("orders/copy/topic.properties"),
        "# A copy\nTOPIC_NAME=oders\n# Changing topic.name needs accept-name\n");

    assertThat(findings()).singleElement().asString().startsWith("orders/copy/topic.properties:2:");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "*/90 * * * * | A step",
        "0 */36 * * * | A step",
        "0 6 31 * * | Some months",
        "0 6 29,30 * * | Some months",
        "0 6 31 3,6 * | Some months",
        "*/60 * * * * |",
        "0 6 15,31 * * |",
        "0 6 31 dec * |",
        "0 6 * * SUN |"
      })
  void aScheduleThatIsNotWhatItSeemsIsReported(String cron, String problem) throws IOException {
    Files.writeString(project.resolve("query.sql"), "");
    Files.writeString(
        project.resolve("topic.properties"), "twinbox.produce.schedule=" + cron + " UTC");

    assertThat(mistakesOfSchedule())
        .hasSize(problem == null ? 0 : 1)
        .allMatch(it -> it.problem().startsWith(problem));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          true  | 0 0 1 * * UTC              | due <= TIMESTAMP_SUB(CURRENT_TIMESTAMP(), INTERVAL 1 HOUR)
          true  | 0 0 1,15 * * UTC           | due <= CURRENT_TIMESTAMP() - INTERVAL 30 MINUTE
          true  | 0 6 2 1,4,7,10 * UTC       | CURRENT_TIMESTAMP() > TIMESTAMP_ADD(due, INTERVAL 3 DAY)
          true  | 0 6 1 * * Asia/Tokyo       | day < CURRENT_DATE()
          false | 0 6 1 * * Asia/Tokyo       | day < CURRENT_DATE('Asia/Tokyo')
          false | 0 2 1 * * UTC              | due <= TIMESTAMP_SUB(CURRENT_TIMESTAMP(), INTERVAL 1 HOUR)
          false | 0 0 * * * UTC              | due <= TIMESTAMP_SUB(CURRENT_TIMESTAMP(), INTERVAL 1 HOUR)
          false | 0 0 1 * * UTC              | due <= TIMESTAMP_SUB(CURRENT_TIMESTAMP(), INTERVAL 30 DAY)
          false | 0 0 1 * * Europe/Amsterdam | day >= DATE_SUB(CURRENT_DATE(), INTERVAL 90 DAY)
          true  | 0 6 2 * * UTC              | due < cut_off
          true  | 0 6 2 * * UTC              | day < DATE_ADD(CURRENT_DATE(), INTERVAL -3 DAY)
          true  | 0 6 2 * * UTC              | LAST_DAY(day) < CURRENT_DATE() - INTERVAL 10 DAY
          false | 0 6 2 * * UTC              | day < CURRENT_DATE() AND seen >= CURRENT_DATE() - INTERVAL 7 DAY
          false | 0 6 2 * * UTC              | DATE_TRUNC(day, MONTH) <= DATE_ADD(CURRENT_DATE(), INTERVAL 14 DAY)
          false | 0 6 2 * * UTC              | due < cut_off -- on purpose
          false | 0 0 1 * * Europe/Amsterdam | valid_from <= CURRENT_TIMESTAMP()
          false | 0 0 1 * * Europe/Amsterdam | amount > 0
          """)
  void aMonthlyRunIsRefusedOnlyIfTheQueryStillHoldsTheMonthBack(
      boolean isRefused, String schedule, String condition) throws IOException {
    Files.writeString(
        project.resolve("query.sql"),
        "WITH p AS (SELECT CURRENT_TIMESTAMP() - INTERVAL 2 DAY AS cut_off) SELECT IFNULL(due, day) AS watermark FROM d.t, p WHERE "
            + condition);
    Files.writeString(project.resolve("topic.properties"), "twinbox.produce.schedule=" + schedule);

    assertThat(mistakesOfSchedule()).hasSize(isRefused ? 1 : 0);
  }

  private List<Finding> mistakesOfSchedule() {
    Path file = project.resolve("query.sql");
    Report report = new Report();
    report.rule = new MisleadingSchedule();
    report.rule.query(
        QueryModel.of(
            file,
            TopicSettings.read(project, Map.of()),
            new SqlText(TopicFile.read(file), SqlText.Dialect.BIGQUERY)),
        report);
    return List.copyOf(report.mistakes);
  }
}

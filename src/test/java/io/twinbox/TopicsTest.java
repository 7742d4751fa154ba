package io.twinbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.test.TopicTests;
import io.twinbox.command.test.TopicTests.Result;
import io.twinbox.files.Folders;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Runs the YAML tests of every sample topic, and checks that they catch typical mistakes. */
class TopicsTest {

  private static final TestBigQuery BIG_QUERY = TestBigQuery.start("local");
  private static final DataSource DATABASE = TwinboxTest.dataSource(TwinboxTest.createDatabase());

  @AfterAll
  static void stopBigQuery() {
    BIG_QUERY.close();
  }

  private static List<Result> run(Path topic) throws Exception {
    return TopicTests.run(
        topic,
        DATABASE,
        Map.of("google.cloud.project", "local", "bigquery.emulator.host", BIG_QUERY.url()));
  }

  @TestFactory
  List<DynamicContainer> topics() throws Exception {
    List<DynamicContainer> topics = new ArrayList<>();
    for (Path folder : Folders.in(List.of(Path.of("topics"), Path.of("examples")))) {
      topics.add(
          DynamicContainer.dynamicContainer(
              folder.toString(), run(folder).stream().map(TopicsTest::toTest)));
    }
    return topics;
  }

  private static DynamicTest toTest(Result result) {
    return DynamicTest.dynamicTest(
        result.test(), () -> assertThat(result).isEqualTo(new Result(result.test(), List.of())));
  }

  private static List<String> mistakes(Path topic, String file, String correct, String mistaken)
      throws Exception {
    FileSystemUtils.copyRecursively(Path.of("topics/invoices"), topic);
    String text = Files.readString(topic.resolve(file));
    assertThat(text).contains(correct);
    Files.writeString(topic.resolve(file), text.replace(correct, mistaken));
    return run(topic).stream()
        .flatMap(result -> result.mistakes().stream())
        .map(mistake -> mistake.replace(topic + "/", ""))
        .toList();
  }

  @Test
  void theSampleTopicOfAnEarlierReleaseStillPassesItsTest() throws Exception {
    assertThat(run(Path.of("src/test/resources/released/0571087-charges")))
        .singleElement()
        .returns(List.of(), Result::mistakes);
  }

  @Test
  void aTopicTestFailsIfARequestHasAnAmountInTheWrongUnit(@TempDir Path topic) throws Exception {
    FileSystemUtils.copyRecursively(Path.of("topics/charges"), topic);
    Path call = topic.resolve("call.camel.yaml");
    Files.writeString(call, Files.readString(call).replace("EUR)", "3)"));
    assertThat(run(topic).get(0).mistakes())
        .singleElement()
        .asString()
        .endsWith("form.amount is \"119500\" instead of \"11950\"");
  }

  @Test
  void aTopicTestFailsIfTheHandlerOverwritesABalanceInsteadOfAddingToIt(@TempDir Path topic)
      throws Exception {
    assertThat(
            mistakes(
                topic, "update-balance.sql", "b.balance + excluded.balance", "excluded.balance"))
        .containsExactly(
            "invoices.test.yaml:18: customer_balance {customer_id: C1, entries: 2}: balance is"
                + " -119 instead of 0",
            "invoices.test.yaml:31: customer_balance {customer_id: C1, entries: 2}: balance is 0"
                + " instead of 119");
  }

  @Test
  void aTopicTestFailsIfDifferentEventsShareAnEventKey(@TempDir Path topic) throws Exception {
    assertThat(mistakes(topic, "query.sql", "invoice.event_id AS", "invoice.invoice_id AS"))
        .contains(
            "invoices.test.yaml:18: customer_balance {customer_id: C1}: balance is 119 instead of 0,"
                + " entries is 1 instead of 2",
            "invoices.test.yaml:11: different events have the event_key INV-1, so only the first was emitted. Add what tells them apart to the key: a version for a row that changes, or the id of a joined row. Compute a sum from all of its rows, not only those after @since. Each version is booked and charged in addition, so emit only the difference (docs/query-recipes.md#corrected-rows)");
  }

  @Test
  void aTopicTestFailsIfTheHandlerDependsOnTheOrderOfUnorderedEvents(@TempDir Path topic)
      throws Exception {
    assertThat(
            mistakes(
                topic,
                "update-balance.sql",
                "balance = b.balance + excluded.balance",
                "balance = CASE WHEN excluded.balance < 0 THEN 0 ELSE greatest(b.balance,"
                    + " excluded.balance) END"))
        .containsExactly(
            "invoices.test.yaml:11: this depends on the order of the events. Give them an"
                + " ordering_key, or write a handler that works in any order. In another order:",
            "invoices.test.yaml:18: customer_balance {customer_id: C1, entries: 2}: balance is 119"
                + " instead of 0");
  }
}

package io.twinbox.command.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Streams;
import io.twinbox.command.test.TopicTests.Result;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a topic's YAML test passes only if its expectations really hold. */
class ExpectationsTest {

  private static final String TABLES =
      """
      CREATE DOMAIN euros AS numeric(10, 0) CHECK (VALUE > 0);
      CREATE TYPE price AS (amount numeric(10, 0), currency text);
      CREATE TABLE stock (
        whole numeric(10, 0), cents numeric(10, 2), count int, weight real, cash money, euros euros, list numeric(10, 0)[],
        price price, note text, code char(4), short varchar(3), flag boolean, id uuid, raw bytea, doc jsonb, day date,
        local timestamp, clock time, at timestamptz(0), exact timestamptz, span interval day)
      """;

  /** Each row has a column, its stored value, the expected value, and any failure message. */
  private static final String VALUES =
      """
      whole | 19.99                | 19.99                        | whole is 20 instead of 19.99
      whole | 19.99                | '19.99'                      | whole is 20 instead of 19.99
      cents | 0.125                | 0.125                        | cents is 0.13 instead of 0.125
      cents | 119                  | '119.0'                      |
      cents | 119                  | many                         | cents is 119 instead of many
      count | 3                    | 2.5                          | count is 3 instead of 2.5
      count | 3                    | 3.00                         |
      weight| 16777217             | 16777217                     | weight is 16777216 instead of 16777217
      weight| 19.99                | 19.99                        |
      cash  | 1.999                | 1.999                        | cash is 2 instead of 1.999
      cash  | 19.99                | 19.99                        |
      euros | 19.99                | 19.99                        | euros is 20 instead of 19.99
      list  | [1, 19.99]           | [1, 19.99]                   | list[1] is 20 instead of 19.99
      list  | [1, 19.99]           | '{1,19.99}'                  | list[1] is 20 instead of 19.99
      list  | [[1], [2]]           | [['1'], [2.0]]               |
      price | {amount: 19.99}      | {amount: 19.99}              | price.amount is 20 instead of 19.99
      note  | 'null'               | null                         | note is "null" instead of null
      note  | null                 | 'null'                       | note is null instead of "null"
      note  | ''                   | null                         | note is "" instead of null
      note  | '~'                  | ~                            | note is ~ instead of null
      note  | null                 | ~                            |
      note  | null                 | NULL                         |
      note  | '42'                 | 42                           |
      note  | '1.10'               | 1.1                          | note is "1.10" instead of "1.1"
      note  | '01234'              | 01234                        |
      note  | '{"a": 1, "b": 2}'   | {a: 1}                       |
      note  | '[draft] 1'          | '[draft] 1'                  |
      code  | ab                   | ab                           |
      short | 'abc  '              | 'abc  '                      | short is abc instead of "abc  "
      flag  | true                 | yes                          |
      flag  | null                 | false                        | flag is null instead of false
      id    | 0000000a000000000000000000000000 | 0000000A-0000-0000-0000-000000000000 |
      raw   | '\\x00ff'            | !!binary AP8=                |
      doc   | {a: 'null'}          | {a: null}                    | doc.a is "null" instead of null
      doc   | {b: 1}               | {a: null}                    | doc.a is absent instead of null
      doc   | {a: 'true'}          | {a: true}                    | doc.a is "true" instead of true
      doc   | {a: '119'}           | {a: 119}                     | doc.a is "119" instead of 119
      doc   | {a: 119.00, b: []}   | '{"a": 119, "b": []}'        |
      doc   | '{"a": 1}'           | {a: 1}                       | doc.a is absent instead of 1
      doc   | {a: '{"b": 1}'}      | {a: {b: 1}}                  | doc.a.b is absent instead of 1
      doc   | null                 | {}                           | doc is null instead of {}
      day   | 2026-03-04           | 2026-03-04T12:00:00Z         | day is 2026-03-04 instead of 2026-03-04T12:00:00Z
      day   | 2026-03-04           | 03.04.2026                   | day is 2026-03-04 instead of "03.04.2026"
      day   | 2026-03-04           | 2026-03-04T00:00:00Z         |
      local | 2026-03-29T02:30:00  | 2026-03-29 02:30             |
      local | 2026-03-29T12:00:00  | 2026-03-29T12:00:00+02:00    | local is 2026-03-29T12:00:00 instead of 2026-03-29T12:00:00+02:00
      clock | '12:00'              | '12:00+02'                   | clock is 12:00:00 instead of 12:00+02
      clock | '12:00:00'           | '12:00'                      |
      at    | 2026-01-01T00:00:00Z | 2026-01-01T02:00:00+02:00    |
      at    | 2026-01-01T00:00:00Z | 2026-01-01T00:00:00.4Z       | :00.4
      exact | 2026-01-01T00:00:00Z | 2026-01-01T00:00:00.0000001Z | instead of 2026-01-01T00:00:00.0000001Z
      span  | 1 day 02:00          | 1 day 02:00                  | span is 1 day instead of 1 day 02:00:00
      span  | 1 day                | P1D                          |
      """;

  /** Each row has the body of a YAML test, and its failure message if the test must fail. */
  private static final String TESTS =
      """
                                                                  | this test expects nothing
      events: [{payload: {note: a}}]                              | this test expects nothing
      events: [{payload: {note: a}}], expect: {}                  | this test expects nothing
      events: [{payload: {note: a}, request: null}], expect: ~    | this test expects nothing
      expect: {stock: []}                                         | this test has no events
      request: {method: POST}                                     | request {method: POST} is missing
      events: [{payload: {note: a}}], expect: {stock: [{}]}       |
      events: [{payload: '{'}], error: end-of-input               |
      events: [{payload: '{'}], error: 'yaml:5: Unexpected'       |
      events: [{payload: '{"note": "a"} 1'}], error: Trailing     |
      events: [{payload: '{'}], error: stock                      | no event is rejected with this error
      events: [{payload: '{'}], error: handle                     | no event is rejected with this error
      events: [{payload: '{'}], error: rejected                   | no event is rejected with this error
      events: [{payload: '{'}], error: ''                         | `error` is empty
      events: [{payload: '{'}], error: ~                          | `error` is empty
      events: [{payload: {note: a}}], before: {stock: [{note: a, count: 1}]}, expect: {stock: [{note: a}, {count: 1}]} |
      events: [{payload: {note: a}}], expect: {stock: [{note: a}, {note: a}]} | stock {note: a} is missing
      """;

  @TempDir private Path topic;

  @TestFactory
  Stream<DynamicTest> whatIsStoredIsComparedWithWhatIsWritten() throws Exception {
    StringBuilder tests = new StringBuilder();
    List<String> mistakes = new ArrayList<>();
    for (String[] row : rows(VALUES)) {
      tests.append(
          """
          - name: |-
              %1$s %2$s, expected as %3$s
            events: [{payload: {}}]
            before: {stock: [{%1$s: %2$s}]}
            expect: {stock: [{%1$s: %3$s}]}
          """
              .formatted(row[0], row[1], row[2]));
      mistakes.add(row[3]);
    }
    for (String[] row : rows(TESTS)) {
      tests.append("- {name: %s, %s}\n".formatted(Rows.JSON.valueToTree(row[0] + "."), row[0]));
      mistakes.add(row[1]);
    }
    file("stock.test.yaml", tests.toString());
    file("business-tables.sql", TABLES);
    file(
        "handle.camel.yaml",
        """
        - route:
            from:
              uri: direct:handle
              steps:
                - unmarshal:
                    json: {}
                - filter:
                    simple: ${body[note]} != null
                    steps:
                      - to: sql:INSERT INTO stock (note) VALUES (:#note)
        """);

    List<Result> results =
        TopicTests.run(topic, TwinboxTest.dataSource(TwinboxTest.createDatabase()), Map.of());

    assertThat(results).hasSameSizeAs(mistakes);
    return Streams.zip(results.stream(), mistakes.stream(), ExpectationsTest::toTest);
  }

  private static DynamicTest toTest(Result result, String mistake) {
    return DynamicTest.dynamicTest(
        result.test(),
        () -> {
          if (mistake.isEmpty()) {
            assertThat(result.mistakes()).as(result.test()).isEmpty();
          } else {
            assertThat(String.join("\n", result.mistakes())).as(result.test()).contains(mistake);
          }
        });
  }

  private static List<String[]> rows(String table) {
    return table.lines().map(line -> line.strip().split(" *\\| *", -1)).toList();
  }

  private void file(String name, String text) throws IOException {
    Files.createDirectories(topic.resolve(name).getParent());
    Files.writeString(topic.resolve(name), text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stock.test.yml",
        "stock.tests.yaml",
        "stock.Test.YAML",
        "stock_test.yaml",
        "stock-test.yaml",
        "stock.spec.yaml",
        "test.yaml",
        "stock.test",
        "stock.test.yaml.txt",
        "tests/stock.test.yaml",
        "tests/stock.yaml"
      })
  void aFileThatLooksLikeTestsButWouldNotRunIsAnError(String name) throws IOException {
    file(name, "# Tests\n- name: reserves\n  expect: {stock: []}");

    assertThatThrownBy(() -> TestFile.in(topic))
        .hasMessageContaining(name + ":1: these tests would not run. Name the file NAME.test.yaml");
  }

  @Test
  void backupsUnrelatedFilesAndOtherTopicsFilesAreNotLoadedAsTests() throws IOException {
    for (String name :
        List.of("a.test.yaml~", "a.test.yaml.orig", "..data/a.test.yaml", "next/a.test.yaml")) {
      file(name, "- name: reserves\n  expect: {stock: []}");
    }
    file("next/handle.camel.yaml", "");
    file("values-test.yaml", "env:\n  - name: LEVEL\n    value: error");

    assertThat(TestFile.in(topic)).isEmpty();
  }

  @Test
  void aFileWithoutTestsIsAnError() throws IOException {
    file("stock.test.yaml", "# - name: reserves");

    assertThatThrownBy(() -> TestFile.in(topic).get(0).tests())
        .hasMessageEndingWith(
            "stock.test.yaml:1: this file has no tests. Add one, or delete the file");
  }
}

package io.twinbox.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Finding;
import io.twinbox.project.Project;
import io.twinbox.route.EditableRoute;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.camel.util.StringHelper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Runs the examples in the rules' comments. A line such as {@code refused FILE: TEXT} adds to a
 * file in the topic orders, which has the consumer ledger. It begins with refused, accepted or
 * both. The files handler and call take one step per line. In query, COLUMNS and NEW stand for the
 * usual columns and time range.
 */
class RulesTest {

  private static final DataSource DATABASE = TwinboxTest.dataSource(TwinboxTest.createDatabase());

  private static final Map<String, String> SHORT_NAMES =
      Map.of(
          "query",
          "query.sql",
          "handler",
          "ledger/handle.camel.yaml",
          "call",
          "ledger/call.camel.yaml",
          "mail/call",
          "mail/call.camel.yaml");

  @TempDir Path root;

  @BeforeAll
  static void createTable() {
    new JdbcTemplate(DATABASE).execute("CREATE TABLE entry (id int)");
  }

  static Stream<Named<Rule>> rules() {
    return Rules.ALL.stream().map(rule -> Named.of(rule.name(), rule));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void aRuleRefusesOneOfItsExamplesAndAcceptsTheOther(Rule rule) throws Exception {
    assertThat(mistakes(RulesPage.commentOf(rule), "refused", ""))
        .isNotEmpty()
        .allMatch(it -> it.toString().contains("[" + rule.name() + "]"));
    assertThat(mistakes(RulesPage.commentOf(rule), "accepted", "")).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("rules")
  void onlyARuleThatIsNotExactCanBeWaived(Rule rule) throws Exception {
    // Its waiver stands inside WITH, as CheckedUpdatesTest shows.
    boolean isWaived = rule instanceof Rule.Waivable && !(rule instanceof UncheckedWrite);

    assertThat(mistakes(RulesPage.commentOf(rule), "refused", "on purpose").isEmpty())
        .isEqualTo(isWaived);
  }

  @Test
  void aSettingInAStringOfTotalsIsRefusedToo() throws Exception {
    List<String> lines =
        List.of(
            "both ledger/topic.properties: free-plan=free",
            "both ledger/a.totals.bigquery.sql: SELECT 1 WHERE plan != '{{free-plan}}' AND a = '{{other}}'",
            "both ledger/a.totals.postgres.sql: SELECT '${properties:free-plan}'");

    assertThat(mistakes(lines, "refused", ""))
        .map(Finding::rule)
        .containsExactly("quoted-setting", "quoted-setting");
  }

  @Test
  void aFieldThatIsOnlyNamedLikeTheResponseDoesNotExcuseASkip() throws Exception {
    String filter =
        "both handler: filter: {simple: \"${%s}\", steps: [to: \"sql:INSERT INTO entry VALUES (1)\"]}";
    String call = "both call: to: https://pay.example";

    assertThat(mistakes(List.of(filter.formatted("body[response_wanted]"), call), "refused", ""))
        .map(Finding::rule)
        .containsExactly("skipped-after-call");
    assertThat(mistakes(List.of(filter.formatted("variable.response"), call), "accepted", ""))
        .isEmpty();
  }

  private List<Finding> mistakes(List<String> lines, String example, String waiver)
      throws Exception {
    Path topic = root.resolve(example).resolve("topics/orders");
    Map<String, String> files = new HashMap<>();
    files.put(
        "topic.properties", "twinbox.source=orders\ntwinbox.produce.from=2026-01-01T00:00:00Z\n");
    for (String line : lines) {
      if (line.startsWith("both ") || line.startsWith(example + " ")) {
        String name = StringHelper.between(line, " ", ": ");
        String file = SHORT_NAMES.getOrDefault(name, name);
        String text = expand(file, StringHelper.after(line, ": "), waiver);
        String entry =
            "- from:\n    uri: direct:%s\n    steps:\n"
                .formatted(name.equals("handler") ? "handle" : "call");
        boolean isStep = SHORT_NAMES.containsKey(name) && !name.equals("query");
        files.put(
            file,
            files.getOrDefault(file, isStep ? entry : "")
                + (isStep ? "      - " : "")
                + text
                + "\n");
      }
    }
    addDefaults(files);
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.createDirectories(topic.resolve(file.getKey()).getParent());
      Files.writeString(topic.resolve(file.getKey()), file.getValue());
    }
    Project project = Project.in(List.of(topic));
    List<Finding> mistakes = new ArrayList<>(Rules.ofProject(project));
    for (Path dir : project.folders()) {
      mistakes.addAll(new FolderCheck(project, dir, _ -> {}).mistakes(DATABASE));
    }
    return mistakes;
  }

  private static String expand(String file, String text, String waiver) {
    if (text.startsWith("COPY")) {
      String copy =
          EditableRoute.named(StringHelper.between(file, "/", ".")).orElseThrow().newCopy();
      return text.equals("COPY")
          ? copy
          : copy.replaceFirst(
              "(?m)^( +)- ", "$1-" + Matcher.quoteReplacement(text.substring(4)) + "\n$1- ");
    } else if (file.endsWith(".sql")) {
      return text.replace("COLUMNS", "id AS event_key, body AS payload, ts AS watermark")
              .replace("NEW", "ts >= @since AND ts < @until")
          + (waiver.isEmpty() ? "" : " -- " + waiver);
    }
    return waiver.isEmpty()
        ? text
        : text.replaceFirst("^to: (http\\S+)", "to: {uri: '$1'}")
            .replaceFirst("^(\\w+: \\{)", "$1note: " + waiver + ", ");
  }

  /** Completes the folders, without replacing what the example has set. */
  private static void addDefaults(Map<String, String> files) {
    set(files, "topic.properties", "topic.name=orders");
    for (String consumer : List.of("ledger", "mail")) {
      if (consumer.equals("ledger")
          || files.keySet().stream().anyMatch(it -> it.startsWith("mail/"))) {
        files.putIfAbsent(
            consumer + "/handle.camel.yaml", "- from: {uri: 'direct:handle', steps: [log: a]}");
        String settings = consumer + "/topic.properties";
        set(files, settings, "subscription.name=orders-" + consumer);
        set(files, settings, "twinbox.consumer=" + consumer);
        set(files, settings, "twinbox.consume.repeat-call=23h");
        if (files.containsKey("mail/call.camel.yaml")) {
          set(files, settings, "topic.name=orders");
        }
      }
    }
  }

  private static void set(Map<String, String> files, String file, String line) {
    if (!files.getOrDefault(file, "").contains(StringHelper.before(line, "=") + "=")) {
      files.merge(file, line + "\n", String::concat);
    }
  }
}

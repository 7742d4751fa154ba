package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.test.TopicTests;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.apache.camel.impl.DefaultCamelContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Tests a project's own jars, built from docs/add-jars.md and the resource project-jar. */
@Tag("slow")
class JarsTest extends TwinboxTest {

  private static final String PAGE = TopicFile.read(Path.of("docs/add-jars.md"));
  private static final String CAMEL = new DefaultCamelContext(false).getVersion();
  private static final String STOCK = "CREATE TABLE stock (item text, reserved numeric)";

  private static Path lib;

  private final List<String> warnings = new ArrayList<>();

  private static List<String> blocks(String language) {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(PAGE)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  @BeforeAll
  static void buildTheJars(@TempDir Path build) throws IOException {
    lib = build.resolve("lib");
    Path classes = build.resolve("classes");
    FileSystemUtils.copyRecursively(Path.of("target/project-lib"), lib);
    FileSystemUtils.copyRecursively(Path.of("src/test/resources/project-jar"), classes);
    Files.writeString(classes.resolve("Stock.java"), blocks("java").get(0));
    Files.writeString(classes.resolve("StockHandler.java"), blocks("java").get(1));
    List<String> javac = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    Folders.list(classes, "*.java").forEach(source -> javac.add(source.toString()));
    run("javac", javac.toArray(String[]::new));
    run("jar", "cf", lib.resolve("stock.jar").toString(), "-C", classes.toString(), ".");
  }

  private static void run(String tool, String... arguments) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  @BeforeEach
  void bringTheJars() throws IOException {
    FileSystemUtils.copyRecursively(lib, topicDir.resolve("lib"));
    topicFile(
        "topic.properties",
        "topic.name=orders\ntwinbox.consumer=ledger\ntwinbox.consume.repeat-call=23h");
    topicFile("business-tables.sql", STOCK);
  }

  private void handle(String steps) throws IOException {
    topicFile("handle.camel.yaml", "- from: {uri: 'direct:handle', steps: [%s]}".formatted(steps));
  }

  private List<String> check() throws SQLException {
    return Checks.ofFiles(topicDir, null, warning -> warnings.add(warning.toString())).stream()
        .map(Finding::toString)
        .toList();
  }

  private List<String> mistakesOfTest(String test) throws Exception {
    topicFile("one.test.yaml", "- {name: one, %s}".formatted(test));
    return TopicTests.run(topicDir, dataSource(createDatabase()), Map.of()).get(0).mistakes();
  }

  private List<String> consume(String... payloads) {
    jdbc.execute(STOCK);
    createTopicAndSubscription();
    start("consume", "twinbox.consume.max-attempts=1");
    for (int i = 0; i < payloads.length; i++) {
      publish(payloads[i], Map.of("outbox_id", "" + i));
    }
    eventually().until(() -> count("transactional_inbox") + count("inbox_dead") == payloads.length);
    return jdbc.queryForList("SELECT item FROM stock", String.class);
  }

  @Test
  void aBeanFromAJarCanWriteAndItsWritesAreRolledBackIfItFails() throws Exception {
    topicFile("handle.camel.yaml", blocks("yaml").get(0));

    assertThat(check()).isEmpty();
    assertThat(warnings).isEmpty();
    assertThat(
            mistakesOfTest(
                "events: [payload: \"item,quantity\\npen,2\"], expect: {stock: [{item: pen, reserved: 2}]}"))
        .isEmpty();
    assertThat(consume("item,quantity\npen,2\nink,3", "item,quantity\nlost,1\nnib,many"))
        .containsExactlyInAnyOrder("pen", "ink");
    assertThat(count("inbox_dead")).isOne();
    assertThat(blocks("xml").get(0)).contains("<camel.version>" + CAMEL + "<");
  }

  @Test
  void aHandlerCanUseADataFormatFromAJar() throws Exception {
    handle(
        "marshal: {zipFile: {}}, unmarshal: {zipFile: {}}, to: 'sql:INSERT INTO stock (item) VALUES (:#${bodyAs(String)})'");

    assertThat(mistakesOfTest("events: [payload: pen], expect: {stock: [item: pen]}")).isEmpty();
  }

  @Test
  void aBeanCannotEndTheHandlersTransactionHoweverItGetsItsConnection() throws Exception {
    handle("bean: {beanType: com.example.Jdbc, method: write}");

    assertThat(
            mistakesOfTest("events: [payload: name commit], expect: {stock: [item: name commit]}"))
        .isEmpty();
    assertThat(mistakesOfTest("events: [payload: type rollback], error: rollback")).isEmpty();
    assertThat(
            consume(
                "name commit",
                "name fail",
                "type fail",
                "all fail",
                "type rollback",
                "type commit"))
        .containsExactlyInAnyOrder("name commit", "type commit");
  }

  @Test
  void aBeanInACallRouteCannotWriteToTheDatabase() throws Exception {
    handle("log: handled");
    topicFile(
        "call.camel.yaml",
        "- from: {uri: 'direct:call', steps: [bean: {beanType: com.example.Jdbc, method: write}]}");

    assertThat(mistakesOfTest("events: [payload: name commit], error: read-only")).isEmpty();
    assertThat(consume("name commit")).isEmpty();
  }

  @Test
  void aHandlerWrittenInJavaRunsAndIsCheckedForUnsafeSteps() throws Exception {
    topicFile("handle.camel.yaml", blocks("yaml").get(1));
    assertThat(check()).isEmpty();
    assertThat(
            consume(
                "{\"item\": \"pen\", \"quantity\": 0.5}", "{\"item\": \"ink\", \"quantity\": 0}"))
        .containsExactly("pen");

    topicFile("handle.camel.yaml", "- beans: [{name: a, type: com.example.Unsafe}]");
    assertThat(check())
        .anyMatch(mistake -> mistake.contains("`onException` handles errors"))
        .anyMatch(mistake -> mistake.matches("Unsafe.java:\\d+: `wireTap` runs on another.*"))
        .anyMatch(mistake -> mistake.contains("`http` works outside"))
        .anyMatch(mistake -> mistake.contains("would run outside the transaction"));
  }

  @Test
  void aCallRouteWrittenInJavaEscapesValuesLikeAYamlRoute() throws Exception {
    handle("log: handled");
    topicFile("call.camel.yaml", "- beans: [{name: call, type: com.example.Call}]");

    assertThat(
            mistakesOfTest(
                "events: [{payload: {item: 'a/b\"'}, request: {path: '/items/a%2Fb%22', body: {item: 'a/b\"'}}}]"))
        .isEmpty();
  }

  @Test
  void aComponentFromAJarIsAllowedInAHandlerOnlyIfItMerelyTransformsData() throws Exception {
    handle("to: 'shout:loud', to: 'sql:INSERT INTO stock (item) VALUES (:#${body})'");
    assertThat(mistakesOfTest("events: [payload: pen], expect: {stock: [item: PEN]}")).isEmpty();
    assertThat(consume("pen")).containsExactly("PEN");

    handle("to: 'broadcast:loud'");
    assertThat(check()).singleElement().asString().contains("`broadcast` works outside");
  }

  @Test
  void aHandlerCanUseAnExpressionLanguageFromAJar() throws Exception {
    handle(
        "setBody: {language: {language: reverse, expression: nep}},"
            + " to: 'sql:INSERT INTO stock (item) VALUES (:#${body})'");

    assertThat(mistakesOfTest("events: [payload: a], expect: {stock: [item: pen]}")).isEmpty();
    assertThat(consume("a")).containsExactly("pen");
  }

  @Test
  void theCheckCommandReportsMissingJarsMissingClassesAndCamelVersionMismatches() throws Exception {
    handle(
        "unmarshal: {gzipDeflater: {}}, setBody: {jsonpath: $.a}, to: 'mustache:a', bean: {beanType: com.example.Gone}");
    assertThat(check())
        .satisfiesExactly(
            m -> assertThat(m).contains("org.apache.camel:camel-zip-deflater:" + CAMEL),
            m -> assertThat(m).contains("org.apache.camel:camel-jsonpath:" + CAMEL),
            m -> assertThat(m).contains("org.apache.camel:camel-mustache:" + CAMEL),
            m -> assertThat(m).contains("the class com.example.Gone was not found", "lib/"));

    topicFile("handle.camel.yaml", "- beans: [{name: a, type: com.example.Gone}]");
    assertThat(check()).singleElement().asString().contains("com.example.Gone", "lib/");

    handle("log: handled");
    Files.move(topicDir.resolve("lib/stock.jar"), topicDir.resolve("lib/camel-stock-4.8.1.jar"));
    assertThat(check()).isEmpty();
    assertThat(warnings).singleElement().asString().contains("4.8.1.jar", "has Camel " + CAMEL);
  }
}

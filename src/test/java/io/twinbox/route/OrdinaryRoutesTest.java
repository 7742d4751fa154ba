package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.check.FolderCheck;
import io.twinbox.command.test.Tables;
import io.twinbox.command.test.TestDatabase;
import io.twinbox.command.test.TopicTests;
import io.twinbox.errors.Finding;
import io.twinbox.project.Project;
import io.twinbox.route.OrdinaryCases.Case;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.yaml.snakeyaml.Yaml;

/** Tries routes that follow Camel's documentation, and were written without Twinbox's manual. */
@Tag("slow")
class OrdinaryRoutesTest {

  private static final DataSource DATABASE = TwinboxTest.dataSource(TwinboxTest.createDatabase());

  private static final String SETTINGS =
      """
      topic.name=orders
      twinbox.consumer=ledger
      subscription.name=ledger
      """;

  /** Unlike {@link Tables}, this does not repeat the migrations for each case. */
  private record OwnTables(DataSource dataSource, String tables) implements TestDatabase {
    @Override
    public void prepare(Connection session) {
      JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(session, true));
      Tables.createFunctions(jdbc);
      jdbc.execute(tables);
    }
  }

  @TempDir Path dir;

  static Stream<Named<Case>> routes() {
    return OrdinaryCases.in("*-routes.yaml");
  }

  static Stream<Named<Case>> edits() {
    return OrdinaryCases.in("*-edits.yaml");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("routes")
  void aHandlerOrACallWorksAsItIsOrAfterFollowingTheAdvice(Case route) throws Exception {
    int version =
        new JdbcTemplate(DATABASE).queryForObject("SHOW server_version_num", Integer.class);
    assumeTrue(
        version >= 150_000 || !route.files().toString().contains("MERGE INTO"),
        "MERGE needs PostgreSQL 15");
    if (route.refused() == null) {
      assertThat(problems(route, route.files())).isEmpty();
    } else {
      assertThat(problems(route, route.files())).asString().contains(route.refused());
      assertThat(problems(route, route.advised())).isEmpty();
    }
  }

  private List<Object> problems(Case route, Map<String, String> written) throws Exception {
    Map<String, String> files = new HashMap<>(written);
    String ofCall = "provider.url=https://provider.example\ntwinbox.consume.repeat-call=23h\n";
    files.put(
        "topic.properties",
        SETTINGS
            + (files.containsKey("call.camel.yaml") ? ofCall : "")
            + files.getOrDefault("topic.properties", ""));
    Map<Object, Object> test = new HashMap<>((Map<?, ?>) route.parts().get("test"));
    test.put("name", "its own test");
    files.put("case.test.yaml", new Yaml().dump(List.of(test)));
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(dir.resolve(file.getKey()), file.getValue());
    }
    TestDatabase tables = new OwnTables(DATABASE, files.get("business-tables.sql"));

    List<Object> problems =
        new ArrayList<>(
            TopicTests.checkWithTables(
                new FolderCheck(Project.in(List.of(dir)), dir, warning -> {}), tables));
    if (problems.isEmpty()) {
      assertThat(TopicTests.run(dir, () -> tables, Map.of()))
          .singleElement()
          .satisfies(result -> problems.addAll(result.mistakes()));
    }
    return problems;
  }

  /** {@link AddedStepsTest} runs events through these edits. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("edits")
  void aHarmlessEditPassesTheCheck(Case edit) throws Exception {
    Files.writeString(dir.resolve("topic.properties"), SETTINGS + "shop.region=eu");
    Files.writeString(
        dir.resolve("handle.camel.yaml"), "- from: {uri: 'direct:handle', steps: [log: a]}");
    Files.writeString(edit.route().fileIn(dir), edit.addTo(edit.route().newCopy()));

    List<Finding> findings = new ArrayList<>();
    findings.addAll(Checks.ofFiles(dir, null, findings::add));

    assertThat(findings).isEmpty();
  }
}

package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.TwinboxApplication;
import io.twinbox.database.SqlResources;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine;

/** Runs commands in this JVM, on the test's database and topic folder. */
abstract class CommandTestBase extends TwinboxTest {

  final Map<String, Object> settings = new HashMap<>();
  final StringWriter out = new StringWriter();
  final StringWriter err = new StringWriter();

  @BeforeEach
  void configure() {
    settings.put("spring.datasource.url", databaseUrl);
    settings.put("spring.datasource.username", LocalPostgres.USER);
    settings.put("spring.datasource.password", LocalPostgres.PASSWORD);
    settings.put("twinbox.topic-dir", topicDir.toString());
    settings.put("topic.name", TOPIC);
  }

  StandardEnvironment environment() {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("test", settings));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return environment;
  }

  void useMaintainRole() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    settings.put("spring.datasource.url", databaseUrl + "?options=-crole=twinbox_maintain");
  }

  int run(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    CommandLine line = Commands.line(environment(), TwinboxApplication::run, null);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(arguments);
  }

  List<String> rows(String command, String... columns) throws IOException {
    run((command + " --json").split(" "));
    List<String> rows = new ArrayList<>();
    for (JsonNode row : new ObjectMapper().readTree(out.toString())) {
      rows.add(
          Stream.of(columns).map(name -> row.get(name).asText()).collect(Collectors.joining(" ")));
    }
    return rows;
  }

  int commit(String command) {
    return run((command + " --reason=INC-7 --yes").split(" "));
  }

  String repair(String command) {
    assertThat(commit(command)).as("%s%s", out, err).isZero();
    return out.toString().replaceAll(" +", " ");
  }

  List<String> metric(String file, String... columns) {
    return new NamedParameterJdbcTemplate(jdbc)
            .queryForList(
                SqlResources.read("sql/metrics/%s.sql".formatted(file)),
                Map.of("topic", TOPIC, "consumer", "ledger", "source", "usage"))
            .stream()
            .map(row ->
                Stream.of(columns)
                    .map(name -> String.valueOf(row.get(name)))
                    .collect(Collectors.joining(" ")))
            .toList();
  }
}

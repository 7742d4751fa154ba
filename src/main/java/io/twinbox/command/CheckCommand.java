package io.twinbox.command;

import io.twinbox.errors.Finding;
import io.twinbox.handler.TopicCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks a topic's folder before it is deployed. */
@Command(
    name = "check",
    description =
        "Checks a topic's settings, handler, operations and metrics, without starting anything.")
final class CheckCommand implements Callable<Integer> {

  private final Environment environment;

  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "FOLDER",
      description = "A topic's folder, or one with topics below it (default: TWINBOX_TOPIC_DIR)")
  private Path folder;

  @Option(
      names = "--database",
      description = "Also have the database of SPRING_DATASOURCE_URL parse the topic's statements")
  private boolean database;

  CheckCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, IOException {
    Path topicDir =
        folder == null ? Path.of(environment.getRequiredProperty("twinbox.topic-dir")) : folder;
    List<Path> topics = TopicCheck.topicsIn(topicDir);
    if (topics.isEmpty()) {
      spec.commandLine()
          .getOut()
          .printf(
              "There is no topic in %s. Pass a folder that has a topic.properties, handle.camel.yaml or query.sql, or one above it.%n",
              topicDir);
      return 1;
    }
    boolean passed = true;
    for (Path topic : topics) {
      passed &= check(topic);
    }
    return passed ? 0 : 1;
  }

  private boolean check(Path topicDir) throws SQLException, IOException {
    List<Finding> findings =
        TopicCheck.check(
            topicDir,
            database ? OperationCommand.dataSource(environment) : null,
            warning -> spec.commandLine().getOut().println("warning: " + warning));
    if (findings.isEmpty()) {
      spec.commandLine().getOut().printf("%s: no mistakes found%n", topicDir);
    }
    findings.forEach(spec.commandLine().getOut()::println);
    return findings.isEmpty();
  }
}

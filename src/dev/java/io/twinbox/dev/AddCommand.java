package io.twinbox.dev;

import io.twinbox.dev.deploy.Deployment;
import io.twinbox.dev.deploy.SharedFiles;
import io.twinbox.dev.deploy.Templates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "add", description = "Adds a topic, a consumer or both to a project.")
final class AddCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "TOPIC",
      description = "The topic's name. The topic is created if it does not exist")
  private String topic;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "CONSUMER",
      description = "The name of a new consumer of this topic")
  private String consumer;

  @Option(names = "--topic", paramLabel = "NAME", description = "Another way to pass TOPIC")
  private String topicOption;

  @Option(names = "--consumer", paramLabel = "NAME", description = "Another way to pass CONSUMER")
  private String consumerOption;

  @Option(names = "--query", description = "Read the topic's events from BigQuery")
  private boolean query;

  @Option(
      names = "--project",
      paramLabel = "FOLDER",
      defaultValue = ".",
      description = "The project's folder (default: this folder)")
  private Path project;

  @Override
  public Integer call() throws IOException {
    if ((topic == null) == (topicOption == null) || (consumer != null && consumerOption != null)) {
      throw new ParameterException(
          spec.commandLine(),
          "Give either TOPIC and CONSUMER, or --topic and --consumer. The consumer is optional");
    }
    topic = topic == null ? topicOption : topic;
    consumer = consumer == null ? consumerOption : consumer;
    Templates templates = new Templates(project, topic, consumer, spec.commandLine().getOut());
    if (!Files.isDirectory(project.resolve("topics"))) {
      throw new IllegalArgumentException(
          "There is no folder topics in %s. Go to the project's folder, pass --project, or run init."
              .formatted(project.toAbsolutePath().normalize()));
    }
    if (query) {
      requireNew(templates.topicDir().resolve("query.sql"));
    }
    if (consumer != null || !query) {
      requireNew(consumer == null ? templates.topicDir() : templates.consumerDir());
    }
    boolean isNewTopic = !Files.exists(templates.topicDir());
    templates.writeTopic();
    if (query) {
      templates.writeQuery();
    }
    if (consumer != null) {
      templates.writeConsumer();
    }
    if (new SharedFiles(project).exist()) {
      deploy(new Deployment(templates), isNewTopic);
    }
    return 0;
  }

  private void deploy(Deployment deployment, boolean isNewTopic) throws IOException {
    if (isNewTopic) {
      deployment.addTopic();
    }
    if (query) {
      deployment.addQuery();
    }
    if (consumer != null) {
      deployment.addConsumer();
    }
  }

  private static void requireNew(Path path) {
    if (Files.exists(path)) {
      throw new IllegalArgumentException(path.normalize() + " exists already.");
    }
  }
}

package io.twinbox.command;

import io.twinbox.check.DeployedVariables;
import io.twinbox.command.cli.LocalRunSettings;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.produce.RunLimit;
import io.twinbox.serve.CommandSettings;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Command;

@Command(
    name = "produce",
    description =
        "Runs the topic's query now, whatever its schedule is, and reads the new rows into the outbox.",
    footer =
        "Exits with 1 if the run fails, or if produce is paused. It uses the files and settings on this computer. Under serve, prefer request-run.")
record ProduceCommand(
    Environment environment, LocalRunSettings localRun, Consumer<String[]> application)
    implements Runnable {

  @Override
  public void run() {
    String topic = environment.getProperty("topic.name", "");
    if (!topic.isEmpty() && !Folders.hasQuery(TopicSettings.folder(environment))) {
      throw new IllegalArgumentException(
          "Found no query.sql for the topic %s. Run this in the folder that has the query."
              .formatted(topic));
    }
    requireDeployedVariables(
        "twinbox.produce.lookback",
        "twinbox.produce.from",
        RunLimit.EVENTS,
        RunLimit.AMOUNT,
        RunLimit.FIELD);
    runWith("--produce.on-request=true");
  }

  void requireDeployedVariables(String... alsoRead) {
    List<Finding> missing = DeployedVariables.missing(environment, "query.sql", alsoRead);
    if (!missing.isEmpty() && !localRun.isInUse()) {
      throw new StartupException(missing);
    }
  }

  void runWith(String... settings) {
    if (environment.getProperty("topic.name", "").isEmpty()) {
      throw new IllegalStateException(
          "No topic is selected. Add --topic=NAME, or run this in the topic's folder.");
    }
    Stream<String> once =
        Stream.of(
            // Start no web server, because another local process may be using the port.
            "--spring.main.web-application-type=none",
            "--" + CommandSettings.IS_COMMAND + "=true",
            "--spring.main.log-startup-info=false",
            "--logging.level.org=WARN",
            "--twinbox.routes=produce",
            "--twinbox.produce.interval=");
    application.accept(
        localRun.addTo(Stream.concat(once, Stream.of(settings)).toArray(String[]::new)));
  }
}

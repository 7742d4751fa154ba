package io.twinbox.command;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.test.Rehearsal;
import io.twinbox.config.TopicSettings;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "rehearse",
    description = {
      "Runs an edited handler on the most recent real events, and lists what it does differently from the current handler. Select the current handler with --consumer or TWINBOX_TOPIC_DIR.",
      "The handlers' changes to the database are rolled back at once."
    },
    footer =
        "Exits with 0 if there is no difference, with 1 if there is one, and with 4 if no event could be compared.")
final class RehearseCommand implements Callable<Integer> {

  private final Environment environment;

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FOLDER", description = "The consumer's folder with the edited handler")
  private Path folder;

  @Option(
      names = "--last",
      paramLabel = "NUMBER",
      description = "The number of recent events to try (default: ${DEFAULT-VALUE})")
  private int last = 100;

  RehearseCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws Exception {
    Rehearsal.Verdict verdict =
        Rehearsal.run(
            TopicSettings.folder(environment),
            folder,
            new Databases(environment).primary(),
            last,
            spec.commandLine().getOut()::println);
    return switch (verdict) {
      case SAME -> 0;
      case DIFFERENT -> 1;
      case NOTHING_SHOWN -> 4;
    };
  }
}

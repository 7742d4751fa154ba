package io.twinbox.dev;

import io.twinbox.command.cli.DevServer;
import io.twinbox.command.cli.Input;
import io.twinbox.command.cli.Selector;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.local.Backends;
import io.twinbox.local.ProjectRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

@Command(
    name = "run",
    description = "Runs all topics and consumers of a project on this machine, until Ctrl-C.",
    footer =
        "You can add any setting as an option, and it applies to all folders. For example: --twinbox.consume.max-attempts=10%nA stand-in responds to the requests that would leave this machine. To send real requests to a host, add --local-run.allowed-hosts=HOST")
final class RunCommand implements Callable<Integer>, ProjectRun.Guide {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FOLDER",
      defaultValue = ".",
      description = "A project, a topic or a consumer (default: this folder)")
  private List<Path> folders;

  @Option(
      names = "--once",
      description =
          "Exit when all rows from the queries have been handled. The exit code is 1 if any of them is stuck")
  private boolean once;

  @Option(
      names = "--only-stand-ins",
      description =
          "Start only PostgreSQL and the stand-ins, and print the variables with which serve uses them")
  private boolean onlyStandIns;

  @Mixin private DevServer devServer;

  @Unmatched private List<String> others = new ArrayList<>();

  private final Environment environment;

  RunCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (Selector.options(environment) != null) {
      folders = List.of(TopicSettings.folder(environment));
    }
    Map<String, String> settings = Input.settings(spec, others);
    if (once && onlyStandIns) {
      throw new ParameterException(
          spec.commandLine(), "--once waits for Twinbox, which --only-stand-ins does not start.");
    }
    ProjectRun run =
        new ProjectRun(folders, settings, ProjectRun.PORT, this, spec.commandLine().getOut());
    return onlyStandIns ? run.runStandIns() : run.run(once);
  }

  @Override
  public String devServer() {
    return devServer.url();
  }

  @Override
  public boolean atRest(Backends backends, String console) {
    if (!once) {
      spec.commandLine()
          .getOut()
          .printf(
              """

              In another terminal, in %s:
                Emit an event     %s TOPIC 'PAYLOAD' --attribute NAME=VALUE
                Look at a table   %s 'SELECT * FROM ...'
              Edit any file while this runs. Ctrl-C stops everything and deletes the data.
              """,
              Folders.project(folders.get(0)).orElse(Folders.absolute(folders.get(0))),
              TwinboxDev.command("emit"),
              TwinboxDev.command("sql"));
    }
    return true;
  }
}

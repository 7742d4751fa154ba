package io.twinbox.command;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Help;
import io.twinbox.command.cli.Input;
import io.twinbox.command.cli.LocalBackends;
import io.twinbox.command.cli.LocalRunSettings;
import io.twinbox.command.cli.Shell;
import io.twinbox.command.recover.CallSettleCommand;
import io.twinbox.command.recover.HistoryCommand;
import io.twinbox.command.recover.InboxRestoreCommand;
import io.twinbox.command.recover.RestoreCommand;
import io.twinbox.config.ControlCharacters;
import io.twinbox.config.SettingsCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.FirstVersion;
import io.twinbox.errors.DatabaseFailure;
import io.twinbox.errors.SqlState;
import io.twinbox.errors.StartupException;
import io.twinbox.errors.UnreachableException;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.serve.StartLog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;

/**
 * The command line: {@code java -jar twinbox.jar NAME}. Commands have the settings that a process
 * has: environment variables and the topic's {@code topic.properties}.
 */
@Command(name = "twinbox")
public final class Commands {

  private static final int FAILED = 1;
  static final int WRONG_USAGE = 2;
  private static final int UNREACHABLE = 3;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help")
  private boolean help;

  @Option(names = "--version", versionHelp = true, description = "Show the version")
  private boolean version;

  private Commands() {}

  /** Whether the arguments name a command. Settings alone, such as {@code --a.b=c}, do not. */
  public static boolean isFor(String... arguments) {
    return Stream.of(arguments)
        .dropWhile(argument -> argument.matches("--(topic|consumer|source)=.*"))
        .findFirst()
        .map(argument -> !argument.matches("--[^=]+=.*"))
        .orElse(arguments.length > 0 && Shell.LAUNCHER != null);
  }

  /**
   * Runs a command and returns its exit code.
   *
   * @param application runs routes with settings
   * @param local null in twinbox.jar
   */
  public static int run(Consumer<String[]> application, LocalBackends local, String... arguments) {
    StandardEnvironment environment = new StandardEnvironment();
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    ConfigurationPropertySources.attach(environment);
    // The output is the result. Errors are reported in one line.
    LoggingSystem logging = LoggingSystem.get(Commands.class.getClassLoader());
    logging.beforeInitialize();
    logging.initialize(new LoggingInitializationContext(environment), null, null);
    logging.setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.OFF);
    try {
      CommandLine line = line(environment, application, local);
      int exitCode = line.execute(arguments);
      if ((line.getOut().checkError() || System.out.checkError()) && writesToFile()) {
        System.err.println(
            "The output is incomplete, because it could not be written. Check whether the disk is full. Any change that the command has committed stays.");
        return FAILED;
      }
      return exitCode;
    } catch (IllegalArgumentException e) {
      // The topic has an invalid operation.
      System.err.println(e.getMessage());
      return WRONG_USAGE;
    }
  }

  /** A pipe has no position. Its reader, such as head, may close it early, which is no failure. */
  private static boolean writesToFile() {
    try {
      return new FileOutputStream(FileDescriptor.out).getChannel().position() >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  public static CommandLine line(
      Environment environment, Consumer<String[]> application, LocalBackends local) {
    CommandLine line = new CommandLine(new Commands());
    line.getCommandSpec().version(StartLog.VERSION);
    if (local != null) {
      local.commands(environment).forEach(line::addSubcommand);
    }
    line.addSubcommand(new CheckCommand(environment, local));
    line.addSubcommand(new TestCommand(environment, local));
    LocalRunSettings run = new LocalRunSettings(environment, local);
    ProduceCommand produce = new ProduceCommand(environment, run, application);
    line.addSubcommand(produce);
    line.addSubcommand(new BackfillCommand(produce));
    line.addSubcommand(new PreviewCommand(environment, run));
    line.addSubcommand(new RehearseCommand(environment));
    line.addSubcommand(new ReconcileCommand(environment, local));
    line.addSubcommand(new RestoreCommand(environment));
    line.addSubcommand(new CallSettleCommand(environment));
    line.addSubcommand(new InboxRestoreCommand(environment, Table::print));
    line.addSubcommand(new HistoryCommand(environment, run));
    line.addSubcommand(new ServeCommand());
    line.addSubcommand(new DispatchCommand(application));
    line.addSubcommand(new Help());
    line.addSubcommand(new CompletionCommand());
    for (SqlFile file : SqlFile.readAll("operation", environment)) {
      // A topic's operation may be called test. Hawtio has it.
      if (!line.getSubcommands().containsKey(file.name())) {
        line.addSubcommand(file.name(), new OperationCommand(environment, file).spec());
      }
    }
    for (CommandLine command : line.getSubcommands().values()) {
      command.getCommandSpec().preprocessor(Input::useKnownOptions);
    }
    line.getCommandSpec().preprocessor(Input::requireDecoded);
    Help.addTo(line);
    SelectedRun selected =
        new SelectedRun(line, environment, run, settings -> line(settings, application, local));
    line.registerConverter(Instant.class, Input::time);
    line.setParameterExceptionHandler(
        (mistake, arguments) -> selected.retry(mistake).orElseGet(() -> Input.explain(mistake)));
    line.setExecutionStrategy(parsed -> {
      run.find(parsed.subcommand());
      return selected.run().orElseGet(() -> execute(parsed, environment));
    });
    line.setExecutionExceptionHandler(
        (thrown, command, parsed) -> explain(thrown, command, environment));
    return line;
  }

  /** Prints why a command has failed, and returns its exit code. */
  static int explain(Exception thrown, CommandLine command, Environment environment) {
    Throwable failure = FirstVersion.explain(thrown, new Databases(environment)::primary);
    DatabaseFailure connection = DatabaseFailure.of(failure, environment);
    command
        .getErr()
        .println(connection.advice() == null ? SqlOperations.message(failure) : connection);
    return exitCode(failure);
  }

  /** With settings that are not what they seem, a command would repair other events than meant. */
  private static int execute(ParseResult parsed, Environment environment) {
    Integer help = CommandLine.executeHelpRequest(parsed);
    if (help != null) {
      return help;
    }
    // Only the help has escape codes of its own, for bold text.
    if (parsed.hasSubcommand()
        && !(parsed.subcommand().commandSpec().userObject() instanceof Help)) {
      CommandLine line = parsed.commandSpec().commandLine();
      line.setOut(ControlCharacters.escapedIn(line.getOut()));
      line.setErr(ControlCharacters.escapedIn(line.getErr()));
    }
    if (parsed.hasSubcommand()
        && !(parsed.subcommand().commandSpec().userObject() instanceof CheckCommand)
        && !(parsed.subcommand().commandSpec().userObject() instanceof ServeCommand)) {
      Path dir = TopicSettings.folder(environment);
      if (!Files.isDirectory(dir) && !dir.equals(Shell.IN_IMAGE)) {
        // Not an error, because all settings may be in the environment.
        parsed
            .commandSpec()
            .commandLine()
            .getErr()
            .printf("warning: TWINBOX_TOPIC_DIR is %s, which does not exist.%n", dir);
      }
      try {
        if (parsed.subcommand().commandSpec().name().matches("preview|reconcile")) {
          SettingsCheck.requireValidFile(environment);
        } else {
          SettingsCheck.requireValidNames(environment);
        }
      } catch (StartupException e) {
        parsed.commandSpec().commandLine().getErr().println(e.getMessage());
        return FAILED;
      }
    }
    // Numbers are printed in one notation. A route keeps its locale, because its dates may use it.
    if (parsed.hasSubcommand()
        && !parsed.subcommand().commandSpec().name().matches("dispatch|rehearse|run|serve|test")) {
      Locale.setDefault(Locale.Category.FORMAT, Locale.US);
    }
    return new RunLast().execute(parsed);
  }

  private static int exitCode(Throwable failure) {
    if (SqlState.isTransient(failure) || failure instanceof UnreachableException) {
      return UNREACHABLE;
    }
    return SqlState.isDataException(failure) || failure instanceof IllegalArgumentException
        ? WRONG_USAGE
        : FAILED;
  }
}

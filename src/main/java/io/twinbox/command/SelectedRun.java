package io.twinbox.command;

import io.twinbox.command.cli.LocalRunSettings;
import io.twinbox.command.cli.NamedFolders;
import io.twinbox.command.cli.Selection;
import io.twinbox.command.cli.Selector;
import io.twinbox.operate.Trait;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import org.springframework.core.env.Environment;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Runs a command line that has --topic or --consumer. The line is parsed again with the selected
 * folder's settings, because that folder may define additional commands.
 */
final class SelectedRun {
  private final CommandLine line;
  private final Environment environment;
  private final LocalRunSettings localRun;
  private final Function<Environment, CommandLine> lineFor;

  /** Adds --topic, --consumer and --source to the commands that accept them. */
  SelectedRun(
      CommandLine line,
      Environment environment,
      LocalRunSettings localRun,
      Function<Environment, CommandLine> lineFor) {
    this.line = line;
    this.environment = environment;
    this.localRun = localRun;
    this.lineFor = lineFor;
    // Allow a command's name as an option's value, because a consumer may be named "audit".
    line.setAllowSubcommandsAsOptionParameters(true);
    Selection.addTo(line.getCommandSpec(), false);
    for (CommandLine command : line.getSubcommands().values()) {
      if (takesOptions(command.getCommandSpec())) {
        Selection.addTo(
            command.getCommandSpec(), Trait.WHOLE_DATABASE.appliesTo(command.getCommandName()));
      }
    }
  }

  private static boolean takesOptions(CommandSpec command) {
    return command.userObject() instanceof OperationCommand
        || Trait.SELECTABLE.appliesTo(command.name());
  }

  /**
   * Handles an "unknown command" error by trying the command line again with a folder's settings.
   * The command may be a user-defined one from the selected folder or from a subfolder.
   */
  OptionalInt retry(ParameterException mistake) {
    if (!mistake.getCommandLine().equals(line)
        || line.getParseResult().unmatched().isEmpty()
        || Selector.options(environment) != null) {
      return OptionalInt.empty();
    }
    localRun.find(line.getParseResult());
    return run();
  }

  /**
   * Runs the command with the selected folder's settings, and returns its exit code. Returns empty
   * without running the command if the current settings are already the right ones.
   */
  OptionalInt run() {
    ParseResult parsed = line.getParseResult();
    try {
      Selection wanted = Selection.of(line.getCommandSpec());
      String applied = Selector.options(environment);
      if (applied != null && !applied.equals(wanted.toString())) {
        throw new IllegalArgumentException(
            "This operation has its own parameter named topic or consumer. To select the operation's folder, put the option before the operation's name.");
      }
      ParseResult command = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
      List<String> arguments = new ArrayList<>(parsed.originalArgs());
      if (wanted.isEmpty() && !parsed.unmatched().isEmpty()) {
        Path top = Selector.start(environment);
        wanted = new NamedFolders(top).ownerOf(arguments.get(0), top).orElse(wanted);
        arguments.addAll(0, wanted.arguments(name -> name));
      }
      if (applied != null
          || wanted.isEmpty()
          || (command.isUsageHelpRequested() && parsed.unmatched().isEmpty())
          || (!parsed.hasSubcommand() && parsed.unmatched().isEmpty())) {
        return OptionalInt.empty();
      }
      if (parsed.hasSubcommand()) {
        requireSelectable(command, wanted);
      }
      return OptionalInt.of(
          lineFor
              .apply(new Selector(environment, wanted, command.commandSpec().name()).settings())
              .setOut(line.getOut())
              .setErr(line.getErr())
              .execute(arguments.toArray(String[]::new)));
    } catch (SQLException | RuntimeException e) {
      return OptionalInt.of(Commands.explain(e, line, environment));
    }
  }

  private static void requireSelectable(ParseResult command, Selection wanted) {
    String name = command.commandSpec().name();
    if (!takesOptions(command.commandSpec())) {
      throw new IllegalArgumentException(
          "%s cannot come before %s. See twinbox %2$s --help.".formatted(wanted, name));
    }
    if (command.matchedPositionals().stream().anyMatch(ArgSpec::isMultiValue)) {
      throw new IllegalArgumentException("Give either a folder or %s, not both.".formatted(wanted));
    }
  }
}

package io.twinbox.command.cli;

import io.twinbox.database.SqlResources;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Lists the commands by task, and adds an example to each one's help. Texts are in help.txt. */
@Command(name = "help", description = "Lists the commands, or explains one of them.")
public final class Help implements Runnable {
  private record Entry(
      String heading, boolean isEveryday, String name, String summary, String example) {}

  private static final List<Entry> ENTRIES = read();
  private static final String ROW = "  %-22s %s%n";

  @Spec private CommandSpec spec;

  @Parameters(arity = "0..1", paramLabel = "COMMAND", description = "A command's name, or all")
  private String name;

  private static List<Entry> read() {
    List<Entry> entries = new ArrayList<>();
    String heading = null;
    for (String line : SqlResources.read("io/twinbox/command/help.txt").lines().toList()) {
      String[] cells = line.split(" *\\| *", -1);
      if (cells.length == 4) {
        entries.add(new Entry(heading, cells[0].equals("*"), cells[1], cells[2], cells[3]));
      } else if (!line.isBlank()) {
        heading = line;
      }
    }
    return entries;
  }

  public static void addTo(CommandLine line) {
    UsageMessageSpec usage = line.getCommandSpec().usageMessage();
    usage.sectionKeys(List.of("list")).sectionMap().put("list", _ -> list(line, false));
    for (CommandLine command : line.getSubcommands().values()) {
      UsageMessageSpec own = command.getCommandSpec().usageMessage();
      own.sectionMap()
          .put(
              UsageMessageSpec.SECTION_KEY_PARAMETER_LIST_HEADING,
              _ -> "%nExample:%n  %s%n%n".formatted(example(command)));
    }
  }

  private static Optional<Entry> entry(CommandLine command) {
    return ENTRIES.stream().filter(it -> it.name.equals(command.getCommandName())).findFirst();
  }

  private static String example(CommandLine command) {
    String required =
        command.getCommandSpec().options().stream()
            .filter(OptionSpec::required)
            .map(option -> option.longestName() + "=VALUE")
            .collect(Collectors.joining(" "));
    return "twinbox %s %s"
        .formatted(command.getCommandName(), entry(command).map(Entry::example).orElse(required))
        .strip();
  }

  private static String list(CommandLine line, boolean all) {
    Map<String, String> groups = new LinkedHashMap<>();
    for (Entry it : ENTRIES) {
      if ((all || it.isEveryday) && line.getSubcommands().containsKey(it.name)) {
        groups.merge(it.heading, ROW.formatted(it.name, it.summary), String::concat);
      }
    }
    for (CommandLine command : line.getSubcommands().values()) {
      if (all && entry(command).isEmpty()) {
        String description = command.getCommandSpec().usageMessage().description()[0];
        String row = ROW.formatted(command.getCommandName(), description.replace("%%", "%"));
        groups.merge("This folder's own operations", row, String::concat);
      }
    }
    String others =
        ENTRIES.stream()
            .filter(it -> !all && !it.isEveryday && line.getSubcommands().containsKey(it.name))
            .map(Entry::name)
            .collect(Collectors.joining(", "));
    if (!others.isEmpty()) {
      groups.put("More commands", others.replaceAll("(.{1,78})(?: |$)", "  $1%n".formatted()));
    }
    StringBuilder text =
        new StringBuilder("Usage: twinbox COMMAND [--topic=NAME] [--consumer=NAME] [OPTIONS]\n");
    groups.forEach((heading, rows) -> text.append("%n%s:%n%s".formatted(heading, rows)));
    return text
        + (all
            ? "\nWithout a command, Twinbox runs the route sets in TWINBOX_ROUTES, as pods do.\n"
            : "\ntwinbox help all         describes every command, and this folder's operations\n")
        + """
        twinbox COMMAND --help   shows a command's options, and an example
        twinbox --version        shows the version

        Exit codes: 0 success, 1 failure or a check found a problem, 2 invalid input,
                    3 database unreachable, 4 not final or nothing compared
        """;
  }

  @Override
  public void run() {
    CommandLine root = spec.root().commandLine();
    if (name == null || name.equals("all")) {
      root.getOut().printf("%s", list(root, name != null));
    } else if (root.getSubcommands().containsKey(name)) {
      root.getSubcommands().get(name).usage(root.getOut());
    } else {
      throw new UnmatchedArgumentException(root, List.of(name));
    }
  }
}

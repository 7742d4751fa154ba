package io.twinbox.command;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.cli.LocalBackends;
import io.twinbox.dev.TwinboxDev;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.mock.env.MockEnvironment;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Generates docs/commands.md from picocli's model, in the order of {@code twinbox help all}. */
final class CommandsPage {

  private static final String INTRODUCTION =
      """
      # Commands

      Run a command as `twinbox NAME`, either [on your machine](install.md) or in a container with Twinbox's image. `twinbox NAME --help` prints what this page says about it, and `twinbox --version` prints the version.

      - Commands read the same [settings](settings.md) as Twinbox's other processes. Use `--topic` or `--consumer` to [select what a command works on](operate.md#select-a-topic-or-a-consumer).
      - A command that is marked **archive only** is in the archive and in `twinbox-dev.jar`, but not in the image or `twinbox.jar`.
      - A command that is marked **operation** also has a form in [the console](operate.md#open-the-console).
      - Write a time as `2026-01-31T09:00:00Z`, or as a date such as `2026-01-31`. A time without an offset is in UTC.
      - The output is at most 120 characters wide, unless you set the environment variable `COLUMNS`.

      See also the [exit codes](reference.md#exit-codes), and the [ids](reference.md#ids) that `--ids` accepts.

      ## Shared options

      Each command below says which of these options apply to it.

      """;

  private final CommandLine all = line(new TwinboxDev());
  private final Set<String> inProduction = line(null).getSubcommands().keySet();
  private final List<OptionSpec> shared =
      Stream.of("--topic", "--consumer", "--source", "--yes", "--wait", "--json", "--database")
          .map(name -> command("inbox-replay").findOption(name))
          .toList();

  private static CommandLine line(LocalBackends local) {
    return Commands.line(
        new MockEnvironment().withProperty("twinbox.topic-dir", "none"), settings -> {}, local);
  }

  private CommandSpec command(String name) {
    return all.getSubcommands().get(name).getCommandSpec();
  }

  String text() {
    StringWriter help = new StringWriter();
    // Calling execute would change the default locale of the JVM, which other tests share.
    all.setOut(new PrintWriter(help)).parseArgs("help", "all");
    ((Runnable) command("help").userObject()).run();
    StringBuilder page = new StringBuilder(INTRODUCTION + table(shared));
    for (String paragraph : help.toString().split("\n\n", -1)) {
      String[] group = paragraph.split(":\n", 2);
      if (group.length == 2) {
        List<String[]> rows = group[1].lines().map(row -> row.strip().split(" +", 2)).toList();
        page.append("## %s\n\n| Command | Summary |\n| --- | --- |\n".formatted(group[0]));
        rows.forEach(row -> page.append("| [`%1$s`](#%1$s) | %2$s |\n".formatted(row[0], row[1])));
        page.append('\n');
        rows.forEach(row -> page.append(section(command(row[0]))));
      }
    }
    assertThat(ReferenceTest.find("(?m)^### (.+)", page.toString()))
        .containsExactlyInAnyOrderElementsOf(all.getSubcommands().keySet());
    return page.toString();
  }

  private String section(CommandSpec command) {
    List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
    command.options().stream().filter(CommandsPage::isRelevant).forEach(own::add);
    List<String> sharedNames = new ArrayList<>();
    for (OptionSpec option : shared) {
      if (own.removeIf(argument -> row(argument).equals(row(option)))) {
        sharedNames.add("`" + option.longestName() + "`");
      }
    }
    UsageMessageSpec usage = command.usageMessage();
    return "### %s\n\n".formatted(command.name())
        + (inProduction.contains(command.name()) ? "" : "**Archive only.** ")
        + (command.userObject() instanceof OperationCommand ? "**Operation.** " : "")
        + "%s\n\n```sh\n%s\n```\n\n".formatted(prose(" ", usage.description()), example(usage))
        + (own.isEmpty() ? "" : table(own))
        + (sharedNames.isEmpty()
            ? ""
            : "[Shared options](#shared-options): " + String.join(", ", sharedNames) + "\n\n")
        + (usage.footer().length == 0 ? "" : prose("\n\n", usage.footer()) + "\n\n");
  }

  /** Every operation accepts --yes, but only repairs need it, and they require a reason. */
  private static boolean isRelevant(OptionSpec option) {
    if (option.longestName().equals("--yes")
        && option.command().userObject() instanceof OperationCommand) {
      OptionSpec reason = option.command().findOption("--reason");
      return reason != null && reason.required();
    }
    return !option.hidden() && !option.usageHelp();
  }

  private static String example(UsageMessageSpec usage) {
    String key = UsageMessageSpec.SECTION_KEY_PARAMETER_LIST_HEADING;
    return usage.sectionMap().get(key).render(null).replace("Example:", "").strip();
  }

  private static String table(List<? extends ArgSpec> arguments) {
    String kind = arguments.get(0).isOption() ? "Option" : "Argument or option";
    return arguments.stream()
        .map(CommandsPage::row)
        .collect(joining("", "| " + kind + " | Meaning |\n| --- | --- |\n", "\n"));
  }

  private static String row(ArgSpec argument) {
    String meaning = prose("<br>", argument.description()).replace(" (optional)", "");
    assertThat(meaning).as("The description of %s", argument).isNotBlank();
    return "| `%s` | %s%s |\n"
        .formatted(syntax(argument), argument.required() ? "**Required.** " : "", meaning);
  }

  private static String syntax(ArgSpec argument) {
    String label = argument.paramLabel() + (argument.splitRegex().isEmpty() ? "" : ",...");
    if (!(argument instanceof OptionSpec option)) {
      return label + (argument.isMultiValue() ? "..." : "");
    }
    String name = option.longestName();
    if (option.typeInfo().isBoolean()) {
      return name;
    }
    // A vertical bar, as in outbox|inbox, would end the table's cell.
    String value = "=" + label.replace("|", "` or `" + name + "=");
    return name + (option.arity().min() == 0 ? "[" + value + "]" : value);
  }

  private static String prose(String lineBreak, String[] lines) {
    return Markdown.of(String.join("\n", lines).replace("%n", "\n").replace("%%", "%"))
        .replace("\n", lineBreak);
  }
}

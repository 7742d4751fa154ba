package io.twinbox.command.cli;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses options, and explains invalid ones in one line. */
public final class Input {

  public static final Pattern STEP = Pattern.compile("[1-9]\\d*[smhd]");

  /** Accepts PostgreSQL's time formats, so that a command's output can be pasted into an option. */
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .appendPattern("['T'][ ]")
          .appendOptional(DateTimeFormatter.ISO_LOCAL_TIME)
          .appendPattern("[ ][XXX][X]")
          .toFormatter();

  /** Pairs of option names that are synonyms. A command that has one also accepts the other. */
  private static final Map<String, String> SAME_OPTION =
      Map.of("--id", "--ids", "--ids", "--id", "--since", "--from", "--from", "--since");

  private Input() {}

  public static boolean useKnownOptions(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    arguments.replaceAll(argument -> {
      String name = argument.split("=", 2)[0];
      String other = SAME_OPTION.get(name);
      return other == null || command.findOption(name) != null || command.findOption(other) == null
          ? argument
          : other + argument.substring(name.length());
    });
    if (command.name().equals("search") && command.findOption("--for") != null) {
      nameBareValue(arguments, command, "--for");
    }
    return false;
  }

  /** Passes the first value that belongs to no option as this option, unless it is given. */
  private static void nameBareValue(List<String> stack, CommandSpec command, String name) {
    if (stack.stream().anyMatch(argument -> argument.split("=", 2)[0].equals(name))) {
      return;
    }
    OptionSpec previous = null;
    for (int i = stack.size() - 1; i >= 0; i--) {
      String argument = stack.get(i);
      if (!argument.startsWith("-") && (previous == null || previous.arity().min() == 0)) {
        stack.set(i, name + "=" + argument);
        return;
      }
      previous = command.optionsMap().get(argument);
    }
  }

  /** Rejects arguments that Java could not decode, because a garbled key is a different key. */
  public static boolean requireDecoded(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    if (arguments.stream().anyMatch(argument -> argument.contains("\uFFFD"))) {
      throw new ParameterException(
          command.commandLine(),
          "An argument has characters that Java could not decode. Write it in UTF-8, and set a UTF-8 locale, such as LC_ALL=C.UTF-8");
    }
    return false;
  }

  /** Parses a timestamp or a date. Without an offset, the time zone is UTC. */
  public static Instant time(String text) {
    try {
      TemporalAccessor time = TIME.parse(text.strip());
      LocalTime clock = time.query(TemporalQueries.localTime());
      ZoneOffset offset = time.query(TemporalQueries.offset());
      return LocalDate.from(time)
          .atTime(clock == null ? LocalTime.MIDNIGHT : clock)
          .toInstant(offset == null ? ZoneOffset.UTC : offset);
    } catch (DateTimeException e) {
      throw new TypeConversionException(
          "'%s' is not a time such as 2026-01-01T00:00:00Z".formatted(text));
    }
  }

  public static void requireSpan(CommandSpec command, Instant from, Instant until) {
    if (!until.isAfter(from)) {
      throw new ParameterException(command.commandLine(), "--until must be later than --from");
    }
  }

  public static int explain(ParameterException mistake) {
    CommandLine command = mistake.getCommandLine();
    String problem = mistake.getMessage();
    String remedy = "See %s --help.".formatted(command.getCommandSpec().qualifiedName());
    if (mistake instanceof UnmatchedArgumentException unmatched) {
      String first = unmatched.getUnmatched().get(0);
      List<String> suggestions = unmatched.getSuggestions();
      if (command.getParent() == null && !first.startsWith("-")) {
        problem = "Unknown command " + first;
        remedy = "See twinbox help all. For a folder's own operation, add --topic or --consumer.";
      } else if (!unmatched.isUnknownOption()) {
        problem = "Unexpected argument '%s'".formatted(first);
        remedy = "Put a value that contains spaces in quotes.";
      }
      if (command.getParent() == null && first.matches("receive|consume|maintain")) {
        remedy =
            "To run this route set, set TWINBOX_ROUTES=%s and pass no command.".formatted(first);
      } else if (!suggestions.isEmpty()) {
        remedy = "Did you mean %s?".formatted(String.join(" or ", suggestions));
      }
    }
    command.getErr().printf("%s. %s%n", problem, remedy);
    return CommandLine.ExitCode.USAGE;
  }

  public static Map<String, String> settings(CommandSpec spec, List<String> arguments) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String argument : arguments) {
      if (!argument.matches("(?s)--[\\w-]+\\.[^=]+=.*")) {
        throw new UnmatchedArgumentException(spec.commandLine(), List.of(argument));
      }
      String[] setting = argument.substring(2).split("=", 2);
      settings.put(setting[0], setting[1]);
    }
    return settings;
  }
}

package io.twinbox.command.cli;

import io.twinbox.operate.Trait;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The values of the options --topic, --consumer and --source. An absent option is null. */
public record Selection(String topic, String consumer, String source) {
  private static final String TOPIC = "--topic";
  private static final String CONSUMER = "--consumer";
  private static final String SOURCE = "--source";

  /**
   * Marks the shared options --topic, --consumer and --source. Their names cannot identify them,
   * because a command may define an unrelated option with the same name.
   */
  private static final String MARK = "selection";

  public Selection(String topic, String consumer) {
    this(topic, consumer, null);
  }

  public static void addTo(CommandSpec command, boolean isHidden) {
    for (String name : List.of(TOPIC, CONSUMER, SOURCE)) {
      if (command.findOption(name) == null) {
        command.addOption(
            OptionSpec.builder(name)
                .type(String.class)
                .paramLabel("NAME")
                .descriptionKey(MARK)
                .description(
                    name.equals(SOURCE)
                        ? "With --topic: select the query with this twinbox.source"
                        : "Select this %s, by its full name or its folder's name"
                            .formatted(name.substring(2)))
                .hidden(name.equals(SOURCE) ? !Trait.ONE_QUERY.appliesTo(command.name()) : isHidden)
                .build());
      }
    }
  }

  /** Reads --topic, --consumer and --source from before and after the command's name. */
  public static Selection of(CommandSpec command) {
    ParseResult parsed = command.root().commandLine().getParseResult();
    // Read --source only for known commands, as a user's SQL operation may have its own --source.
    String source = parsed.hasSubcommand() ? value(parsed, SOURCE) : null;
    Selection given = new Selection(value(parsed, TOPIC), value(parsed, CONSUMER), source);
    if (source != null && (given.topic == null || given.consumer != null)) {
      throw new IllegalArgumentException("Give --source with --topic, and without --consumer.");
    }
    return given;
  }

  private static String value(ParseResult parsed, String name) {
    List<String> values =
        Stream.iterate(parsed, Objects::nonNull, ParseResult::subcommand)
            .map(level -> level.matchedOption(name))
            .filter(option -> option != null && MARK.equals(option.descriptionKey()))
            .map(option -> option.<String>getValue().strip())
            .distinct()
            .toList();
    // Reject an empty name, so that an unset shell variable does not select everything.
    if (values.size() > 1 || values.contains("")) {
      throw new IllegalArgumentException(name + " takes exactly one name.");
    }
    return values.isEmpty() ? null : values.get(0);
  }

  public boolean isEmpty() {
    return topic == null && consumer == null;
  }

  @Override
  public String toString() {
    return String.join(" ", arguments(Shell::quote));
  }

  public List<String> arguments(UnaryOperator<String> quote) {
    return Stream.of(
            topic == null ? null : TOPIC + "=" + quote.apply(topic),
            consumer == null ? null : CONSUMER + "=" + quote.apply(consumer),
            source == null ? null : SOURCE + "=" + quote.apply(source))
        .filter(Objects::nonNull)
        .toList();
  }
}

package io.twinbox.testing;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import io.twinbox.files.TopicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.mock.env.MockEnvironment;

/** Parses a tutorial into steps. The language of each code block determines the kind of step. */
public final class Tutorial {

  public static final String FIRST = TopicFile.read(Path.of("docs/tutorial-bigquery.md"));
  public static final String SECOND = TopicFile.read(Path.of("docs/tutorial.md"));

  private static final Pattern BLOCK = Pattern.compile("(?ms)(.*?)^```(\\w*)\n(.*?)^```\n");
  private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)\n((?:(?!\\$ ).*\n)*)");
  private static final Pattern FILE = Pattern.compile("(\\w+)[^.`]*`(topics/[^`]+)`:\\s*\\z");

  public sealed interface Step {}

  /** A line after {@code $} in a {@code console} block, and the output below it. */
  public record Command(String line, String output) implements Step {}

  /** A {@code text} block, with output that {@code twinbox run} is expected to print. */
  public record Printed(String lines) implements Step {}

  public record Stop() implements Step {}

  /** A tutorial's code block that edits a file. The sentence before it ends with the path. */
  public record Edit(String path, boolean isNew, boolean isDiff, String text) implements Step {

    public void applyTo(Path project) throws IOException {
      Path file = project.resolve(path);
      assertThat(Files.notExists(file)).as("%s is new", path).isEqualTo(isNew);
      if (isDiff) {
        String old = Files.readString(file);
        assertThat(old).as(path).endsWith(without("+"));
        Files.writeString(file, old.replace(without("+"), without("-")));
      } else {
        Files.writeString(file, text);
      }
    }

    private String without(String sign) {
      return text.lines()
          .filter(line -> !line.startsWith(sign))
          .map(line -> line.substring(1) + "\n")
          .collect(joining());
    }
  }

  private Tutorial() {}

  public static void writeProject(String page, Path project) throws IOException {
    for (Step step : steps(page)) {
      String line = step instanceof Command command ? command.line() : "";
      if (step instanceof Edit edit) {
        edit.applyTo(project);
      } else if (line.startsWith("rm ")) {
        for (String file : line.substring(3).split(" ", -1)) {
          Files.delete(project.resolve(file));
        }
      } else if (line.matches("twinbox (init|add) .*")) {
        String command =
            line.replace("twinbox ", "")
                .replaceFirst("^init \\w+", Matcher.quoteReplacement("init " + project))
                .replaceFirst("^add", "add --project " + project);
        Commands.line(new MockEnvironment(), settings -> {}, new TwinboxDev())
            .execute(command.split(" "));
      }
    }
  }

  public static List<Step> steps(String page) {
    List<Step> steps = new ArrayList<>();
    for (MatchResult block : BLOCK.matcher(page).results().toList()) {
      String prose = block.group(1);
      String language = block.group(2);
      String code = block.group(3);
      if (prose.contains("Press Ctrl-C")) {
        steps.add(new Stop());
      }
      switch (language) {
        // Skip sh blocks. They build Twinbox and set an alias, which tests do in their own way.
        case "sh" -> assertThat(steps).as("Steps before %s", code).isEmpty();
        case "console" -> {
          assertThat(code).startsWith("$ ");
          COMMAND
              .matcher(code)
              .results()
              .forEach(c -> steps.add(new Command(c.group(1), c.group(2))));
        }
        case "text" -> steps.add(new Printed(code));
        default -> {
          Matcher file = FILE.matcher(prose);
          assertThat(file.find()).as("A file is named before %s", code).isTrue();
          steps.add(
              new Edit(
                  file.group(2), file.group(1).equals("Create"), language.equals("diff"), code));
        }
      }
    }
    return steps;
  }
}

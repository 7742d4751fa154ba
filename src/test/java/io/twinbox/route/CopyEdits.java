package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Edits the text of a copy of a built-in route, as a user would. */
public final class CopyEdits {

  private static final Pattern STEP =
      Pattern.compile("(?m)^(?=(( +)- \\w+:\n +id: (\\S+)\n(?:\\2 .*\n)*))");

  /** An original step, with the steps inside it. */
  record Step(String id, String text, int start, int indent) {
    int end() {
      return start + text.length();
    }

    String sibling(String yaml) {
      return ("- " + yaml).indent(indent);
    }
  }

  /** The place before or after a step. */
  record Position(int offset, int indent) {
    String insert(String yaml, String copy) {
      return copy.substring(0, offset) + ("- " + yaml).indent(indent) + copy.substring(offset);
    }
  }

  private CopyEdits() {}

  static List<Step> steps(String copy) {
    return STEP.matcher(copy)
        .results()
        .map(step -> new Step(step.group(3), step.group(1), step.start(), step.group(2).length()))
        .toList();
  }

  static Step step(String id, String copy) {
    return steps(copy).stream().filter(step -> step.id.equals(id)).findFirst().orElseThrow();
  }

  /**
   * Returns all positions from the last to the first, so that an insertion moves no later element.
   */
  static List<Position> positions(String copy) {
    return steps(copy).stream()
        .flatMap(step ->
            Stream.of(new Position(step.start, step.indent), new Position(step.end(), step.indent)))
        .distinct()
        .sorted(
            Comparator.comparingInt(Position::offset).reversed().thenComparingInt(Position::indent))
        .toList();
  }

  static String before(String id, String yaml, String copy) {
    Step step = step(id, copy);
    return copy.replace(step.text, step.sibling(yaml) + step.text);
  }

  /** Makes the manual's example edit in the folder's copy of the route. */
  public static void asInManual(EditableRoute route, Path dir) throws IOException {
    String heading =
        switch (route) {
          case CONSUME -> "Log each message";
          case PUBLISH -> "Add an attribute to every event";
          default -> "Add a step to the consumer's transaction";
        };
    String diff =
        Manual.block("edit-built-in-routes", heading, "diff").replaceFirst("^steps:\n", "");
    String original = diff.replaceAll("(?m)^\\+.*\n", "").replaceAll("(?m)^ ", "");
    String copy = Files.readString(route.fileIn(dir));
    assertThat(copy).containsOnlyOnce("\n" + original);
    Files.writeString(route.fileIn(dir), copy.replace(original, diff.replaceAll("(?m)^.", "")));
    if (route == EditableRoute.APPLY) {
      Files.writeString(
          dir.resolve("audit.sql"), Manual.block("edit-built-in-routes", heading, "sql"));
    }
  }
}

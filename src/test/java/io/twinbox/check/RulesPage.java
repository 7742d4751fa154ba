package io.twinbox.check;

import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.camel.util.StringHelper;

/** Generates docs/rules.md from the comments of the rules. */
public final class RulesPage {

  private RulesPage() {}

  /** Returns the lines of a rule's comment, without their stars. */
  static List<String> commentOf(Rule rule) {
    Path file =
        Path.of("src/main/java/io/twinbox/check", rule.getClass().getSimpleName() + ".java");
    return StringHelper.between(TopicFile.read(file), "/**\n", " */")
        .lines()
        .map(line -> line.substring(2).strip())
        .toList();
  }

  public static String text() {
    StringBuilder page =
        new StringBuilder(
            """
            # Rules

            `check`, `test`, the start of a process and a reload use the same rules. A finding ends with the name of its rule, such as `[key-without-event]`.

            An exact rule cannot be waived. Any other errs on the safe side. If it refuses something that is right, write `on purpose` and your reason where it applies: in the step's `note`, or in a comment on that line of SQL. This waives all such rules at that place. A request is also waived by a note on the step that sets its key, its URL or its body.

            ```yaml
            - setHeader:
                name: Idempotency-Key
                simple: charge-${header.invoice_id}
                note: On purpose, because each invoice has only one event
            ```

            `check` also lists missing settings, runs your SQL against its tables, and compares the deployment files with the folders. Those findings have no name.

            | Rule | Finds | Can be waived |
            | --- | --- | --- |
            """);
    for (Rule rule : Rules.ALL) {
      String finds =
          commentOf(rule).stream()
              .takeWhile(line -> !line.isEmpty())
              .collect(Collectors.joining(" "));
      page.append(
          "| `%s` | %s | %s |\n"
              .formatted(rule.name(), finds, rule instanceof Rule.Waivable ? "yes" : "no"));
    }
    return page + "\n";
  }
}

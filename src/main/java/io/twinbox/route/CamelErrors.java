package io.twinbox.route;

import com.google.common.base.Throwables;
import io.twinbox.config.SecretValues;
import io.twinbox.config.Secrets;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Invisible;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;

/** Turns what Camel throws when it loads a route file into findings with file and line. */
public final class CamelErrors {

  private CamelErrors() {}

  /** Names the sample that has such a file. */
  private static String example(String file) {
    if (Stream.of(EditableRoute.values())
        .anyMatch(route -> file.endsWith(route.id + ".camel.yaml"))) {
      return "Compare it with the examples in docs/edit-built-in-routes.md.";
    }
    if (Stream.of(RouteFile.values()).noneMatch(own -> file.endsWith(own.fileName))) {
      return "Correct it, or remove the file.";
    }
    return "Compare it with the same file in Twinbox's sample, topics/%s."
        .formatted(file.endsWith("call.camel.yaml") ? "charges" : "invoices");
  }

  /**
   * @param file the file that was loaded, for errors that name none
   */
  public static List<Finding> findings(String file, Throwable e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof StartupException invalid) {
        return invalid.findings();
      }
      if (cause instanceof MarkedYamlEngineException yaml && yaml.getProblemMark().isPresent()) {
        Mark mark = yaml.getProblemMark().get();
        String name = mark.getName();
        return List.of(
            orInvisible(
                new Finding(name, mark.getLine() + 1, problem(yaml), remedy(e, example(name)))));
      }
    }
    return List.of(new Finding(file, 1, describe(e), remedy(e, example(file))));
  }

  /** Camel quotes a step with the values of its settings. */
  public static List<Finding> withoutSecrets(CamelContext camel, List<Finding> mistakes) {
    SecretValues secrets = Secrets.of(camel).values;
    return mistakes.stream()
        .map(it ->
            new Finding(it.file(), it.line(), secrets.hide(it.problem()), it.remedy(), it.rule()))
        .toList();
  }

  static String describe(Throwable e) {
    return lacksClass(e)
        ? "the class %s was not found".formatted(Throwables.getRootCause(e).getMessage())
        : Causes.describe(e);
  }

  static String remedy(Throwable e, String otherwise) {
    return lacksClass(e)
        ? "Correct its name, or add its jar to the project's lib/ (%s).".formatted(Jars.PAGE)
        : otherwise;
  }

  private static boolean lacksClass(Throwable e) {
    return Throwables.getRootCause(e) instanceof ClassNotFoundException;
  }

  /**
   * Camel's first error often says only in which step the mistake is, and the last one what it is.
   */
  private static String problem(MarkedYamlEngineException first) {
    Throwable last = Throwables.getRootCause(first);
    if (last instanceof MarkedYamlEngineException yaml) {
      return yaml.getProblem();
    }
    return last.getMessage() == null ? first.getProblem() : describe(last);
  }

  /** YAML takes a no-break space for a letter, and complains about that line or the next one. */
  private static Finding orInvisible(Finding error) {
    List<String> lines = TopicFile.read(Path.of(error.file())).lines().toList();
    for (int i = Math.max(0, error.line() - 2); i < Math.min(error.line(), lines.size()); i++) {
      int position = Invisible.find(lines.get(i));
      if (position >= 0) {
        return new Finding(
            error.file(),
            i + 1,
            "%s does not count as a space in YAML"
                .formatted(Invisible.name(lines.get(i).charAt(position))),
            "Replace it with an ordinary space.");
      }
    }
    return error;
  }
}

package io.twinbox.route;

import io.twinbox.errors.StartupException;
import io.twinbox.errors.UriPath;
import io.twinbox.files.TopicFile;
import io.twinbox.route.camel.RouteSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Finds the files that any step or option of a route refers to. */
public final class MentionedFiles {

  private static final Pattern PATH =
      Pattern.compile(
          "(?:file:(?://)?|(?=\\{\\{twinbox\\.topic-dir}}))((?:\\{\\{[^}]*}}|[^?&\\n\\]}])++)");

  private MentionedFiles() {}

  /** Reads a route file without loading its routes or beans. An invalid one refers to nothing. */
  public static List<Path> inFile(Path file, CamelContext camel) {
    try {
      return in(new RouteSource("file", file.toString(), TopicFile.read(file)).yaml(), camel);
    } catch (StartupException | YamlEngineException e) {
      return List.of();
    }
  }

  static List<Path> in(Object routes, CamelContext camel) {
    return values(routes)
        .flatMap(value -> PATH.matcher(value).results())
        .flatMap(path -> resolve(path.group(1).strip(), camel))
        .filter(Files::isRegularFile)
        .distinct()
        .toList();
  }

  private static Stream<String> values(Object node) {
    if (node instanceof Map<?, ?> mapping) {
      return values(mapping.values());
    }
    return node instanceof Collection<?> list
        ? list.stream().flatMap(MentionedFiles::values)
        : Stream.of(String.valueOf(node));
  }

  private static Stream<Path> resolve(String path, CamelContext camel) {
    try {
      return Stream.of(Path.of(UriPath.unescape(camel.resolvePropertyPlaceholders(path))));
    } catch (IllegalArgumentException e) {
      // Skip an unusable path. If a setting in it is undefined, HandlerGuard reports that.
      return Stream.empty();
    }
  }
}

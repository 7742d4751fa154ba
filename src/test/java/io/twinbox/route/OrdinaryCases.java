package io.twinbox.route;

import io.twinbox.database.SqlResources;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.yaml.snakeyaml.Yaml;

/** Reads the routes and edits in {@code src/test/resources/ordinary}. */
final class OrdinaryCases {

  /** A consumer's files and their test, or the steps to add to a built-in route. */
  record Case(Map<String, Object> parts) {

    @SuppressWarnings("unchecked")
    Map<String, String> files() {
      return (Map<String, String>) parts.get("files");
    }

    /** Returns a part of the advice that refuses this case, or null if the case works. */
    String refused() {
      return (String) parts.get("refused");
    }

    /** Returns the files after following the advice. */
    @SuppressWarnings("unchecked")
    Map<String, String> advised() {
      Map<String, String> files = new HashMap<>(files());
      ((Map<String, String>) parts.get("advised"))
          .forEach((old, advised) -> files.replaceAll((name, text) -> text.replace(old, advised)));
      return files;
    }

    EditableRoute route() {
      return EditableRoute.named((String) parts.get("route")).orElseThrow();
    }

    @SuppressWarnings("unchecked")
    String addTo(String copy) {
      String edited = copy;
      for (Map<String, String> add : (List<Map<String, String>>) parts.get("add")) {
        CopyEdits.Step step = CopyEdits.step(add.getOrDefault("before", add.get("after")), edited);
        int offset = add.containsKey("before") ? step.start() : step.end();
        // A test cannot set an environment variable, so read one that every machine has.
        String steps = add.get("steps").replace("POD_NAME", "HOME").indent(step.indent());
        edited = edited.substring(0, offset) + steps + edited.substring(offset);
      }
      return edited;
    }
  }

  private OrdinaryCases() {}

  static Stream<Named<Case>> in(String pattern) {
    return SqlResources.names("classpath:ordinary/" + pattern).stream()
        .flatMap(file ->
            new Yaml()
                .<List<Map<String, Object>>>load(SqlResources.read("ordinary/" + file)).stream()
                    .map(it -> Named.of(file + ": " + it.get("name"), new Case(it))));
  }
}

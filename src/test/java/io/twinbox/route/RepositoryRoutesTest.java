package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Checks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Conventions for the routes in this repository. Handlers elsewhere need not follow them. */
class RepositoryRoutesTest {

  private static final Pattern ID = Pattern.compile("(?m)^ +(?:- )?id: (\\S+)$");

  private static List<Path> files(String folder) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      return files.filter(file -> file.toString().endsWith(".camel.yaml")).toList();
    }
  }

  @Test
  void routesHaveTheFormThatKaotoWrites() throws IOException {
    List<String> ids = new ArrayList<>();
    for (Path file : files("src/main/resources/routes")) {
      String name = file.getFileName().toString().replace(".camel.yaml", "");
      String text = Files.readString(file);
      assertThat(text)
          .as("one route per file, named as the file")
          .startsWith("- route:\n    id: " + name + "\n")
          .containsOnlyOnce("- route:\n")
          .as("intent is in description and note: Kaoto deletes comments")
          .doesNotContainPattern("(?m)^ *#")
          .as("Hawtio cannot draw a route with an error handler, nor any other after it")
          .doesNotContain("errorHandler:")
          .as("options are parameters")
          .doesNotContainPattern("uri: \\S+\\?")
          .as("an expression is written as `simple:` with `expression:`")
          .doesNotContainPattern("(?m)^ *(simple|constant): \\S")
          .as("statements are in files")
          .doesNotContainPattern("query: (?!classpath:|file:)");
      ID.matcher(text).results().forEach(id -> ids.add(id.group(1)));
    }
    assertThat(ids).doesNotHaveDuplicates();
  }

  @Test
  void topicsPassTheCheck() throws Exception {
    for (Path handler : files("topics")) {
      assertThat(Checks.ofFiles(handler.getParent(), null, warning -> {})).isEmpty();
    }
  }
}

package io.twinbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PackagesTest {

  private static final Pattern TABLE_ROW = Pattern.compile("(?m)^\\| `([a-z.]+)` \\|");

  private static final Pattern PACKAGE =
      Pattern.compile("\\b(io\\.twinbox(?:\\.[a-z]+)*)(?:;|\\.[A-Z])");

  /** Rules out import cycles: a package may import only packages that are listed below it. */
  @Test
  void importsBetweenPackagesFollowTheOrderInTheArchitectureDocumentation() throws IOException {
    String page = Files.readString(Path.of("docs/architecture.md"));
    List<String> order = names(TABLE_ROW, page.substring(0, page.indexOf("## Tables")));
    assertThat(order).doesNotHaveDuplicates();

    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        List<String> used = names(PACKAGE, Files.readString(file));
        assertThat(order).as("The packages in docs/architecture.md").contains(used.get(0));
        assertThat(used)
            .as("The packages that %s uses", file)
            .isSubsetOf(order.subList(order.indexOf(used.get(0)), order.size()));
      }
    }
  }

  @Test
  void onlyTheMainClassImportsTheCommandPackages() throws IOException {
    Path root = Path.of("src/main/java/io/twinbox");
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(root.resolve("command"))
            && !file.endsWith("TwinboxApplication.java")) {
          assertThat(names(PACKAGE, Files.readString(file)))
              .as("The packages that %s uses", file)
              .noneMatch(name -> name.startsWith("command"));
        }
      }
    }
  }

  private static List<String> names(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(m -> m.group(1).replace("io.twinbox.", "")).toList();
  }
}

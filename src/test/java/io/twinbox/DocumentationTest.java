package io.twinbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Pom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The code, links and test names in the docs are correct. */
class DocumentationTest {

  private static final Pattern CODE_OF_FILE =
      Pattern.compile("\\[`?([^]`]+)`?]\\(([^)#]+)\\):\\n\\n```\\w+\\n(.*?)```", Pattern.DOTALL);
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]+)(#[^)]*)?\\)");
  private static final Pattern LINK_TO_HEADING =
      Pattern.compile("]\\((?!https?:)([^)#]+\\.md)?#([^)]+)\\)");
  private static final Pattern PAGE_IN_A_MESSAGE =
      Pattern.compile("(docs/[\\w./-]+\\.md)(?:#([\\w-]+))?");
  private static final Pattern TEST_METHOD = Pattern.compile("`(\\w+(?:Test|Spec))\\.(\\w+)`");

  private static List<Path> documents() throws IOException {
    try (Stream<Path> docs = Files.walk(Path.of("docs"));
        Stream<Path> root = Files.list(Path.of(""))) {
      return Stream.concat(docs, root).filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  private static List<MatchResult> matches(Pattern pattern, Path file) throws IOException {
    return pattern.matcher(new String(Files.readAllBytes(file), UTF_8)).results().toList();
  }

  /** A code block after a link and a colon is an excerpt of the linked file. */
  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/architecture.md", "docs/other-publishers.md"})
  void anExcerptMatchesItsFile(Path page) throws IOException {
    List<MatchResult> blocks = matches(CODE_OF_FILE, page);
    assertThat(blocks).isNotEmpty();
    for (MatchResult block : blocks) {
      assertThat(Files.readString(page.resolveSibling(block.group(2))))
          .containsIgnoringWhitespaces(block.group(3));
    }
  }

  @Test
  void manifestsAndChangelogNameTheVersionOfThePom() throws IOException {
    Pattern version = Pattern.compile("(?:newTag: |twinbox:|ref=v)(\\d[\\d.]+)");
    for (String file :
        List.of(
            "k8s/topics/invoices/kustomization.yaml",
            "examples/shop/deploy/kustomization.yaml",
            "src/dev/resources/io/twinbox/dev/templates/project.kustomization.yaml",
            "src/dev/resources/io/twinbox/dev/templates/Dockerfile",
            "docs/cloud-run.md",
            "deploy/produce-job.yaml",
            "docs/deploy-variants.md",
            "docs/deploy.md")) {
      assertThat(matches(version, Path.of(file)))
          .as(file)
          .extracting(match -> match.group(1))
          .containsOnly(Pom.version());
    }
    assertThat(Path.of("CHANGELOG.md")).content(UTF_8).contains("\n## " + Pom.version() + "\n");
  }

  @Test
  void everyLinkPointsToAFile() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path document : documents()) {
      for (MatchResult link : matches(LINK, document)) {
        if (!Files.exists(document.resolveSibling(link.group(1)))) {
          broken.add(document + ": " + link.group(1));
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyAnchorPointsToAHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path document : documents()) {
      for (MatchResult link : matches(LINK_TO_HEADING, document)) {
        Path target = link.group(1) == null ? document : document.resolveSibling(link.group(1));
        if (!anchors(target).contains(link.group(2))) {
          broken.add(document + ": " + link.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"src/main", "src/dev", "sql", "k8s", "deploy", "examples", "topics"})
  void everyPageAndHeadingThatTheProductCitesExists(Path folder) throws IOException {
    List<String> broken = new ArrayList<>();
    try (Stream<Path> sources = Files.walk(folder)) {
      // A migration is frozen. The functions that it has created are also in sql/functions.
      for (Path source :
          sources.filter(it -> Files.isRegularFile(it) && !it.startsWith("sql/schema")).toList()) {
        for (MatchResult link : matches(PAGE_IN_A_MESSAGE, source)) {
          Path page = Path.of(link.group(1));
          if (link.group(2) == null
              ? !Files.exists(page)
              : !anchors(page).contains(link.group(2))) {
            broken.add(source + ": " + link.group());
          }
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  /** The anchors that GitHub gives a page's headings. A comment in a code block is no heading. */
  private static List<String> anchors(Path page) throws IOException {
    String text = Files.exists(page) ? Files.readString(page) : "";
    return text.replaceAll("(?s)```.*?```", "")
        .lines()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path index = Path.of("docs/README.md");
    assertThat(matches(LINK, index))
        .extracting(link -> Path.of(link.group(1)).getFileName())
        .containsAll(
            documents().stream()
                .filter(page -> page.startsWith("docs") && !page.startsWith("docs/adr"))
                .filter(page -> !page.equals(index))
                .map(Path::getFileName)
                .toList());
  }

  @Test
  void theManualStaysShortEnoughToFinish() throws IOException {
    List<Path> written =
        documents().stream()
            .filter(page ->
                Stream.of("commands.md", "rules.md", "settings.md").noneMatch(page::endsWith))
            .toList();
    String corePath = Files.readString(Path.of("README.md")).split("## The manual")[1];
    Stream<Path> corePages =
        corePath
            .lines()
            .filter(line -> line.startsWith("|"))
            .flatMap(row -> LINK.matcher(row).results())
            .map(link -> Path.of(link.group(1)));

    assertThat(words(written)).isLessThanOrEqualTo(75_000);
    assertThat(written).filteredOn(page -> !page.startsWith("docs/adr")).hasSizeLessThan(46);
    assertThat(words(Stream.concat(Stream.of(Path.of("README.md")), corePages).toList()))
        .isLessThanOrEqualTo(14_000);
  }

  private static int words(List<Path> pages) throws IOException {
    int words = 0;
    for (Path page : pages) {
      words += Files.readString(page).split("\\s+").length;
    }
    return words;
  }

  @Test
  void everyTestNamedInTheDocsExists() throws IOException {
    Path tests = Path.of("src/test/java");
    List<MatchResult> named = new ArrayList<>();
    for (Path document : documents()) {
      named.addAll(matches(TEST_METHOD, document));
    }
    for (MatchResult test : named) {
      try (Stream<Path> files = Files.walk(tests)) {
        Path file =
            files
                .filter(f -> f.getFileName().toString().equals(test.group(1) + ".java"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(test.group(1) + " does not exist"));
        assertThat(Files.readString(file)).contains(" " + test.group(2) + "(");
      }
    }
  }
}

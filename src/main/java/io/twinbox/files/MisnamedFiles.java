package io.twinbox.files;

import com.google.common.collect.Iterables;
import io.twinbox.errors.Finding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds project files that Twinbox would ignore because their names are wrong. Most files are
 * optional, so the mistake would be silent: with a misnamed {@code call.camel.yaml}, messages would
 * be applied without calling the external service.
 */
public final class MisnamedFiles {

  private record Kind(String name, String otherNames, Pattern content) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("call.camel.yaml", "(?i).*(\\.ya?ml|camel).*", routeFrom("call")),
          new Kind("handle.camel.yaml", "(?i).*(\\.ya?ml|camel).*", routeFrom("handle")),
          new Kind("query.sql", "(?i).*(\\.sql|query).*", Pattern.compile("[=<>]\\s*@since\\b")),
          new Kind(
              "topic.properties",
              "(?i)topic.*|.*\\.prop.*",
              Pattern.compile("(?m)^(topic|subscription)\\.name\\s*=")));

  /** Copies of built-in routes, which have this text in a note. */
  private static final List<Kind> COPIES =
      Stream.of("produce", "publish", "consume", "apply")
          .map(id ->
              new Kind(
                  id + ".camel.yaml",
                  "(?i).*\\.(ya?ml|camel|txt)",
                  Pattern.compile("twinbox-copy\\s+" + id + "=")))
          .toList();

  /** Recognises a test file by its content: a list item such as `name:`, followed by `expect:`. */
  private static final Pattern TESTS =
      Pattern.compile(
          "(?ms)^(?: {0,2}-|\\[)[\\s{\"]+(?:name|given|runs|events)\"?:.*?[\\s{\"](?:expect|error|request)\"?:");

  private MisnamedFiles() {}

  private static Pattern routeFrom(String name) {
    return Pattern.compile("(?m)^[^#\\n]*(direct:(//)?|\\bname: *[\"']?)" + name + "(?![\\w-])");
  }

  public static List<Finding> in(Path dir) {
    List<Finding> findings = new ArrayList<>();
    for (Kind kind : Iterables.concat(KINDS, COPIES)) {
      if (!Files.exists(dir.resolve(kind.name))) {
        findings.addAll(
            report(
                Folders.list(dir, "[!.]*").stream().filter(file -> looksLike(kind, file)),
                "Twinbox does not load a file of this name",
                "Name it %s, or move it out of this folder.".formatted(kind.name)));
      }
    }
    return findings;
  }

  private static boolean looksLike(Kind kind, Path file) {
    String name = Folders.name(file);
    return name.matches(kind.otherNames)
        && !name.matches(".*\\.(test\\.yaml|totals\\.\\w+\\.sql)")
        && KINDS.stream().noneMatch(other -> other.name.equals(name))
        && Files.isRegularFile(file)
        && kind.content.matcher(TopicFile.beginning(file)).find();
  }

  /** Finds misnamed *.totals.*.sql files, which `reconcile` would silently skip. */
  public static List<Finding> totalsIn(Path dir) {
    return report(
        Folders.list(dir, "[!.]*").stream().filter(MisnamedFiles::isMisnamedTotals),
        "totals in a file of this name are not compared",
        "Name the pair NAME.totals.bigquery.sql and NAME.totals.postgres.sql.");
  }

  private static boolean isMisnamedTotals(Path file) {
    String name = Folders.name(file);
    return name.matches("(?i)(?=.*total).*\\b(bigquery|bq|postgres\\w*|pg)\\b.*[^~]")
        && !name.matches(".+\\.totals\\.(bigquery|expected|postgres)\\.sql");
  }

  public static List<Finding> testsIn(Path dir) {
    List<Path> valid = Folders.list(dir, "*.test.yaml");
    return report(
        visibleFiles(dir, 3).stream().filter(file -> !valid.contains(file) && looksLikeTests(file)),
        "these tests would not run",
        "Name the file NAME.test.yaml, and keep it in the consumer's folder.");
  }

  private static List<Path> visibleFiles(Path folder, int depth) {
    List<Path> files = new ArrayList<>();
    for (Path entry : Folders.list(folder, "[!.]*")) {
      if (!Files.isDirectory(entry)) {
        files.add(entry);
      } else if (depth > 1 && !Folders.hasHandler(entry)) {
        files.addAll(visibleFiles(entry, depth - 1));
      }
    }
    return files;
  }

  private static boolean looksLikeTests(Path file) {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    return name.matches(".*\\.tests?\\.ya?ml")
        || name.matches(".*\\.(ya?ml?|json|txt|tests?)")
            && Files.isRegularFile(file)
            && TESTS.matcher(TopicFile.beginning(file)).find();
  }

  private static List<Finding> report(Stream<Path> files, String problem, String remedy) {
    return files.map(file -> new Finding(file.toString(), 1, problem, remedy)).toList();
  }
}

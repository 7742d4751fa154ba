package io.twinbox.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the guarantees and their tests from the list items of docs/guarantees.md. */
public final class Guarantees {

  /** A guarantee and the tests that prove it, each written as {@code Class.method}. */
  public record Row(String text, List<String> tests) {}

  private static final Pattern TEST = Pattern.compile("`(\\w+\\.\\w+)`");

  private Guarantees() {}

  public static List<Row> rows() throws IOException {
    return Files.readAllLines(Path.of("docs/guarantees.md")).stream()
        .takeWhile(line -> !line.equals("## What is not guaranteed"))
        .filter(line -> line.startsWith("- "))
        .map(Guarantees::row)
        .toList();
  }

  private static Row row(String line) {
    int tests = line.contains("<!--") ? line.indexOf("<!--") : line.length();
    return new Row(
        line.substring(2, tests),
        TEST.matcher(line.substring(tests)).results().map(test -> test.group(1)).toList());
  }
}

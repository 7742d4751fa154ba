package io.twinbox.command.test;

import io.twinbox.command.test.TopicTests.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.springframework.web.util.HtmlUtils;

public final class JUnitReport {

  private JUnitReport() {}

  public static void write(Path file, Map<Path, List<Result>> folders) throws IOException {
    StringBuilder xml =
        new StringBuilder("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n");
    folders.forEach((folder, results) -> {
      long failures = results.stream().filter(Result::failed).count();
      long skipped = results.stream().filter(result -> result.skipped() != null).count();
      xml.append(
          "  <testsuite name=\"%s\" tests=\"%s\" failures=\"%s\" errors=\"0\"%s>\n"
              .formatted(
                  escape(folder),
                  results.size(),
                  failures,
                  skipped == 0 ? "" : " skipped=\"%s\"".formatted(skipped)));
      results.forEach(result -> xml.append(testCase(folder, result)));
      xml.append("  </testsuite>\n");
    });
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, xml.append("</testsuites>\n"));
  }

  private static String testCase(Path folder, Result result) {
    String outcome = "";
    if (result.failed()) {
      outcome =
          "<failure message=\"%s\">%s</failure>"
              .formatted(
                  escape(result.mistakes().get(0)), escape(String.join("\n", result.mistakes())));
    } else if (result.skipped() != null) {
      outcome = "<skipped message=\"%s\"/>".formatted(escape(result.skipped()));
    }
    return "    <testcase classname=\"%s\" name=\"%s\">%s</testcase>\n"
        .formatted(escape(folder), escape(result.test()), outcome);
  }

  /** Also replaces control characters, because XML has no way to write most of them. */
  private static String escape(Object text) {
    return HtmlUtils.htmlEscape(text.toString(), "UTF-8")
        .replaceAll("[\\p{Cc}\\p{Cs}\\uFFFE\\uFFFF&&[^\\t\\n]]", "?");
  }
}

package io.twinbox.testing;

import io.twinbox.files.TopicFile;
import java.nio.file.Path;

/** Extracts code blocks from the docs, so that tests can run them. */
public final class Manual {

  private Manual() {}

  public static String block(String page, String heading, String language) {
    String section =
        TopicFile.read(Path.of("docs", page + ".md")).split("# " + heading + "\n", -1)[1];
    return section.split("```" + language + "\n", 2)[1].split("```", 2)[0].strip();
  }
}

package io.twinbox.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

public final class Pom {

  private Pom() {}

  public static String version() throws IOException {
    return Pattern.compile("<artifactId>twinbox</artifactId>\\s*<version>([\\d.]+)")
        .matcher(Files.readString(Path.of("pom.xml")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}

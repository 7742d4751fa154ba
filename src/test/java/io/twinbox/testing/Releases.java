package io.twinbox.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Builds the last release from the git history. */
public final class Releases {

  private static final String LAST_RELEASE = "deced163";

  private Releases() {}

  public static Path lastJar() throws Exception {
    Path source = Path.of("target/released", LAST_RELEASE);
    Path jar = source.resolve("target/twinbox.jar");
    if (!Files.exists(jar)) {
      assumeTrue(
          run("git", "clone", "-q", "--shared", ".", source.toString())
              && run("git", "-C", source.toString(), "checkout", "-q", LAST_RELEASE),
          "git does not have the released version here");
      assertThat(
              run(
                  "mvn",
                  "-q",
                  "--batch-mode",
                  "-f",
                  source.toString(),
                  "-Dmaven.test.skip",
                  "-Dmaven.antrun.skip",
                  "package"))
          .as("the build of %s, whose errors are in the test's output", LAST_RELEASE)
          .isTrue();
    }
    return jar;
  }

  /** Returns whether the last release and this version may repeat each other's open calls. */
  public static boolean buildsTheSameRequests() throws IOException {
    Path file = Path.of("src/main/java/io/twinbox/call/RouteVersion.java");
    return Files.readAllLines(Path.of("target/released", LAST_RELEASE).resolve(file))
        .containsAll(
            Files.readAllLines(file).stream()
                .filter(it -> it.contains("int REQUEST_RULES"))
                .toList());
  }

  private static boolean run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    Process process = builder.start();
    process.getInputStream().transferTo(System.out);
    return process.waitFor() == 0;
  }
}

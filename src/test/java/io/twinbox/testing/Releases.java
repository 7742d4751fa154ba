package io.twinbox.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Builds released versions from the git history. */
public final class Releases {

  public static final String LAST_RELEASE = "cee96e9";

  private Releases() {}

  public static Path jar(String commit) throws Exception {
    Path source = Path.of("target/released", commit);
    Path jar = source.resolve("target/twinbox.jar");
    if (!Files.exists(jar)) {
      assumeTrue(
          run("git", "clone", "-q", "--shared", ".", source.toString())
              && run("git", "-C", source.toString(), "checkout", "-q", commit),
          "git does not have the released version here");
      // Skip the linter (antrun), because in 0.3.0 and 0.4.0 it fails without compiled tests.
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
          .as("the build of %s, whose errors are in the test's output", commit)
          .isTrue();
    }
    return jar;
  }

  private static boolean run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    Process process = builder.start();
    process.getInputStream().transferTo(System.out);
    return process.waitFor() == 0;
  }
}

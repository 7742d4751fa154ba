package io.twinbox.deploy;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ObjectArrays;
import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.dev.TwinboxDev;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.FileSystemUtils;

/** Tests that the projects of Twinbox 0.12.0 still work. */
@Tag("slow")
class ReleasedProjectTest {

  private static final String RELEASE = "81dbe11c";
  private static final TwinboxDev DEV = new TwinboxDev();

  @TempDir private Path folder;

  /**
   * The project was written by {@code init --query}, {@code add} and {@code edit-route}. It has a
   * call, and added steps in its copies of all four editable routes.
   */
  @Test
  void anUpdatedProjectPassesItsChecksAndKeepsItsKubernetesObjects() throws IOException {
    Path project = folder.resolve("shop");
    FileSystemUtils.copyRecursively(
        Path.of("src/test/resources/released/81dbe11-project"), project);
    extract(project.resolve("deploy/twinbox"), "k8s", "deploy", "sql/roles");
    List<String> objects = objects(project);

    run(project, "check", "--strict");
    assertThat(run(project, "test", "--strict")).contains("6 passed");

    run(project, "update");

    assertThat(run(project, "check", "--strict")).contains("ledger: no mistakes found");
    assertThat(run(project, "test", "--strict")).contains("6 passed");
    assertThat(objects(project)).containsExactlyInAnyOrderElementsOf(objects);
  }

  @ParameterizedTest
  @ValueSource(strings = {"examples/shop", "examples/billing", "topics"})
  void anExamplePassesItsChecksAndTestsUnchanged(String example) throws IOException {
    extract(folder, example, "k8s", "deploy");

    assertThat(run(folder.resolve(example), "check", "--strict")).contains("no mistakes found");
    assertThat(run(folder.resolve(example), "test", "--strict")).contains(" passed");
  }

  /** Copies folders of the release from the git history. */
  private void extract(Path target, String... folders) throws IOException {
    Process lookup = new ProcessBuilder("git", "cat-file", "-e", RELEASE).start();
    assumeTrue(lookup.onExit().join().exitValue() == 0, "git does not have the release here");
    String archive = folder.resolve("release.tar").toString();
    String[] command = {"git", "archive", "-o", archive, RELEASE};
    Programs.run(Path.of("."), ObjectArrays.concat(command, folders, String.class));
    Programs.run(Files.createDirectories(target), "tar", "-xf", archive);
  }

  private static List<String> objects(Path project) throws IOException {
    return Rendered.from(project.resolve("deploy")).manifests().stream()
        .map(ReleasedProjectTest::identity)
        .toList();
  }

  /**
   * Returns the manifest's fields that an update must keep. Changing one would leave an old object
   * running, make kubectl apply fail, or lose permissions.
   */
  private static String identity(JsonNode manifest) {
    return Stream.of(
            "/kind",
            "/metadata/namespace",
            "/metadata/name",
            "/spec/selector",
            "/spec/podSelector",
            "/spec/template/spec/serviceAccountName",
            "/spec/jobTemplate/spec/template/spec/serviceAccountName",
            "/metadata/annotations/iam.gke.io~1gcp-service-account")
        .map(manifest::at)
        .filter(value -> !value.isMissingNode())
        .map(value -> value.isTextual() ? value.asText() : value.toString())
        .collect(joining(" "));
  }

  private static String run(Path project, String... command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int exitCode =
        Commands.line(new MockEnvironment(), TwinboxApplication::run, DEV)
            .setOut(out)
            .setErr(out)
            .execute(ObjectArrays.concat(command, project.toString()));
    assertThat(exitCode).as("%s", text).isZero();
    return text.toString();
  }
}

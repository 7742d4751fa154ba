package io.twinbox.deploy;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.FileSystemUtils;

/** Tests that projects from {@code init --query} of 0.5.0 to 0.8.0 still work after an update. */
@Tag("slow")
class ReleasedProjectTest {

  private static final Path RELEASED = Path.of("src/test/resources/released");
  private static final TwinboxDev DEV = new TwinboxDev();

  @TempDir private Path project;

  @ParameterizedTest
  @ValueSource(strings = {"55a1fdc", "727d1fb", "09c7eec", "847d666"})
  void anUpdatedProjectPassesItsChecksAndKeepsItsKubernetesObjects(String version)
      throws IOException {
    FileSystemUtils.copyRecursively(RELEASED.resolve(version + "-project"), project);
    // The command `update` expects the project to have a copy of Twinbox's Kubernetes manifests. An
    // empty folder is enough.
    Files.createDirectories(project.resolve("deploy/twinbox/k8s/processes"));

    run("update");

    assertThat(run("check", "--strict")).contains("ledger: no mistakes found");
    assertThat(run("test", "--strict")).containsPattern("[23] passed");
    assertThat(Rendered.from(project.resolve("deploy")).manifests())
        .map(ReleasedProjectTest::identity)
        .containsExactlyInAnyOrderElementsOf(
            Files.readAllLines(RELEASED.resolve(version + "-project.objects")));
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

  private String run(String... command) {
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

package io.twinbox.dev;

import io.twinbox.dev.deploy.Environment;
import io.twinbox.dev.deploy.SharedFiles;
import io.twinbox.files.Folders;
import io.twinbox.project.Kustomization;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "update",
    description =
        "Replaces a project's deploy/twinbox folder with the manifests and the Terraform module of this Twinbox version.")
final class UpdateCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FOLDER",
      defaultValue = ".",
      description = "The project's folder (default: this folder)")
  private Path project;

  @Override
  public Integer call() throws IOException {
    SharedFiles shared = new SharedFiles(project);
    if (!shared.exist()
        && Environment.in(project).isEmpty()
        && !Folders.in(List.of(project.resolve("topics"))).isEmpty()) {
      spec.commandLine()
          .getOut()
          .println("This project has no folder deploy/twinbox, so there is nothing to update.");
      return 0;
    }
    if (!shared.exist()) {
      throw new IllegalArgumentException(
          "There is no folder deploy/twinbox in %s. Pass a project that init has created."
              .formatted(project.toAbsolutePath().normalize()));
    }
    shared.write();
    Environment first = new Environment(shared.deployDir().normalize());
    String tags =
        first.withOthers().stream()
            .filter(Environment::hasKubernetes)
            .map(environment -> environment.dir().resolve(Kustomization.FILE).toString())
            .collect(Collectors.joining(" and ", "newTag in ", ""));
    if (first.hasCloudRun()) {
      tags =
          "TWINBOX in "
              + first.dir().resolve("Dockerfile")
              + (first.hasKubernetes() ? " and " + tags : "");
    }
    spec.commandLine()
        .getOut()
        .printf(
            "Replaced %s. Now set %s to the tag of your image of %s.%n",
            shared.dir().normalize(), tags, spec.root().version()[0]);
    return 0;
  }
}

package io.twinbox.dev.deploy;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Adds a Cloud Run or Kubernetes deployment to a project that already has topics. */
public final class ExistingProject {

  private final Map<Path, Deployment> folders = new LinkedHashMap<>();
  private final SharedFiles shared;

  public ExistingProject(Path project, PrintWriter out) {
    shared = new SharedFiles(project);
    Path topics = project.resolve("topics");
    Set<Path> reported = new HashSet<>();
    for (Path dir : Folders.in(List.of(topics))) {
      Path path = topics.relativize(dir);
      require(
          path.getNameCount() == 1
              || (path.getNameCount() == 2 && folders.containsKey(dir.getParent())),
          dir + " is not a topic, or a consumer directly inside a topic's folder. Move it.");
      // Read the settings now, so that a mistake in them fails before any file is written.
      TopicSettings.read(dir, Map.of()).getRequiredProperty("topic.name");
      String consumer = path.getNameCount() == 1 ? null : Folders.name(dir);
      String topic = path.getName(0).toString();
      folders.put(
          dir, new Deployment(new Templates(project, topic, consumer, null, out, reported)));
    }
  }

  public Deployment add(boolean cloudRun, String googleProject, String region) throws IOException {
    Deployment first = folders.values().iterator().next();
    Environment environment = new Environment(shared.deployDir());
    if (shared.exist()) {
      require(
          cloudRun ? !environment.hasCloudRun() : !environment.hasKubernetes(),
          "The project has this deployment already.");
      require(
          googleProject == null,
          "Both deployments share one Google project. Leave out --google-project.");

      first.addPlatform(cloudRun);
    } else {
      require(
          Environment.in(shared.project()).isEmpty(),
          "The project has a deployment that init has not created, so init cannot add to it.");
      first.create(cloudRun, googleProject, region);
      for (Path dir : folders.keySet()) {
        folders.get(dir).addEntries(dir);
      }
    }
    if (!cloudRun) {
      for (Path dir : folders.keySet()) {
        folders.get(dir).addOverlay(dir, environment.migrateWith());
      }
    }
    return first;
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}

package io.twinbox.dev.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.FileSystemUtils;

/** The copy of Twinbox's manifests and Terraform module that makes a project self-contained. */
public record SharedFiles(Path project) {

  private static final String SOURCE = "io/twinbox/dev/shared/";

  /** Returns the folder deploy, or deploy-twinbox if a service has its own folder deploy. */
  public Path deployDir() {
    Path deploy = project.resolve("deploy");
    boolean isTaken = Files.exists(deploy) && !isCopy(deploy.resolve("twinbox"));
    Path other = project.resolve("deploy-twinbox");
    return isTaken || Files.exists(other) ? other : deploy;
  }

  public Path dir() {
    return deployDir().resolve("twinbox");
  }

  public boolean exist() {
    return isCopy(dir());
  }

  private static boolean isCopy(Path dir) {
    return Files.isDirectory(dir.resolve("k8s/processes"));
  }

  public void write() throws IOException {
    Path dir = dir();
    if (exist()) {
      FileSystemUtils.deleteRecursively(dir);
    }
    for (Resource resource :
        new PathMatchingResourcePatternResolver().getResources("classpath:" + SOURCE + "**/*.*")) {
      String url = resource.getURL().toString();
      Path file = dir.resolve(url.substring(url.lastIndexOf(SOURCE) + SOURCE.length()));
      Files.createDirectories(file.getParent());
      Files.write(file, resource.getContentAsByteArray());
    }
  }
}

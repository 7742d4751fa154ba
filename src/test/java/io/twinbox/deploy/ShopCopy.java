package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** Makes a temporary copy of examples/shop that a test may change. */
final class ShopCopy {

  private ShopCopy() {}

  static Path in(Path folder) throws IOException {
    for (String part : List.of("k8s", "deploy", "examples/shop")) {
      FileSystemUtils.copyRecursively(Path.of(part), folder.resolve(part));
    }
    return folder.resolve("examples/shop/deploy");
  }

  static void addReconcileDatasets(Path deploy) throws IOException {
    edit(deploy.resolve("main.tf"), "reconcile = true", "reconcile_datasets = [\"shop\"]");
  }

  static void edit(Path file, String from, String to) throws IOException {
    assertThat(file).content().contains(from);
    Files.writeString(file, Files.readString(file).replace(from, to));
  }
}

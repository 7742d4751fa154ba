package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** The shop in a folder that a test may change. */
final class ShopCopy {

  private ShopCopy() {}

  /** Returns its folder deploy. */
  static Path in(Path folder) throws IOException {
    for (String part : List.of("k8s", "deploy", "examples/shop")) {
      FileSystemUtils.copyRecursively(Path.of(part), folder.resolve(part));
    }
    return folder.resolve("examples/shop/deploy");
  }

  /** Gives the consumer orders-billing the component of the nightly reconcile. */
  static void addReconcileJob(Path deploy) throws IOException {
    edit(
        deploy.resolve("../topics/orders/billing/kustomization.yaml"),
        "components:\n",
        "components:\n  - ../../../../../k8s/components/reconcile\n");
  }

  /** Gives it the account. */
  static void addReconcileAccount(Path deploy) throws IOException {
    edit(
        deploy.resolve("main.tf"),
        "orders-billing   = {",
        "orders-billing = { reconcile_datasets = [\"shop\"],");
  }

  static void edit(Path file, String from, String to) throws IOException {
    assertThat(file).content().contains(from);
    Files.writeString(file, Files.readString(file).replace(from, to));
  }
}

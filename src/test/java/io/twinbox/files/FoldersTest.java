package io.twinbox.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoldersTest {

  @TempDir private Path home;

  private void link(String name, String target) throws IOException {
    Files.createSymbolicLink(home.resolve(name), Path.of(target));
  }

  @Test
  void symlinkedFoldersAreListedOnceAndSymlinkCyclesAreNotFollowed() throws IOException {
    for (String dir : List.of("shop/topics/orders/v2", "shared/mail", "other/topics/stock")) {
      Files.createFile(Files.createDirectories(home.resolve(dir)).resolve("topic.properties"));
    }
    link("shop/topics/orders/mail", "../../../shared/mail");
    link("shop/topics/orders/current", "v2");
    link("shop/topics/up", "../..");
    link("shop/topics/self", "self");
    link("shared/mail/back", "../../shop/topics/orders/v2");
    link("shop/another-project", "../other");

    assertThat(Folders.in(List.of(home.resolve("shop"))))
        .map(dir -> home.relativize(dir).toString())
        .containsExactly("shop/topics/orders/v2", "shop/topics/orders/mail");
  }
}

package io.twinbox.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoldersTest {

  @TempDir private Path home;

  private void link(String name, String target) throws IOException {
    Files.createSymbolicLink(home.resolve(name), Path.of(target));
  }

  @ParameterizedTest
  @CsvSource({
    "shop/topics/orders/ledger, '', shop",
    "shop/topics/orders/ledger, .git, shop",
    "shop/orders/ledger, shop/.git, shop",
    "shop/orders/ledger, shop/orders/topic.properties, shop",
    "shop/orders/ledger, '',"
  })
  void nothingAboveTheProjectsRootIsUsed(String folder, String otherFile, String root)
      throws IOException {
    Path dir = Files.createDirectories(home.resolve(folder));
    for (Path above : List.of(home, home.resolve("shop"))) {
      Files.createFile(above.resolve(Folders.TABLES));
    }
    Files.createFile(Files.createDirectory(home.resolve("lib")).resolve("stranger.jar"));
    if (!otherFile.isEmpty()) {
      Files.createFile(home.resolve(otherFile));
    }

    assertThat(Folders.jars(dir)).isEmpty();
    assertThat(Folders.tables(dir))
        .containsExactlyElementsOf(
            Stream.ofNullable(root).map(it -> home.resolve(it).resolve(Folders.TABLES)).toList());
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

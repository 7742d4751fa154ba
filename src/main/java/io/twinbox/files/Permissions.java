package io.twinbox.files;

import io.twinbox.errors.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells a folder that this process may not read from one that is empty or missing. */
public final class Permissions {

  /** How far below a project its folders are: topics/orders/ledger. */
  private static final int DEPTH = 3;

  private Permissions() {}

  /**
   * Finds a folder above, at or below this one that the user may not open. Java reports the files
   * in such a folder as missing, so the project would seem to be empty or incomplete.
   */
  public static Optional<Finding> denied(Path root) {
    Stream<Path> above =
        Stream.iterate(Folders.absolute(root), Objects::nonNull, Path::getParent)
            .filter(dir -> Files.isDirectory(dir) && !Files.isExecutable(dir));
    return Stream.concat(above, unreadable(root, DEPTH))
        .findFirst()
        .map(dir ->
            new Finding(
                "The folder %s cannot be read, because the user %s lacks the permission"
                    .formatted(dir, user()),
                "Let that user read the project, for example with chmod -R a+rX."));
  }

  private static Stream<Path> unreadable(Path dir, int depth) {
    if (!Files.isDirectory(dir) || Folders.isGenerated(dir) || depth < 0) {
      return Stream.empty();
    }
    return isReadable(dir)
        ? Folders.list(dir, "[!.]*").stream().flatMap(child -> unreadable(child, depth - 1))
        : Stream.of(dir);
  }

  static boolean isReadable(Path dir) {
    return Files.isReadable(dir) && Files.isExecutable(dir);
  }

  /** Returns this process's user. The image's user has no name, so Linux gives its id. */
  static String user() {
    try {
      return Files.getOwner(Path.of("/proc/self")).getName();
    } catch (IOException e) {
      return System.getProperty("user.name");
    }
  }
}

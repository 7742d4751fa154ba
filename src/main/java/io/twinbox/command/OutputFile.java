package io.twinbox.command;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that stays as it is until a command has all of its new content. */
final class OutputFile implements AutoCloseable {
  private final Path file;
  private final Path draft;
  final Writer writer;

  /** Fails at once if the file cannot be written, so that BigQuery bills nothing. */
  OutputFile(Path file) throws IOException {
    Path existing = Files.exists(file) ? file : file.resolveSibling(".");
    if (Files.isDirectory(file) || !Files.isWritable(existing)) {
      throw new IllegalArgumentException("Cannot write the file " + file);
    }
    this.file = file;
    draft = Files.createTempFile("twinbox", null);
    draft.toFile().deleteOnExit();
    writer = Files.newBufferedWriter(draft);
  }

  /** Unlike a move, a copy keeps links and permissions, and works for /dev/stdout. */
  void save() throws IOException {
    writer.flush();
    try (OutputStream out = Files.newOutputStream(file)) {
      Files.copy(draft, out);
    }
  }

  @Override
  public void close() throws IOException {
    Files.delete(draft);
    writer.close();
  }
}

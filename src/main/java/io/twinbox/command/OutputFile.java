package io.twinbox.command;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/** A command's output file, which is overwritten only once the new content is complete. */
final class OutputFile implements AutoCloseable {
  private final Path file;
  private final Path draft;
  final Writer writer;

  /** Checks that the file is writable now, before the command runs a billed BigQuery query. */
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

  /**
   * Copies the temporary file to the output file. Unlike a move, a copy keeps links and
   * permissions, and works for /dev/stdout.
   */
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

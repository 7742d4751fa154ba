package io.twinbox.testing;

import io.twinbox.local.LocalPostgres;
import java.io.File;
import org.junit.jupiter.api.extension.Extension;

/**
 * Keeps PostgreSQL's files in memory if there is room, because tests create and drop hundreds of
 * databases. A killed server recovers from these files as it would from a disk. Only JUnit loads
 * this extension, so benchmarks still use the disk.
 */
public final class DatabasesInMemory implements Extension {

  private static final File MEMORY = new File("/dev/shm");
  private static final long ROOM = 6L << 30;

  static {
    if (!Boolean.getBoolean("onDisk") && MEMORY.canWrite() && MEMORY.getUsableSpace() > ROOM) {
      System.setProperty(LocalPostgres.DATA_FOLDER, MEMORY.getPath());
    }
  }
}

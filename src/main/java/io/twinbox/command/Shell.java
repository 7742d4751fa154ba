package io.twinbox.command;

import io.twinbox.files.Folders;
import java.io.File;
import java.nio.file.Path;

/** Writes commands that work in the shell in which this one was run. */
public final class Shell {

  private Shell() {}

  /**
   * Returns how a command for a folder begins. With env, it also works after kubectl exec.
   *
   * @param ownFolder the one that needs no TWINBOX_TOPIC_DIR
   */
  static String program(Path folder, Path ownFolder) {
    String jar = System.getProperty("java.class.path");
    String java = "java -jar " + (jar.contains(File.pathSeparator) ? "twinbox.jar" : quote(jar));
    return Folders.real(folder).equals(Folders.real(ownFolder))
        ? java
        : "env TWINBOX_TOPIC_DIR=%s %s".formatted(quote(folder), java);
  }

  public static String quote(Object word) {
    String text = word.toString();
    return text.matches("[\\w./:@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}

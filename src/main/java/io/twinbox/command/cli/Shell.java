package io.twinbox.command.cli;

import io.twinbox.files.Folders;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes commands that work in the shell in which this one was run. */
public final class Shell {

  private Shell() {}

  /**
   * Returns how a command for a folder begins. With env, it also works after kubectl exec.
   *
   * @param ownFolder the one that needs no TWINBOX_TOPIC_DIR
   * @param variables further ones, as NAME=VALUE
   */
  public static String program(Path folder, Path ownFolder, String... variables) {
    List<String> words = new ArrayList<>(List.of(variables));
    if (!Folders.real(folder).equals(Folders.real(ownFolder))) {
      words.add("TWINBOX_TOPIC_DIR=" + quote(folder));
    }
    if (!words.isEmpty()) {
      words.add(0, "env");
    }
    String jar = System.getProperty("java.class.path");
    words.add("java -jar " + (jar.contains(File.pathSeparator) ? "twinbox.jar" : quote(jar)));
    return String.join(" ", words);
  }

  public static String quote(Object word) {
    String text = word.toString();
    return text.matches("(--[\\w-]+=)?[\\w./:@+-]+")
        ? text
        : "'" + text.replace("'", "'\\''") + "'";
  }
}

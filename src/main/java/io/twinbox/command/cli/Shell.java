package io.twinbox.command.cli;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Writes commands that work in the shell in which this one was run. */
public final class Shell {

  /** How bin/twinbox was called, or null after java -jar. */
  public static final String LAUNCHER = System.getProperty("launcher.command");

  private static final Path HERE = Path.of(".");

  /** The image sets TWINBOX_TOPIC_DIR to this, so a command in a pod need not. */
  private static final Path IN_IMAGE = Path.of("/etc/twinbox/topic");

  private Shell() {}

  /**
   * Returns how this program was started. With env, it also works after kubectl exec.
   *
   * @param variables as NAME=VALUE
   */
  public static String program(String... variables) {
    return (variables.length == 0 ? "" : "env " + String.join(" ", variables) + " ")
        + start(path -> path);
  }

  /** Returns how a command begins that gets the same topic and consumer as this one. */
  public static String program(Environment settings, String... variables) {
    return inSameFolder(settings, variables) + options(settings);
  }

  /**
   * Returns how a command for a folder begins, if it is run with the same variables as this one.
   */
  public static String program(Environment settings, Path folder, NamedFolders project) {
    Optional<Selection> option = project.optionFor(folder);
    return Folders.isSame(folder, TopicSettings.folder(settings))
            && option.map(Selection::source).isEmpty()
        ? sameSelection(settings)
        : option.map(it -> program() + " " + it).orElse(inFolder(folder));
  }

  /** Returns the program with this command's TWINBOX_TOPIC_DIR. */
  public static String inSameFolder(Environment settings, String... variables) {
    Path start = Selector.start(settings);
    boolean isDefault = Folders.isSame(start, HERE) || (LAUNCHER != null && start.equals(IN_IMAGE));
    return isDefault ? program(variables) : inFolder(start, variables);
  }

  /** Returns the program with this command's --topic and --consumer. */
  public static String sameSelection(Environment settings) {
    return program() + options(settings);
  }

  private static String options(Environment settings) {
    return Selector.options(settings) == null ? "" : " " + Selector.options(settings);
  }

  private static String inFolder(Path folder, String... variables) {
    return program(StringUtils.addStringToArray(variables, "TWINBOX_TOPIC_DIR=" + quote(folder)));
  }

  /** Returns how to start this program from any folder. */
  public static String anywhere() {
    return start(Folders::absolute);
  }

  private static String start(UnaryOperator<Path> path) {
    if (LAUNCHER != null) {
      return quote(LAUNCHER.contains("/") ? path.apply(Path.of(LAUNCHER)) : LAUNCHER);
    }
    String jar = System.getProperty("java.class.path");
    return "java -jar "
        + (jar.contains(File.pathSeparator) ? "twinbox.jar" : quote(path.apply(Path.of(jar))));
  }

  public static String quote(Object word) {
    String text = word.toString();
    return text.matches("(--[\\w-]+=)?[\\w./:@+-]+")
        ? text
        : "'" + text.replace("'", "'\\''") + "'";
  }
}

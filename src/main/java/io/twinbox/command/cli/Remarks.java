package io.twinbox.command.cli;

import io.twinbox.config.Edition;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import java.nio.file.Path;
import java.util.Map;
import org.springframework.core.env.Environment;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the warnings and notes of the commands {@code check} and {@code test}. */
public final class Remarks {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--strict", description = "Also exit with 1 if there are only warnings")
  private boolean strict;

  private int warnings;
  private Environment settings;

  /** Loads a folder's settings, because its twinbox.edition sets the severity of findings. */
  public void about(Path folder) {
    settings = TopicSettings.read(folder, Map.of());
  }

  public int warningCount() {
    return warnings;
  }

  /** Returns the last line for a folder that has no mistakes, but may have warnings. */
  public String summarySince(int earlierWarnings) {
    int count = warnings - earlierWarnings;
    return count == 0 ? "no mistakes found" : count + (count == 1 ? " warning" : " warnings");
  }

  public void aboutProject() {
    settings = null;
  }

  /** Prints a warning. A rule newer than the folder's {@code twinbox.edition} gets only a note. */
  public void warn(Object warning) {
    if (warning instanceof Finding finding
        && finding.isNote()
        && (settings == null
            || finding.staysNote()
            || !Edition.includes(settings, finding.warningSince()))) {
      note(finding);
      return;
    }
    warnings++;
    spec.commandLine().getOut().println("warning: " + warning);
  }

  /** Prints a note, for example about a skipped check. Notes never affect the exit code. */
  public void note(Object note) {
    spec.commandLine().getOut().println("note: " + note);
  }

  public int exitCode(boolean passed) {
    boolean failsStrictly = passed && strict && warnings > 0;
    if (failsStrictly) {
      spec.commandLine()
          .getOut()
          .printf("Failed, because --strict allows no warnings. Warnings found: %d.%n", warnings);
    }
    warnings = 0;
    return passed && !failsStrictly ? 0 : 1;
  }
}

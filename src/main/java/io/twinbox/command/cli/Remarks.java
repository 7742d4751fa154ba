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

/** Prints what check and test find besides mistakes. */
public final class Remarks {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--strict", description = "Also exit with 1 if there are only warnings")
  private boolean strict;

  private int warnings;
  private Environment settings;

  /** Applies the edition of a folder to what is reported from now on. */
  public void about(Path folder) {
    settings = TopicSettings.read(folder, Map.of());
  }

  /** Ends the remarks about one folder. */
  public void aboutProject() {
    settings = null;
  }

  /** Reports a probable mistake, which earlier versions let pass. */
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

  /** Reports what could not be checked on this machine. A note fails nothing. */
  public void note(Object note) {
    spec.commandLine().getOut().println("note: " + note);
  }

  /** Returns the exit code of a run, and starts counting again for the next one. */
  public int exitCode(boolean passed) {
    boolean failsStrictly = passed && strict && warnings > 0;
    if (failsStrictly) {
      spec.commandLine()
          .getOut()
          .printf("Failed, because --strict allows no warnings. It found %d.%n", warnings);
    }
    warnings = 0;
    return passed && !failsStrictly ? 0 : 1;
  }
}

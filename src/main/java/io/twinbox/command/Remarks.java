package io.twinbox.command;

import io.twinbox.errors.Finding;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints what check and test find besides mistakes. */
final class Remarks {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--strict", description = "Exit with 1 if there are warnings, too")
  private boolean strict;

  private int warnings;

  /** Reports a probable mistake, which earlier versions let pass. */
  void warn(Object warning) {
    if (warning instanceof Finding finding && finding.isNote()) {
      note(finding);
      return;
    }
    warnings++;
    spec.commandLine().getOut().println("warning: " + warning);
  }

  /** Reports what could not be checked on this machine. A note fails nothing. */
  void note(Object note) {
    spec.commandLine().getOut().println("note: " + note);
  }

  /** Returns the exit code of a run, and starts counting again for the next one. */
  int exitCode(boolean passed) {
    boolean failsStrictly = passed && strict && warnings > 0;
    if (failsStrictly) {
      spec.commandLine()
          .getOut()
          .printf("Failed, because --strict allows no warnings, and there are %d.%n", warnings);
    }
    warnings = 0;
    return passed && !failsStrictly ? 0 : 1;
  }
}

package io.twinbox.command.cli;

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

  public int warningCount() {
    return warnings;
  }

  /** Returns the last line for a folder that has no mistakes, but may have warnings. */
  public String summarySince(int earlierWarnings) {
    int count = warnings - earlierWarnings;
    return count == 0 ? "no mistakes found" : count + (count == 1 ? " warning" : " warnings");
  }

  /** Prints a warning, which is about something that costs neither money nor data. */
  public void warn(Object warning) {
    warnings++;
    spec.commandLine().getOut().println("warning: " + warning);
  }

  /** Prints how something runs, or what could not be checked. Notes never affect the exit code. */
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

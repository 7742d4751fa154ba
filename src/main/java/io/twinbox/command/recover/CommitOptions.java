package io.twinbox.command.recover;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options --yes and --reason, which make a command commit instead of doing a dry run. */
final class CommitOptions {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--reason",
      paramLabel = "VALUE",
      description =
          "With --yes: the reason to record in the audit trail, such as an incident number")
  private String reason;

  @Option(
      names = "--yes",
      description = "Commit the changes. Without --yes, this is a dry run, which is rolled back")
  private boolean isConfirmed;

  boolean isConfirmed() {
    return isConfirmed;
  }

  boolean hasReason() {
    return reason != null;
  }

  /**
   * Returns --reason, which defaults to "restore-" plus the date in a dry run. The default must
   * suit the audit trail, because operators paste the command that the dry run prints.
   */
  String requireReason() {
    if (isConfirmed && reason == null) {
      throw new ParameterException(spec.commandLine(), "--yes needs --reason");
    }
    return hasReason() ? reason : "restore-" + LocalDate.ofInstant(Instant.now(), ZoneOffset.UTC);
  }
}

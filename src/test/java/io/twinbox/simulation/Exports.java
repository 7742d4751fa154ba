package io.twinbox.simulation;

import static io.twinbox.simulation.Operator.COMMIT;

import io.twinbox.command.cli.Shell;
import io.twinbox.simulation.Terminal.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Simulates a careless operator who gives the command call-settle a CSV export of an external
 * service's calls. The export may be flawed, and the operator corrects it only if the command
 * fails.
 */
final class Exports {

  enum Flaw {
    EMPTY,
    CUT_OFF,
    MIXED
  }

  /** How to corrupt the first CSV file for {@code call-settle}, or null to leave it intact. */
  Flaw flaw;

  private final World world;
  private final Operator operator;

  Exports(World world, Operator operator) {
    this.world = world;
    this.operator = operator;
  }

  /**
   * Runs {@code call-settle} with a CSV file of past calls, and returns whether it succeeded.
   * {@code keys} are the calls' idempotency keys, oldest first.
   */
  boolean settle(Pod consumer, String command, Instant since, List<String> keys) {
    List<String> complete = keys;
    if (flaw == Flaw.MIXED) {
      Stream<String> payouts =
          world.stored(consumer, "true").keySet().stream().map(key -> key + "/payout");
      complete = Stream.concat(keys.stream(), payouts).toList();
    }
    if (flaw != null) {
      world.story.tell(Kind.BAD_EXPORT, "The first export is %s.", flaw);
      List<String> flawed =
          switch (flaw) {
            case EMPTY -> List.of();
            case CUT_OFF -> keys.subList(keys.size() / 2, keys.size());
            case MIXED -> complete;
          };
      if (run(consumer, command, flawed).exitCode() == 0) {
        return true;
      }
    }
    String options = "";
    Result result = run(consumer, command, complete);
    for (String option :
        List.of("--suffix=/charge,/edited --foreign=/payout", "--complete-since=" + since)) {
      if (result.out().contains(option.substring(0, option.indexOf('=')))) {
        options += " " + option;
        result = run(consumer, command + options, complete);
      }
    }
    return result.exitCode() == 0;
  }

  Result run(Pod consumer, String command, List<String> keys) {
    Path file = world.machines.topics.resolve("export.csv");
    try {
      Files.write(file, keys.stream().map(key -> key + ",done").toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return operator.run(
        consumer, command.replace("FILE", Shell.quote(file)) + " --count=" + keys.size() + COMMIT);
  }
}

package io.twinbox.command;

import io.twinbox.command.cli.Input;
import io.twinbox.produce.RunLimit;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs produce over a range of the past. */
@Command(
    name = "backfill",
    description = {
      "Reads a time range of the topic's query into the outbox, without moving the watermark.",
      "If it is interrupted, run it again: it continues where it left off."
    })
final class BackfillCommand implements Runnable {

  @Spec private CommandSpec spec;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "TIME",
      description = "Start of the range, for example 2026-01-01T00:00:00Z")
  private Instant from;

  @Option(
      names = "--until",
      required = true,
      paramLabel = "TIME",
      description = "End of the range, exclusive")
  private Instant until;

  @Option(
      names = "--step",
      paramLabel = "DURATION",
      description =
          "The time range that each query reads, for example 1d (default: the whole range in one query)")
  private String step;

  @Option(
      names = "--max-events",
      paramLabel = "NUMBER",
      description =
          "The maximum number of new events in the whole range (default: twinbox.produce.max-events )")
  private Long maxEvents;

  @Option(
      names = "--max-amount",
      paramLabel = "NUMBER",
      description =
          "The most that their amounts may add up to (default: twinbox.produce.max-amount )")
  private BigDecimal maxAmount;

  private final ProduceCommand produce;

  BackfillCommand(ProduceCommand produce) {
    this.produce = produce;
  }

  static void requireRange(CommandSpec spec, Instant from, Instant until, String step) {
    Input.requireSpan(spec, from, until);
    if (step != null && !Input.STEP.matcher(step).matches()) {
      throw new ParameterException(
          spec.commandLine(), "--step must be a number with a unit (s, m, h, d), such as 1d");
    }
  }

  @Override
  public void run() {
    requireRange(spec, from, until, step);
    List<String> settings =
        new ArrayList<>(
            List.of("--twinbox.produce.from=" + from, "--twinbox.produce.until=" + until));
    if (step != null) {
      settings.add("--twinbox.produce.step=" + step);
    }
    Map<String, Number> limits = new TreeMap<>();
    limits.put(RunLimit.EVENTS, maxEvents);
    limits.put(RunLimit.AMOUNT, maxAmount);
    List<String> deployed = new ArrayList<>(List.of(RunLimit.FIELD));
    limits.forEach((name, value) -> {
      if (value == null) {
        deployed.add(name);
      } else {
        settings.add("--" + name + "=" + value);
      }
    });
    produce.requireDeployedVariables(deployed.toArray(String[]::new));
    produce.runWith(settings.toArray(String[]::new));
  }
}

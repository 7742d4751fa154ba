package io.twinbox.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reduces a failed simulation to the fewest and simplest steps that break the same invariant. */
final class Shrinker {

  private final Function<List<Step>, Run> runner;
  private Run shortest;

  private Shrinker(Run failed, Function<List<Step>, Run> runner) {
    this.shortest = failed;
    this.runner = runner;
  }

  static Run shrink(Run failed, Function<List<Step>, Run> runner) {
    Shrinker shrinker = new Shrinker(failed, runner);
    // First drop whole kinds of steps, because long runs are slow and most kinds are irrelevant.
    for (Kind kind : Kind.values()) {
      shrinker.keepIfFailing(
          shrinker.shortest.steps.stream().filter(s -> s.kind() != kind).toList());
    }
    shrinker.dropSingleSteps();
    for (int i = 0; i < shrinker.shortest.steps.size(); i++) {
      List<Step> plainer = new ArrayList<>(shrinker.shortest.steps);
      plainer.set(i, new Step(plainer.get(i).kind(), 0));
      shrinker.keepIfFailing(plainer);
    }
    return shrinker.shortest;
  }

  private void dropSingleSteps() {
    int before = shortest.steps.size();
    for (int i = before - 1; i >= 0; i--) {
      List<Step> fewer = new ArrayList<>(shortest.steps);
      fewer.remove(i);
      keepIfFailing(fewer);
    }
    if (shortest.steps.size() < before) {
      dropSingleSteps();
    }
  }

  private void keepIfFailing(List<Step> steps) {
    if (!steps.equals(shortest.steps)) {
      Run run = runner.apply(steps);
      if (run.violation != null && run.violation.rule.equals(shortest.violation.rule)) {
        shortest = run;
      }
    }
  }
}

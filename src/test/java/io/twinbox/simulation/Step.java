package io.twinbox.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** One simulation step. {@code choice} selects its details, such as which consumer it affects. */
record Step(Kind kind, int choice) {

  private static final int STEPS = 40;

  /** The range of a step's random number. With many divisors, {@code number % n} is unbiased. */
  private static final int CHOICES = 720;

  /**
   * Generates the random steps of a simulation. Each seed uses only some kinds of steps, which
   * makes otherwise rare combinations of them more likely.
   */
  static List<Step> ofSeed(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Kind> orders = Stream.of(Kind.values()).filter(k -> k.use == Kind.Use.ORDER).toList();
    Kind certain = orders.get(random.nextInt(orders.size()));
    List<Kind> urn = new ArrayList<>();
    List<Kind> once = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      if (kind.use == Kind.Use.ALWAYS || kind == certain || random.nextInt(5) < 2) {
        (kind.use == Kind.Use.ONCE ? once : urn).addAll(Collections.nCopies(kind.weight, kind));
      }
    }
    List<Step> steps = new ArrayList<>();
    while (steps.size() < STEPS) {
      steps.add(new Step(urn.get(random.nextInt(urn.size())), random.nextInt(CHOICES)));
    }
    once.forEach(kind -> steps.add(random.nextInt(STEPS), new Step(kind, random.nextInt(CHOICES))));
    for (int restores = random.nextInt(-2, 3); restores > 0; restores--) {
      int backup = random.nextInt(STEPS * 2 / 3);
      steps.add(random.nextInt(backup, STEPS), new Step(Kind.RESTORE, random.nextInt(CHOICES)));
      steps.add(backup, new Step(Kind.BACK_UP, 0));
    }
    if (random.nextBoolean()) {
      // Process an order before the backup. Random steps rarely do, and `restore` offers to repeat
      // calls only for consumers that were active before the backup.
      steps.addAll(0, parse("EVENT FLOW"));
    }
    return steps;
  }

  static List<Step> parse(String text) {
    return Stream.of(text.strip().split("\\s+"))
        .map(word -> (word + ":0").split(":"))
        .map(parts -> new Step(Kind.valueOf(parts[0]), Integer.parseInt(parts[1])))
        .toList();
  }

  @Override
  public String toString() {
    return choice == 0 ? kind.name() : kind + ":" + choice;
  }
}

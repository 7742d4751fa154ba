package io.twinbox.simulation;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A simulation's readable log, with counts of the steps and repairs that changed something. */
final class Story {

  final Map<String, Integer> effects = new TreeMap<>();
  private final List<String> lines = new ArrayList<>();

  @FormatMethod
  synchronized void tell(String format, Object... values) {
    lines.add(format.formatted(values));
  }

  @FormatMethod
  void tell(Kind kind, String format, Object... values) {
    count(kind);
    tell(format, values);
  }

  synchronized void count(Object kind) {
    effects.merge(kind.toString(), 1, Integer::sum);
  }

  @Override
  public synchronized String toString() {
    return String.join("\n", lines);
  }
}

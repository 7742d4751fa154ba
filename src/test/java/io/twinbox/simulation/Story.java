package io.twinbox.simulation;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What has happened in a run, in words, and how often each kind of step or repair had an effect.
 */
final class Story {

  final Map<String, Integer> effects = new TreeMap<>();
  private final List<String> lines = new ArrayList<>();

  @FormatMethod
  synchronized void tell(String format, Object... values) {
    lines.add(format.formatted(values));
  }

  /** Tells of something that has had an effect. */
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

package io.twinbox.testing;

import java.util.stream.LongStream;

/** The seeds of a random test, which {@code -Dseeds=1-50} chooses. */
public final class Seeds {

  private Seeds() {}

  public static LongStream chosen() {
    String[] range = System.getProperty("seeds", "1").split("-", -1);
    return LongStream.rangeClosed(
        Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
  }
}

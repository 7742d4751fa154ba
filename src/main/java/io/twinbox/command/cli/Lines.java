package io.twinbox.command.cli;

import com.google.common.primitives.Ints;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.regex.Pattern;

public final class Lines {

  public static final int WIDTH =
      Math.max(60, Objects.requireNonNullElse(Ints.tryParse("" + System.getenv("COLUMNS")), 120));

  private static final Pattern BLANKS = Pattern.compile("[\\s\\p{Cc}]+");

  private Lines() {}

  public static void wrap(PrintWriter out, String label, String text, int indent) {
    StringBuilder line = new StringBuilder(label);
    String space = "";
    for (String word : oneLine(text).split(" ", -1)) {
      if (!space.isEmpty() && line.length() + 1 + word.length() > WIDTH) {
        out.println(line);
        line = new StringBuilder(" ".repeat(indent));
        space = "";
      }
      line.append(space).append(word);
      space = " ";
    }
    out.println(line);
  }

  /** Turns line breaks and control characters into spaces, so data cannot control the terminal. */
  public static String oneLine(Object value) {
    return BLANKS.matcher(Objects.toString(value, "")).replaceAll(" ");
  }
}

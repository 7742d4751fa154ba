package io.twinbox.assumptions;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/** The result of one check. It is not {@code ok} after a failure or an error. */
record Verdict(String word, boolean ok, String detail) {

  @FormatMethod
  static Verdict of(boolean holds, String format, Object... values) {
    return new Verdict(
        holds ? "holds" : "fails", holds, String.format(Locale.ROOT, format, values));
  }

  static Verdict notTried(String reason) {
    return new Verdict("not tried", true, reason);
  }

  static Verdict error(String reason) {
    return new Verdict("not tried", false, "Error: " + reason);
  }
}

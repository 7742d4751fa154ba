package io.twinbox.files;

import java.util.List;
import java.util.Locale;

/** The one way to waive a rule: the words `on purpose`, in a step's note or in an SQL comment. */
public final class Waiver {

  private static final String WORDS = "on purpose";

  private Waiver() {}

  public static boolean isIn(String note) {
    return note != null && note.toLowerCase(Locale.ROOT).contains(WORDS);
  }

  /** Returns the positions of the waivers in a statement's comments. */
  public static List<Integer> in(SqlText sql) {
    return sql.commentsWith(WORDS);
  }

  public static boolean isOnLine(SqlText sql, int line) {
    return in(sql).stream().anyMatch(position -> sql.line(position) == line);
  }
}

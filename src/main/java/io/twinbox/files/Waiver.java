package io.twinbox.files;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The one way to waive a rule: the words `on purpose`, in a step's note or in an SQL comment. */
public final class Waiver {

  private static final Pattern WORDS = Pattern.compile("(?iU)(?<!\\bnot )\\bon purpose\\b");

  private Waiver() {}

  public static boolean isIn(String note) {
    return note != null && WORDS.matcher(note).find();
  }

  /** Returns the positions of the waivers in a statement's comments. */
  public static List<Integer> in(SqlText sql) {
    return WORDS
        .matcher(sql.toString())
        .results()
        .map(MatchResult::start)
        .filter(start -> sql.uncommented().charAt(start) == ' ')
        .toList();
  }

  public static boolean isOnLine(SqlText sql, int line) {
    return in(sql).stream().anyMatch(position -> sql.line(position) == line);
  }
}

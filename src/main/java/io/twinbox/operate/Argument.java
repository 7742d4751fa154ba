package io.twinbox.operate;

import java.util.List;
import java.util.regex.Pattern;

/** Cleans up what people type or paste as an operation's argument. */
public final class Argument {

  /** Matches the separators in a list of ids pasted from psql, SQL or a spreadsheet. */
  private static final Pattern SEPARATOR = Pattern.compile("[\\s\\p{Z},;'\"“”‘’(){}]+");

  private static final Pattern ID = Pattern.compile("(stored:|event:|key:)?[\\da-fA-F-]+");

  private Argument() {}

  /** Trims an argument, which may be null. Rewrites a pasted list of ids to use commas. */
  public static String clean(String name, String value) {
    if (value == null) {
      return null;
    }
    List<String> ids = SEPARATOR.splitAsStream(value).filter(part -> !part.isEmpty()).toList();
    // Split only lists of Twinbox's own ids. Other ids may contain a separator character.
    return name.equals("ids")
            && !ids.isEmpty()
            && ids.stream().allMatch(id -> ID.matcher(id).matches())
        ? String.join(",", ids)
        : value.strip();
  }
}

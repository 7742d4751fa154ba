package io.twinbox.operate;

import java.util.List;
import java.util.regex.Pattern;

/** Cleans up what people type or paste as an operation's argument. */
public final class Argument {

  /** What separates ids in a list that was pasted from psql, SQL or a spreadsheet. */
  private static final Pattern SEPARATOR = Pattern.compile("[\\s\\p{Z},;'\"“”‘’(){}]+");

  private static final Pattern ID = Pattern.compile("(stored:|event:|key:)?[\\da-fA-F-]+");

  private Argument() {}

  /**
   * Returns the value without surrounding spaces, and {@code ids} with a comma between them.
   *
   * @param value may be null
   */
  public static String clean(String name, String value) {
    if (value == null) {
      return null;
    }
    List<String> ids = SEPARATOR.splitAsStream(value).filter(part -> !part.isEmpty()).toList();
    // A project's own operation may have ids of another kind.
    return name.equals("ids")
            && !ids.isEmpty()
            && ids.stream().allMatch(id -> ID.matcher(id).matches())
        ? String.join(",", ids)
        : value.strip();
  }
}

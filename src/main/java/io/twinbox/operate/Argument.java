package io.twinbox.operate;

import java.util.List;
import java.util.regex.Pattern;

/** Cleans up what people type or paste as an operation's argument. */
public final class Argument {

  /** Matches the separators in a list of ids pasted from psql, SQL or a spreadsheet. */
  private static final Pattern SEPARATOR = Pattern.compile("[\\s\\p{Z},;'\"“”‘’(){}]+");

  private static final Pattern ID = Pattern.compile("(stored:|event:|key:)?[\\da-fA-F-]+");

  private Argument() {}

  /** Trims a value, which may be null. The argument `ids` becomes a comma-separated list. */
  public static String clean(String name, String value) {
    if (value == null) {
      return null;
    }
    List<String> ids = SEPARATOR.splitAsStream(value).filter(part -> !part.isEmpty()).toList();
    // Change the separators to commas only if every item looks like a Twinbox id. A user-defined
    // operation may have its own kind of ids, in which a separator character is part of the id.
    return name.equals("ids")
            && !ids.isEmpty()
            && ids.stream().allMatch(id -> ID.matcher(id).matches())
        ? String.join(",", ids)
        : value.strip();
  }
}

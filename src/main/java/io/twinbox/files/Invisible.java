package io.twinbox.files;

/** Finds characters that are invisible or only look like a space, such as a no-break space. */
public final class Invisible {

  private Invisible() {}

  /** Returns the index of the first invisible character, or -1 if there is none. */
  public static int find(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int type = Character.getType(c);
      if (type == Character.FORMAT
          || type == Character.CONTROL && !Character.isWhitespace(c)
          || Character.isSpaceChar(c) && c != ' ') {
        return i;
      }
    }
    return -1;
  }

  public static String name(char c) {
    return "%s (U+%04X)".formatted(Character.getName(c), (int) c);
  }
}

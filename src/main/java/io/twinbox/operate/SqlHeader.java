package io.twinbox.operate;

import io.twinbox.files.SqlText;
import java.util.ArrayList;
import java.util.List;

/**
 * One entry of an SQL file's leading comment: the description, or a tag that starts with an at
 * sign. It has its 1-based starting line, and its text joined into one line.
 */
record SqlHeader(int line, String text) {

  static List<SqlHeader> read(SqlText sql) {
    String comment =
        sql.toString().substring(0, sql.uncommented().indexOf(sql.uncommented().strip()));
    String[] lines = comment.split("\n");
    List<SqlHeader> parts = new ArrayList<>();
    boolean open = true;
    for (int i = 0; i < lines.length; i++) {
      String text = text(lines[i].strip());
      int last = parts.size() - 1;
      if (text.startsWith("@") || parts.isEmpty() && !text.isEmpty()) {
        parts.add(new SqlHeader(i + 1, text));
        open = true;
      } else if (lines[i].isBlank()) {
        open = false;
      } else if (open && !text.isEmpty()) {
        parts.set(last, new SqlHeader(parts.get(last).line(), parts.get(last).text() + " " + text));
      }
    }
    return parts;
  }

  private static String text(String line) {
    return line.replaceFirst("^(-{2,}|/\\*+|\\*+(?!/))", "").replaceFirst("\\*+/$", "").strip();
  }
}

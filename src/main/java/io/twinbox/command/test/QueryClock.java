package io.twinbox.command.test;

import io.twinbox.files.SqlText;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites a query to take the current time from a parameter, so that tests can set the time. */
final class QueryClock {

  static final String PARAMETER = "_at";

  /**
   * Matches CURRENT_DATE and similar functions. Group 1 is set if the word is not a function call,
   * but the name of an alias, a field or a parameter.
   */
  private static final Pattern CALL =
      Pattern.compile(
          "(?i)(?:(\\bAS\\s+|[@`]|\\.\\s*)|\\b(?:SAFE\\s*\\.\\s*)?)"
              + "CURRENT_(TIMESTAMP|DATETIME|DATE|TIME)\\b(\\s*\\()?");

  private QueryClock() {}

  /** Replaces CURRENT_DATE and the like with the test's time, keeping line and column numbers. */
  static String set(String sql) {
    SqlText text = new SqlText(sql, SqlText.Dialect.BIGQUERY);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (Matcher call = CALL.matcher(text.code()); call.find(); ) {
      if (call.group(1) != null) {
        continue;
      }
      String type = call.group(2).toUpperCase(Locale.ROOT);
      String start = (type.equals("TIMESTAMP") ? "" : type) + "(@" + PARAMETER;
      boolean hasZone = !text.uncommented().substring(call.end()).stripLeading().startsWith(")");
      start += call.group(3) == null ? ")" : hasZone ? "," : "";
      result
          .append(sql, copied, call.start())
          .append(start)
          .append(
              call.group()
                  .replaceAll("[^\\r\\n]", " ")
                  .replaceFirst(" {0,%d}".formatted(start.length()), ""));
      copied = call.end();
    }
    return result.append(sql, copied, sql.length()).toString();
  }
}

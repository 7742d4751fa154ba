package io.twinbox.produce.query;

import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reports a query file that contains anything other than a single SELECT statement. */
public final class SingleSelectCheck {

  public static final String REASON =
      "Twinbox checks its columns and its cost before it runs, and uses it as a subquery. Replace"
          + " variables and temporary tables with a WITH clause, and store functions in a dataset.";

  private static final Pattern OTHER_STATEMENT =
      Pattern.compile(
          "(?i)\\A[\\s\\p{Z}]*+(DECLARE|SET|BEGIN|CREATE|DROP|ALTER|INSERT|UPDATE|DELETE|MERGE|TRUNCATE"
              + "|CALL|EXECUTE|EXPORT|LOAD|ASSERT|IF|FOR|LOOP|WHILE)\\b|;[\\s\\p{Z};]*+(.)");

  private SingleSelectCheck() {}

  public static Optional<Finding> in(Object file, String text) {
    SqlText sql = new SqlText(text, SqlText.Dialect.BIGQUERY);
    Matcher found = OTHER_STATEMENT.matcher(sql.code());
    if (!found.find()) {
      return Optional.empty();
    }
    boolean isFirst = found.group(1) != null;
    return Optional.of(
        new Finding(
            file.toString(),
            sql.line(found.start(isFirst ? 1 : 2)),
            "the query must be a single SELECT, but "
                + (isFirst ? "begins with " + found.group(1) : "has a second statement"),
            REASON));
  }
}

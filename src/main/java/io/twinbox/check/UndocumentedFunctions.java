package io.twinbox.check;

import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds SQL functions that the local BigQuery stand-in supports, but BigQuery does not document.
 * The functions stay enabled, because BigQuery may support them anyway, now or later.
 */
public final class UndocumentedFunctions {

  private static final Pattern CALL =
      Pattern.compile(
          "(?i)(?<![\\w.])(?:SAFE\\.)?("
              + "ARRAY_(?:AVG|SUM|MIN|MAX|FILTER|TRANSFORM|ZIP|FIND_ALL|OFFSETS|IS_DISTINCT"
              + "|INCLUDES(?:_ALL|_ANY)?|(?:REMOVE_)?(?:FIRST|LAST)_N)|FLATTEN|ELEMENTWISE_(?:AVG|SUM)"
              + "|IFERROR|ISERROR|NULLIFERROR|NULLIFZERO|ZEROIFNULL"
              + "|(?:LAX_)?(?:(?:BOOL|INT64|FLOAT32|FLOAT64|STRING)_ARRAY|FLOAT32)|SAFE_TO_JSON"
              + "|PI|PI_(?:BIG)?NUMERIC|DOT_PRODUCT|L[12]_NORM|MANHATTAN_DISTANCE"
              + "|NEW_UUID|SPLIT_SUBSTR|RANGE_IS_(?:START|END)_UNBOUNDED"
              + "|TIMESTAMP_FROM_UNIX_(?:SECONDS|MILLIS|MICROS))\\s*\\(");

  private UndocumentedFunctions() {}

  public static List<Finding> in(Path query) {
    SqlText sql = new SqlText(TopicFile.read(query), SqlText.Dialect.BIGQUERY);
    return CALL.matcher(sql.code())
        .results()
        .map(call ->
            new Finding(
                query.toString(),
                sql.line(call.start()),
                "%s is not among BigQuery's documented functions, so the query may run only on this machine"
                    .formatted(call.group(1)),
                "Write it with functions that BigQuery lists."))
        .distinct()
        .toList();
  }
}

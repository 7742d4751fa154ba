package io.twinbox.local.bigquery;

import com.google.zetasql.io.grpc.Status;
import io.twinbox.files.SqlText;
import io.twinbox.produce.LocalLimitException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Distinguishes mistakes in a query from BigQuery features that the local ZetaSQL engine lacks. */
final class EngineErrors {

  /** BigQuery functions that ZetaSQL lacks, listed to tell them from misspelled names. */
  private static final String FUNCTIONS =
      "MAX_BY|MIN_BY|CONTAINS_SUBSTR|COLLATE|SEARCH|TEXT_ANALYZE|BAG_OF_WORDS|TF_IDF|JSON_FLATTEN|AGG"
          + "|ST_REGIONSTATS|APPENDS|CHANGES|GAP_FILL|RANGE_SESSIONIZE|VECTOR_SEARCH|VECTOR_INDEX\\w*"
          + "|EXTERNAL_QUERY|EXTERNAL_OBJECT_TRANSFORM|GRAPH_EXPAND|DLP_\\w+";

  /** Maps patterns of ZetaSQL error messages to the name of the unsupported feature. */
  private static final List<Map.Entry<String, String>> MISSING_FEATURES =
      List.of(
          Map.entry(
              "(?:Table-valued f|F)unction not found: (`?(?:"
                  + FUNCTIONS
                  + ")`?|(?!NET\\.|HLL_COUNT\\.)\\S+\\.[^\\s;]+)(?:;.*)?",
              "the function $1"),
          Map.entry("Unsupported built-in function: (\\S+)", "the function $1"),
          Map.entry(
              "No matching signature for [\\w ]*function ((?:ST|S2)_\\w+).*", "the function $1"),
          Map.entry("Unrecognized name: (@@\\S+).*", "$1"),
          Map.entry("Table not found: (\\S*(?:INFORMATION_SCHEMA|\\.__[A-Z_]+__)[^\\s;]*).*", "$1"),
          Map.entry("Cannot generate (arrays with more than \\d+ elements).*", "$1"),
          Map.entry("(Multi-level aggregation|Collation).* not (yet )?supported.*", "$1"),
          Map.entry(".*SELECT WITH.* (DIFFERENTIAL_PRIVACY)", "$1"));

  /** The names and patterns of BigQuery syntax that the bundled ZetaSQL cannot parse yet. */
  private static final List<Map.Entry<String, String>> SYNTAX =
      List.of(
          Map.entry("MATCH_RECOGNIZE", "\\bMATCH_RECOGNIZE\\b"),
          Map.entry("graph queries", "\\bGRAPH_TABLE\\s*\\(|\\A\\s*GRAPH\\b"),
          Map.entry("the pipe operator WITH", "\\|>\\s*WITH\\b"),
          Map.entry("chained function calls", "\\)\\s*\\.\\s*\\(?[\\w.]+\\)?\\s*\\("),
          Map.entry(
              "WHERE in an aggregate function",
              "\\b(?:SUM|COUNT|AVG|MIN|MAX|\\w+_AGG)\\s*\\((?:(?!\\bSELECT\\b)[^()]|\\([^()]*\\)){1,200}\\bWHERE\\b"));

  private static final Pattern POSITION = Pattern.compile(" at \\[\\d+:\\d+]");
  private static final Pattern WITHOUT_DATASET =
      Pattern.compile("^Table not found: `?(\\w+)`?(?=[; ]|$)");

  private EngineErrors() {}

  static ApiError explain(String message, Status.Code code, String sql) {
    Matcher at = POSITION.matcher(message);
    String position = at.find() ? at.group() : "";
    String lacking = missingFeature(message.replace(position, ""), code, sql);
    if (lacking != null) {
      return ApiError.invalidQuery(LocalLimitException.START + lacking + position);
    }
    Matcher table = WITHOUT_DATASET.matcher(message);
    if (table.find()) {
      return ApiError.invalidQuery(
          table.replaceFirst("Table \"$1\" must be qualified with a dataset, or defined by WITH"));
    }
    return message.startsWith("Table not found: ")
        ? ApiError.notFound(message.replace(" not found:", ""))
        : ApiError.invalidQuery(message);
  }

  private static String missingFeature(String error, Status.Code code, String sql) {
    for (Map.Entry<String, String> kind : MISSING_FEATURES) {
      Matcher found = Pattern.compile("(?is)" + kind.getKey()).matcher(error);
      if (found.matches()) {
        return "lacks " + kind.getValue().replace("$1", found.group(1).replace("`", ""));
      }
    }
    String text = new SqlText(sql, SqlText.Dialect.BIGQUERY).code();
    for (Map.Entry<String, String> kind : SYNTAX) {
      if (error.startsWith("Syntax error")
          && Pattern.compile("(?i)" + kind.getValue()).matcher(text).find()) {
        return "lacks " + kind.getKey();
      }
    }
    return code == Status.Code.UNIMPLEMENTED
            || code == Status.Code.RESOURCE_EXHAUSTED
            || code == Status.Code.INTERNAL
        ? "cannot run this (%s)".formatted(error)
        : null;
  }
}

package io.twinbox.command.reconcile;

import io.twinbox.files.SqlText;
import io.twinbox.produce.query.Select;
import io.twinbox.produce.query.Token;
import java.util.List;

/** The text of a BigQuery query for totals, and what it says about time. */
final class TotalsQuery {

  /** The column that Twinbox adds, to tell a group that is new from one that has new rows. */
  static final String FIRST_WATERMARK = "twinbox_first_watermark";

  private final SqlText sql;
  private final Select select;

  TotalsQuery(String text) {
    sql = new SqlText(text, SqlText.Dialect.BIGQUERY);
    select = Select.read(sql);
  }

  boolean uses(String parameter) {
    return has(Token.read(sql), parameter);
  }

  private static boolean has(List<Token> tokens, String text) {
    return tokens != null && tokens.stream().anyMatch(it -> it.is(text) || has(it.inside(), text));
  }

  /**
   * Returns the query with the watermark of each group's oldest row. Where that cannot be derived,
   * the query stays as it is, and each of its groups counts as old.
   */
  String withFirstWatermark() {
    List<String> names = select.columns().stream().map(Select.Column::name).toList();
    int index = names.indexOf("WATERMARK");
    // The new column would shift those that GROUP BY names by their position.
    if (index < 0 || (index < names.size() - 1 && has(select.clause("GROUP"), "\\d+"))) {
      return sql.toString();
    }
    List<Token> value = select.columns().get(index).value();
    int start = value.getFirst().position();
    String first = sql.uncommented().substring(start, value.getLast().end()).replace('\n', ' ');
    if (value.size() == 1 && value.getFirst().is("MAX")) {
      first = "MIN" + first.substring("MAX".length());
    } else if (Select.Use.has(select.trace(value), Token.AGGREGATE)
        || !select.clause("GROUP").isEmpty()) {
      return sql.toString();
    }
    return new StringBuilder(sql.toString())
        .insert(start, "%s AS %s, ".formatted(first, FIRST_WATERMARK))
        .toString();
  }
}

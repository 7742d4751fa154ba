package io.twinbox.check;

import static io.twinbox.produce.query.Token.CLOCK;
import static io.twinbox.produce.query.Token.SINCE;
import static io.twinbox.produce.query.Token.UNTIL;

import io.twinbox.produce.query.QueryModel;
import io.twinbox.produce.query.Select.Use;
import io.twinbox.produce.query.Token;

/**
 * An event key depends on the time, the user or the order in which rows are read.
 *
 * <pre>{@code
 * both query: SELECT body AS payload, ts AS watermark,
 * refused query: CONCAT(id, CURRENT_DATE()) AS event_key FROM shop.orders WHERE NEW
 * accepted query: CONCAT(id, DATE(ts)) AS event_key FROM shop.orders WHERE NEW
 * }</pre>
 */
final class UnstableEventKey implements Rule {

  @Override
  public void query(QueryModel query, Report report) {
    for (Use use : query.key()) {
      Token token = use.token();
      boolean isUnordered =
          token.is("ROW_NUMBER|RANK|DENSE_RANK")
              && use.window() != null
              && use.window().stream().noneMatch(it -> it.is("ORDER"));
      if (isUnordered
          || token.is(String.join("|", CLOCK, SINCE, UNTIL))
          || (token.is("SESSION_USER") && token.inside() != null)) {
        report
            .at(query, token)
            .add(
                "event_key depends on %s, so a row that is read again becomes a new event, and is applied again"
                    .formatted(token.written()),
                "Build the key only from the row's own columns, such as its id and its version. For one event a day, use the day from UNNEST(GENERATE_DATE_ARRAY(DATE(@since), CURRENT_DATE())).");
      }
    }
  }
}

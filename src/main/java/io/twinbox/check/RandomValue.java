package io.twinbox.check;

import io.twinbox.produce.query.QueryModel;
import io.twinbox.produce.query.Token;
import java.util.List;

/**
 * A query uses a random function, so a row that is read again gives another event, or none.
 *
 * <pre>{@code
 * refused query: SELECT COLUMNS FROM shop.orders WHERE NEW AND RAND() < 0.1
 * accepted query: SELECT COLUMNS FROM shop.orders WHERE NEW AND MOD(FARM_FINGERPRINT(id), 10) = 0
 * }</pre>
 */
final class RandomValue implements Rule {

  @Override
  public void query(QueryModel query, Report report) {
    find(Token.read(query.sql()), query, report);
  }

  private static void find(List<Token> tokens, QueryModel query, Report report) {
    for (Token call : tokens.stream().filter(token -> token.inside() != null).toList()) {
      if (call.is("RAND|GENERATE_UUID|NEW_UUID")) {
        report
            .at(query, call)
            .add(
                "%s has another result in each run, so a row that is read again can be applied again, or never"
                    .formatted(call.written()),
                "Build keys and payloads from the row's own columns. For a fixed sample, test MOD(FARM_FINGERPRINT(id), 10) = 0.");
      }
      find(call.inside(), query, report);
    }
  }
}

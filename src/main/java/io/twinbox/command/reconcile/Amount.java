package io.twinbox.command.reconcile;

import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The expected and the actual value of one sum, for one group of rows.
 *
 * @param side the label of the expected value in the output: "BigQuery" or "Expected"
 * @param bigQuery the expected amount, or null if the source lacks the group
 * @param postgres the amount in the ledger, or null if the ledger lacks the group
 */
public record Amount(
    String side,
    Map<String, String> group,
    String column,
    BigDecimal bigQuery,
    BigDecimal postgres) {

  /**
   * Gives both amounts the same number of decimal places, as few as possible without rounding. One
   * decimal place becomes two, so that 1.5 is shown as 1.50.
   */
  public Amount {
    int decimals = Math.max(decimals(bigQuery), decimals(postgres));
    decimals = decimals == 1 ? 2 : decimals;
    bigQuery = bigQuery == null ? null : bigQuery.setScale(decimals);
    postgres = postgres == null ? null : postgres.setScale(decimals);
  }

  private static int decimals(BigDecimal amount) {
    return amount == null ? 0 : Math.max(0, amount.stripTrailingZeros().scale());
  }

  /** The difference is positive if the consumer has booked too much. */
  public BigDecimal difference() {
    return Objects.requireNonNullElse(postgres, BigDecimal.ZERO)
        .subtract(Objects.requireNonNullElse(bigQuery, BigDecimal.ZERO));
  }

  /** Returns the JSON form. Amounts are strings, because many JSON parsers would round a number. */
  @JsonValue
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("group", group);
    json.put("column", column);
    json.put(side.toLowerCase(Locale.ROOT), bigQuery == null ? null : bigQuery.toPlainString());
    json.put("postgres", postgres == null ? null : postgres.toPlainString());
    json.put("difference", difference().toPlainString());
    return json;
  }
}

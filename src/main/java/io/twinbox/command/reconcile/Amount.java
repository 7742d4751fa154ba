package io.twinbox.command.reconcile;

import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * One total of one group, on both sides.
 *
 * @param side what the side that says how it should be is called
 * @param bigQuery the amount of that side, or null if it does not have the group
 * @param postgres null if that side does not have the group
 */
public record Amount(
    String side,
    Map<String, String> group,
    String column,
    BigDecimal bigQuery,
    BigDecimal postgres) {

  /** Gives both sides the same number of decimals: as few as are exact, but never just one. */
  public Amount {
    int decimals = Math.max(decimals(bigQuery), decimals(postgres));
    decimals = decimals == 1 ? 2 : decimals;
    bigQuery = bigQuery == null ? null : bigQuery.setScale(decimals);
    postgres = postgres == null ? null : postgres.setScale(decimals);
  }

  private static int decimals(BigDecimal amount) {
    return amount == null ? 0 : Math.max(0, amount.stripTrailingZeros().scale());
  }

  /** Positive if the consumer has booked too much. */
  public BigDecimal difference() {
    return Objects.requireNonNullElse(postgres, BigDecimal.ZERO)
        .subtract(Objects.requireNonNullElse(bigQuery, BigDecimal.ZERO));
  }

  /** Amounts are strings, because many readers of JSON would round a number. */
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

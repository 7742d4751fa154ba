package io.twinbox.produce;

import java.math.BigDecimal;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.RowMapper;

/**
 * How much a run of `produce` would emit, or may emit.
 *
 * @param amount the sum of the absolute values of twinbox.produce.amount-field
 * @param unreadable how many of the events have no number in that field
 */
public record RunSize(long events, BigDecimal amount, long unreadable) {

  public static final RunSize NONE = new RunSize(0, BigDecimal.ZERO, 0);

  static final RowMapper<RunSize> ROW = new DataClassRowMapper<>(RunSize.class);

  public RunSize plus(RunSize other) {
    return new RunSize(
        events + other.events, amount.add(other.amount), unreadable + other.unreadable);
  }
}

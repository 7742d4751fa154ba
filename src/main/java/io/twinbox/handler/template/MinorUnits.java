package io.twinbox.handler.template;

import java.math.BigDecimal;
import java.util.Currency;
import java.util.Locale;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.support.ExpressionAdapter;

/** The function {@code minorUnits}: 119.50 EUR is 11950, and 500 JPY is 500. It never rounds. */
final class MinorUnits extends ExpressionAdapter {

  private static final int MAX_LENGTH = 100;

  private final Expression amount;
  private final Expression currency;

  /**
   * @param currency an ISO 4217 code, or the number of decimals
   */
  MinorUnits(Expression amount, Expression currency) {
    this.amount = amount;
    this.currency = currency;
  }

  /** Errors have no cause, because it would quote the value. */
  @Override
  public Object evaluate(Exchange exchange) {
    int decimals = decimals(String.valueOf(currency.evaluate(exchange, Object.class)));
    String text = String.valueOf(amount.evaluate(exchange, Object.class));
    try {
      if (text.length() <= MAX_LENGTH) {
        return new BigDecimal(text).scaleByPowerOfTen(decimals).longValueExact();
      }
    } catch (NumberFormatException | ArithmeticException e) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "minorUnits: the amount is missing, too large, or not a number with at most %d decimals"
            .formatted(decimals));
  }

  private static int decimals(String currency) {
    try {
      int decimals =
          currency.length() == 1
              ? Integer.parseInt(currency)
              : Currency.getInstance(currency.toUpperCase(Locale.ROOT)).getDefaultFractionDigits();
      if (decimals >= 0) {
        return decimals;
      }
    } catch (IllegalArgumentException e) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "minorUnits: the currency must be an ISO 4217 code, such as EUR, or a number of decimals");
  }
}

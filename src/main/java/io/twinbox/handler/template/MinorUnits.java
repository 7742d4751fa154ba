package io.twinbox.handler.template;

import java.math.BigDecimal;
import java.util.Currency;
import java.util.Locale;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.support.ExpressionAdapter;

/** Converts an amount to minor units without rounding: 119.50 EUR is 11950, and 500 JPY is 500. */
final class MinorUnits extends ExpressionAdapter {

  private static final int MAX_LENGTH = 100;

  private final Expression amount;
  private final Expression currency;
  private final boolean isOptional;

  /** Takes the currency either as an ISO 4217 code or as a number of decimal places. */
  MinorUnits(Expression amount, Expression currency, boolean isOptional) {
    this.isOptional = isOptional;
    this.amount = amount;
    this.currency = currency;
  }

  @Override
  public Object evaluate(Exchange exchange) {
    int decimals = decimals(String.valueOf(currency.evaluate(exchange, Object.class)));
    Object value = amount.evaluate(exchange, Object.class);
    if (value == null && isOptional) {
      return null;
    }
    String text = String.valueOf(value);
    try {
      if (text.length() <= MAX_LENGTH) {
        return new BigDecimal(text).scaleByPowerOfTen(decimals).longValueExact();
      }
    } catch (NumberFormatException | ArithmeticException e) {
      // Throw a new exception below, because this one's message could leak the amount.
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
      // Throw the error below instead, because this exception's text could leak payload data.
    }
    throw new IllegalArgumentException(
        "minorUnits: the currency must be an ISO 4217 code, such as EUR, or a number of decimals");
  }
}

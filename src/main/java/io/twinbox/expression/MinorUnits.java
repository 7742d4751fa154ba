package io.twinbox.expression;

import java.math.BigDecimal;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.support.ExpressionAdapter;

/** Converts an amount to minor units without rounding: 119.50 EUR is 11950, and 500 JPY is 500. */
public final class MinorUnits extends ExpressionAdapter {

  private static final int MAX_LENGTH = 100;

  /** The currencies for which Stripe or Adyen use other decimals than ISO 4217. */
  public static final Set<String> DISPUTED = Set.of("CLP", "CVE", "IDR", "ISK", "MGA", "UGX");

  private final Map<String, Integer> decimalsByCurrency = new HashMap<>();
  private final Expression amount;
  private final Expression currency;
  private final boolean isOptional;

  /**
   * Takes the currency either as an ISO 4217 code or as a number of decimal places.
   *
   * @param decimals the provider's decimals for single currencies, such as ISK=2
   */
  MinorUnits(Expression amount, Expression currency, List<String> decimals, boolean isOptional) {
    for (String entry : decimals) {
      if (!entry.matches("[a-zA-Z]{3}=\\d")) {
        throw new IllegalArgumentException(
            "After the currency, `minorUnits` takes only decimals, such as ISK=2, MGA=0");
      }
      decimalsByCurrency.put(
          entry.substring(0, 3).toUpperCase(Locale.ROOT), Integer.valueOf(entry.substring(4)));
    }
    this.isOptional = isOptional;
    this.amount = amount;
    this.currency = currency;
  }

  @Override
  public Object evaluate(Exchange exchange) {
    String code =
        String.valueOf(currency.evaluate(exchange, Object.class)).toUpperCase(Locale.ROOT);
    Integer given = decimalsByCurrency.get(code);
    if (given == null && DISPUTED.contains(code) && Texts.of(exchange) != null) {
      throw new IllegalArgumentException(
          "minorUnits: providers differ in the decimals of %1$s, so the amount could be off by a factor of 100. Add your provider's number after the currency, as in %1$s=2 or %1$s=0 (docs/write-a-request.md#amounts)"
              .formatted(code));
    }
    int decimals = given == null ? decimals(code) : given;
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
              : Currency.getInstance(currency).getDefaultFractionDigits();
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

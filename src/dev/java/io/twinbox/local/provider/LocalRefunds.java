package io.twinbox.local.provider;

import io.twinbox.local.provider.LocalProvider.Answer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Imitates Stripe's {@code POST /v1/refunds}. Refunds cannot exceed the amount that was paid. */
final class LocalRefunds {

  static final String PATH = "/v1/refunds";

  /** The refund status for each Stripe test card. Unlike in Stripe, it never changes later. */
  private static final Map<String, String> STATUS =
      Map.of("pm_card_pendingRefund", "pending", "pm_card_refundFail", "failed");

  private final Map<String, BigDecimal> refundable = new HashMap<>();
  private final Map<String, String> methods = new HashMap<>();
  private final List<BigDecimal> amounts = new ArrayList<>();
  private int lastRefund;

  synchronized void recordPayment(String paymentIntent, BigDecimal amount, String paymentMethod) {
    refundable.put(paymentIntent, amount);
    methods.put(paymentIntent, paymentMethod);
  }

  synchronized Answer refund(Map<String, String> form) {
    String payment = form.get("payment_intent");
    if (!refundable.containsKey(payment)) {
      return LocalStripe.error(400, "invalid_request_error", "resource_missing");
    }
    BigDecimal amount =
        form.containsKey("amount")
            ? new BigDecimal(form.get("amount")).movePointLeft(2)
            : refundable.get(payment);
    if (amount.signum() == 0 || amount.compareTo(refundable.get(payment)) > 0) {
      return LocalStripe.error(
          400,
          "invalid_request_error",
          refundable.get(payment).signum() == 0 ? "charge_already_refunded" : "amount_too_large");
    }
    String status = STATUS.getOrDefault(methods.get(payment), "succeeded");
    if (!status.equals("failed")) {
      refundable.merge(payment, amount, BigDecimal::subtract);
    }
    if (status.equals("succeeded")) {
      amounts.add(amount);
    }
    return new Answer(
        200,
        "{\"id\": \"re_%s\", \"object\": \"refund\", \"amount\": %s, \"payment_intent\": \"%s\", \"status\": \"%s\"}"
            .formatted(++lastRefund, amount.movePointRight(2), payment, status));
  }

  synchronized List<BigDecimal> amounts() {
    return List.copyOf(amounts);
  }

  synchronized void clear() {
    refundable.clear();
    methods.clear();
    amounts.clear();
    lastRefund = 0;
  }
}

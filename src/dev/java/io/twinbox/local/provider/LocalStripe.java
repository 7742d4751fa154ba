package io.twinbox.local.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import java.math.BigDecimal;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Imitates the part of Stripe's {@code POST /v1/payment_intents} that charges a saved card. */
public final class LocalStripe {

  static final String PATH = "/v1/payment_intents";

  private static final List<String> REQUIRED =
      List.of("amount", "currency", "payment_method", "confirm");
  private static final Pattern KNOWN =
      Pattern.compile(
          "amount|currency|payment_method|confirm|customer|off_session|description|payment_intent|reason|metadata\\[[^\\[\\]]+]");

  private LocalStripe() {}

  static boolean isForm(Request request) {
    return request.headers().getOrDefault("content-type", "").contains("x-www-form-urlencoded");
  }

  public static Map<String, String> form(Request request) {
    Map<String, String> fields = new HashMap<>();
    for (String field : request.body().split("&")) {
      String[] parts = field.split("=", 2);
      fields.put(
          URLDecoder.decode(parts[0], UTF_8),
          parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
    }
    return fields;
  }

  /** Returns a validation error, or null. Stripe does not cache such errors by idempotency key. */
  static Answer reject(Request request) {
    if (!request.headers().getOrDefault("authorization", "").startsWith("Bearer ")) {
      return error(401, "invalid_request_error", "secret_key_required");
    }
    Map<String, String> form = form(request);
    if (!isForm(request) || !form.keySet().stream().allMatch(KNOWN.asMatchPredicate())) {
      return error(400, "invalid_request_error", "parameter_unknown");
    }
    if (!form.keySet()
        .containsAll(request.path().equals(PATH) ? REQUIRED : List.of("payment_intent"))) {
      return error(400, "invalid_request_error", "parameter_missing");
    }
    return form.getOrDefault("amount", "1").matches("[1-9]\\d{0,7}")
        ? null
        : error(400, "invalid_request_error", "parameter_invalid_integer");
  }

  static Answer pay(
      Request request, int number, Consumer<BigDecimal> charge, LocalWebhooks webhooks) {
    Map<String, String> form = form(request);
    String intent =
        "{\"id\": \"pi_%d\", \"object\": \"payment_intent\", \"amount\": %s, \"status\": \"%s\"}";
    if (form.get("payment_method").contains("Declined")) {
      return new Answer(
          402,
          """
          {"error": {"type": "card_error", "code": "card_declined",
           "decline_code": "generic_decline", "payment_intent": %s}}\
          """
              .formatted(intent.formatted(number, form.get("amount"), "requires_payment_method")));
    }
    Runnable succeed = () -> charge.accept(new BigDecimal(form.get("amount")).movePointLeft(2));
    if (webhooks.settlesLater(form, number, succeed)
        || form.get("payment_method").contains("processing")) {
      return new Answer(200, intent.formatted(number, form.get("amount"), "processing"));
    }
    succeed.run();
    return new Answer(200, intent.formatted(number, form.get("amount"), "succeeded"));
  }

  static Answer error(int status, String type, String code) {
    return new Answer(
        status, "{\"error\": {\"type\": \"%s\", \"code\": \"%s\"}}".formatted(type, code));
  }
}

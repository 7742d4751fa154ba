package io.twinbox.local.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Imitates the webhooks with which Stripe reports the outcome of a bank debit. */
public final class LocalWebhooks {

  private record Endpoint(String url, String secret, Consumer<String> notes) {}

  final Queue<BigDecimal> chargebacks = new ConcurrentLinkedQueue<>();
  private final Queue<Endpoint> endpoints = new ConcurrentLinkedQueue<>();
  private final Set<String> noted = ConcurrentHashMap.newKeySet();
  private final AtomicInteger unfinished = new AtomicInteger();
  private final AtomicInteger lastEvent = new AtomicInteger();
  private final Executor delayed;

  LocalWebhooks(Executor threads) {
    delayed = CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS, threads);
  }

  /** Adds an endpoint. The notes say why it refuses webhooks, which a receiver does not log. */
  public void sendTo(String url, String secret, Consumer<String> notes) {
    endpoints.add(new Endpoint(url, secret, notes));
  }

  public boolean isIdle() {
    return unfinished.get() == 0;
  }

  /** Returns whether the payment's outcome will come by webhook, and if so, schedules it. */
  boolean settlesLater(Map<String, String> form, int number, Runnable charge) {
    boolean isLater =
        !endpoints.isEmpty()
            && form.get("payment_method").matches("pm_usBankAccount_.+|.*processing.*");
    if (isLater) {
      later(() -> settle(form, number, charge));
    }
    return isLater;
  }

  private void settle(Map<String, String> form, int number, Runnable charge) {
    long cents = Long.parseLong(form.get("amount"));
    ObjectNode payment =
        object("payment_intent", "pi_" + number)
            .put("amount", cents)
            .put("currency", form.get("currency"));
    ObjectNode metadata = payment.putObject("metadata");
    form.keySet().stream()
        .filter(name -> name.startsWith("metadata["))
        .forEach(name -> metadata.put(name.replaceAll("^metadata\\[|]$", ""), form.get(name)));
    if (!form.get("payment_method").matches(".*(success|processing|dispute).*")) {
      send("payment_intent.payment_failed", payment.put("status", "requires_payment_method"));
      return;
    }
    charge.run();
    send("payment_intent.succeeded", payment.put("status", "succeeded"));
    if (form.get("payment_method").endsWith("_dispute")) {
      chargebacks.add(BigDecimal.valueOf(cents, 2));
      ObjectNode dispute = payment.deepCopy().setAll(object("dispute", "du_" + number));
      // A dispute does not inherit its payment's metadata, and that of a debit cannot be contested.
      dispute.put("payment_intent", "pi_" + number).put("status", "lost").putObject("metadata");
      send("charge.dispute.created", dispute);
      send("charge.dispute.funds_withdrawn", dispute);
    }
  }

  private static ObjectNode object(String type, String id) {
    return JsonNodeFactory.instance.objectNode().put("id", id).put("object", type);
  }

  private void send(String type, ObjectNode subject) {
    ObjectNode event = object("event", "evt_" + lastEvent.incrementAndGet()).put("type", type);
    event.put("created", Instant.now().getEpochSecond()).putObject("data").set("object", subject);
    endpoints.forEach(endpoint -> deliver(endpoint, event.toString(), 2));
  }

  /** Repeats a webhook until it has been accepted that many times. */
  private void deliver(Endpoint endpoint, String body, int times) {
    int left = isAccepted(endpoint, body) ? times - 1 : times;
    if (left > 0) {
      later(() -> deliver(endpoint, body, left));
    }
  }

  private boolean isAccepted(Endpoint endpoint, String body) {
    long time = Instant.now().getEpochSecond();
    var signature =
        Hashing.hmacSha256(endpoint.secret.getBytes(UTF_8)).hashString(time + "." + body, UTF_8);
    try {
      var http =
          (HttpURLConnection) URI.create(endpoint.url).toURL().openConnection(Proxy.NO_PROXY);
      http.setReadTimeout(30_000);
      http.setRequestProperty("Content-Type", "application/json; charset=utf-8");
      http.setRequestProperty("Stripe-Signature", "t=" + time + ",v1=" + signature);
      http.setDoOutput(true);
      http.getOutputStream().write(body.getBytes(UTF_8));
      int status = http.getResponseCode();
      if (status / 100 == 4 && status != 404 && noted.add(endpoint.url + status)) {
        endpoint.notes.accept(
            "%s refuses the stand-in's webhooks with status %d. Check its twinbox.receive settings."
                .formatted(endpoint.url, status));
      }
      return status / 100 == 2;
    } catch (IOException _) {
      return false;
    }
  }

  private void later(Runnable task) {
    unfinished.incrementAndGet();
    delayed.execute(() -> {
      task.run();
      unfinished.decrementAndGet();
    });
  }
}

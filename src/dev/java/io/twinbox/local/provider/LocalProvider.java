package io.twinbox.local.provider;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A stand-in payment provider that charges once per Idempotency-Key, and repeats its first response
 * for a repeated key. It imitates {@link LocalStripe Stripe} and {@link LocalMail email services}.
 * Any other path accepts JSON with a {@code total}, or a form with an {@code amount} in cents.
 */
public final class LocalProvider implements AutoCloseable {

  static {
    // Without TCP_NODELAY, each response waits 40 ms for the client to acknowledge its headers.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  /** A request as it arrived, with the names of its headers in lower case. */
  public record Request(String method, String path, String body, Map<String, String> headers) {

    public String key() {
      return headers.get("idempotency-key");
    }
  }

  /** An HTTP response of the stand-in provider. */
  public record Answer(int status, String body, Map<String, String> headers) {

    public Answer(int status, String body) {
      this(status, body, Map.of());
    }
  }

  private static final ObjectMapper JSON = new ObjectMapper();

  private final ExecutorService threads = Executors.newFixedThreadPool(8);
  public final LocalWebhooks webhooks = new LocalWebhooks(threads);
  private final Map<String, Answer> answers = new ConcurrentHashMap<>();
  private final Map<String, String> bodies = new ConcurrentHashMap<>();
  private final Queue<BigDecimal> charges = new ConcurrentLinkedQueue<>();
  private final LocalRefunds refunds = new LocalRefunds();
  private final AtomicInteger lastCharge = new AtomicInteger();
  private final LocalMail mails = new LocalMail();
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
  private final HttpServer server;
  private volatile boolean isHolding;
  private volatile BiFunction<Request, Answer, Duration> delay = (request, answer) -> Duration.ZERO;
  private volatile Function<Request, Answer> fault = request -> null;
  private volatile double lostAnswers;

  public LocalProvider(int port) {
    try {
      server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::receive);
    server.setExecutor(threads);
    server.start();
  }

  private void receive(HttpExchange http) throws IOException {
    if (http.getRequestMethod().equals("GET")
        && http.getRequestURI().getPath().equals(LocalMail.PAGE)) {
      reply(http, mails.page());
      return;
    }
    if (http.getRequestURI().getPath().equals("/export.csv")) {
      reply(http, new Answer(200, export(), Map.of("Content-Type", "text/csv")));
      return;
    }
    Map<String, String> headers = new ConcurrentHashMap<>();
    http.getRequestHeaders()
        .forEach(
            (name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
    String body = new String(http.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    Request request =
        new Request(http.getRequestMethod(), http.getRequestURI().toString(), body, headers);
    requests.add(request);
    Answer refusal = fault.apply(request);
    Answer answer = refusal == null ? answer(request) : refusal;
    if (ThreadLocalRandom.current().nextDouble() < lostAnswers) {
      http.close();
      return;
    }
    Runnable reply = () -> reply(http, answer);
    if (isHolding) {
      held.add(reply);
    } else {
      CompletableFuture.delayedExecutor(
              delay.apply(request, answer).toMillis(), TimeUnit.MILLISECONDS, threads)
          .execute(reply);
    }
  }

  /** Lists successful and declined payments in the CSV format that {@code call-settle} reads. */
  private String export() {
    return answers.entrySet().stream()
        .filter(call -> call.getValue().status < 300 || call.getValue().status == 402)
        .map(call -> quote(call.getKey()) + "," + quote(call.getValue().body) + "\n")
        .collect(Collectors.joining());
  }

  private static String quote(String cell) {
    return '"' + cell.replace("\"", "\"\"") + '"';
  }

  private Answer answer(Request request) {
    if (request.body().startsWith("grant_type=client_credentials")) {
      return new Answer(200, "{\"access_token\": \"local\"}");
    }
    String key = Objects.requireNonNullElseGet(request.key(), () -> "none " + requests.size());
    if (LocalMail.PATHS.contains(request.path())) {
      // Deduplicate only Resend's requests. Postmark and SendGrid have no idempotency keys.
      return request.path().equals(LocalMail.RESEND)
          ? answers.computeIfAbsent(key, unknown -> mails.send(request))
          : mails.send(request);
    }
    boolean isRefund = request.path().equals(LocalRefunds.PATH);
    if (!isRefund && !request.path().equals(LocalStripe.PATH)) {
      return answers.computeIfAbsent(key, unknown -> charge(request));
    }
    Answer invalid = LocalStripe.reject(request);
    if (invalid != null) {
      return invalid;
    }
    if (!bodies.computeIfAbsent(key, unknown -> request.body()).equals(request.body())) {
      return LocalStripe.error(400, "idempotency_error", "other_parameters");
    }
    return answers.computeIfAbsent(
        key, unknown -> isRefund ? refunds.refund(LocalStripe.form(request)) : pay(request));
  }

  private Answer pay(Request request) {
    int number = lastCharge.incrementAndGet();
    return LocalStripe.pay(
        request,
        number,
        amount -> {
          charges.add(amount);
          refunds.recordPayment(
              "pi_" + number, amount, LocalStripe.form(request).get("payment_method"));
        },
        webhooks);
  }

  private Answer charge(Request request) {
    try {
      charges.add(
          LocalStripe.isForm(request)
              ? new BigDecimal(LocalStripe.form(request).getOrDefault("amount", "0"))
                  .movePointLeft(2)
              : new BigDecimal(JSON.readTree(request.body()).path("total").asText("0")));
      return new Answer(201, "{\"id\": \"charge-%d\"}".formatted(lastCharge.incrementAndGet()));
    } catch (IOException e) {
      return LocalStripe.error(400, "invalid_json", "the_local_stand-in_takes_only_JSON_and_forms");
    } catch (IllegalArgumentException e) {
      return LocalStripe.error(400, "invalid_amount", "the_local_stand-in_needs_a_number");
    }
  }

  private static void reply(HttpExchange http, Answer answer) {
    try (http) {
      byte[] body = answer.body.getBytes(StandardCharsets.UTF_8);
      http.getResponseHeaders().set("Content-Type", "application/json");
      answer.headers.forEach(http.getResponseHeaders()::set);
      http.sendResponseHeaders(answer.status, body.length);
      http.getResponseBody().write(body);
    } catch (IOException e) {
      // The client has disconnected, so drop the response.
    }
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Injects a fault: if the function returns a response, it is sent and nothing is charged. */
  public void answerWith(Function<Request, Answer> newFault) {
    fault = newFault;
  }

  public void answerAfter(Duration newDelay) {
    answerAfter((request, answer) -> newDelay);
  }

  public void answerAfter(BiFunction<Request, Answer, Duration> newDelay) {
    delay = newDelay;
  }

  /** Makes the provider charge, but disconnect without responding, for this share of requests. */
  public void loseAnswers(double share) {
    lostAnswers = share;
  }

  /** Makes the provider keep charging, but delay its responses until {@link #release}. */
  public void hold() {
    isHolding = true;
  }

  public void release() {
    isHolding = false;
    for (Runnable reply = held.poll(); reply != null; reply = held.poll()) {
      reply.run();
    }
  }

  public void reset() {
    release();
    answers.clear();
    bodies.clear();
    charges.clear();
    refunds.clear();
    lastCharge.set(0);
    mails.clear();
    requests.clear();
    fault = request -> null;
    answerAfter(Duration.ZERO);
    lostAnswers = 0;
  }

  public List<BigDecimal> charges() {
    return List.copyOf(charges);
  }

  public Optional<String> summary() {
    List<String> parts = new ArrayList<>();
    if (!charges.isEmpty()) {
      parts.add("charges %s, refunds %s".formatted(total(charges()), total(refunds.amounts())));
    }
    if (!webhooks.chargebacks.isEmpty()) {
      parts.add("chargebacks " + total(List.copyOf(webhooks.chargebacks)));
    }
    if (mails.count() > 0) {
      parts.add(String.format(Locale.ROOT, "mails %,d", mails.count()));
    }
    String link = mails.count() == 0 ? "" : " Read them at " + url() + LocalMail.PAGE;
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of("At the provider: %s.%s".formatted(String.join(", ", parts), link));
  }

  private static String total(List<BigDecimal> amounts) {
    return String.format(
        Locale.ROOT,
        "%,.2f (%,d)",
        amounts.stream().reduce(BigDecimal.ZERO, BigDecimal::add),
        amounts.size());
  }

  public List<Request> requests() {
    return List.copyOf(requests);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}

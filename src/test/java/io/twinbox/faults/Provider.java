package io.twinbox.faults;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** A fake payment provider that charges once per idempotency key, and fails on demand. */
final class Provider implements AutoCloseable {

  enum Trouble {
    TOO_MANY_REQUESTS,
    UNAVAILABLE,
    REFUSAL,
    /** The provider charges, but responds slowly, sometimes after the caller's timeout. */
    SLOW,
    /** Responds with 500 to a request and all its retries, but may still make the charge. */
    FINAL_ERROR,
    /** The provider may or may not charge, and responds with 502. */
    BAD_GATEWAY
  }

  record Charge(Event event, String response) {}

  private record Rule(Trouble trouble, Predicate<Event> events, double share) {}

  private static final Answer FINAL = new Answer(500, "", Map.of("Stripe-Should-Retry", "false"));

  private final LocalProvider server = new LocalProvider(0);
  private final IntFunction<Event> events;
  private final Random random;
  private final List<Rule> rules = new ArrayList<>();
  private final Map<String, Answer> responses = new HashMap<>();
  private final Map<String, Instant> busyUntil = new HashMap<>();
  private final Map<String, String> bodies = new HashMap<>();
  private final List<String> changedRequests = new ArrayList<>();
  private final List<Charge> charges = new ArrayList<>();
  private final Map<Event, Integer> requests = new HashMap<>();
  private final Map<Event, Integer> refusals = new HashMap<>();

  private boolean ignoresKeys;

  Provider(IntFunction<Event> events, long seed) {
    this.events = events;
    this.random = new Random(seed);
    server.answerWith(this::answer);
    server.answerAfter(this::delay);
  }

  synchronized void ignoreKeys() {
    ignoresKeys = true;
  }

  synchronized Runnable fail(Trouble trouble, Predicate<Event> affected, double share) {
    Rule rule = new Rule(trouble, affected, share);
    rules.add(rule);
    return () -> end(rule);
  }

  private synchronized void end(Rule rule) {
    rules.remove(rule);
  }

  /**
   * Responds to a request, and records if it reuses an idempotency key with a different body.
   * Earlier requests that got a 402 or 429 do not count, because they charged nothing.
   */
  private synchronized Answer answer(Request request) {
    if (!bodies.getOrDefault(request.key(), request.body()).equals(request.body())) {
      changedRequests.add(request.key());
    }
    Answer answer = respond(request);
    if (answer.status() != 402 && answer.status() != 429) {
      bodies.putIfAbsent(request.key(), request.body());
    }
    return answer;
  }

  private Answer respond(Request request) {
    String key = request.key();
    Event event = events.apply(Integer.parseInt(key.split("/")[0]));
    requests.merge(event, 1, Integer::sum);
    if (ignoresKeys) {
      responses.remove(key);
      busyUntil.remove(key);
    }
    if (busyUntil.getOrDefault(key, Instant.MIN).isAfter(Instant.now())) {
      return new Answer(409, "A request is outstanding for this Idempotency-Key");
    }
    Trouble trouble =
        rules.stream()
            .filter(rule -> rule.events.test(event) && random.nextDouble() < rule.share)
            .map(Rule::trouble)
            .findFirst()
            .orElse(null);
    if (trouble == Trouble.TOO_MANY_REQUESTS || trouble == Trouble.UNAVAILABLE) {
      return new Answer(trouble == Trouble.UNAVAILABLE ? 503 : 429, "");
    }
    if (trouble == Trouble.SLOW) {
      busyUntil.put(key, Instant.now().plusMillis(500 + random.nextInt(2_500)));
    }
    if (responses.containsKey(key)) {
      return responses.get(key);
    }
    if (trouble == Trouble.REFUSAL) {
      refusals.merge(event, 1, Integer::sum);
      return new Answer(402, "");
    }
    Answer response = new Answer(201, "charge " + charges.size());
    if (trouble == Trouble.BAD_GATEWAY && random.nextBoolean()) {
      return new Answer(502, "");
    }
    if (trouble != Trouble.FINAL_ERROR || random.nextBoolean()) {
      charges.add(new Charge(event, response.body()));
    }
    responses.put(key, trouble == Trouble.FINAL_ERROR ? FINAL : response);
    return trouble == Trouble.BAD_GATEWAY ? new Answer(502, "") : responses.get(key);
  }

  private synchronized Duration delay(Request request, Answer answer) {
    Instant now = Instant.now();
    Instant end = busyUntil.getOrDefault(request.key(), now);
    return answer.status() != 409 && end.isAfter(now)
        ? Duration.between(now, end)
        : Duration.ofMillis(5);
  }

  String url() {
    return server.url();
  }

  synchronized List<Charge> charges() {
    return List.copyOf(charges);
  }

  synchronized List<String> changedRequests() {
    return List.copyOf(changedRequests);
  }

  synchronized int requests(Event event) {
    return requests.getOrDefault(event, 0);
  }

  synchronized long requests() {
    return requests.values().stream().mapToLong(Integer::longValue).sum();
  }

  synchronized int refusals(Event event) {
    return refusals.getOrDefault(event, 0);
  }

  synchronized boolean hasGivenUpOn(Event event) {
    return FINAL.equals(responses.get("" + event.number()));
  }

  @Override
  public void close() {
    server.close();
  }
}

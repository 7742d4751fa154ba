package io.twinbox.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimap;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.twinbox.simulation.Model.Effect;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Simulates a payment provider, which remembers idempotency keys for a day per account, and a mail
 * service without idempotency keys. A database restore does not affect their records.
 */
final class Services implements HttpHandler {

  static final List<Effect> REQUESTS =
      List.of(Effect.CHARGE, Effect.MAIL_TO_CUSTOMER, Effect.MAIL_TO_SELLER);

  /** A request that a service has acted on, by charging or by sending a mail. */
  record Done(Effect effect, int order, String key, Instant at) {}

  private final World world;
  final List<Done> done = new ArrayList<>();
  private final Map<String, Instant> keys = new HashMap<>();
  private final Map<Effect, Deque<Kind>> faults = new EnumMap<>(Effect.class);

  private final Multimap<Integer, String> accounts = HashMultimap.create();

  /** Orders whose first mail Twinbox knows was sent, since it went on to request the second. */
  final Set<Integer> confirmedMails = new HashSet<>();

  Services(World world) {
    this.world = world;
    endFaults();
  }

  synchronized void arm(Effect request, Kind fault) {
    faults.get(request).add(fault);
  }

  synchronized void endFaults() {
    REQUESTS.forEach(request -> faults.put(request, new ArrayDeque<>()));
  }

  synchronized int count(Effect effect, int order) {
    return (int) done.stream().filter(it -> it.effect == effect && it.order == order).count();
  }

  synchronized boolean hasSameAccount(int order) {
    Machines.Login login = world.machines.login;
    return accounts.get(order).stream().allMatch((login.path() + login.account())::equals);
  }

  synchronized void carryOut(Effect effect, int order, String key) {
    done.add(new Done(effect, order, key, world.now()));
    world.story.tell("  The provider carries out the %s for order %d.", effect, order);
  }

  @Override
  public synchronized void handle(HttpExchange http) throws IOException {
    try (http) {
      String path = http.getRequestURI().getPath();
      int slash = path.lastIndexOf('/');
      Effect effect = Effect.valueOf(path.substring(slash + 1).toUpperCase(Locale.ROOT));
      String account =
          path.substring(0, slash)
              + String.valueOf(http.getRequestHeaders().getFirst("Authorization"))
                  .replaceFirst(" .*", "");
      int order = World.orderIn(new String(http.getRequestBody().readAllBytes(), UTF_8));
      int status =
          respond(effect, order, account, http.getRequestHeaders().getFirst("Idempotency-Key"));
      byte[] body = (status == 200 ? "done" : "failed").getBytes(UTF_8);
      http.sendResponseHeaders(status, body.length);
      http.getResponseBody().write(body);
    }
  }

  private int respond(Effect effect, int order, String account, String key) {
    if (effect == Effect.CHARGE) {
      accounts.put(order, account);
    }
    if (effect == Effect.MAIL_TO_SELLER) {
      confirmedMails.add(order);
    }
    Kind fault = faults.get(effect).poll();
    if (fault == null || fault == Kind.FAIL_AFTER_ACTING || fault == Kind.CRASH_AFTER_REQUEST) {
      Instant forgetBefore = world.now().minus(Duration.ofDays(1));
      if (effect != Effect.CHARGE
          || keys.getOrDefault(account + key, Instant.MIN).isBefore(forgetBefore)) {
        keys.put(account + key, world.now());
        carryOut(effect, order, key);
      }
    }
    if (fault == null) {
      return 200;
    }
    world.story.tell(fault, "  At the %s for order %d, %s.", effect, order, fault.words);
    if (fault == Kind.CRASH_BEFORE_REQUEST || fault == Kind.CRASH_AFTER_REQUEST) {
      world.consumer(effect.consumer).crash();
    }
    return switch (fault) {
      case TOO_MANY_REQUESTS -> 429;
      case BAD_REQUEST -> 400;
      default -> 502;
    };
  }
}

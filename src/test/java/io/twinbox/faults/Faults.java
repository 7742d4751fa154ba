package io.twinbox.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.faults.Provider.Trouble;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.FileSystemUtils;

/** A consumer with several pods, and what can go wrong with it. */
abstract class Faults extends TwinboxTest {

  enum Kind {
    HANDLER_ERRORS,
    LONG_LOCK,
    DATABASE_OUTAGE,
    KILL,
    FREEZE,
    DUPLICATES,
    EXPIRED_LEASES,
    QUIET,
    TOO_MANY_REQUESTS,
    UNAVAILABLE,
    REFUSAL,
    SLOW,
    FINAL_ERROR,
    REPLAYS,
    DISCARDS,
    PAUSE
  }

  /**
   * @param stopsAll whether even healthy keys may have to wait for its end
   * @param meanwhile runs many times a second
   */
  record Fault(String name, boolean stopsAll, Runnable meanwhile, Runnable end) {}

  static final List<String> CUSTOMERS =
      IntStream.range(0, 16).mapToObj(i -> i < 13 ? "c" + i : "c" + i + "*").toList();

  private static final Runnable NOTHING = () -> {};

  /** Decides the faults. What happens while one lasts has a generator of its own. */
  Random random;

  Events events;
  Provider provider;
  Checker checker;
  Operator operator;
  boolean quiet;

  /** The effects and requests at the time when all pods had confirmed the pause, or null. */
  List<Long> atPause;

  private final String user = "pod_" + UUID.randomUUID().toString().replace("-", "");
  private final List<TwinboxProcess> pods = new ArrayList<>();
  private final List<SingleConnectionDataSource> sessions = new ArrayList<>();
  private Map<String, String> settings;

  /**
   * Starts one pod in this JVM, and others as processes, with no more rights than in production.
   */
  void begin(long seed, int processes) throws IOException {
    begin(seed, processes, Map.of());
  }

  void begin(long seed, int processes, Map<String, String> moreSettings) throws IOException {
    FileSystemUtils.copyRecursively(Path.of("src/test/resources/faults"), topicDir);
    jdbc = session();
    for (Path script :
        List.of(
            Path.of("sql/roles/create-roles.sql"),
            Path.of("sql/schema/R__roles.sql"),
            topicDir.resolve("tables.sql"))) {
      jdbc.execute(Files.readString(script));
    }
    jdbc.execute(
        "CREATE ROLE %s LOGIN PASSWORD 'postgres' IN ROLE twinbox_consume".formatted(user));
    createTopicAndSubscription(true);
    // The first numbers of neighbouring seeds would be alike.
    random = new Random(new Random(seed).nextLong());
    events = new Events(jdbc, messages -> pubSub.addBacklog(TOPIC_PATH, messages));
    provider = new Provider(events::get, seed);
    checker = new Checker(jdbc, events, provider);
    operator = new Operator(jdbc, events, provider, checker);
    settings =
        Map.of(
            "service.url",
            provider.url(),
            "spring.datasource.username",
            user,
            "spring.datasource.hikari.connection-timeout",
            "500",
            "twinbox.migrations",
            "wait",
            "twinbox.consume.lock-timeout",
            "1s",
            "twinbox.consume.max-attempts",
            "" + Checker.MAX_ATTEMPTS);
    settings = new HashMap<>(settings);
    settings.putAll(moreSettings);
    IntStream.range(0, processes).forEach(i -> pods.add(process()));
    start("consume", settings.entrySet().stream().map(Object::toString).toArray(String[]::new));
    awaitPods();
  }

  void awaitPods() {
    pods.forEach(TwinboxProcess::ready);
  }

  @AfterEach
  void endAll() {
    pods.forEach(TwinboxProcess::close);
    provider.close();
    sessions.forEach(SingleConnectionDataSource::destroy);
  }

  private JdbcTemplate session() {
    SingleConnectionDataSource session =
        new SingleConnectionDataSource(
            databaseUrl, LocalPostgres.USER, LocalPostgres.PASSWORD, true);
    sessions.add(session);
    return new JdbcTemplate(session);
  }

  private TwinboxProcess process() {
    TwinboxProcess.Launch pod = configure(TwinboxProcess.classes("faults"), "consume");
    settings.forEach(
        (name, value) -> pod.with(name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value));
    return pod.start();
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  Fault begin(Kind kind) {
    Random chance = new Random(random.nextLong());
    List<String> shuffled = new ArrayList<>(CUSTOMERS);
    Collections.shuffle(shuffled, chance);
    List<String> some = shuffled.subList(0, 1 + chance.nextInt(8));
    String name = kind.name();
    return switch (kind) {
      case HANDLER_ERRORS -> handlerErrors(some, chance);
      case LONG_LOCK -> lock(some);
      case DATABASE_OUTAGE -> outage();
      case PAUSE -> pause();
      case KILL -> kill(chance.nextInt(pods.size()));
      case FREEZE -> freeze(chance.nextInt(pods.size()));
      case DUPLICATES -> {
        pubSub.faults().redeliverAcknowledged(0.2, chance.nextLong());
        pubSub.faults().deliverTwice(0.5, chance.nextLong());
        yield new Fault(name, false, NOTHING, pubSub.faults()::clear);
      }
      case EXPIRED_LEASES ->
          new Fault(name, false, sometimes(chance, pubSub::expireLeases), NOTHING);
      case QUIET -> new Fault(name, false, () -> quiet = true, () -> quiet = false);
      case REPLAYS -> new Fault(name, false, sometimes(chance, operator::replay), NOTHING);
      case DISCARDS -> new Fault(name, false, () -> operator.discard(chance), NOTHING);
      case TOO_MANY_REQUESTS, UNAVAILABLE, REFUSAL, SLOW, FINAL_ERROR ->
          trouble(Trouble.valueOf(name), chance.nextInt(3) == 0 ? null : some);
    };
  }

  private static Runnable sometimes(Random chance, Runnable action) {
    return () -> {
      if (chance.nextInt(10) == 0) {
        action.run();
      }
    };
  }

  private Fault handlerErrors(List<String> customers, Random chance) {
    Runnable poison =
        () ->
            customers.forEach(customer ->
                events.sendPoison(
                    customer, 1 + chance.nextInt(Checker.MAX_ATTEMPTS), chance.nextBoolean()));
    poison.run();
    return new Fault("HANDLER_ERRORS for " + customers, false, NOTHING, NOTHING);
  }

  private Fault lock(List<String> customers) {
    JdbcTemplate holder = session();
    holder.execute("BEGIN");
    Runnable lock =
        () ->
            holder.queryForList(
                "SELECT FROM balance WHERE customer = ANY (?) FOR UPDATE SKIP LOCKED",
                (Object) customers.toArray(String[]::new));
    return new Fault("LONG_LOCK for " + customers, false, lock, () -> holder.execute("COMMIT"));
  }

  private Fault outage() {
    Runnable disconnect =
        () -> {
          jdbc.execute("ALTER ROLE " + user + " NOLOGIN");
          jdbc.queryForList(
              "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = ?", user);
        };
    return new Fault(
        "DATABASE_OUTAGE", true, disconnect, () -> jdbc.execute("ALTER ROLE " + user + " LOGIN"));
  }

  private Fault pause() {
    jdbc.queryForList("SELECT twinbox_pause('consume', 'ledger', 'a fault')");
    Runnable nothingHappens =
        () -> {
          if (atPause != null || count("twinbox_pause_status WHERE still_running IS NULL") == 1) {
            List<Long> now = List.of(count("entry"), count("attempt"), provider.requests());
            atPause = atPause == null ? now : atPause;
            assertThat(now).as("effects, attempts and requests during a pause").isEqualTo(atPause);
          }
        };
    return new Fault(
        "PAUSE",
        true,
        nothingHappens,
        () -> {
          nothingHappens.run();
          atPause = null;
          jdbc.queryForList("SELECT twinbox_resume('consume', 'ledger', 'a fault')");
        });
  }

  private Fault kill(int pod) {
    checker.podInterrupted();
    pods.get(pod).kill9();
    // A pause would wait a minute for it.
    jdbc.update("DELETE FROM twinbox_process WHERE process LIKE ?", pods.get(pod).pid() + "@%");
    // Pub/Sub would wait a minute.
    pubSub.expireLeases();
    int sent = events.count();
    shortenAttempts(sent);
    return new Fault(
        "KILL of pod " + pod,
        false,
        NOTHING,
        () -> {
          pubSub.expireLeases();
          shortenAttempts(sent);
          // A short run would end before it has started.
          if (!pods.get(pod).isAlive() && pods.size() > 1) {
            pods.set(pod, process());
          }
        });
  }

  /** Has the trigger hurry make the first events due soon, which a killed pod may have taken. */
  private void shortenAttempts(int firstEvents) {
    jdbc.update(
        """
        UPDATE transactional_inbox_dead_letter
        SET due_at = due_at
        WHERE id IN (SELECT id FROM transactional_inbox_dead_letter
                     WHERE CAST(idempotency_key AS int) < ? AND due_at > now() + interval '15 s'
                     FOR UPDATE SKIP LOCKED)
        """,
        firstEvents);
  }

  /** It keeps its stream, its locks and its calls, and goes on with them afterwards. */
  private Fault freeze(int pod) {
    TwinboxProcess frozen = pods.get(pod);
    checker.podInterrupted();
    frozen.signal("STOP");
    return new Fault(
        "FREEZE of pod " + pod,
        true,
        NOTHING,
        () -> {
          pubSub.expireLeases();
          frozen.signal("CONT");
        });
  }

  /**
   * @param customers null for all
   */
  private Fault trouble(Trouble trouble, List<String> customers) {
    return new Fault(
        trouble + " for " + (customers == null ? "all" : customers),
        customers == null,
        NOTHING,
        provider.fail(
            trouble, event -> customers == null || customers.contains(event.customer()), 1));
  }
}

package io.twinbox.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.util.ReflectionTestUtils.getField;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.command.NightlyReconcile;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.Pause;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.produce.ProduceTicks;
import io.twinbox.project.Folder;
import io.twinbox.serve.UptimePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.ProducerTemplate;
import org.springframework.boot.health.contributor.Health;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** A project's folders, which run with their real routes and schedules on a simulated clock. */
final class Project implements AutoCloseable {
  static final String OFTEN = "";
  static final String DAILY = "0 6 * * * UTC";

  static final String MONTHLY = "0 6 2 * * UTC";
  static final String ON_DEMAND = "on-demand";
  static final Duration MAX_WAIT = Duration.ofDays(9);
  private static final Path FILES = Path.of("src/test/resources/simulation/life");

  /** A folder of the project. Its pod is null while it is not deployed. */
  static class Part {
    final String name;
    final Map<String, String> files = new HashMap<>();
    final Map<String, Object> settings = new TreeMap<>();
    String topic;
    String routes = "dispatch,maintain";
    Pod pod;
    boolean isRetired;

    /** Whether it belongs to another project, with a database and an uptime path of its own. */
    boolean isElsewhere;

    Part(String name, String topic) {
      this.name = name;
      this.topic = topic;
    }
  }

  /** A query with a table of its own or, without a schedule, a service that emits events. */
  static final class Source extends Part {
    final String schedule;
    final List<Order> orders = new ArrayList<>();
    boolean isQuiet;
    boolean isLoadedNightly;
    boolean isForgotten;
    boolean hasIgnoredSchedule;

    Source(String name, String topic, String schedule, Instant from) {
      super(name, topic);
      this.schedule = schedule;
      if (schedule != null) {
        routes = "produce,dispatch,maintain";
        files.put("query.sql", file("query.sql").replace("SOURCE", name));
        settings.put("twinbox.source", name);
        settings.put("twinbox.produce.from", from);
        settings.put("twinbox.produce.schedule", schedule);
        settings.put("twinbox.produce.max-wait", MAX_WAIT.toDays() + "d");
      }
    }
  }

  /** A consumer that books orders. With a filter, it receives only those with even numbers. */
  static final class Ledger extends Part {
    final boolean hasFilter;
    final List<PubsubMessage> backlog = new ArrayList<>();
    final Set<Integer> owed = new TreeSet<>();
    final Set<Integer> publishedWhileGone = new HashSet<>();
    Instant began;
    boolean isStopped;
    boolean losesNext;
    boolean hasBeenBroken;
    boolean lacksOrdering;
    boolean isGivenUp;

    Ledger(String name, String topic, boolean hasOwnKey, boolean hasFilter) {
      super(name, topic);
      this.hasFilter = hasFilter;
      routes = "consume,maintain";
      Stream.of("handle.camel.yaml", "book.sql").forEach(it -> files.put(it, file(it)));
      settings.put("twinbox.consumer", name);
      settings.put("subscription.name", name);
      settings.put("twinbox.consume.key", hasOwnKey ? "payload.order" : "attributes.outbox_id");
      settings.put("twinbox.subscription.receives-all", hasFilter ? "false" : "");
    }

    void compareWith(Source... sources) {
      List<String> names = Stream.of(sources).map(it -> it.name).toList();
      String rows = "SELECT * FROM shop." + String.join(" UNION ALL SELECT * FROM shop.", names);
      for (String side : List.of("sum.totals.bigquery.sql", "sum.totals.postgres.sql")) {
        files.put(
            side,
            file(side)
                .replace("ROWS", rows)
                .replace("EVERY", hasFilter ? "2" : "1")
                .replace("ORIGINS", "^%s/(%s)$".formatted(name, String.join("|", names))));
      }
    }

    /** Adds totals of all busy orders. Those by day leave out the last day, as in the manual. */
    void sumBy(String pair, String inBigQuery, String inPostgres) {
      boolean isByDay = pair.equals("days");
      files.put(
          pair + ".totals.bigquery.sql",
          "SELECT %s AS name, SUM(10) AS total, MAX(watermark) AS watermark FROM shop.busy %s GROUP BY 1"
              .formatted(inBigQuery, isByDay ? "WHERE DATE(busy.watermark) < DATE(@until)" : ""));
      files.put(
          pair + ".totals.postgres.sql",
          "SELECT %s AS name, sum(amount) AS total FROM booking WHERE origin LIKE '%%/busy' %s GROUP BY 1"
              .formatted(inPostgres, isByDay ? "AND ordered_at < CAST(:until AS date)" : ""));
    }

    boolean sumsByCustomer() {
      return files.containsKey("customers.totals.postgres.sql");
    }

    boolean hasTotals() {
      return files.keySet().stream().anyMatch(it -> it.endsWith(".totals.postgres.sql"));
    }
  }

  /** Each order is worth 10. */
  record Order(int number, Source source, Instant at) {
    String payload() {
      return "{\"order\": %d, \"origin\": \"%s\", \"at\": \"%s\"}"
          .formatted(number, source.name, at);
    }
  }

  final Path root;
  final Database database;
  private final Database otherDatabase;
  final TestBigQuery bigQuery = TestBigQuery.start("simulation");
  final List<Part> parts = new ArrayList<>();
  final List<Order> orders = new ArrayList<>();
  final Set<Integer> published = new HashSet<>();
  final Set<Order> withoutKey = new HashSet<>();
  final Map<String, Object> environment = new HashMap<>();
  final List<String> story = new ArrayList<>();
  Instant now = Instant.parse("2026-01-10T11:00:00Z");
  boolean hasUnconfirmedAddress;
  private int lastMessageId;

  Project(Path root, Database database, Database otherDatabase) {
    this.root = root;
    this.database = database;
    this.otherDatabase = otherDatabase;
    database.empty();
    otherDatabase.empty();
    tick();
    // The Pub/Sub address is a placeholder, because no simulated pod has a Pub/Sub client.
    environment.put("pubsub.emulator.host", bigQuery.url().replace("http://", ""));
    environment.put("bigquery.emulator.host", bigQuery.url());
    environment.put("google.cloud.project", "simulation");
    environment.put(
        "spring.datasource.url", Switchboard.add("commands", () -> database.connect(null)));
    environment.put("spring.datasource.username", LocalPostgres.USER);
    environment.put("spring.datasource.password", LocalPostgres.PASSWORD);
  }

  /** Returns the settings of a command that connects to the other project's outbox too. */
  Map<String, Object> withBothDatabases() {
    Map<String, Object> both = new HashMap<>(environment);
    for (String name : List.of("url", "username", "password")) {
      both.put("twinbox.reconcile.inbox." + name, environment.get("spring.datasource." + name));
    }
    both.put("spring.datasource.url", Switchboard.add("other", () -> otherDatabase.connect(null)));
    return both;
  }

  private Database databaseOf(Part part) {
    return part.isElsewhere ? otherDatabase : database;
  }

  boolean hasOwnDatabase(Part part) {
    return parts.stream().anyMatch(it -> it.isElsewhere && it.topic.equals(part.topic));
  }

  boolean isBroken(Ledger ledger) {
    String broken = "SELECT FROM simulation.faulty_handler WHERE consumer = 'broken ' || ?";
    return !database.jdbc.queryForList(broken, ledger.name).isEmpty();
  }

  Source[] sourcesOf(Part part) {
    return all(Source.class).stream()
        .filter(it -> it.topic.equals(part.topic))
        .toArray(Source[]::new);
  }

  private static String file(String name) {
    return Machines.read(FILES.resolve(name));
  }

  void tell(String what) {
    story.add(now.toString().substring(0, 16) + " " + what);
  }

  void tick() {
    now = now.plusMillis(1);
    parts.stream().filter(it -> it.isElsewhere).forEach(it -> otherDatabase.setClock(now));
    database.setClock(now);
  }

  <T extends Part> List<T> running(Class<T> kind) {
    return all(kind).stream().filter(it -> it.pod != null && !it.isElsewhere).toList();
  }

  <T extends Part> List<T> all(Class<T> kind) {
    return parts.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Writes the folder, and starts or restarts its process. */
  void deploy(Part part) throws IOException {
    remove(part);
    if (!parts.contains(part)) {
      parts.add(part);
    }
    part.settings.put("topic.name", part.topic);
    tell("deploy %s with %s".formatted(part.settings, part.files.keySet()));
    Path project = part.isElsewhere ? root.resolveSibling(root.getFileName() + "-other") : root;
    Path dir = Files.createDirectories(project.resolve("topics").resolve(part.name));
    Files.write(
        dir.resolve("topic.properties"),
        part.settings.entrySet().stream().map(Object::toString).toList());
    for (Map.Entry<String, String> file : part.files.entrySet()) {
      Files.writeString(dir.resolve(file.getKey()), file.getValue());
    }
    if (part instanceof Source source) {
      load(source);
    } else if (part instanceof Ledger ledger && ledger.began == null) {
      ledger.began = now;
    }
    Map<String, Object> settings = new HashMap<>(environment);
    settings.putAll(Map.of("twinbox.routes", part.routes, "twinbox.reconcile.scheduled", true));
    tick();
    part.pod = new Pod(part.name, dir, () -> databaseOf(part), settings);
    part.pod.publisher = events -> publish(events, part);
    part.pod.start();
    part.isRetired = false;
    call(part, "io.twinbox.operate.ExpectedPairs", "recordOnce");
    call(part, "produceTicks", "report");
    part.pod.maintain();
    reconcileIfDue();
  }

  static void call(Part part, String bean, String method) {
    invokeMethod(part.pod.beans.getBean(bean), method);
  }

  void remove(Part part) throws IOException {
    if (part.pod != null) {
      part.pod.close();
      FileSystemUtils.deleteRecursively(part.pod.folder);
      part.pod = null;
    }
  }

  /** Adds an order to the source's table. A service also emits or schedules it. */
  Order place(Source source, Instant at, String topic) {
    Order order = new Order(orders.size(), source, at);
    orders.add(order);
    source.orders.add(order);
    load(source);
    if (source.schedule == null && at.isAfter(now)) {
      schedule(order, at);
    } else if (source.schedule == null) {
      databaseOf(source)
          .jdbc
          .queryForList(
              "SELECT outbox_put(?, CAST(? AS text), event_key => ?, ordering_key => ?)",
              topic,
              order.payload(),
              "" + order.number,
              "customer-" + order.number % 3);
    }
    return order;
  }

  void schedule(Order order, Instant due) {
    database.jdbc.queryForList(
        "SELECT outbox_schedule(?, CAST(? AS text), event_key => ?, due_at => CAST(? AS timestamptz))",
        order.source.topic,
        order.payload(),
        "" + order.number,
        due.toString());
  }

  void load(Source source) {
    ((Map<?, ?>) getField(bigQuery, "tables")).remove("shop." + source.name);
    bigQuery.createTable("shop", source.name, file("schema.json"));
    bigQuery.append("shop", source.name, source.orders.stream().map(this::row).toList());
  }

  private String row(Order order) {
    return Terminal.JSON
        .createObjectNode()
        .put("number", order.number)
        .put("event_key", withoutKey.contains(order) ? null : "" + order.number)
        .put("payload", order.payload())
        .put("watermark", order.at.toString())
        .toString();
  }

  private Map<String, Object> publish(List<?> events, Part publisher) {
    Object topic = publisher.settings.getOrDefault("twinbox.dispatch.topic", publisher.topic);
    assertThat(hasUnconfirmedAddress && !publisher.isElsewhere).as("A copy publishes").isFalse();
    List<String> ids = new ArrayList<>();
    for (Object event : events) {
      ids.add("" + ++lastMessageId);
      PubsubMessage message =
          ((PubsubMessage) getField(event, "message"))
              .toBuilder()
                  .setMessageId("" + lastMessageId)
                  .setPublishTime(Timestamps.fromMillis(now.toEpochMilli()))
                  .build();
      int order = Broker.orderIn(message);
      boolean isNew = published.add(order);
      for (Ledger ledger : all(Ledger.class)) {
        if (ledger.topic.equals(topic) && (!ledger.hasFilter || order % 2 == 0)) {
          if (isNew) {
            ledger.owed.add(order);
          }
          if (ledger.pod == null) {
            ledger.publishedWhileGone.add(order);
          }
          // docs/guarantees.md promises no alarm for a loss under a misspelt name.
          if (isNew && ledger.losesNext && topic.equals(publisher.topic)) {
            tell("%s loses order %d".formatted(ledger.name, order));
            ledger.losesNext = false;
          } else {
            // OrderingKeys marks the messages of a subscription without ordering like this.
            ledger.backlog.add(
                ledger.lacksOrdering
                    ? message.toBuilder().putAttributes("CamelTwinboxUnordered", "").build()
                    : message);
          }
        }
      }
    }
    return Map.of(
        "published",
        events.stream().map(it -> (Long) getField(it, "seq")).toArray(Long[]::new),
        "messageIds",
        ids.toArray(String[]::new),
        "refused",
        new Long[0],
        "errors",
        new String[0]);
  }

  /** Moves the clock, and lets each process do what is due by then. */
  void passUntil(Instant time) throws Exception {
    now = time;
    tick();
    // The consumers have been renewing their names all along.
    database.jdbc.update(
        "UPDATE transactional_inbox_consumer SET seen_at = now() WHERE consumer = ANY (?)",
        (Object) running(Ledger.class).stream().map(it -> it.name).toArray(String[]::new));
    for (Part part : running(Part.class)) {
      part.pod.heartbeat();
      ConfigurableApplicationContext beans = part.pod.beans;
      if (part.routes.contains("produce")) {
        beans
            .getBean(ProduceTicks.class)
            .runIfDue(
                beans.getBean(ProducerTemplate.class), beans.getBean("producePause", Pause.class));
      }
    }
    flow();
  }

  void flow() {
    tick();
    for (Part part : parts) {
      String due =
          "SELECT FROM (SELECT topic_name FROM pubsub_outbox_queue UNION SELECT topic_name FROM pubsub_outbox_scheduled WHERE due_at <= now()) AS due WHERE topic_name = ?";
      boolean mayPublish = part.pod != null && part.routes.contains("dispatch");
      while (mayPublish && !databaseOf(part).jdbc.queryForList(due, part.topic).isEmpty()) {
        mayPublish = part.pod.dispatch();
      }
    }
    long oldest = now.minus(Duration.ofDays(7)).getEpochSecond();
    for (Ledger ledger : running(Ledger.class)) {
      ledger.backlog.removeIf(it ->
          it.getPublishTime().getSeconds() < oldest
              || (!ledger.isStopped && ledger.pod.deliver(it)));
      while (ledger.hasBeenBroken && ledger.pod.attemptStored()) {
        tick();
      }
    }
    tick();
  }

  void reconcileIfDue() {
    for (Part part : running(Part.class)) {
      if (!part.files.isEmpty()) {
        tick();
        NightlyReconcile.runIfDue(
            TopicSettings.with(part.pod.beans.getEnvironment(), environment),
            part.pod.beans.getBean(DataSource.class));
      }
    }
  }

  void setStopped(Ledger ledger, boolean isStopped) throws Exception {
    CamelContext camel = ledger.pod.beans.getBean(CamelContext.class);
    if (isStopped) {
      camel.getRouteController().stopRoute("consume");
    } else {
      camel.getRouteController().startRoute("consume");
    }
    ledger.isStopped = isStopped;
    ledger.pod.heartbeat();
  }

  Health path() {
    Map<Folder, ConfigurableApplicationContext> folders = new LinkedHashMap<>();
    running(Part.class)
        .forEach(it ->
            folders.put(new Folder(it.pod.folder, it.topic, "", it.name, false), it.pod.beans));
    return UptimePath.look(folders, now);
  }

  @Override
  public void close() {
    parts.stream().filter(it -> it.pod != null).forEach(it -> it.pod.close());
    bigQuery.close();
  }
}

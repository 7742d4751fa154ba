package io.twinbox.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.operate.Console;
import io.twinbox.simulation.Project.Ledger;
import io.twinbox.simulation.Project.Part;
import io.twinbox.simulation.Project.Source;
import java.io.IOException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Three months in the life of a random project. Checks the alarm's promises after each step. */
final class Life {
  static final String ENDLESS = " UNION ALL SELECT 0, 0 FROM pg_sleep(3600)";

  /** Two nights, and two hours for the run. */
  private static final Duration TWO_NIGHTS = Duration.ofHours(50);

  enum Incident {
    MISSPELT_TOPIC,
    LATE_ROW,
    FORGOTTEN_QUERY,
    RARE_QUERY,
    LOST_EVENT,
    TENFOLD,
    ENDLESS_TOTALS,
    STOPPED_ROUTE,
    REMOVED_CONSUMER,
    REMOVED_QUERY,
    RETURN,
    NEW_CONSUMER,
    OTHER_PUBLISHER,
    OUTAGE,
    FAILURE_BY_HAND,
    ROW_WITHOUT_KEY,
    OWN_DATABASE,
    BROKEN_CONSUMER,
    REMOVED_TOPIC,
    UNORDERED_SUBSCRIPTION,
    NEW_ADDRESS,
    MOVED_SCHEDULE,
    BUSY_CUSTOMER
  }

  final Set<Incident> incidents = new TreeSet<>();
  final Alerts alerts = new Alerts();
  int alarms;

  private final Project project;
  private final OnCall operator;
  private final Random random;
  private final Map<String, Instant> wrongSince = new HashMap<>();

  /** What was wrong at the last step, if the path said 503 then. */
  private Set<String> reported = Set.of();

  /** A fault that ends by itself is reported until the next night. */
  private Instant mayBeRedUntil = Instant.MIN;

  private boolean hasOutage;

  /**
   * A source that has an applied and an unread order just before each nightly reconcile, or null.
   */
  private Source busy;

  Life(Project project, long seed) {
    this.project = project;
    this.operator = new OnCall(project);
    // Neighbouring seeds would begin with similar numbers.
    this.random = new Random(new Random(seed).nextLong());
  }

  void live() throws Exception {
    addTopic(pick(Project.MONTHLY, Project.MONTHLY, Project.ON_DEMAND));
    addTopic(pick(Project.OFTEN, Project.DAILY, null));
    pass(92, true);
  }

  void liveWithBusyCustomer(boolean isOvercharged) throws Exception {
    addBusyCustomer(isOvercharged);
    pass(7, false);
  }

  private void pass(int days, boolean hasIncidents) throws Exception {
    Instant midnight = project.now.truncatedTo(ChronoUnit.DAYS);
    int redDays = 0;
    int patience = 0;
    for (int day = 0; day < days; day++) {
      project.passUntil(midnight.plus(Duration.ofHours(22)));
      work(day);
      if (hasIncidents
          && redDays == 0
          && wrongSince.isEmpty()
          && day < 88
          && random.nextInt(3) == 0) {
        plant();
        // Some operators are away for longer than Pub/Sub, the outbox and reconcile look back.
        patience = pick(0, 0, 0, 1, 1, 3, 3, 3, 9, day < 30 ? 62 : 3);
      }
      midnight = midnight.plus(Duration.ofDays(1));
      project.passUntil(project.now.plus(Duration.ofMinutes(16)));
      check();
      night(midnight.plus(Duration.ofMinutes(4 * 60 + 10)));
      project.passUntil(midnight.plus(Duration.ofHours(6)));
      redDays = check() ? redDays + 1 : 0;
      if (redDays > patience || (redDays > 0 && day == days - 1)) {
        repair();
        redDays = 0;
      }
    }
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private <T> T any(List<T> all, Predicate<T> fits) {
    List<T> fitting = all.stream().filter(fits).toList();
    return fitting.isEmpty() ? null : fitting.get(random.nextInt(fitting.size()));
  }

  private String name(String kind) {
    return kind + project.parts.size();
  }

  private void addTopic(String schedule) throws IOException {
    Source source = new Source(name("source"), name("topic"), schedule, project.now);
    source.isQuiet = random.nextInt(10) == 0;
    source.isLoadedNightly = schedule != null && random.nextBoolean();
    project.deploy(source);
    addLedger(source);
  }

  private void addLedger(Source source) throws IOException {
    boolean hasOwnKey = random.nextInt(3) == 0;
    Ledger ledger = new Ledger(name("ledger"), source.topic, hasOwnKey, random.nextInt(4) == 0);
    if (random.nextBoolean()) {
      ledger.compareWith(source);
      if (hasOwnKey) {
        ledger.settings.put("twinbox.produce.from", project.now);
      }
    }
    project.deploy(ledger);
  }

  private void work(int day) {
    for (Source source : project.all(Source.class)) {
      if (source.pod == null) {
        continue;
      }
      if (Project.ON_DEMAND.equals(source.schedule) && !source.isForgotten && day % 7 == 6) {
        source.pod.produce("produce");
      }
      // The rows of a nightly load are dated before a run of the same day.
      Duration age = Duration.ofHours(source.isLoadedNightly && day > 0 ? 20 : 0);
      if (!source.isQuiet && random.nextInt(3) > 0) {
        project.place(source, project.now.minus(age), source.topic);
      }
    }
    project.running(Part.class).forEach(it -> it.pod.maintain());
  }

  private void night(Instant start) throws Exception {
    if (busy != null) {
      project.place(busy, start.minus(Duration.ofMinutes(10)), "");
      project.passUntil(start.minus(Duration.ofMinutes(5)));
      project.place(busy, start.minus(Duration.ofMinutes(2)), "");
    }
    project.passUntil(start);
    if (hasOutage) {
      project.bigQuery.faults().failJobs(1000, 400, "backendError");
      project.reconcileIfDue();
      project.bigQuery.faults().clear();
      project.passUntil(start.plus(Duration.ofMinutes(2)));
      check();
      hasOutage = false;
    }
    project.reconcileIfDue();
    if (!check() && busy != null) {
      assertThat(
              project.database.jdbc.queryForList(
                  "SELECT state FROM reconcile_status() WHERE name IN ('days', 'orders')",
                  String.class))
          .as("Totals by day, and those of init, while orders arrive")
          .allMatch("balanced"::equals);
    }
  }

  private void plant() throws Exception {
    Incident incident;
    do {
      incident = pick(Incident.values());
    } while ((incidents.contains(incident) && random.nextInt(4) > 0) || !plant(incident));
    incidents.add(incident);
  }

  /** Returns false if the incident cannot happen in this project now. */
  private boolean plant(Incident incident) throws Exception {
    Part part =
        any(
            project.parts,
            it ->
                (incident == Incident.RETURN ? it.isRetired : it.pod != null)
                    && fits(incident, it));
    if (part == null) {
      return false;
    }
    project.tell(incident + " " + part.name);
    switch (incident) {
      case MISSPELT_TOPIC -> project.place((Source) part, project.now, "misspelt" + part.topic);
      case LATE_ROW ->
          project.place((Source) part, lastRun(part).minus(Duration.ofHours(pick(2, 2, 70))), "");
      case FORGOTTEN_QUERY -> ((Source) part).isForgotten = true;
      case RARE_QUERY -> addFrequentAndRareQuery();
      case LOST_EVENT -> ((Ledger) part).losesNext = true;
      case TENFOLD -> bookTenfold(part);
      case ENDLESS_TOTALS -> {
        part.files.merge("sum.totals.postgres.sql", ENDLESS, String::concat);
        part.settings.put("twinbox.reconcile.timeout", "1s");
        project.deploy(part);
      }
      case STOPPED_ROUTE -> project.setStopped((Ledger) part, true);
      case REMOVED_CONSUMER, REMOVED_QUERY -> project.remove(part);
      case RETURN -> project.deploy(part);
      case NEW_CONSUMER -> {
        project.passUntil(project.now.plus(Duration.ofMinutes(16)));
        project.passUntil(project.now.plus(Duration.ofMinutes(16)));
        addLedger((Source) part);
      }
      case OTHER_PUBLISHER -> {
        Ledger ledger = new Ledger(name("ledger"), name("foreign"), true, true);
        project.deploy(ledger);
        project.database.jdbc.update(
            "INSERT INTO transactional_inbox VALUES (?, 'theirs')", ledger.name);
      }
      case OUTAGE -> hasOutage = true;
      case FAILURE_BY_HAND -> {
        project.bigQuery.faults().failJobs(1000, 403, "accessDenied");
        assertThat(operator.run("twinbox reconcile --consumer=" + part.name).out())
            .contains("Failed");
        project.bigQuery.faults().clear();
      }
      case ROW_WITHOUT_KEY -> {
        project.withoutKey.add(project.place((Source) part, project.now, ""));
        project.load((Source) part);
      }
      case OWN_DATABASE -> consumeFromAnotherDatabase();
      case BROKEN_CONSUMER -> breakHandler((Ledger) part);
      case UNORDERED_SUBSCRIPTION -> loseOrder((Ledger) part);
      case NEW_ADDRESS -> startAtNewAddress();
      case MOVED_SCHEDULE -> {
        Project.Order order =
            project.place((Source) part, project.now.plus(Duration.ofDays(2)), "");
        project.schedule(order, order.at().plus(Duration.ofHours(pick(25, -25, 720))));
        order.source().hasIgnoredSchedule = true;
      }
      case BUSY_CUSTOMER -> addBusyCustomer(project.orders.size() % 2 == 0);
      case REMOVED_TOPIC -> removeTopicWithScheduledEvents();
    }
    return true;
  }

  private boolean fits(Incident incident, Part part) {
    String schedule = part instanceof Source source ? source.schedule : null;
    boolean isFirst = !incidents.contains(incident);
    boolean isPlain = !part.topic.matches("mixed.*|busy") && !part.isElsewhere;
    return isPlain
        && switch (incident) {
          case MISSPELT_TOPIC -> part instanceof Source && schedule == null && isFirst;
          case MOVED_SCHEDULE -> part instanceof Source && schedule == null;
          // reconcile does not see a row from before the previous month.
          case LATE_ROW ->
              schedule != null
                  && lastRun(part).plus(Duration.ofDays(24)).isAfter(project.now)
                  && lastRun(part)
                      .minus(Duration.ofDays(3))
                      .isAfter((Instant) part.settings.get("twinbox.produce.from"));
          case FORGOTTEN_QUERY -> Project.ON_DEMAND.equals(schedule);
          case RARE_QUERY, OTHER_PUBLISHER, OWN_DATABASE, REMOVED_TOPIC, BUSY_CUSTOMER -> isFirst;
          case LOST_EVENT ->
              part instanceof Ledger ledger && (!ledger.hasFilter || ledger.hasTotals());
          case TENFOLD, ENDLESS_TOTALS, FAILURE_BY_HAND ->
              part instanceof Ledger ledger && ledger.hasTotals();
          case STOPPED_ROUTE -> part instanceof Ledger;
          case REMOVED_CONSUMER -> part instanceof Ledger && project.running(Part.class).size() > 3;
          // Nobody removes a query that still has rows to bill.
          case REMOVED_QUERY ->
              schedule != null
                  && project.running(Part.class).size() > 3
                  && ((Source) part)
                      .orders.stream().allMatch(it -> project.published.contains(it.number()));
          case NEW_CONSUMER -> part instanceof Source && project.parts.size() < 7;
          case ROW_WITHOUT_KEY -> schedule != null;
          case BROKEN_CONSUMER, UNORDERED_SUBSCRIPTION ->
              part instanceof Ledger
                  && Stream.of(project.sourcesOf(part)).anyMatch(it -> it.schedule == null);
          case RETURN -> !(part instanceof Ledger ledger && ledger.isGivenUp);
          case OUTAGE, NEW_ADDRESS -> true;
        };
  }

  private Instant lastRun(Part source) {
    return project
        .database
        .jdbc
        .queryForObject(
            "SELECT coalesce(max(started_at), 'epoch') FROM produce_run WHERE source = ? AND backfill = ''",
            Timestamp.class,
            source.name)
        .toInstant();
  }

  private void bookTenfold(Part ledger) {
    project.database.jdbc.update("INSERT INTO simulation.faulty_handler VALUES (?)", ledger.name);
  }

  /** The consumer has no totals, and loses its second event. */
  private void consumeFromAnotherDatabase() throws IOException {
    Source service = new Source(name("source"), name("topic"), null, project.now);
    service.isElsewhere = true;
    project.deploy(service);
    Ledger ledger = new Ledger(name("ledger"), service.topic, false, false);
    ledger.settings.put("twinbox.produce.from", project.now);
    project.deploy(ledger);
    project.place(service, project.now, service.topic);
    project.flow();
    ledger.losesNext = true;
    project.place(service, project.now, service.topic);
  }

  /** The first message of each ordering key fails, and holds back the others. */
  private void breakHandler(Ledger ledger) {
    ledger.hasBeenBroken = true;
    project.database.jdbc.update(
        "INSERT INTO simulation.faulty_handler VALUES (?)", "broken " + ledger.name);
    Source service = project.sourcesOf(ledger)[0];
    for (int i = 0; i < 12; i++) {
      project.place(service, project.now, service.topic);
    }
  }

  private void loseOrder(Ledger ledger) {
    ledger.hasBeenBroken = true;
    ledger.lacksOrdering = !ledger.settings.containsKey("twinbox.consume.keep-order");
    Source service = project.sourcesOf(ledger)[0];
    for (int i = 0; i < 6; i++) {
      project.place(service, project.now, service.topic);
    }
  }

  private void startAtNewAddress() throws Exception {
    project.flow();
    project.running(Part.class).forEach(it -> it.pod.stop());
    project.passUntil(project.now.plus(Duration.ofMinutes(2)));
    project.database.address++;
    project.hasUnconfirmedAddress = true;
    project.running(Part.class).forEach(it -> it.pod.start());
  }

  /** The first order has a group of its own. All later ones are in one sum. */
  private void addBusyCustomer(boolean isOvercharged) throws Exception {
    busy = new Source("busy", "busy", Project.OFTEN, project.now);
    Ledger ledger = new Ledger(name("ledger"), "busy", false, false);
    String customer = "LEAST(%s, " + (project.orders.size() + 1) + ")";
    ledger.sumBy("customers", customer.formatted("number"), customer.formatted("order_id"));
    project.deploy(busy);
    project.deploy(ledger);
    project.place(busy, project.now, "");
    project.passUntil(project.now.plus(Duration.ofMinutes(61)));
    if (isOvercharged) {
      bookTenfold(ledger);
    }
  }

  private void removeTopicWithScheduledEvents() throws IOException {
    Part topic = new Part("reminders", "reminders");
    project.deploy(topic);
    project.database.jdbc.queryForList(
        "SELECT outbox_schedule('reminders', 'due', due_at => now() + n * interval '1 day', event_key => 'K' || n) FROM generate_series(1, 150) AS n");
    project.remove(topic);
    project.parts.remove(topic);
  }

  /** The rare query has run once. From then on, the handler books tenfold. */
  private void addFrequentAndRareQuery() throws Exception {
    Instant from = project.now.minus(Duration.ofDays(1));
    Source frequent = new Source("frequent", "mixed", Project.DAILY, from);
    Source rare = new Source("rare", "mixed", Project.MONTHLY, from);
    Ledger ledger = new Ledger(name("ledger"), "mixed", false, false);
    ledger.compareWith(frequent, rare);
    project.deploy(ledger);
    project.deploy(frequent);
    operator.deploy(rare, false);
    project.place(rare, from.plusSeconds(60), "");
    rare.pod.produce("produce");
    project.passUntil(project.now);
    bookTenfold(ledger);
  }

  /** Checks the first two promises, and returns whether the path says 503. */
  private boolean check() {
    Truth truth = new Truth(project);
    Health path = project.path();
    boolean isRed = path.getStatus().equals(Status.DOWN);
    wrongSince.keySet().retainAll(truth.promised());
    truth.promised().forEach(it -> wrongSince.putIfAbsent(it, project.now));
    boolean isUnchanged = !reported.isEmpty() && truth.promised().containsAll(reported);
    if (!truth.wrong.isEmpty()) {
      mayBeRedUntil = project.now.plus(Duration.ofHours(30));
    }
    if (isRed) {
      assertThat(project.now).as("A false alarm: %s", path).isBefore(mayBeRedUntil);
      reported = reported.isEmpty() ? truth.wrong.keySet() : reported;
    } else {
      assertThat(wrongSince.keySet())
          .filteredOn(it -> wrongSince.get(it).plus(TWO_NIGHTS).isBefore(project.now))
          .as("Faults without an alarm")
          .isEmpty();
      assertThat(isUnchanged).as("The alarm for %s has ended by itself", reported).isFalse();
      reported = Set.of();
    }
    return isRed;
  }

  /** Checks the third promise. */
  private void repair() throws Exception {
    alarms++;
    for (Ledger ledger : project.running(Ledger.class)) {
      // A broken consumer may also be down by the time that somebody looks, or removed for good.
      if (project.isBroken(ledger) && random.nextInt(3) > 0) {
        ledger.isGivenUp = random.nextInt(3) > 0;
        project.remove(ledger);
        project.passUntil(project.now.plus(Duration.ofMinutes(31)));
      }
    }
    compareViews(true);
    Set<Integer> unapproved = new Truth(project).unapproved;
    operator.repairEverything();
    assertThat(unapproved).as("Unapproved orders").noneMatch(project.published::contains);
    project.all(Source.class).forEach(it -> it.isForgotten = false);
    reported = Set.of();
    mayBeRedUntil = Instant.MIN;
    assertThat(check()).as("The path after the repairs").isFalse();
    compareViews(false);
  }

  private void compareViews(boolean isRed) throws IOException {
    Console console = project.running(Part.class).get(0).pod.beans.getBean(Console.class);
    JsonNode shown =
        Terminal.JSON.readTree(
            "[%s, %s]".formatted(console.run("overview", "{}", "", false), console.otherTopics()));
    List<String> advice =
        operator.trouble().stream().map(row -> row.get("advice").asText()).toList();
    assertThat(advice.isEmpty()).as("The overview is ok").isEqualTo(!isRed);
    assertThat(shown.findValuesAsText("advice"))
        .filteredOn(it -> !it.equals("null"))
        .containsExactlyInAnyOrderElementsOf(advice);
    if (isRed) {
      assertThat(project.path().getDetails().get("advice").toString().lines())
          .isNotEmpty()
          .allMatch(it -> advice.contains(it.split(": ", 2)[1]));
    }
    alerts.expect(project, isRed);
  }
}

package io.twinbox.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.command.cli.Shell;
import io.twinbox.simulation.Model.Order;
import io.twinbox.simulation.Terminal.Result;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A simulated operator who runs the repairs that the commands overview, failures and reconcile
 * suggest. The operator may postpone a repair, but never tells Twinbox anything false about a call
 * to an external service.
 */
final class Operator {

  static final String COMMIT = " --reason=simulation --yes";

  /** A repair command. {@code isTrue} checks that the reason for running it still holds. */
  record Repair(Pod where, String command, BooleanSupplier isTrue) {}

  boolean putsOff;

  private static final Pattern MISSING = Pattern.compile("\"(\\d+)\",\"total\",.*,-100\\b");

  private final World world;
  private final Machines machines;
  private final Terminal terminal;
  private final List<Repair> notebook = new ArrayList<>();

  Operator(World world, Terminal terminal) {
    this.world = world;
    this.machines = world.machines;
    this.terminal = terminal;
  }

  Result look(Pod where, String command) {
    world.tick();
    return terminal.run(where, command, world.now());
  }

  /** Returns whether the FROM clause finds a row in any database. Used to skip slow commands. */
  boolean hasAlert(String rows) {
    return machines.databases().stream()
        .anyMatch(database -> !database.jdbc.queryForList("SELECT FROM " + rows).isEmpty());
  }

  Result run(Pod where, String command) {
    long before = changes();
    String shown =
        command
            .replaceFirst("(env )?TWINBOX_TOPIC_DIR=\\S+ ", "")
            .replace("java -jar twinbox.jar ", "")
            .replaceAll(" --(reason=\\S+|made=\\S+|yes|json)", "");
    Result result = look(where, command);
    boolean hadEffect = changes() != before;
    machines.pods.forEach(pod -> pod.heartbeatIsDue = true);
    String error = result.err().lines().reduce(result.out(), (first, last) -> last).strip();
    world.story.tell(
        "The operator runs `%s` in the folder of %s.%s",
        shown,
        where.name,
        hadEffect ? "" : result.exitCode() == 0 ? " It changes nothing." : " It fails: " + error);
    if (hadEffect) {
      world.story.count(shown.replaceFirst("^(env \\S+ )?(--\\S+ )?", "").split(" ")[0]);
    }
    return result;
  }

  private long changes() {
    String sql =
        "SELECT (SELECT count(*) FROM twinbox_audit) + (SELECT count(*) FROM pubsub_outbox)";
    return machines.databases().stream()
        .mapToLong(d -> d.jdbc.queryForObject(sql, Long.class))
        .sum();
  }

  void repair(Pod where, String command) {
    follow(new Repair(where, command, () -> true));
  }

  void follow(Repair repair) {
    notebook.add(repair);
    if (putsOff) {
      world.story.count(Kind.PUT_OFF);
    } else if (repair.isTrue.getAsBoolean()) {
      run(repair.where, repair.command);
    }
  }

  void runOldRepair(int choice) {
    putsOff = false;
    if (!notebook.isEmpty()) {
      Repair repair = Run.pick(notebook, choice);
      if (repair.isTrue.getAsBoolean()) {
        run(repair.where, repair.command);
        world.story.count(Kind.RUN_OLD_REPAIR);
      }
    }
  }

  void replayAll(Pod consumer, int choice) {
    if (consumer.isRunning()) {
      world.story.count(Kind.REPLAY_ALL);
      String error = Run.pick(List.of("", "400", "service"), choice);
      repair(consumer, "inbox-replay" + (error.isEmpty() ? "" : " --error-like=" + error) + COMMIT);
    }
  }

  void pause(int choice) {
    Pod pod = Run.pick(machines.pods, choice);
    String part = pod != machines.orders ? "consume" : choice / 4 % 2 == 0 ? "dispatch" : "produce";
    if (pod.isRunning()) {
      run(pod, "pause --part=" + part + COMMIT);
      world.story.count(Kind.PAUSE);
    }
  }

  void resume(List<Pod> except) {
    if (!hasAlert("twinbox_pause")) {
      return;
    }
    for (Pod pod : machines.pods) {
      for (JsonNode row : look(pod, "overview --json").json()) {
        String part =
            switch (row.path("step").asText()) {
              case "BigQuery" -> "produce";
              case "outbox" -> "dispatch";
              default -> "consume";
            };
        if (row.path("state").asText().equals("paused")
            && row.path("name").asText().equals(pod.name)
            && !except.contains(pod)) {
          world.story.count(Kind.RESUME);
          run(pod, "resume --part=" + part + COMMIT);
        }
      }
    }
  }

  void reconcile(int choice) {
    Pod pod =
        Run.pick(
            List.of(
                machines.ledger, machines.orders, machines.ledger, machines.billing, machines.mail),
            choice);
    // reconcile needs to know from what time the topic reads rows (docs/guarantees.md). The first
    // run of produce records that time, so do not reconcile before it.
    if (pod.isRunning() && hasAlert("produce_run")) {
      reconcile(pod, choice / 4 % 2 == 0 ? "" : " --from=" + World.START.minus(Duration.ofDays(3)));
    }
  }

  boolean reconcileEverything() {
    long before = changes();
    for (Pod pod : machines.pods) {
      reconcile(pod, " --from=" + World.START.minus(Duration.ofDays(3)));
    }
    return changes() != before;
  }

  private void reconcile(Pod pod, String span) {
    // Passing a folder to `reconcile` works only if outbox and inbox share a database.
    boolean alone = machines.hasTwoDatabases() && pod != machines.mail;
    String from = span.isEmpty() && alone ? " --from=2026-02-01" : span;
    Path csv = machines.topics.resolve("differences.csv");
    String options = " --json --csv=" + Shell.quote(csv) + from;
    Result result = look(pod, "reconcile" + options + (alone ? "" : " " + pod.folder));
    world.story.count(Kind.RECONCILE);
    world.story.tell("The operator runs `reconcile%s` in the folder of %s.", from, pod.name);
    machines.inbox.jdbc.query(
        "SELECT result, since, until FROM reconcile_result WHERE checked_at = now()",
        row -> {
          Instant since = row.getTimestamp("since").toInstant();
          Instant until = row.getTimestamp("until").toInstant();
          world.story.count(row.getString("result"));
          world.story.tell(
              "  It says `%s` from %s until %s.", row.getString("result"), since, until);
          world.model.checkVerdict(
              row.getString("result"), since, until, from.isEmpty(), this::onlyWaits);
        });
    bookCorrections(csv);
    for (JsonNode state : result.json().findParents("repair")) {
      String command = state.path("repair").asText();
      if (state.path("repair").isTextual()) {
        repair(pod, command + (command.contains(" backfill ") ? "" : " --yes"));
      } else if (state.path("state").asText().equals("lost")) {
        // Republish the lost events. `reconcile` suggests no command for them, because they would
        // also reach consumers that were added later.
        for (JsonNode name : state.path("names")) {
          run(pod, "outbox-republish --ids=" + name.asText() + COMMIT);
        }
      }
    }
  }

  private void bookCorrections(Path csv) {
    for (MatchResult line : MISSING.matcher(Machines.read(csv)).results().toList()) {
      Order order = world.model.orders.get(Integer.parseInt(line.group(1)) - 1);
      world.story.tell("The operator books a correction for order %d.", order.number());
      world.story.count("correction");
      world.model.correct(order.number());
      machines.inbox.jdbc.update(
          "INSERT INTO booking VALUES (?, 'QUERY', ?, 100)",
          order.number(),
          Timestamp.from(order.at()));
    }
  }

  private boolean onlyWaits(int order) {
    return world.broker.backlog(machines.ledger).stream().anyMatch(m -> Broker.orderIn(m) == order)
        && world.stored(machines.ledger, "true").isEmpty()
        && !world.model.isExcused("ledger", order);
  }
}

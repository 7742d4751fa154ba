package io.twinbox.simulation;

import static io.twinbox.simulation.Operator.COMMIT;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.simulation.Model.Effect;
import io.twinbox.simulation.Operator.Repair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Simulates an operator who follows the advice that the command {@code failures} prints. */
final class Failures {

  private static final Pattern SETTLE =
      Pattern.compile("since (\\S+Z) .*(call-settle --made=FILE.*)");

  private static final Map<String, String> FUNCTIONS =
      Map.of(
          "call-answer", "call_answer(id, 'done', 'simulation')",
          "call-repeat", "call_repeat(ARRAY[id], false, 'simulation')",
          "call-never-made", "call_repeat(ARRAY[id], true, 'simulation')");

  private final World world;
  private final Machines machines;
  private final Operator operator;

  final Exports exports;

  boolean isHasty;

  Failures(World world, Operator operator) {
    this.world = world;
    this.machines = world.machines;
    this.operator = operator;
    this.exports = new Exports(world, operator);
  }

  /** Repairs the failures of all consumers, and returns whether there were any. */
  boolean settle(int choice) {
    return machines.consumers.stream().filter(consumer -> settle(consumer, choice)).count() > 0;
  }

  private boolean settle(Pod consumer, int choice) {
    if (world.stored(consumer, "true").isEmpty()
        && !operator.hasAlert("pubsub_outbox_queue WHERE attempts > 0")) {
      return false;
    }
    JsonNode groups = operator.look(consumer, "failures --json").json();
    // Collect the calls in doubt, because one run of call-settle settles them all.
    Map<String, Integer> inDoubt = new LinkedHashMap<>();
    String doubtAdvice = null;
    for (JsonNode group : groups) {
      world.story.count(Kind.SETTLE_FAILURES);
      String id = group.path("group").asText();
      String advice = group.path("advice").asText();
      if (group.path("part").asText().equals("outbox")) {
        operator.repair(consumer, "outbox-replay --ids=" + id + COMMIT);
      } else if (group.path("name").asText().equals(consumer.name)) {
        for (String key :
            operator
                .look(consumer, "failure-group --json --group=" + id)
                .json()
                .findValuesAsText("key")) {
          int order = world.stored(consumer, "true").get(key);
          if (world.model.isDropped(consumer.name, order)) {
            operator.run(consumer, "inbox-discard --ids=" + key + COMMIT);
          } else if (advice.contains("call-settle")) {
            world.model.checkDoubt(order);
            doubtAdvice = advice;
            inDoubt.put(key, order);
          } else if (advice.startsWith("These messages have not been attempted")) {
            String repair = isCopy(consumer, key, order) ? "inbox-discard" : "inbox-replay";
            operator.run(consumer, repair + " --ids=" + key + COMMIT);
          } else {
            repair(consumer, key, order, group.path("repairs").asText(), choice);
          }
        }
      }
    }
    if (doubtAdvice != null) {
      if (isHasty) {
        world.story.count(Kind.HASTE);
        IntStream.range(0, 3).forEach(way -> operator.replayAll(consumer, way));
      }
      settleDoubts(
          consumer, inDoubt, SETTLE.matcher(doubtAdvice).results().findAny().orElseThrow());
    }
    return !groups.isEmpty();
  }

  private boolean isCopy(Pod consumer, String key, int order) {
    String table = consumer == machines.ledger ? "booking" : "payment";
    Map<String, Integer> others =
        world.stored(
            consumer,
            "(replay OR due_at IS DISTINCT FROM 'infinity' OR reason NOT LIKE '%no event_key%')");
    others.remove(key);
    return consumer != machines.mail
        && (others.containsValue(order)
            || !machines
                .inbox
                .jdbc
                .queryForList("SELECT FROM %s WHERE order_id = ?".formatted(table), order)
                .isEmpty());
  }

  /**
   * Runs one of the repairs that Twinbox suggests for a message. Skips repairs that would tell
   * Twinbox something false, such as call-never-made for an order that was charged.
   */
  private void repair(Pod consumer, String key, int order, String offered, int choice) {
    List<Repair> fitting = new ArrayList<>();
    for (String name : offered.split(", ")) {
      String command =
          choice / 2 % 2 == 1 && FUNCTIONS.containsKey(name)
              ? "SELECT %s FROM inbox_message WHERE consumer = '%s' AND key = '%s'"
                  .formatted(FUNCTIONS.get(name), consumer.name, key)
              : name
                  + (name.equals("call-answer") ? " --answer=done --id=" : " --ids=")
                  + key
                  + COMMIT;
      if (name.equals("inbox-replay") || name.equals("call-repeat")) {
        fitting.add(new Repair(consumer, command, () -> true));
      } else if (name.equals("call-never-made") && seemsNeverMade(consumer, order)) {
        fitting.add(new Repair(consumer, command, () -> seemsNeverMade(consumer, order)));
      } else if (name.equals("call-same-account") && world.services.hasSameAccount(order)) {
        // Prefer this repair, because the operator need not check the external service's records.
        operator.follow(new Repair(consumer, command, () -> world.services.hasSameAccount(order)));
        return;
      } else if (name.equals("call-answer") && done(consumer, order) > 0) {
        fitting.add(new Repair(consumer, command, () -> finishByHand(consumer, order)));
      }
    }
    if (!fitting.isEmpty()) {
      operator.follow(Run.pick(fitting, choice));
    }
  }

  /** After a restore, acts as the operator who tells Twinbox which external calls were made. */
  private void settleDoubts(Pod consumer, Map<String, Integer> calls, MatchResult advice) {
    Instant since = Instant.parse(advice.group(1));
    List<String> byKey =
        world.services.done.stream()
            .filter(done -> done.effect() == Effect.CHARGE && !done.at().isBefore(since))
            .map(Services.Done::key)
            .toList();
    if (consumer == machines.billing && exports.settle(consumer, advice.group(2), since, byKey)) {
      return;
    }
    List<String> byContent =
        calls.keySet().stream()
            .filter(
                key -> done(consumer, calls.get(key)) > 0 && finishByHand(consumer, calls.get(key)))
            .toList();
    if (consumer == machines.mail && exports.settle(consumer, advice.group(2), since, byContent)) {
      return;
    }
    calls.forEach((key, order) -> {
      if (world.model.isForbidden(consumer.name, order)) {
        exports.run(consumer, "call-settle --made=FILE --others=waive --ids=" + key, byContent);
      }
    });
    exports.run(consumer, "call-settle --made=FILE --others=make-all", byContent);
  }

  private List<Effect> requests(Pod consumer) {
    return Services.REQUESTS.stream().filter(r -> r.consumer.equals(consumer.name)).toList();
  }

  private int done(Pod consumer, int order) {
    return requests(consumer).stream().mapToInt(r -> world.services.count(r, order)).sum();
  }

  /**
   * Returns whether the simulated operator will report the order's call as never made. The report
   * is sometimes wrong on purpose, to test that Twinbox does not resend a mail that it knows was
   * sent.
   */
  private boolean seemsNeverMade(Pod consumer, int order) {
    boolean isConfirmed =
        consumer == machines.mail && world.services.confirmedMails.contains(order);
    return !world.model.isForbidden(consumer.name, order)
        && done(consumer, order) == (isConfirmed ? 1 : 0);
  }

  private boolean finishByHand(Pod consumer, int order) {
    if (world.model.isForbidden(consumer.name, order)) {
      return false;
    }
    for (Effect request : requests(consumer)) {
      if (world.services.count(request, order) == 0) {
        world.story.tell("The operator makes the missing request by hand.");
        world.services.carryOut(request, order, "by hand");
      }
    }
    return true;
  }
}

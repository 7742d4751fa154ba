package io.twinbox.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import io.twinbox.command.Commands;
import io.twinbox.config.TopicSettings;
import io.twinbox.simulation.Project.Ledger;
import io.twinbox.simulation.Project.Order;
import io.twinbox.simulation.Project.Part;
import io.twinbox.simulation.Project.Source;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An operator who does what the overview advises, and runs only commands that Twinbox prints. */
final class OnCall {
  private final Project project;

  OnCall(Project project) {
    this.project = project;
  }

  List<JsonNode> trouble() {
    return run("twinbox overview --json")
        .json()
        .valueStream()
        .filter(row -> !row.get("health").asText().equals("ok"))
        .toList();
  }

  void repairEverything() throws Exception {
    for (int step = 0; step < 30; step++) {
      // The advice for a difference says to make the other repairs first.
      Optional<JsonNode> row =
          trouble().stream()
              .min(
                  Comparator.comparingInt(it ->
                      List.of("not received", "failed", "different", "overdue")
                          .indexOf(it.get("state").asText())));
      if (row.isEmpty()) {
        return;
      }
      project.tell("sees " + row.get());
      follow(row.get());
      project.passUntil(project.now.plusSeconds(1));
      project.passUntil(project.now.plus(Duration.ofMinutes(16)));
    }
    throw new AssertionError("The advice does not end the alarm");
  }

  private void follow(JsonNode row) throws Exception {
    String advice = row.get("advice").asText();
    String error = row.get("error").asText();
    List<String> names = List.of(row.get("name").asText().split("/"));
    Part part = project.parts.stream().filter(it -> names.contains(it.name)).findAny().orElse(null);
    boolean isGivenUp = part instanceof Ledger ledger && ledger.isGivenUp;
    if (advice.contains("`twinbox restore`")) {
      assertThat(run("twinbox restore").out()).contains("a move");
      // This is the step of docs/restore.md for the same database at a new address.
      run("twinbox restore --nothing-lost --reason=WHY --yes");
      project.hasUnconfirmedAddress = false;
      // The nightly reconcile has waited for the hold to end.
      project.passUntil(project.now.plusSeconds(5));
      project.reconcileIfDue();
    } else if (advice.contains("accept-changed")) {
      commit("accept-changed", advice);
      project.all(Source.class).forEach(it -> it.hasIgnoredSchedule = false);
    } else if (names.contains("reminders") || isGivenUp) {
      giveUp(part, advice);
    } else if (advice.contains("nothing tries its stored messages")) {
      project.deploy(part);
    } else if (advice.contains("no message ordering")) {
      ((Ledger) part).lacksOrdering = false;
      part.settings.put(find("`([\\w.-]+)=false`", advice), false);
      project.deploy(part);
    } else if (advice.contains("twinbox failures")) {
      mendHandler((Ledger) part, advice);
    } else if (advice.contains("by a business date")) {
      part.files.keySet().removeIf(it -> it.startsWith("customers."));
      ((Ledger) part).sumBy("days", "DATE(watermark)", "CAST(ordered_at AS date)");
      ((Ledger) part).sumBy("orders", "number", "order_id");
      project.deploy(part);
      reconcile(part, advice);
    } else if (advice.contains("Add totals")) {
      ((Ledger) part).compareWith(project.sourcesOf(part));
      project.deploy(part);
      run(command("reconcile", advice));
      repairWithBothDatabases(advice);
    } else if (advice.contains("both databases")
        && project.hasOwnDatabase(part)
        && repairWithBothDatabases(advice)) {
      project.tell("has repaired events");
    } else if (advice.contains("misspelt")) {
      String topic = find("topic.name=(\\w+)", advice);
      Part bridge = new Part(topic, topic);
      bridge.settings.put(
          find("`([\\w.]+)=THE_RIGHT_TOPIC", advice), topic.replace("misspelt", ""));
      project.deploy(bridge);
    } else if (advice.contains("twinbox retire")) {
      retire(part, row);
    } else if (advice.contains("deploy the query with")) {
      part.settings.put("twinbox.produce.lookback", find("lookback=(\\w+)", advice));
      project.deploy(part);
      reconcile(part, advice);
    } else if (advice.contains("emit them with")) {
      run(command("produce", advice));
      reconcile(part, advice);
    } else if (advice.contains("Start the route")) {
      project.setStopped((Ledger) part, false);
    } else if (advice.contains("corrected them in BigQuery")) {
      correctRows((Source) part);
      commit("produce-clear-rejects", advice);
    } else if (part.settings.remove("twinbox.reconcile.timeout") != null) {
      // A run by hand has no deadline, so mend endless totals before any other repair.
      part.files.replaceAll((name, text) -> text.replace(Life.ENDLESS, ""));
      project.deploy(part);
    } else if (error.contains("a topic of its own") && moveRareQuery(error, (Ledger) part)) {
      project.tell("has moved the rare query");
    } else {
      reconcile(part, advice);
    }
  }

  /** Takes the steps that are right only if something was removed on purpose. */
  private void giveUp(Part part, String advice) {
    List<String> commands = all("`(twinbox .+?)`", find("(?i)if [^.]+ on purpose(.+)", advice));
    assertThat(commands).isNotEmpty();
    for (String command : commands) {
      Terminal.Result result = run(command + " --yes");
      if (command.contains("retire") && result.exitCode() == 0) {
        part.isRetired = true;
      } else if (result.exitCode() != 0) {
        assertThat(result.err()).contains("still open", "overview says how");
        trouble().stream()
            .filter(it -> it.get("name").asText().matches(part.name + "(/.+)?"))
            .map(it -> it.get("advice").asText())
            .filter(it -> it.contains("reconcile-accept"))
            .forEach(it -> giveUp(part, it));
      }
    }
  }

  private void mendHandler(Ledger ledger, String advice) {
    project.database.jdbc.update(
        "DELETE FROM simulation.faulty_handler WHERE consumer = ?", "broken " + ledger.name);
    for (JsonNode group : run(command("failures", advice) + " --json").json()) {
      String repair = "twinbox %s --consumer=%s --ids=%s --reason=WHY --yes";
      String first = group.get("repairs").asText().split(",", 2)[0];
      run(repair.formatted(first, ledger.name, group.get("group").asText()));
    }
  }

  /** Returns whether there was something to repair. */
  private boolean repairWithBothDatabases(String advice) {
    Map<String, Object> both = project.withBothDatabases();
    String reconcile = find("`(twinbox reconcile [^`]+)`[^`]+both databases", advice);
    return repair(run(reconcile, both).out(), both);
  }

  /** Runs the repairs in the output of reconcile, and returns whether it has any. */
  private boolean repair(String out, Map<String, Object> environment) {
    List<String> repairs = all("To repair them, run:\\s+(.+)", out);
    for (String repair : repairs) {
      String command = repair + (repair.contains("--reason") ? " --yes" : "");
      assertThat(run(command, environment).exitCode()).isZero();
    }
    return !repairs.isEmpty();
  }

  private void correctRows(Source source) {
    project.withoutKey.clear();
    project.load(source);
  }

  private void retire(Part part, JsonNode row) throws IOException {
    boolean hasMoved = !part.topic.equals(row.get("topic").asText());
    assertThat(part.pod == null || hasMoved).as("Only what is gone needs to be retired").isTrue();
    Terminal.Result result = run(command("retire", row.get("advice").asText()) + " --yes");
    if (result.exitCode() == 0) {
      part.isRetired = !hasMoved;
    } else {
      assertThat(result.err()).contains("still open");
      project.deploy(part);
    }
  }

  private void reconcile(Part part, String advice) {
    Terminal.Result result = run(find("`(twinbox reconcile [^`]+ --scheduled)`", advice));
    String out = result.out();
    if (repair(out, project.environment)) {
      project.tell("has repaired events");
    } else if (out.contains("Correct them in BigQuery")) {
      correctRows((Source) part);
    } else if (advice.contains("--name=events:")
        && out.contains("  lost")
        && !result.err().contains("All of these faults were accepted")) {
      // They cannot be published again, so book them by hand.
      commit("reconcile-accept", advice);
      correctLedger((Ledger) part);
    } else if (advice.contains("--name=events:") && result.err().contains("no run can tell")) {
      correctLedger((Ledger) part);
      commit("reconcile-accept", advice);
    } else if (advice.contains("If the amounts still differ") && out.contains("Different")) {
      correctLedger((Ledger) part);
    } else if (advice.contains("a shorter time range")
        && trouble().stream().anyMatch(it -> it.get("advice").asText().equals(advice))) {
      for (Source source : project.sourcesOf(part)) {
        if (source.pod != null
            && source.schedule != null
            && !source.schedule.equals(Project.ON_DEMAND)) {
          run("twinbox produce --topic=%s --source=%s".formatted(source.topic, source.name));
        }
      }
    }
  }

  private void correctLedger(Ledger ledger) {
    project.tell("corrects the ledger " + ledger.name);
    project.database.jdbc.update(
        "DELETE FROM simulation.faulty_handler WHERE consumer = ?", ledger.name);
    project.database.jdbc.update(
        "DELETE FROM booking WHERE starts_with(origin, ?)", ledger.name + "/");
    for (int number : ledger.owed) {
      Order order = project.orders.get(number);
      project.database.jdbc.update(
          "INSERT INTO booking VALUES (?, ?, ?, 10)",
          number,
          ledger.name + "/" + order.source().name,
          Timestamp.from(order.at()));
    }
  }

  /** Takes the steps of docs/reconcile.md#a-frequent-and-a-rare-query, unless they are done. */
  private boolean moveRareQuery(String error, Ledger ledger) throws Exception {
    Source rare = source(find("with the source (\\w+)", error));
    if (!rare.topic.equals(ledger.topic)) {
      return false;
    }
    run("twinbox produce --topic=%s --source=%s".formatted(rare.topic, rare.name));
    project.passUntil(project.now.plus(Duration.ofMinutes(61)));
    run("twinbox produce --topic=%s --source=%s".formatted(rare.topic, rare.name));
    if (run("twinbox reconcile --consumer=" + ledger.name).out().contains("Different")) {
      correctLedger(ledger);
    }
    rare.topic += "rare";
    Ledger own = new Ledger(ledger.name + "rare", rare.topic, false, false);
    own.compareWith(rare);
    project.deploy(own);
    deploy(rare, true);
    ledger.compareWith(project.sourcesOf(ledger));
    project.deploy(ledger);
    return true;
  }

  /** Deploys a query whose name Twinbox refuses at first, as the refusal advises. */
  void deploy(Source source, boolean isRename) throws IOException {
    String refusal =
        Throwables.getRootCause(catchThrowable(() -> project.deploy(source))).getMessage();
    if (isRename) {
      source.settings.put(
          "twinbox.produce.from",
          find("produce.from=(\\S+) for \\w+ with the source " + source.name + "\\b", refusal));
    }
    assertThat(run("twinbox " + find("`(accept-name .+?)`", refusal)).exitCode()).isZero();
    project.deploy(source);
  }

  private void commit(String name, String advice) {
    assertThat(run(command(name, advice) + " --yes").exitCode()).isZero();
  }

  private static String command(String name, String advice) {
    return find("`(twinbox %s .+?)`".formatted(name), advice);
  }

  private static String find(String pattern, String text) {
    Matcher match = Pattern.compile(pattern).matcher(text);
    assertThat(match.find()).as("%s in %s", pattern, text).isTrue();
    return match.group(1);
  }

  private static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(it -> it.group(1)).toList();
  }

  private Source source(String name) {
    return project.all(Source.class).stream()
        .filter(it -> it.name.equals(name))
        .findAny()
        .orElseThrow();
  }

  Terminal.Result run(String command) {
    return run(command, project.environment);
  }

  private Terminal.Result run(String command, Map<String, Object> environment) {
    project.tick();
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        Commands.line(TopicSettings.read(project.root, environment), this::produce, null)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(
                command.replaceFirst("^(twinbox|java -jar \\S+) ", "").replace("'", "").split(" "));
    if (!command.contains("overview")) {
      project.tell("$ %s%n%s%s".formatted(command, out, err));
    }
    assertThat(exitCode).as("%s: %s", command, err).isNotIn(2, 3);
    return new Terminal.Result(exitCode, out.toString(), err.toString());
  }

  /** Runs produce or a backfill in the query's pod, instead of starting a new process for it. */
  private void produce(String[] options) {
    Pod pod = source(find("topic-dir=\\S+/(\\w+)", String.join(" ", options))).pod;
    for (String option : options) {
      if (option.matches("--twinbox.produce.(from|until)=.+")) {
        pod.settings.put(find("--(.+?)=", option), find("=(.+)", option));
      }
    }
    assertThat(pod.produce(pod.settings.isEmpty() ? "produce" : "produce-backfill")).isTrue();
    pod.settings.clear();
  }
}

package io.twinbox.operate;

import java.util.List;
import java.util.Map;

/**
 * The manual's name for a state that has another name in SQL and JSON. Scripts depend on those
 * values, so they are translated only where a command or the console shows them to people.
 *
 * @param column the column that contains the state
 * @param when regular expressions that a row's values must match for this name to apply
 * @param pattern a regular expression for the part of the value that the name replaces
 * @param text the name to show
 */
public record StateName(String column, Map<String, String> when, String pattern, String text) {

  private static final StateName MADE = prefix("call_state", "carried out", "made");
  private static final StateName NO_EFFECT =
      prefix("call_state", "not carried out", "without effect");
  private static final StateName DEAD_EVENT =
      new StateName("state", Map.of("part", "outbox"), "^dead$", "dead event");
  private static final StateName DEAD_LETTER = state("dead", "dead letter");

  /** A run of reconcile that has found a difference has not failed. */
  public static final StateName NEEDS_REPAIR =
      new StateName(
          "outcome",
          Map.of("run", ".*: The run found something to repair.*"),
          "^failed$",
          "needs repair");

  /** The names for the operation event, whose sentences also say why a repair skipped an id. */
  static final List<StateName> IN_EVENT =
      List.of(
          state("due", "unpublished"),
          state("waiting", "failing"),
          state("dead", "dead event"),
          prefix("outbox", "dead", "dead event"),
          prefix("outbox", "waits for", "unpublished, and waits for"),
          prefix("outbox", "rejected by Pub/Sub,", "failing. Pub/Sub has rejected it, and it"),
          prefix("inbox", "waits for", "held back by"),
          prefix("inbox", "failed,", "failing, and"),
          prefix(
              "inbox",
              "dead letter whose call was not made",
              "dead letter whose call had no effect"),
          prefix("inbox", "not received yet", "not received"));

  /** Returns the names to apply to an operation's rows, in order. A user's own has none. */
  public static List<StateName> of(SqlFile operation) {
    if (!operation.isBuiltIn()) {
      return List.of();
    }
    return switch (operation.name()) {
      case "event" -> IN_EVENT;
      case "status" ->
          List.of(
              state("due", "unpublished"),
              state("waiting", "failing"),
              DEAD_EVENT,
              DEAD_LETTER,
              state("amounts differ", "different"),
              state("database held", "on hold"));
      case "overview" ->
          List.of(
              new StateName("state", Map.of("step", "outbox"), "^waiting$", "unpublished"),
              new StateName("state", Map.of("step", "inbox"), "^waiting$", "stored"),
              new StateName("state", Map.of("step", "outbox"), "^dead$", "dead event"),
              DEAD_LETTER,
              state("held", "on hold"));
      case "search" ->
          List.of(
              state("waiting in the outbox", "unpublished"),
              state("waiting", "stored"),
              state("dead in the outbox", "dead event"),
              DEAD_LETTER,
              MADE,
              NO_EFFECT);
      case "outcome" -> List.of(NEEDS_REPAIR);
      case "failures" -> List.of(DEAD_EVENT, DEAD_LETTER, MADE, NO_EFFECT);
      case "inbox-dead", "inbox-failing", "inbox-discarded" -> List.of(MADE, NO_EFFECT);
      default -> List.of();
    };
  }

  /** Returns the name to show for a state in sql/reconcile/states.sql. */
  public static String inReconcile(String state) {
    return switch (state) {
      case "queued" -> "unpublished";
      case "waiting", "in flight" -> "not received";
      case "undecided" -> "in doubt";
      case "dead" -> "dead event";
      case "discarded" -> "discarded or cancelled";
      default -> state;
    };
  }

  /** Writes the manual's name into a result row that has this state. api.js mirrors this. */
  public void applyTo(Map<String, Object> row) {
    if (when.entrySet().stream()
        .allMatch(e -> String.valueOf(row.get(e.getKey())).matches(e.getValue()))) {
      row.computeIfPresent(column, (name, value) -> value.toString().replaceFirst(pattern, text));
    }
  }

  private static StateName state(String value, String text) {
    return new StateName("state", Map.of("state", value), ".+", text);
  }

  private static StateName prefix(String column, String words, String text) {
    return new StateName(column, Map.of(), "^" + words, text);
  }
}

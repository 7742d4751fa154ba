package io.twinbox.operate;

import java.util.List;
import java.util.Map;

/**
 * The manual's name for a state that has another name in SQL and JSON. Scripts depend on those
 * values, so they are translated only where a command or the console shows them to people.
 *
 * @param column the column that contains the state
 * @param when the values that a row must have for this name to apply
 * @param text the name to show
 */
public record StateName(String column, Map<String, String> when, String text) {

  private static final StateName MADE = call("carried out", "made");
  private static final StateName NOT_MADE = call("not carried out", "not made");

  /** Returns the names for an operation's rows. A user's own operation is never translated. */
  public static List<StateName> of(SqlFile operation) {
    if (!operation.isBuiltIn()) {
      return List.of();
    }
    return switch (operation.name()) {
      case "status", "event" ->
          List.of(
              state("due", "unpublished"),
              state("waiting", "failing"),
              state("database held", "on hold"));
      case "overview" ->
          List.of(
              new StateName("state", Map.of("state", "waiting", "step", "outbox"), "unpublished"),
              new StateName("state", Map.of("state", "waiting", "step", "inbox"), "stored"),
              state("held", "on hold"));
      case "search" ->
          List.of(
              state("waiting in the outbox", "unpublished"),
              state("waiting", "stored"),
              MADE,
              NOT_MADE);
      case "failures", "inbox-dead", "inbox-failing", "inbox-discarded" -> List.of(MADE, NOT_MADE);
      default -> List.of();
    };
  }

  /** Returns the name to show for a state in sql/reconcile/states.sql. */
  public static String inReconcile(String state) {
    return Map.of("queued", "unpublished", "waiting", "not received", "undecided", "in doubt")
        .getOrDefault(state, state);
  }

  /** Writes the manual's name into a result row that has this state. api.js mirrors this. */
  public void applyTo(Map<String, Object> row) {
    if (when.entrySet().stream().allMatch(e -> e.getValue().equals(row.get(e.getKey())))) {
      row.put(column, text);
    }
  }

  private static StateName state(String value, String text) {
    return new StateName("state", Map.of("state", value), text);
  }

  private static StateName call(String value, String text) {
    return new StateName("call_state", Map.of("call_state", value), text);
  }
}

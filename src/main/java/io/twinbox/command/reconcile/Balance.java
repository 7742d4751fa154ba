package io.twinbox.command.reconcile;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * What {@code reconcile} has found for a pair of totals.
 *
 * @param reason why there is no verdict, or what may explain a difference; otherwise null
 */
public record Balance(
    String consumer,
    String name,
    Instant since,
    Instant until,
    Result result,
    String reason,
    Comparison comparison) {

  public enum Result {
    BALANCED,
    DIFFERENT,
    NOT_FINAL,
    NOTHING_COMPARED,
    FAILED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** Everything but the differences, under the names that reconcile_result and --json have. */
  public Map<String, Object> summary() {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("name", name);
    summary.put("since", since.toString());
    summary.put("until", until.toString());
    summary.put("result", result.toString());
    summary.put("reason", reason);
    summary.put("groups", comparison.groups());
    summary.put("differing", comparison.differing());
    summary.put("unsettled", comparison.unsettled);
    summary.put("totals", comparison.totals());
    return summary;
  }
}

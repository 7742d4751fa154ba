package io.twinbox.command.reconcile;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The result of comparing the source's totals with the ledger's totals for a time range.
 *
 * @param reason why the comparison is inconclusive, or what may explain a difference, or null
 */
public record Balance(
    String consumer,
    String name,
    Instant since,
    Instant until,
    Period period,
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

  public Map<String, Object> summary() {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("name", name);
    summary.put("since", since.toString());
    summary.put("until", until.toString());
    summary.put("period", period);
    summary.put("result", result.toString());
    summary.put("reason", reason);
    summary.put("groups", comparison.groups());
    summary.put("differing", comparison.counts().differing());
    summary.put("differing_amounts", comparison.counts().differingAmounts());
    summary.put("unsettled", comparison.counts().leftOut());
    summary.put("totals", comparison.totals());
    return summary;
  }
}

package io.twinbox.command.reconcile;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What a pair of totals has really covered. Totals that do not filter by the start or the end of
 * the time range cover more than that.
 *
 * @param from null if the totals have no start but their own
 * @param dates the first and the last value of each grouping column that holds days or months
 * @param laterGroups how many groups began after the time range, and are not in the ledger yet
 */
public record Period(
    Instant from, Instant until, Map<String, List<String>> dates, long laterGroups) {

  @Override
  public String toString() {
    StringBuilder text =
        new StringBuilder(
            "from %s until %s".formatted(from == null ? "the beginning" : from, until));
    dates.forEach((column, range) ->
        text.append(", %s %s to %s".formatted(column, range.getFirst(), range.getLast())));
    if (laterGroups > 0) {
      text.append(
          ", without %,d new %s not booked yet"
              .formatted(laterGroups, laterGroups == 1 ? "group that is" : "groups that are"));
    }
    return text.toString();
  }

  @JsonValue
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("from", Objects.toString(from, null));
    json.put("until", until.toString());
    json.put("dates", dates);
    json.put("later_groups", laterGroups);
    json.put("text", toString());
    return json;
  }
}

package io.twinbox.operate;

import io.twinbox.database.SqlResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** Explains what a repair has skipped, and why. Runs in the repair's transaction. */
record RepairNotes(List<String> lines, boolean skipped) {

  /**
   * @param asked the ids that the operator gave, as a PostgreSQL array, or null
   */
  static RepairNotes read(
      NamedParameterJdbcTemplate jdbc,
      MapSqlParameterSource settings,
      String repair,
      String asked) {
    List<String> notes = new ArrayList<>();
    boolean skipped = false;
    if (asked != null) {
      String part = repair.startsWith("outbox") ? "outbox" : "inbox";
      notes.addAll(skipped(jdbc, settings.addValue("asked", asked), part));
      skipped = !notes.isEmpty();
    } else if (!jdbc.queryForObject(
        "SELECT EXISTS (SELECT FROM twinbox_audit WHERE at = now() AND ids <> '{}')",
        settings,
        Boolean.class)) {
      notes.add(nothingMatches(repair, settings.getValue("topic"), settings.getValue("consumer")));
    }
    notes.addAll(
        jdbc.queryForList(SqlResources.read("sql/call/discarded.sql"), Map.of(), String.class));
    return new RepairNotes(notes, skipped);
  }

  private static String nothingMatches(String repair, Object topic, Object consumer) {
    if (repair.equals("resume")) {
      return "It is not paused. The operation pauses lists what is.";
    }
    boolean ofConsumer = repair.matches("(inbox|call)-.*");
    return "".equals(ofConsumer ? consumer : topic)
        ? "No %1$s is selected, so nothing was repaired. Run this in the %1$s's folder, or set TWINBOX_TOPIC_DIR to it."
            .formatted(ofConsumer ? "consumer" : "topic")
        : "Nothing in the topic '%s' or for the consumer '%s' matches these options."
            .formatted(topic, consumer);
  }

  private static List<String> skipped(
      NamedParameterJdbcTemplate jdbc, MapSqlParameterSource parameters, String part) {
    // There may be millions of them.
    List<Map<String, Object>> first =
        jdbc.queryForList(
            """
            SELECT id, count(*) OVER () AS count
            FROM (SELECT unnest(CAST(:asked AS text[]))
                  EXCEPT
                  SELECT unnest(ids) FROM twinbox_audit WHERE at = now()) AS skipped (id)
            ORDER BY length(id), id
            LIMIT 10
            """,
            parameters);
    if (first.isEmpty()) {
      return List.of();
    }
    List<String> ids = first.stream().map(row -> (String) row.get("id")).toList();
    long more = (Long) first.get(0).get("count") - first.size();
    List<String> lines = new ArrayList<>();
    for (String id : part.equals("inbox") ? spelled(jdbc, parameters, ids) : ids) {
      // The outbox has no stored messages and no message keys, so the id can only be an event's.
      String asked = part.equals("inbox") || id.matches("(?i)event:.+") ? id : "event:" + id;
      lines.addAll(
          jdbc.query(
              SqlResources.read("sql/operations/event.sql"),
              parameters.addValue("ids", asked),
              (row, number) -> "Skipped %s: %s.".formatted(id, row.getString(part))));
    }
    if (more > 0) {
      lines.add("Skipped %d more.".formatted(more));
    }
    return lines;
  }

  /** Adds a prefix to those ids of stored messages that are ambiguous without it. */
  private static List<String> spelled(
      NamedParameterJdbcTemplate jdbc, MapSqlParameterSource parameters, List<String> ids) {
    return jdbc.queryForList(
        "SELECT unnest(inbox_spell(:topic, :source, :consumer, :key_parts, :names))",
        parameters.addValue("names", ids.toArray(String[]::new)),
        String.class);
  }
}

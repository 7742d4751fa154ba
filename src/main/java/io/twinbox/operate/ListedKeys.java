package io.twinbox.operate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** People copy keys from a listing into a repair, so each must select the event in its row. */
public final class ListedKeys {
  /** The column that has an event key as it is, if a listing has replaced any key with an id. */
  private static final String TITLE = "title";

  /** The same for the event that a row waits for. Only the console shows it. */
  public static final String WAITS_FOR_TITLE = "waits_for_title";

  /** The column in which failures returns the id of a group's first event. It is not shown. */
  static final String FIRST_ID = "first_id";

  private static final String MAY_LOOK_UP =
      "SELECT has_function_privilege(to_regproc('twinbox_spell_keys'), 'EXECUTE') IS TRUE";

  /**
   * Matches invisible characters and extra spaces, which a key loses if it is copied from a table.
   */
  private static final Pattern CHANGED_BY_COPYING =
      Pattern.compile("[\\p{C}\\p{Z}&&[^ ]]| {2}|^ | $");

  /** An event key in a listing, with the id of its event or stored message. */
  private record Cell(Map<String, Object> row, String column, String key, String id) {}

  private ListedKeys() {}

  /** Replaces each key that would not select its event with an id that does. */
  static void spell(
      SqlFile file,
      List<Map<String, Object>> rows,
      NamedParameterJdbcTemplate jdbc,
      MapSqlParameterSource settings) {
    List<Cell> cells = new ArrayList<>();
    for (Map<String, Object> row : rows) {
      String id = "" + row.getOrDefault(FIRST_ID, row.getOrDefault("event", row.get("id")));
      if (row.get("event_key") instanceof String key) {
        cells.add(new Cell(row, "event_key", key, id));
        if (row.containsKey("stored_id")) {
          // search repeats the key as the event's name.
          cells.add(new Cell(row, "name", key, id));
        }
      }
      if (row.get("waits_for_event_key") instanceof String key) {
        cells.add(new Cell(row, "waits_for_event_key", key, "" + row.get("waits_for")));
        row.put(WAITS_FOR_TITLE, key);
      }
      if (row.get("key") instanceof String key
          && (!canBeCopied(key) || key.contains(","))
          && id.matches("\\d+")) {
        row.put("key", "stored:" + id);
      }
      for (String column : List.of("id", "stored_id", "dead_letter", "waits_for")) {
        if (row.get(column) instanceof Number
            || (file.name().equals("failure-group") && column.equals("id") && id.matches("\\d+"))) {
          row.put(column, "stored:" + row.get(column));
        }
      }
    }
    // A user who may not look up ids can run no repair either.
    if (cells.isEmpty() || !jdbc.queryForObject(MAY_LOOK_UP, Map.of(), Boolean.class)) {
      return;
    }
    settings
        .addValue("ids", cells.stream().map(Cell::id).toArray(String[]::new))
        .addValue(
            "keys",
            cells.stream().map(it -> canBeCopied(it.key) ? it.key : null).toArray(String[]::new));
    Map<Object, Object> spelled = new HashMap<>();
    jdbc.queryForList(
            "SELECT * FROM twinbox_spell_keys(:topic, :source, :consumer, :key_parts, :ids, :keys)",
            settings)
        .forEach(found -> spelled.put(found.get("id"), found.get("spelled")));
    if (cells.stream()
        .anyMatch(it ->
            it.column.equals("event_key") && !it.key.equals(spelled.getOrDefault(it.id, it.key)))) {
      rows.forEach(row -> row.put(TITLE, row.get("event_key")));
    }
    cells.forEach(it -> it.row.put(it.column, spelled.getOrDefault(it.id, it.key)));
  }

  private static boolean canBeCopied(String key) {
    return !CHANGED_BY_COPYING.matcher(key).find();
  }
}

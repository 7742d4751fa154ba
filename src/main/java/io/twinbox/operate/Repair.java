package io.twinbox.operate;

import io.twinbox.database.SqlResources;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/**
 * What a repair has changed, or would change, according to the audit trail.
 *
 * @param number its entry in the audit trail
 * @param first the first 20 ids, with their names
 * @param versions for a dry run in the console, a hash of the state of each id
 */
public record Repair(
    long number, String action, List<String> ids, List<Item> first, List<String> versions) {
  private static final int NAMED = 20;

  /** The name of an event or a message is its key, as long as that is stored. */
  public record Item(String name, String consumer, String id) {}

  /** Reads the repair that this transaction has made, or returns null if it has changed nothing. */
  static Repair read(NamedParameterJdbcTemplate jdbc) {
    List<Map<String, Object>> rows =
        jdbc.queryForList(SqlResources.read("sql/commands/shared/repaired.sql"), Map.of());
    if (rows.isEmpty()) {
      return null;
    }
    String action = (String) rows.get(0).get("action");
    // The results of these repairs already say what they change.
    boolean isNamed = action.matches("pause|resume|retire|request_run|produce_set_watermark");
    return new Repair(
        (Long) rows.get(0).get("number"),
        action,
        rows.stream().map(row -> (String) row.get("id")).toList(),
        rows.stream()
            .limit(isNamed ? 0 : NAMED)
            .map(
                it ->
                    new Item("" + it.get("event"), (String) it.get("consumer"), "" + it.get("id")))
            .toList(),
        List.of());
  }

  /** Looks up the keys and versions. Undo a dry run first, because erase removes the keys. */
  Repair describe(NamedParameterJdbcTemplate jdbc, boolean withVersions) {
    Iterator<String> keys =
        jdbc.queryForList(
                SqlResources.read("sql/commands/shared/keys.sql"),
                Map.of(
                    "action",
                    action,
                    "events",
                    first.stream().map(Item::name).toArray(String[]::new)),
                String.class)
            .iterator();
    List<Item> named = first.stream().map(it -> new Item(keys.next(), it.consumer, it.id)).toList();
    return new Repair(number, action, ids, named, withVersions ? lock(jdbc) : List.of());
  }

  /** Locks what this dry run has shown, and returns the ids of what has changed since. */
  Set<String> overtaken(NamedParameterJdbcTemplate jdbc) {
    List<String> now = lock(jdbc);
    return IntStream.range(0, ids.size())
        .filter(i -> !now.get(i).equals(versions.get(i)))
        .mapToObj(ids::get)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private List<String> lock(NamedParameterJdbcTemplate jdbc) {
    return jdbc.queryForList(
        "SELECT unnest(twinbox_versions(:action, :ids))",
        Map.of("action", action, "ids", ids.toArray(String[]::new)),
        String.class);
  }

  /** Whether a commit, which may be null, has changed only what this dry run has shown. */
  boolean covers(Repair commit) {
    // A watermark such as "now" has another value each time.
    return commit == null
        || action.equals("produce_set_watermark")
        || (action.equals(commit.action) && new HashSet<>(ids).containsAll(commit.ids));
  }

  String nameOf(String id) {
    return switch (action) {
      case "resume" -> "The pause";
      case "produce_allow" -> "The allowance";
      case "produce_set_watermark" -> "The watermark";
      default -> first.stream().filter(it -> it.id.equals(id)).map(Item::name).findAny().orElse(id);
    };
  }
}

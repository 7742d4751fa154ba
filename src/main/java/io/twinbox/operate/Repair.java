package io.twinbox.operate;

import io.twinbox.database.SqlResources;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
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
 * @param count how many things it changes
 * @param ids all of them for the console, and otherwise the first 20
 * @param first the first 20 ids, with their names
 * @param versions for a dry run in the console, a hash of the state of each id
 */
public record Repair(
    long number,
    String action,
    long count,
    List<String> ids,
    List<Item> first,
    List<String> versions) {
  private static final int NAMED = 20;

  /** The console sends all ids back with its commit, which must fit into a request. */
  private static final int MAX_IN_CONSOLE = 100_000;

  /** The name of an event or a message is its key, as long as that is stored. */
  public record Item(String name, String consumer, String id) {}

  /** Reads the repair that this transaction has made, or returns null if it has changed nothing. */
  static Repair read(NamedParameterJdbcTemplate jdbc, boolean isInConsole) {
    return jdbc.query(
        SqlResources.read("sql/commands/shared/repaired.sql"),
        Map.of("limit", isInConsole ? MAX_IN_CONSOLE : NAMED),
        (ResultSet rows) -> rows.next() ? read(rows, isInConsole) : null);
  }

  private static Repair read(ResultSet row, boolean isInConsole) throws SQLException {
    Repair repair =
        new Repair(
            row.getLong("number"),
            row.getString("action"),
            row.getLong("count"),
            new ArrayList<>(),
            new ArrayList<>(),
            List.of());
    if (isInConsole && repair.count > MAX_IN_CONSOLE) {
      throw new IllegalArgumentException(
          "The console repairs at most 100,000 events or messages at a time. Select fewer, or run the command twinbox, which has no such limit.");
    }
    if (isInConsole && repair.count > 5_000) {
      RequestMemory.grow();
    }
    // The results of these repairs already say what they change.
    boolean isNamed =
        repair.action.matches("pause|resume|retire|request_run|produce_set_watermark");
    do {
      repair.ids.add(row.getString("id"));
      if (!isNamed && repair.first.size() < NAMED) {
        repair.first.add(
            new Item(
                "" + row.getString("event"), row.getString("consumer"), "" + row.getString("id")));
      }
    } while (row.next());
    return repair;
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
    return new Repair(number, action, count, ids, named, withVersions ? lock(jdbc) : List.of());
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

package io.twinbox.operate;

import com.fasterxml.jackson.annotation.JsonInclude;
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
 * @param ids all of them if the commit is bound to its dry run, and otherwise the first 20
 * @param first the first 20 ids, with their names
 * @param versions for such a dry run, a hash of the state of each id
 */
public record Repair(
    long number,
    String action,
    long count,
    List<String> ids,
    List<Item> first,
    List<String> versions) {
  static final Repair NONE = new Repair(0, "", 0, List.of(), List.of(), List.of());

  private static final int NAMED = 20;

  /** The console sends all ids back with its commit, which must fit into a request. */
  static final int MAX_IN_CONSOLE = 100_000;

  /**
   * Something that a repair changes.
   *
   * @param name for an event or a message, its key, as long as that is stored
   * @param detail in a dry run, what the operator must know to decide, or null
   */
  public record Item(
      String name,
      String consumer,
      String id,
      @JsonInclude(JsonInclude.Include.NON_NULL) String detail) {}

  /** Reads the repair that this transaction has made, or returns null if it has changed nothing. */
  static Repair read(NamedParameterJdbcTemplate jdbc, boolean isBound) {
    return jdbc.query(
        SqlResources.read("sql/commands/shared/repaired.sql"),
        Map.of("limit", isBound ? MAX_IN_CONSOLE : NAMED),
        (ResultSet rows) -> rows.next() ? read(rows, isBound) : null);
  }

  private static Repair read(ResultSet row, boolean isBound) throws SQLException {
    Repair repair =
        new Repair(
            row.getLong("number"),
            row.getString("action"),
            row.getLong("count"),
            new ArrayList<>(),
            new ArrayList<>(),
            List.of());
    if (isBound && repair.count > 5_000) {
      RequestMemory.grow();
    }
    // The results of these repairs already say what they change.
    boolean isNamed = repair.action.matches("pause|retire|request_run|produce_set_watermark");
    do {
      repair.ids.add(row.getString("id"));
      if (!isNamed && repair.first.size() < NAMED) {
        repair.first.add(
            new Item(
                "" + row.getString("event"),
                row.getString("consumer"),
                "" + row.getString("id"),
                null));
      }
    } while (row.next());
    return repair;
  }

  /** Looks up keys, details and versions. Undo a dry run first, because erase removes the keys. */
  Repair describe(NamedParameterJdbcTemplate jdbc, boolean isDryRun, boolean isBound) {
    // Lock first, so that the details belong to these versions.
    List<String> hashes = isDryRun && isBound ? lock(jdbc) : List.of();
    Map<String, Object> items =
        Map.of(
            "action",
            action,
            "events",
            first.stream().map(Item::name).toArray(String[]::new),
            "ids",
            first.stream().map(Item::id).toArray(String[]::new));
    Iterator<String> keys = lookUp(jdbc, "keys", items);
    Iterator<String> details = isDryRun ? lookUp(jdbc, "details", items) : null;
    List<Item> named =
        first.stream()
            .map(it -> new Item(keys.next(), it.consumer, it.id, isDryRun ? details.next() : null))
            .toList();
    return new Repair(number, action, count, ids, named, hashes);
  }

  private static Iterator<String> lookUp(
      NamedParameterJdbcTemplate jdbc, String what, Map<String, Object> items) {
    return jdbc.queryForList(
            SqlResources.read("sql/commands/shared/" + what + ".sql"), items, String.class)
        .iterator();
  }

  /** Returns what binds a commit to this dry run, without the names, which may be personal data. */
  String toRemember() {
    return SqlOperations.JSON
        .valueToTree(new Repair(number, action, count, ids, List.of(), versions))
        .toString();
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

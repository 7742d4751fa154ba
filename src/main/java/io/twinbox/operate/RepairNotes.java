package io.twinbox.operate;

import com.google.common.collect.Iterables;
import io.twinbox.database.SqlResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/**
 * Tells the operator what a repair, such as a replay, has skipped and why. The notes are queried in
 * the repair's transaction.
 *
 * @param missed whether the operator's arguments matched nothing at all, not even something that
 *     had already been repaired
 */
record RepairNotes(List<String> lines, boolean skipped, boolean missed) {

  private static final Pattern GROUP = Pattern.compile("group-[0-9a-f]{1,12}\\b");

  private static final Pattern LISTED_GROUP = Pattern.compile(GROUP + "-(\\d{1,12})-");

  private static final String ONLY_DEAD_LETTERS =
      " Without --ids, this repair covers only dead letters. For messages that are still failing, run failures, and pass their group as --ids.";

  static String groupsIn(Map<String, String> arguments) {
    String ids = arguments.get("id") + "," + arguments.get("ids");
    return GROUP.matcher(ids).results().map(MatchResult::group).collect(Collectors.joining(","));
  }

  /** Finds what a repair skipped. {@code asked} is an SQL array of the requested ids, or null. */
  static RepairNotes read(
      NamedParameterJdbcTemplate jdbc,
      MapSqlParameterSource parameters,
      String repair,
      String asked) {
    boolean changed =
        jdbc.queryForObject(
            "SELECT EXISTS (SELECT FROM twinbox_audit WHERE at = now() AND ids <> '{}')",
            parameters,
            Boolean.class);
    if (asked == null) {
      return changed
          ? new RepairNotes(List.of(), false, false)
          : nothingMatches(jdbc, parameters, repair);
    }
    String part = repair.startsWith("outbox") ? "outbox" : "inbox";
    parameters.addValue("asked", asked).addValue("side", part);
    List<String> notes = new ArrayList<>(skipped(jdbc, parameters, part));
    boolean skipped = !notes.isEmpty();
    notes.addAll(
        jdbc.queryForList(SqlResources.read("sql/call/discarded.sql"), Map.of(), String.class));
    notes.addAll(
        jdbc.queryForList(
            SqlResources.read("sql/commands/shared/paused.sql"), Map.of(), String.class));
    boolean missed =
        skipped
            && !changed
            && !jdbc.queryForObject(
                SqlResources.read("sql/commands/shared/found.sql"), parameters, Boolean.class);
    return new RepairNotes(notes, skipped, missed);
  }

  private static RepairNotes nothingMatches(
      NamedParameterJdbcTemplate jdbc, MapSqlParameterSource parameters, String repair) {
    if (repair.equals("retire")) {
      return note("Nothing has changed.", false);
    }
    if (repair.equals("reconcile-accept")
        && String.valueOf(parameters.getValue("name")).startsWith("events:")) {
      return note(
          "No fault is open under this name. The command overview lists the open ones.", true);
    }
    if (repair.equals("resume")) {
      return note("There is no such pause. The operation pauses lists the current pauses.", false);
    }
    if (repair.equals("accept-name")) {
      return jdbc.queryForObject(
              "SELECT EXISTS (SELECT FROM twinbox_name WHERE setting = :setting AND used_by = :used_by)",
              parameters,
              Boolean.class)
          ? note("This value is accepted already.", false)
          : note("This database has no such name on record. Check --setting and --used-by.", true);
    }
    String subject = Trait.INBOX.appliesTo(repair) ? "consumer" : "topic";
    return "".equals(parameters.getValue(subject))
        ? note(
            "No %1$s is selected, so nothing was repaired. Add --%1$s=NAME, or run this in the %1$s's folder."
                .formatted(subject),
            true)
        : note(
            "Nothing in the topic '%s' or for the consumer '%s' matches these options.%s"
                .formatted(
                    parameters.getValue("topic"),
                    parameters.getValue("consumer"),
                    Trait.ONLY_DEAD_LETTERS.appliesTo(repair) ? ONLY_DEAD_LETTERS : ""),
            false);
  }

  private static RepairNotes note(String line, boolean missed) {
    return new RepairNotes(List.of(line), false, missed);
  }

  private static List<String> skipped(
      NamedParameterJdbcTemplate jdbc, MapSqlParameterSource parameters, String part) {
    // Fetch only the first ten skipped ids, because there may be millions.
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
    for (String id : part.equals("inbox") ? disambiguate(jdbc, parameters, ids) : ids) {
      if (GROUP.matcher(id).lookingAt()) {
        String why =
            jdbc.queryForObject(
                SqlResources.read("sql/commands/shared/skipped-group.sql"),
                parameters.addValue("ids", id),
                String.class);
        lines.add("Skipped %s: %s.".formatted(id, why));
        continue;
      }
      lines.add("Skipped %s: %s.".formatted(name(jdbc, id), state(jdbc, parameters, part, id)));
    }
    if (more > 0) {
      lines.add("Skipped %d more.".formatted(more));
    }
    return List.copyOf(lines);
  }

  /** Says if a group's id has selected fewer members than its listing had. */
  static Optional<String> leftGroup(
      MapSqlParameterSource parameters, RepairNotes notes, Repair repair) {
    Matcher group = LISTED_GROUP.matcher(Objects.toString(parameters.getValues().get("ids"), ""));
    long listed = group.results().mapToLong(id -> Long.parseLong(id.group(1))).sum();
    return repair == null || notes.skipped || repair.count() >= listed
        ? Optional.empty()
        : Optional.of(
            "%d of the listed failures have been repaired, or have failed again since, and were left alone. Run failures again."
                .formatted(listed - repair.count()));
  }

  /** Says why a commit leaves out what has changed since its dry run. */
  static List<String> overtaken(
      NamedParameterJdbcTemplate jdbc,
      MapSqlParameterSource parameters,
      Repair dryRun,
      Set<String> ids) {
    List<String> lines = new ArrayList<>();
    String part = dryRun.action().startsWith("outbox") ? "outbox" : "inbox";
    for (String id : Iterables.limit(ids, 10)) {
      String name = dryRun.nameOf(id);
      String now =
          id.startsWith("stored:") || part.equals("outbox")
              ? " Its state is now: %s."
                  .formatted(state(jdbc, parameters, part, id.toUpperCase(Locale.ROOT)))
              : "";
      lines.add("%s has changed since the dry run, so it was left alone.%s".formatted(name, now));
    }
    if (ids.size() > 10) {
      lines.add("%d more have changed, and were left alone.".formatted(ids.size() - 10));
    }
    return lines.stream().distinct().toList();
  }

  /** Puts the event key or the message key in front of an id that Twinbox has made. */
  private static String name(NamedParameterJdbcTemplate jdbc, String id) {
    String key =
        jdbc.queryForObject(
            SqlResources.read("sql/commands/shared/key.sql"), Map.of("id", id), String.class);
    return key == null ? id : "%s (%s)".formatted(key, id);
  }

  private static Object state(
      NamedParameterJdbcTemplate jdbc, MapSqlParameterSource parameters, String part, String id) {
    // The prefix "event:" keeps an event's key from being mistaken for a stored message's id.
    String asked = part.equals("inbox") || id.matches("(?i)event:.+") ? id : "event:" + id;

    Map<String, Object> row =
        jdbc.queryForList(
                SqlResources.read("sql/operations/event.sql"), parameters.addValue("ids", asked))
            .get(0);
    StateName.IN_EVENT.forEach(name -> name.applyTo(row));
    return row.get(part);
  }

  private static List<String> disambiguate(
      NamedParameterJdbcTemplate jdbc, MapSqlParameterSource parameters, List<String> ids) {
    return jdbc.queryForList(
        "SELECT unnest(inbox_spell(:topic, :source, :consumer, :key_parts, :names))",
        parameters.addValue("names", ids.toArray(String[]::new)),
        String.class);
  }
}

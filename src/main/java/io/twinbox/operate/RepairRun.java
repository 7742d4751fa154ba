package io.twinbox.operate;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.common.base.Strings;
import io.twinbox.operate.SqlOperations.Result;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.transaction.TransactionStatus;

/** The steps before and after a repair's statement, in its transaction. */
final class RepairRun {
  /** The column in which a repair returns the ids that it was meant for. It is not shown. */
  private static final String ASKED = "asked";

  /** The column in which such a repair returns a note. */
  private static final String NOTE = "note";

  private final SqlFile file;
  private final NamedParameterJdbcTemplate jdbc;
  private final MapSqlParameterSource parameters;
  private final TransactionStatus transaction;
  private final List<String> notes = new ArrayList<>();
  private Object start;
  private boolean isBound;
  private boolean isInConsole;
  private Repair dryRun;

  RepairRun(
      SqlFile file,
      NamedParameterJdbcTemplate jdbc,
      MapSqlParameterSource parameters,
      TransactionStatus transaction) {
    this.file = file;
    this.jdbc = jdbc;
    this.parameters = parameters;
    this.transaction = transaction;
  }

  List<String> notes() {
    return notes;
  }

  /**
   * Limits a commit to the part of its dry run that still holds.
   *
   * @param shown what the dry run has shown. It is empty in the dry run itself, and null if the two
   *     are not bound
   * @return whether anything is left to do
   */
  boolean begin(String shown, boolean isInConsole) {
    if (!file.isRepair()) {
      return true;
    }
    start = transaction.createSavepoint();
    this.isInConsole = isInConsole;
    isBound = shown != null;
    if (Strings.isNullOrEmpty(shown)) {
      return true;
    }
    try {
      dryRun = SqlOperations.JSON.readValue(shown, Repair.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("Reload the page, and repeat the dry run.", e);
    }
    Set<String> overtaken = dryRun.overtaken(jdbc);
    notes.addAll(RepairNotes.overtaken(jdbc, parameters, dryRun, overtaken));
    String field = file.hasField("id") ? "id" : "ids";
    // Other repairs, such as erase, record ids that cannot be passed back to them.
    if (!file.hasField(field)
        || !dryRun.action().matches("(call|inbox|outbox)_.*|accept_changed")) {
      return overtaken.isEmpty();
    }
    // In upper case, an event's id cannot be mistaken for another event's key.
    String ids =
        dryRun.ids().stream()
            .filter(id -> !overtaken.contains(id))
            .map(id -> id.toUpperCase(Locale.ROOT))
            .collect(Collectors.joining(","));
    parameters.addValue(field, ids, Types.OTHER);
    Stream.of("since", "until").forEach(name -> parameters.addValue(name, null, Types.OTHER));
    return !ids.isEmpty();
  }

  /** A folder's own operation is included only if it follows the pattern of ours. */
  boolean appliesTo(List<Map<String, Object>> rows) {
    return file.isRepair() && (file.isBuiltIn() || isAsked(rows));
  }

  private static boolean isAsked(List<Map<String, Object>> rows) {
    return rows.size() == 1 && rows.get(0).containsKey(ASKED);
  }

  /** Also keeps the remembered dry run, so that a repeat of the command is refused too. */
  Result refuse(List<String> reasons) {
    transaction.setRollbackOnly();
    return Result.refused(reasons);
  }

  /** Reads what the statement has changed and skipped. */
  Result end(List<Map<String, Object>> rows, boolean changed, boolean commit) {
    Repair repair = Repair.read(jdbc, isBound);
    if (isInConsole && repair != null && repair.count() > Repair.MAX_IN_CONSOLE) {
      throw new IllegalArgumentException(
          "The console repairs at most 100,000 events or messages at a time. Select fewer, or run the command twinbox, which has no such limit.");
    }
    if (dryRun != null && !dryRun.covers(repair)) {
      return refuse(
          List.of(
              "This would now change more than the dry run has shown, so nothing was done. Repeat the dry run."));
    }
    if (repair == null && dryRun != null && dryRun.count() > 0 && !isInConsole) {
      notes.add("Nothing of that is left to do. Repeat the dry run.");
      return refuse(notes);
    }
    RepairNotes read = new RepairNotes(List.of(), false, false);
    if (isAsked(rows)) {
      String asked = (String) SqlOperations.hide(rows, ASKED);
      if (SqlOperations.hide(rows, NOTE) instanceof String note) {
        notes.add(note);
      }
      read = RepairNotes.read(jdbc, parameters, file.name(), asked);
      notes.addAll(read.lines());
      RepairNotes.leftGroup(parameters, read, repair).ifPresent(notes::add);
    }
    if (!commit) {
      transaction.rollbackToSavepoint(start);
    }
    return new Result(
        rows,
        notes,
        read.skipped(),
        read.missed(),
        changed,
        null,
        repair == null ? null : repair.describe(jdbc, !commit, isBound));
  }
}

package io.twinbox.command;

import io.twinbox.command.Reconciliation.State;
import io.twinbox.command.cli.Databases;
import io.twinbox.command.reconcile.Balance.Result;
import io.twinbox.command.reconcile.Settlement;
import io.twinbox.command.reconcile.TotalsReconciler;
import io.twinbox.operate.StateName;
import java.sql.Connection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Records what following a folder's events has shown, so that a fault raises a lasting alarm. */
final class EventVerdict {
  private final ReconciledFolder folder;
  private final Settlement settled;

  /** The facts include those of findings.sql only if events were followed. */
  private final Map<String, Object> facts;

  private final boolean hasNewFaults;
  private final boolean hasAcceptedFaults;

  EventVerdict(ReconciledFolder folder, Settlement settled, Connection inbox) {
    this.folder = folder;
    this.settled = settled;
    this.facts = settled.facts().getValues();
    String isNew = "SELECT NOT reconcile_is_accepted(:folder, '', string_to_array(:findings, ','))";
    this.hasNewFaults =
        facts.get("findings") != null
            && Databases.jdbc(inbox).queryForObject(isNew, facts, Boolean.class);
    String overlaps =
        "SELECT count(*) > 0 FROM reconcile_result WHERE consumer = :folder AND name = '' AND accepted_at IS NOT NULL AND findings && string_to_array(:findings, ',')";
    this.hasAcceptedFaults =
        facts.get("findings") != null
            && Databases.jdbc(inbox).queryForObject(overlaps, facts, Boolean.class);
  }

  /** Returns whether events are lost or were never emitted, and nobody has accepted that. */
  boolean lacksEvents() {
    return hasNewFaults
        && folder.states.stream()
            .anyMatch(it -> it.state().matches("lost.*|missing|unread and due"));
  }

  /**
   * Stores whether the folder's events have faults, which raises or ends the alarm about them. A
   * run by hand is stored only if it finds no new faults after earlier ones, so it cannot raise the
   * alarm. For a folder with totals, a scheduled run is stored only if the query has a schedule, or
   * if this run or an earlier one had something to report about the events.
   */
  void record(TotalsReconciler results, Instant until, boolean scheduled, boolean hasTotals) {
    boolean isUnprovable = Boolean.TRUE.equals(facts.get("is_unprovable"));
    if (isUnprovable) {
      folder.notes.add(
          "An earlier run found lost events whose payloads have since been deleted, so no run can tell whether they have arrived. Check your tables, and then end that alarm with reconcile-accept --name=events:"
              + facts.get("folder"));
    }
    if (hasAcceptedFaults) {
      folder.notes.add(
          "%s of these faults were accepted earlier. Before you correct one by hand, check whether somebody already has. audit lists the reasons."
              .formatted(hasNewFaults ? "Some" : "All"));
    }
    List<String> remarks = new ArrayList<>();
    for (State it : folder.states) {
      boolean waits = it.state().equals("unread") && settled.is("has_schedule");
      if (facts.get("findings") == null ? waits : !it.names().isEmpty()) {
        remarks.add(
            "%d %s: %s".formatted(it.events(), StateName.inReconcile(it.state()), it.nextStep()));
      }
    }
    boolean isNews =
        !remarks.isEmpty()
            || folder.mayHaveLostEvents
            || settled.is("has_event_results")
            || settled.is("has_schedule");
    boolean isWanted =
        scheduled
            ? !hasTotals || (isNews && folder.error == null)
            : settled.is("had_faults") && !hasNewFaults && folder.error == null;
    if (!isWanted) {
      return;
    }
    Map<String, Object> columns = new HashMap<>();
    // Such a run may have missed an earlier fault, so it must not resolve it.
    boolean isBlind = settled.is("had_faults") && !facts.containsKey("findings");
    boolean isPartial = until != null || settled.count("waiting") > 0 || isUnprovable || isBlind;
    columns.put("unsettled", isPartial ? 1 : 0);
    boolean confirmsSchedule = scheduled && until == null && settled.is("has_schedule");
    columns.put("unread_since", confirmsSchedule ? facts.get("unread_since") : null);
    Result result = Result.BALANCED;
    if (folder.error != null) {
      result = Result.FAILED;
      remarks.add(folder.error);
    } else if (facts.get("findings") instanceof String findings) {
      result = Result.FAILED;
      remarks.add(0, "Some events need a repair.");
      columns.put("findings", findings.split(","));
      columns.put("first_lost_at", Objects.toString(settled.time("first_lost_at"), null));
    } else {
      remarks.addAll(folder.notes);
      if (folder.readNothing) {
        result = Result.NOTHING_COMPARED;
        columns.putAll(
            TotalsReconciler.nothingCompared(
                settled.is("has_read_rows") || !settled.is("has_outbox")));
      } else if (folder.mayHaveLostEvents) {
        result = Result.NOT_FINAL;
        columns.put("is_excused", true);
      }
    }
    Instant end = settled.time(facts.get("pending_since") == null ? "now" : "pending_since");
    results.recordEvents(
        result, String.join(" ", remarks), until == null ? end : until, scheduled, columns);
  }
}

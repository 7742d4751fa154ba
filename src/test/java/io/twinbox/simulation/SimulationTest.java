package io.twinbox.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.local.bigquery.LocalBigQuery;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an operator who follows Twinbox's advice never causes a wrong charge or booking.
 * {@code -Dseeds=1-50} chooses the seeds. A failure prints minimal steps for a regression test.
 */
@Tag("slow")
class SimulationTest {

  private static Machines machines;
  private static Terminal terminal;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(LocalBigQuery.MISSING == null, LocalBigQuery.MISSING);
    machines = new Machines();
    terminal = new Terminal(machines);
  }

  @AfterAll
  static void stop() throws Exception {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  void eachOrderIsAppliedOnceUnderRandomFaultsAndRepairs() {
    String[] seeds = System.getProperty("seeds", "1-3").split("-");
    runSeeds(Long.parseLong(seeds[0]), Long.parseLong(seeds[seeds.length - 1]));
  }

  @Test
  void aFixedSetOfRandomScenariosPassesAndCoversEveryKindOfStepAndRepair() {
    Map<String, Integer> effects = runSeeds(1, 65);

    assertThat(effects.keySet())
        .containsAll(Stream.of(Kind.values()).map(Kind::name).toList())
        .contains("balanced", "different", "not final", "NEW_ADDRESS")
        .contains("accept-name", "backfill", "outbox-replay", "outbox-republish", "pause", "resume")
        .contains(
            "call-answer", "call-never-made", "call-repeat", "call-same-account", "call-settle")
        .contains("inbox-discard", "inbox-history", "inbox-replay", "inbox-restore", "restore");
  }

  @Test
  void forgettingAStepOfTheRestoreProcedureCausesNoDuplicates() {
    for (int step = 1; step <= Restores.FORGETTABLE.size(); step++) {
      assertHolds(
          "ROW FLOW BACK_UP ADD_BILLING ROW EVENT EVENT_WITHOUT_KEY FLOW RESTORE:" + 12 * step);
    }
  }

  @Test
  void runningTheSameSeedTwiceProducesTheSameLog() {
    List<Step> steps = Step.ofSeed(5);

    assertThat(run(steps).story()).hasToString(run(steps).story().toString());
  }

  @Test
  void theReconcileCommandDoesNotSuggestReplayingADuplicateCausedByARestore() {
    assertHolds("TWO_DATABASES BACK_UP EVENT_WITHOUT_KEY FLOW RESTORE:2 FLOW RECONCILE:20");
  }

  @Test
  void replayingAllDeadLettersSkipsADuplicateEventCausedByARestore() {
    assertHolds("TWO_DATABASES BACK_UP EVENT_WITHOUT_KEY FLOW RESTORE:2 FLOW REPLAY_ALL");
  }

  @Test
  void replayingAllDeadLettersAfterARestoreDoesNotDuplicateAnExternalCall() {
    assertHolds(
        "EVENT FLOW BACK_UP BAD_REQUEST EVENT FLOW SETTLE_FAILURES:1 FLOW RESTORE REPLAY_ALL:1 FLOW");
  }

  @Test
  void afterARestoreEventsEmittedByAHandlerAreRecoveredFromTheConsumersOwnDatabase() {
    assertHolds("TWO_DATABASES CRASH_AFTER_REQUEST:285 EVENT FLOW BACK_UP FLOW RESTORE");
  }

  @Test
  void reconcileFindsTheLostEventsOfAConsumerThatWasResumedTooEarlyAfterARestore() {
    assertHolds("TWO_DATABASES BACK_UP EVENT FLOW RESTORE:82");
    assertHolds("TWO_DATABASES REFUSED_ORDER BACK_UP ADD_LEDGER REFUSED_ORDER RESTORE:217");
  }

  @Test
  void aNewConsumerCanImportPastEventsAfterTheirSourceWasRenamed() {
    assertHolds("ROW RENAME_SOURCE ADD_BILLING:1");
  }

  @Test
  void erasingAnOldEventDoesNotMakeANewConsumerAppearToHaveLostEvents() {
    assertHolds("LATE_ROW FLOW RECONCILE ERASE ADD_LEDGER");
    assertHolds("ROW FLOW ADD_LEDGER ERASE RECONCILE");
  }

  @Test
  void reconcileReportsNoDifferenceForALateRowWhoseEventIsStillInPubSub() {
    assertHolds("MINUTES_PASS:2 PRODUCE LATE_ROW MINUTES_PASS:1 PRODUCE PUBLISH RECONCILE:16");
  }

  @Test
  void republishingDoesNotDuplicateAnOrderThatAnOperatorAddedToTheLedgerByHand() {
    Run run = run(Step.parse("LATE_ROW PRODUCE ERASE FLOW RECONCILE REPUBLISH FLOW"));

    assertThat(run.violation).as("%s", run).isNull();
    assertThat(run.story().effects).containsEntry("correction", 1);
  }

  @Test
  void aNewConsumerRecoversFromARestoreEvenIfAnEventIsErasedMeanwhile() {
    assertHolds("EVENT BACK_UP EVENT ADD_BILLING:703 RESTORE:662 ERASE");
  }

  @Test
  void aNewConsumerCanImportPastEventsEvenIfOneWasErased() {
    assertHolds("EVENT EVENT:536 FLOW ERASE ADD_BILLING");
  }

  @Test
  void importingPastEventsAgainAfterARestoreDoesNotSkipTheCallsOfNewEvents() {
    assertHolds("TWO_DATABASES BACK_UP EVENT_WITHOUT_KEY ADD_BILLING RESTORE:316 PUBLISH");
  }

  @Test
  void idsThatTheReconcileCommandPrintsForDeadLettersCannotBeMistakenForEventKeys() {
    assertHolds("TWO_DATABASES BREAK_HANDLER ROW EVENT EVENT FLOW RECONCILE FLOW RECONCILE");
  }

  @Test
  void aChargeWhoseResponseWasLostIsNotRepeatedAfterItsIdempotencyKeyExpires() {
    assertHolds("FAIL_AFTER_ACTING EVENT PUBLISH DELIVER:1 DAYS_PASS");
  }

  @Test
  void aRestoreLosesNoEventsOfAConsumerThatWasAddedAfterTheBackup() {
    assertHolds("BACK_UP EVENT_WITHOUT_KEY ADD_LEDGER TWO_DATABASES FLOW RESTORE:718");
    assertHolds("BACK_UP TWO_DATABASES ADD_BILLING REFUSED_ORDER RESTORE:202");
  }

  @Test
  void aRestoreDoesNotRepeatACallThatAnOperatorRetriedAfterTheBackupWasTaken() {
    assertHolds("EVENT FLOW BAD_REQUEST EVENT FLOW BACK_UP SETTLE_FAILURES:1 FLOW RESTORE HASTE");
  }

  @Test
  void cancellingAScheduledEventStaysReliableAcrossADatabaseRestore() {
    assertHolds("EVENT FLOW SCHEDULED_EVENT BACK_UP CANCEL:1 DAYS_PASS FLOW RESTORE");
    assertHolds("EVENT FLOW SCHEDULED_EVENT BACK_UP DAYS_PASS FLOW RESTORE:288 CANCEL");
    assertHolds("EVENT FLOW BACK_UP SCHEDULED_EVENT DAYS_PASS FLOW RESTORE CANCEL");
  }

  @Test
  void aScheduledEventDoesNotCauseADuplicateExternalCallAfterARestore() {
    assertHolds("EVENT FLOW SCHEDULED_EVENT BACK_UP DAYS_PASS FLOW DAYS_PASS RESTORE");
    assertHolds("EVENT FLOW BACK_UP SCHEDULED_EVENT DAYS_PASS FLOW DAYS_PASS RESTORE");
    assertHolds("EVENT FLOW DELAY_RECEIPTS BACK_UP EVENT FLOW MINUTES_PASS FLOW RESTORE");
  }

  @Test
  void aChargeWithUnknownOutcomeIsNotRepeatedAfterTheProviderUrlOrAccountChanges() {
    assertHolds("OUTAGE");
    assertHolds("OUTAGE:1");
    assertHolds("EVENT FLOW BACK_UP OUTAGE EVENT FLOW RESTORE");
  }

  @Test
  void scheduledRemindersAreSentExactlyOnceDespiteADatabaseRestore() {
    assertHolds("REMINDERS BACK_UP EVENT FLOW DAYS_PASS FLOW DAYS_PASS FLOW RESTORE");
  }

  @Test
  void aSnapshotAtANewAddressChargesNobodyTwice() {
    assertHolds("EVENT FLOW BACK_UP EVENT FLOW DAYS_PASS RESTORE:6");
  }

  @Test
  void schedulingAKnownKeyForAnotherDayRaisesAnAlarmAndChargesOnce() {
    assertHolds("SCHEDULED_EVENT MOVE_SCHEDULE");
  }

  private static Map<String, Integer> runSeeds(long first, long last) {
    Map<String, Integer> effects = new TreeMap<>();
    long start = System.nanoTime();
    long taken = 0;
    for (long seed = first; seed <= last; seed++) {
      List<Step> steps = Step.ofSeed(seed);
      Run run = run(steps);
      if (run.violation != null) {
        System.out.printf(
            "Seed %d fails, and is being shrunk. %s%n", seed, run.violation.getMessage());
        fail(
            "Seed " + seed + " fails. " + Shrinker.shrink(run, SimulationTest::run), run.violation);
      }
      taken += steps.size();
      System.out.printf("Seed %d passes.%n", seed);
      run.story().effects.forEach((kind, count) -> effects.merge(kind, count, Integer::sum));
    }
    System.out.printf(
        "%,d steps, %.0f a second. Effects: %s%n",
        taken, taken * 1e9 / (System.nanoTime() - start), effects);
    return effects;
  }

  private static void assertHolds(String steps) {
    Run run = run(Step.parse(steps));
    assertThat(run.violation).as("%s", run).isNull();
  }

  private static Run run(List<Step> steps) {
    return new Run(machines, terminal, steps);
  }
}

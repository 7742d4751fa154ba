package io.twinbox.simulation;

/** The kinds of simulation steps. Each kind is valid in any state, but may do nothing. */
enum Kind {
  // The next three constants are options for the whole simulation, rather than actions.
  TWO_DATABASES(Use.ONCE, 1),
  TAKEOVER(Use.ONCE, 1),
  /** From this step on, each mail is followed by half a year of scheduled reminders. */
  REMINDERS(Use.ONCE, 1),

  ROW(Use.ORDER, 4),
  LATE_ROW(Use.ORDER, 2),
  EVENT(Use.ORDER, 4),
  EVENT_WITHOUT_KEY(Use.ORDER, 4),
  SCHEDULED_EVENT(Use.ORDER, 4),
  /** From this step on, the consumer "ledger" schedules its follow-up events for a later time. */
  DELAY_RECEIPTS(Use.ONCE, 1),

  PRODUCE(Use.ALWAYS, 1),
  PUBLISH(Use.ALWAYS, 3),
  DELIVER(Use.ALWAYS, 4),
  ATTEMPT_STORED(Use.ALWAYS, 2),
  FLOW(Use.ALWAYS, 4),
  MINUTES_PASS(Use.SOMETIMES, 3),
  DAYS_PASS(Use.SOMETIMES, 2),

  DELIVER_AGAIN(Use.SOMETIMES, 3),
  PUBSUB_REJECTS(Use.SOMETIMES, 1),
  TOO_MANY_REQUESTS("the service answers 429"),
  BAD_REQUEST("the service answers 400"),
  FAIL_BEFORE_ACTING("the service answers 502, and does nothing"),
  FAIL_AFTER_ACTING("the service then answers 502"),
  CRASH_BEFORE_REQUEST("the process dies before the request"),
  CRASH_AFTER_REQUEST("the process dies before the response"),
  CRASH_BEFORE_COMMIT("the process dies before its commit"),
  CRASH_AFTER_COMMIT("the process dies after its commit"),
  CRASH_ANYWHERE("the process dies between two statements"),
  BREAK_HANDLER(Use.SOMETIMES, 2),
  FIX_HANDLERS(Use.SOMETIMES, 1),
  EDIT_CALL(Use.SOMETIMES, 1),
  /** Redeploys the consumer "billing" with another provider URL, account or API key. */
  CHANGE_SETTING(Use.SOMETIMES, 1),
  /**
   * The payment provider responds to a charge with 502. The team then deploys a changed call route
   * or changed provider settings.
   */
  OUTAGE(Use.SOMETIMES, 1),

  SETTLE_FAILURES(Use.SOMETIMES, 3),
  /** The operator replays all dead letters, as the runbook advises after fixing a handler. */
  REPLAY_ALL(Use.SOMETIMES, 2),
  /** The payment provider refuses a charge, and the operator runs a suggested repair at once. */
  REFUSED_ORDER(Use.ORDER, 4),
  /**
   * From now on, the operator is hasty after a restore, and tries every way to replay messages
   * before checking whether their calls were already made.
   */
  HASTE(Use.ALWAYS, 2),
  /** Makes the first CSV file for {@code call-settle} empty, truncated or partly unrelated. */
  BAD_EXPORT(Use.SOMETIMES, 2),
  RECONCILE(Use.SOMETIMES, 1),
  /** The operator postpones the next repairs. RUN_OLD_REPAIR runs them later. */
  PUT_OFF(Use.SOMETIMES, 2),
  /** The operator runs a postponed repair, or repeats an earlier repair. */
  RUN_OLD_REPAIR(Use.SOMETIMES, 3),
  PAUSE(Use.SOMETIMES, 1),
  RESUME(Use.SOMETIMES, 1),
  /** The service cancels a scheduled order, sometimes just as it falls due. */
  CANCEL(Use.SOMETIMES, 3),
  /** The service tries to postpone a scheduled order by using its event_key again. */
  MOVE_SCHEDULE(Use.SOMETIMES, 3),
  DISCARD(Use.SOMETIMES, 2),
  ERASE(Use.SOMETIMES, 1),
  REPUBLISH(Use.SOMETIMES, 1),
  RENAME_SOURCE(Use.ONCE, 1),
  /** Adds the consumer "billing" to the running simulation, with the topic's past events. */
  ADD_BILLING(Use.ONCE, 1),
  /** Adds the consumer "ledger" during the simulation, without importing past events. */
  ADD_LEDGER(Use.ONCE, 1),
  BACK_UP(Use.PAIRED, 0),
  RESTORE(Use.PAIRED, 0),
  GO_ON_RESTORING(Use.ALWAYS, 3);

  enum Use {
    ALWAYS,
    /** The step places an order. Every simulation enables at least one kind of step that does. */
    ORDER,
    SOMETIMES,
    ONCE,
    PAIRED
  }

  final Use use;
  final int weight;

  /** What to log for this step if it simulates a crash or a failed request, and otherwise null. */
  final String words;

  Kind(Use use, int weight) {
    this(use, weight, null);
  }

  Kind(String words) {
    this(Use.SOMETIMES, 2, words);
  }

  Kind(Use use, int weight, String words) {
    this.use = use;
    this.weight = weight;
    this.words = words;
  }
}

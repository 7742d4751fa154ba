package io.twinbox.simulation;

/** What a step can be. Each is valid in any state, and may do nothing. */
enum Kind {
  // These say how the world is set up, wherever they stand.
  TWO_DATABASES(Use.ONCE, 1),
  TAKEOVER(Use.ONCE, 1),
  /** The handler of a mail schedules the next one, for half a year. */
  REMINDERS(Use.ONCE, 1),

  ROW(Use.ORDER, 4),
  LATE_ROW(Use.ORDER, 2),
  EVENT(Use.ORDER, 4),
  EVENT_WITHOUT_KEY(Use.ORDER, 4),
  SCHEDULED_EVENT(Use.ORDER, 4),
  /** From now on, the ledger's handler schedules its receipts instead of emitting them. */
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
  /** Billing gets another address, another account, or a new key for the same account. */
  CHANGE_SETTING(Use.SOMETIMES, 1),
  /** An order's charge gets a 502, and the team reacts by changing the call or a setting. */
  OUTAGE(Use.SOMETIMES, 1),

  SETTLE_FAILURES(Use.SOMETIMES, 3),
  /** What the runbook says to do when a handler is fixed. */
  REPLAY_ALL(Use.SOMETIMES, 2),
  /** An order's charge is refused, and the operator picks one of the offered repairs at once. */
  REFUSED_ORDER(Use.ORDER, 4),
  /** From now on, the operator tries each kind of replay before settling calls in doubt. */
  HASTE(Use.ALWAYS, 2),
  /**
   * From now on, the first try at each export is empty, cut off, or has another consumer's rows.
   */
  BAD_EXPORT(Use.SOMETIMES, 2),
  RECONCILE(Use.SOMETIMES, 1),
  /** The operator writes down the next repairs instead of running them. */
  PUT_OFF(Use.SOMETIMES, 2),
  /** Runs a repair that was put off, or has been run already. */
  RUN_OLD_REPAIR(Use.SOMETIMES, 3),
  PAUSE(Use.SOMETIMES, 1),
  RESUME(Use.SOMETIMES, 1),
  /** The service cancels a scheduled order, sometimes just as it falls due. */
  CANCEL(Use.SOMETIMES, 3),
  DISCARD(Use.SOMETIMES, 2),
  ERASE(Use.SOMETIMES, 1),
  REPUBLISH(Use.SOMETIMES, 1),
  RENAME_SOURCE(Use.ONCE, 1),
  /** Billing is not there from the start, and gets the history. */
  ADD_BILLING(Use.ONCE, 1),
  /** The ledger is not there from the start, and does not get the past. */
  ADD_LEDGER(Use.ONCE, 1),
  BACK_UP(Use.PAIRED, 0),
  RESTORE(Use.PAIRED, 0),
  GO_ON_RESTORING(Use.ALWAYS, 3);

  enum Use {
    ALWAYS,
    /** A seed has at least one of these. */
    ORDER,
    SOMETIMES,
    ONCE,
    PAIRED
  }

  final Use use;
  final int weight;

  /** For a fault that waits until a process gets as far. */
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

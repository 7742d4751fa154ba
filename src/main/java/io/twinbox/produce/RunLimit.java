package io.twinbox.produce;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.springframework.core.env.Environment;

/**
 * The limits on what one run or backfill may emit, and the advice if it exceeds them.
 *
 * @param events null if there is no such limit
 * @param amount null if there is no such limit
 * @param field the field of the payload that has an event's amount
 */
public record RunLimit(Long events, BigDecimal amount, String field) {

  public static final String EVENTS = "twinbox.produce.max-events";
  public static final String AMOUNT = "twinbox.produce.max-amount";
  public static final String FIELD = "twinbox.produce.amount-field";

  /**
   * Comes before every advice to raise the limit. After a reload, rows that were billed long ago
   * can be new events, and a preview cannot tell them from correct ones.
   */
  private static final String RELOAD_WARNING =
      "If a source table was reloaded, these events may bill old rows again (docs/query.md#reloaded-tables).";

  public static RunLimit of(Environment settings) {
    return new RunLimit(
        settings.getProperty(EVENTS, Long.class),
        settings.getProperty(AMOUNT, BigDecimal.class),
        settings.getProperty(FIELD, "").strip());
  }

  /** Whether a run with this many rows has to be counted. */
  boolean mayRefuse(long rows, RunSize allowed) {
    return amount != null ? rows > 0 : events != null && rows > Math.max(events, allowed.events());
  }

  /** Returns why a run is refused, or null if it is within the limits or the allowance. */
  public String excess(RunSize run, RunSize allowed) {
    List<String> reasons = new ArrayList<>();
    if (events != null && run.events() > Math.max(events, allowed.events())) {
      reasons.add(
          String.format(
              Locale.ROOT,
              "the run has %,d new events, and %s allows %,d",
              run.events(),
              allowed.events() > events ? "produce-allow" : EVENTS,
              Math.max(events, allowed.events())));
    }
    if (amount != null && run.amount().compareTo(amount.max(allowed.amount())) > 0) {
      reasons.add(
          "the field %s adds up to %s in the new events, without signs, and %s allows %s"
              .formatted(
                  field,
                  run.amount().toPlainString(),
                  allowed.amount().compareTo(amount) > 0 ? "produce-allow" : AMOUNT,
                  amount.max(allowed.amount()).toPlainString()));
    }
    if (run.unreadable() > 0) {
      reasons.add(
          String.format(
              Locale.ROOT,
              "the field %s is missing or not a number in %,d of the new events",
              field,
              run.unreadable()));
    }
    return reasons.isEmpty() ? null : String.join(", and because ", reasons);
  }

  /**
   * Returns how to allow a run. The numbers have a margin, because the table may grow meanwhile.
   */
  public String remedy(String program, RunSize run) {
    RunSize margin =
        new RunSize(events == null ? 0 : events, amount == null ? BigDecimal.ZERO : amount, 0);
    return advice(
        run,
        "allow one run to emit them%s: `%s produce-allow %s --reason=previewed`"
            .formatted(
                margin.equals(RunSize.NONE) ? "" : ", with room for rows that arrive meanwhile",
                program,
                options("--", run, run.plus(margin))));
  }

  public String backfillRemedy(RunSize total) {
    return advice(total, "run it with " + options("--max-", total, total));
  }

  String advice(RunSize run, String step) {
    return run.unreadable() > 0
        ? "To find them, give preview --sum=%s --csv=FILE. Then let the query write a number, or a NULL payload, which rejects the row."
            .formatted(field)
        : "%s If the events are correct, %s".formatted(RELOAD_WARNING, step);
  }

  /** Returns the options that raise the exceeded limits to the wanted size. */
  private String options(String prefix, RunSize run, RunSize wanted) {
    StringJoiner options = new StringJoiner(" ");
    if (events != null && run.events() > events) {
      options.add(prefix + "events=" + wanted.events());
    }
    if (amount != null && run.amount().compareTo(amount) > 0) {
      options.add(prefix + "amount=" + wanted.amount().toPlainString());
    }
    return options.toString();
  }
}

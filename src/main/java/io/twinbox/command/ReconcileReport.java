package io.twinbox.command;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.twinbox.command.Reconciliation.State;
import io.twinbox.command.cli.Lines;
import io.twinbox.command.reconcile.Amount;
import io.twinbox.command.reconcile.Balance;
import io.twinbox.command.reconcile.Comparison;
import io.twinbox.operate.StateName;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.util.StringUtils;

/**
 * Prints the results of the command {@code reconcile}.
 *
 * @param limit the maximum number of differences in the text output
 * @param isLog whether the output is a log, which omits group names because they may name people
 */
record ReconcileReport(PrintWriter out, int limit, boolean isLog) {

  void print(ReconciledFolder folder) {
    // Suggest no next step for published events, because the consumers' reports cover them.
    printStates(
        folder.states.stream()
            .map(s -> s.state().equals("published") ? s.withoutNextStep() : s)
            .toList());
    Stream.ofNullable(folder.error).forEach(out::println);
    folder.notes.forEach(note -> Lines.wrap(out, "", note, 0));
    folder.balances.forEach(this::printBalance);
  }

  void printVerdict(List<ReconciledFolder> folders, boolean isOpen) {
    List<ReconciledFolder> empty = folders.stream().filter(ReconciledFolder::isEmpty).toList();
    if (!empty.isEmpty()) {
      out.printf("%nNot compared (no totals, and no events in this outbox and time range):%n");
      empty.forEach(folder -> out.println("  " + folder.dir));
    }
    out.printf("%nResult: %s.%n", verdict(folders, isOpen));
  }

  private static String verdict(List<ReconciledFolder> folders, boolean isOpen) {
    List<String> faulty =
        folders.stream().filter(ReconciledFolder::needsRepair).map(f -> f.dir.toString()).toList();
    if (folders.size() == 1 && !faulty.isEmpty()) {
      boolean hasFaults = folders.get(0).states.stream().anyMatch(s -> !s.names().isEmpty());
      return hasFaults ? "Some of the events above need repair" : "Something needs repair";
    } else if (!faulty.isEmpty()) {
      return "Something needs repair in " + String.join(", ", faulty);
    } else if (isOpen
        || folders.stream().anyMatch(f -> f.pending() > 0 || f.readNothing || f.hasLaterGroups())) {
      return "Nothing to repair so far, but not everything could be compared yet";
    } else if (folders.stream().anyMatch(f -> !f.balances.isEmpty())) {
      return "Nothing to repair, and all totals balance";
    }
    return folders.stream().allMatch(f -> f.states.isEmpty())
        ? "Nothing was compared"
        : "Nothing to repair, but no amounts were compared";
  }

  void printStates(List<State> states) {
    for (State state : states) {
      // The state "in flight" includes stored messages, which the consumer has already received.
      long stored = state.state().equals("in flight") ? state.stored() : 0;
      if (stored > 0) {
        out.printf("%,12d  stored%n", stored);
      }
      if (stored == state.events()) {
        continue;
      }
      out.printf("%,12d  %s%n", state.events() - stored, StateName.inReconcile(state.state()));
      String indent = " ".repeat(14);
      long more = state.names().isEmpty() ? 0 : state.named() - state.names().size();
      String names =
          String.join(", ", state.names()) + (more > 0 ? " and %,d more".formatted(more) : "");
      Stream.of(state.nextStep(), names)
          .filter(StringUtils::hasText)
          .forEach(text -> Lines.wrap(out, indent, text, indent.length()));
      if (state.repair() != null) {
        out.println(indent + "To repair them, run:");
        // The repair command is not wrapped, so that the operator can copy it.
        out.println(indent + state.repair());
      }
    }
  }

  void printBalance(Balance balance) {
    Comparison amounts = balance.comparison();
    String result = StringUtils.capitalize(balance.result().toString());
    if (balance.result() == Balance.Result.FAILED) {
      out.printf("%n%s: %s%n%s%n", result, balance.name(), balance.reason());
      return;
    }
    String groups = "%,d group%s".formatted(amounts.groups(), amounts.groups() == 1 ? "" : "s");
    long differing = amounts.counts().differing();
    out.printf(
        "%n%s: %s, %s, %s%n",
        result,
        balance.name(),
        differing == 0 ? groups : "%,d of %s".formatted(differing, groups),
        balance.period());
    if (balance.reason() != null) {
      Lines.wrap(out, "", balance.reason(), 0);
    }
    printAmounts(amounts.totals());
    if (isLog) {
      if (differing > 0) {
        out.println("The console's overview shows the groups that differ.");
      }
      return;
    }
    if (differing > 0) {
      out.println();
      printAmounts(amounts.firstDifferences(limit));
      if (amounts.counts().differingAmounts() > limit) {
        out.println("There are more differences. --csv=FILE writes all of them.");
      }
    }
    if (amounts.counts().leftOut() > 0) {
      out.printf(
          "%nLeft out (%,d in all). Do not correct these yet:%n", amounts.counts().leftOut());
      printAmounts(amounts.firstLeftOut(limit));
    }
  }

  private void printAmounts(List<Amount> amounts) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Amount amount : amounts) {
      Map<String, Object> row = new LinkedHashMap<>();
      amount.group().forEach((name, value) -> row.put(name, Objects.toString(value, "(null)")));
      // Capitalise these headings, so that they cannot clash with the names of the query's GROUP BY
      // columns above, which are in lower case.
      row.put("Column", amount.column());
      row.put(amount.side(), number(amount.bigQuery()));
      row.put("PostgreSQL", number(amount.postgres()));
      row.put("Difference", number(amount.difference()));
      rows.add(row);
    }
    if (!rows.isEmpty()) {
      Table.print(out, rows);
    }
  }

  static Table.Figure number(BigDecimal amount) {
    return new Table.Figure(
        amount == null
            ? "(none)"
            : String.format(Locale.ROOT, "%,." + amount.scale() + "f", amount));
  }

  /** Prints the report as JSON. The differences are streamed, because there may be millions. */
  void printJson(List<ReconciledFolder> folders) throws IOException {
    JsonGenerator json =
        new ObjectMapper()
            .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE)
            .createGenerator(out)
            .useDefaultPrettyPrinter();
    json.writeStartArray();
    for (ReconciledFolder folder : folders) {
      json.writeStartObject();
      json.writeStringField("folder", folder.dir.toString());
      json.writeStringField("error", folder.error);
      json.writeObjectField("notes", folder.notes);
      json.writeObjectField("events", folder.states);
      json.writeArrayFieldStart("amounts");
      for (Balance balance : folder.balances) {
        json.writeStartObject();
        for (Map.Entry<String, Object> field : balance.summary().entrySet()) {
          json.writeObjectField(field.getKey(), field.getValue());
        }
        json.writeObjectField("left_out", balance.comparison().firstLeftOut(isLog ? 0 : limit));
        json.writeArrayFieldStart("differences");
        balance.comparison().forEachDifference(isLog ? 0 : Long.MAX_VALUE, a -> write(a, json));
        json.writeEndArray();
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    json.writeEndArray();
    json.flush();
    out.println();
  }

  private static void write(Amount amount, JsonGenerator json) {
    try {
      json.writeObject(amount);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.twinbox.command;

import com.google.common.collect.Maps;
import io.twinbox.command.cli.Lines;
import io.twinbox.command.cli.RecordedName;
import io.twinbox.command.cli.Shell;
import io.twinbox.operate.ListedKeys;
import io.twinbox.operate.Repair;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations.Result;
import io.twinbox.operate.StateName;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Prints an operation's result for people, as a table with notes and advice. */
record OperationReport(Environment environment, SqlFile file) {

  void print(Result result, boolean commit, PrintWriter out, PrintWriter err) {
    StateName.of(file).forEach(name -> result.rows().forEach(name::applyTo));
    result.rows().forEach(this::adaptForPeople);
    if (file.isBuiltIn() && file.name().equals("payload")) {
      // Most payloads have no call and were not rejected, so leave out the empty columns.
      Set<String> filled = new LinkedHashSet<>(List.of("payload", "attributes"));
      result
          .rows()
          .forEach(row -> filled.addAll(Maps.filterValues(row, Objects::nonNull).keySet()));
      result.rows().forEach(row -> row.keySet().retainAll(filled));
    }
    Set<String> advice = new LinkedHashSet<>();
    if (file.isBuiltIn() && file.name().equals("overview")) {
      for (Map<String, Object> row : result.rows()) {
        if (row.remove("advice") instanceof String text) {
          advice.add("%s: %s".formatted(row.get("name"), text));
        }
      }
    }
    List<String> omitted = List.of();
    Object requested = result.rows().isEmpty() ? null : result.rows().get(0).get("requested");
    if (file.isBuiltIn() && requested instanceof Number count) {
      String noun = count.longValue() == 1 ? "message" : "messages";
      out.printf("%,d %s %s be tried again.%n", count.longValue(), noun, commit ? "will" : "would");
    } else {
      omitted = Table.print(out, result.rows(), result.total() != null);
    }
    if (result.repair() != null && !result.repair().first().isEmpty()) {
      err.println(commit ? "This has changed:" : "This would change:");
      printEvents(result.repair(), err);
    }
    result.notes().forEach(err::println);
    advice.forEach(text -> err.printf("%n%s%n", text));
    if (!omitted.isEmpty()) {
      Lines.wrap(
          err,
          "",
          "No room for %s. --json shows all columns.".formatted(String.join(", ", omitted)),
          2);
    }
    if (file.isBuiltIn() && file.name().equals("failures")) {
      suggestReplay(result.rows(), err);
    }
  }

  private static void printEvents(Repair repair, PrintWriter out) {
    for (Repair.Item item : repair.first()) {
      String more =
          Stream.of(item.consumer(), item.id())
              .filter(it -> it != null && !it.equals(item.name()))
              .collect(Collectors.joining(", "));
      out.println(
          "  "
              + Lines.oneLine(item.name())
              + (more.isEmpty() ? "" : "  (%s)".formatted(Lines.oneLine(more))));
      if (item.detail() != null) {
        out.println("    " + Lines.oneLine(item.detail()));
      }
    }
    if (repair.count() > repair.first().size()) {
      out.printf("  and %,d more%n", repair.count() - repair.first().size());
    }
  }

  /** Names what status has checked, so that a healthy database does not look like a wrong one. */
  static void printAllWell(List<RecordedName> names, PrintWriter out) {
    out.println(
        names.isEmpty()
            ? "No topic or consumer has run in this database. If you expect one, check SPRING_DATASOURCE_URL."
            : "Nothing is unpublished, failing, dead or paused.");
    for (String kind : List.of("topic", "consumer")) {
      List<String> ofKind =
          names.stream()
              .filter(it -> it.kind().equals(kind))
              .map(RecordedName::name)
              .distinct()
              .toList();
      if (!ofKind.isEmpty()) {
        Lines.wrap(out, StringUtils.capitalize(kind) + "s: ", String.join(", ", ofKind), 2);
      }
    }
  }

  /** Only the table gets these values, because scripts depend on those that --json prints. */
  private void adaptForPeople(Map<String, Object> row) {
    if (row.get("repair_with") instanceof String variable) {
      row.put("repair_with", variable.replace("TWINBOX_CONSUMER=", "--consumer="));
    }
    if (file.isBuiltIn()) {
      row.remove(file.name().equals("audit") ? "ids" : ListedKeys.WAITS_FOR_TITLE);
    }
    if (file.isBuiltIn() && row.remove("waits_for_event_key") instanceof String eventKey) {
      row.put("waits_for", eventKey);
    }
  }

  /** Prints the whole command, because a replay without --ids covers only dead letters. */
  private void suggestReplay(List<Map<String, Object>> groups, PrintWriter err) {
    groups.stream()
        .filter(group -> "failing".equals(group.get("state")))
        .filter(group -> String.valueOf(group.get("repairs")).startsWith("inbox-replay"))
        .findFirst()
        .ifPresent(group ->
            err.printf(
                "To retry a group of failing messages now, pass its id. For example:%n  %s inbox-replay %s --ids=%s --reason=WHY --yes%n",
                Shell.inSameFolder(environment),
                Shell.quote("--consumer=" + group.get("name")),
                group.get("group")));
  }
}

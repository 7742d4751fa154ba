package io.twinbox.command;

import io.twinbox.operate.Argument;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.operate.SqlOperations.Result;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** A file in {@code sql/operations} as a command whose options are the statement's parameters. */
final class OperationCommand implements Callable<Integer> {

  /** The repairs that another process carries out. */
  private static final Set<String> AWAITABLE =
      Set.of(
          "inbox-replay",
          "call-answer",
          "call-repeat",
          "call-never-made",
          "call-start-over",
          "outbox-replay",
          "outbox-republish",
          "pause");

  private static final int NOT_FINAL = 4;
  private static final String WHO = System.getProperty("user.name");

  private final Environment environment;
  private final SqlFile file;
  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);

  OperationCommand(Environment environment, SqlFile file) {
    this.environment = environment;
    this.file = file;
    // A description may contain ${variable.response}.
    spec.interpolateVariables(false);
    spec.usageMessage().description(file.description().replace("%", "%%"));
    for (SqlFile.Field field : file.fields()) {
      // Ids can also be several arguments.
      boolean isList = field.name().equals("ids");
      spec.addOption(
          OptionSpec.builder(option(field))
              .type(isList ? List.class : String.class)
              .auxiliaryTypes(String.class)
              .arity(isList ? "1..*" : "1")
              .paramLabel("VALUE")
              .required(field.required())
              .description(field.help().replace("%", "%%"))
              .build());
    }
    spec.addOption(flag("--yes", "Commit. Without it, changes are rolled back"));
    spec.addOption(flag("--json", "Print JSON instead of a table"));
    if (isAwaitable()) {
      spec.addOption(
          OptionSpec.builder("--wait")
              .type(Integer.class)
              .arity("0..1")
              .fallbackValue("60")
              .paramLabel("SECONDS")
              .description(
                  isPause()
                      ? "With --yes: wait until nothing runs any more (default 60 seconds). Exits with 4 if something still does"
                      : "With --yes: wait for the outcome (default 60 seconds). Exits with 1 if something has failed again, is held back or was skipped, and with 4 if something is still pending")
              .build());
    }
  }

  /** A topic's file may replace ours. */
  private boolean isAwaitable() {
    return AWAITABLE.contains(file.name())
        && file.fields().stream().noneMatch(field -> field.name().equals("wait"));
  }

  private boolean isPause() {
    return file.name().equals("pause");
  }

  CommandSpec spec() {
    return spec;
  }

  private static String option(SqlFile.Field field) {
    return "--" + field.name().replace('_', '-');
  }

  private static OptionSpec flag(String name, String description) {
    return OptionSpec.builder(name).type(boolean.class).description(description).build();
  }

  @Override
  public Integer call() throws InterruptedException {
    ParseResult given = spec.commandLine().getParseResult();
    Map<String, String> arguments = new HashMap<>();
    for (SqlFile.Field field : file.fields()) {
      arguments.put(field.name(), argument(given, field));
    }
    boolean commit = given.hasMatchedOption("--yes");
    SqlOperations operations = new SqlOperations(new Databases(environment).primary(), environment);
    Result result = operations.run(file, arguments, WHO, commit);
    boolean underWay = commit && isAwaitable() && result.repair() != null;
    Integer seconds = isAwaitable() ? given.matchedOptionValue("--wait", null) : null;
    boolean json = given.hasMatchedOption("--json");
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    PauseWait pause = isPause() && commit && seconds != null ? new PauseWait(result, err) : null;
    if (pause != null) {
      pause.await(() -> pauses(operations), seconds);
    }
    if (!json) {
      print(result);
    }
    List<Map<String, Object>> outcome = List.of();
    if (underWay && seconds != null) {
      outcome = await(operations, result.repair().number(), seconds);
      if (json) {
        result.rows().get(0).put("outcome", outcome);
      } else {
        out.println();
        Table.print(out, outcome);
      }
    }
    if (json) {
      out.println(result.json());
    }
    if (result.total() != null && result.total() > result.rows().size()) {
      err.printf(
          "These are %,d of %,d. --limit=%d shows all.%n",
          result.rows().size(), result.total(), result.total());
    }
    if (result.changed() && !commit) {
      err.println("This was a dry run. Add --yes to commit.");
    }
    if (underWay && (seconds == null || has(outcome, "pending"))) {
      err.printf(
          "To see what becomes of them, run: outcome --repair=%d%n", result.repair().number());
    }
    if (has(outcome, "pending")) {
      for (Map<String, Object> paused : pauses(operations)) {
        err.printf("Note that %s of %s is paused.%n", paused.get("part"), paused.get("name"));
      }
    }
    if (!commit || seconds == null) {
      return 0;
    }
    if (pause != null) {
      return pause.report() ? 0 : NOT_FINAL;
    }
    if (has(outcome, "failed again") || result.skipped()) {
      return 1;
    }
    if (has(outcome, "pending")) {
      return NOT_FINAL;
    }
    return has(outcome, "held back") ? 1 : 0;
  }

  private List<Map<String, Object>> pauses(SqlOperations operations) {
    SqlFile pauses = SqlFile.named("pauses", SqlFile.readAll("operation", environment));
    return operations.run(pauses, Map.of(), WHO, false).rows();
  }

  private void print(Result result) {
    PrintWriter err = spec.commandLine().getErr();
    List<String> omitted =
        Table.print(spec.commandLine().getOut(), result.rows(), result.total() != null);
    result.notes().forEach(err::println);
    if (!omitted.isEmpty()) {
      Table.wrap(
          err,
          "",
          "No room for %s. --json shows all columns.".formatted(String.join(", ", omitted)),
          2);
    }
  }

  /** Returns the outcome of a repair when nothing is pending any more, or the time is up. */
  private List<Map<String, Object>> await(SqlOperations operations, long repair, int seconds)
      throws InterruptedException {
    SqlFile outcome = SqlFile.named("outcome", SqlFile.readAll("operation", environment));
    Instant end = Instant.now().plusSeconds(seconds);
    while (true) {
      List<Map<String, Object>> rows =
          operations.run(outcome, Map.of("repair", Long.toString(repair)), WHO, false).rows();
      if (!has(rows, "pending") || !Instant.now().isBefore(end)) {
        return rows;
      }
      Thread.sleep(500);
    }
  }

  private static boolean has(List<Map<String, Object>> outcome, String name) {
    return outcome.stream().anyMatch(row -> name.equals(row.get("outcome")));
  }

  private String argument(ParseResult given, SqlFile.Field field) {
    Object value = given.matchedOptionValue(option(field), null);
    String text =
        Argument.clean(
            field.name(),
            value instanceof List<?> parts
                ? StringUtils.collectionToCommaDelimitedString(parts)
                : (String) value);
    if (text != null && text.isEmpty()) {
      // A variable that is empty by mistake must not select everything.
      throw new ParameterException(
          spec.commandLine(), "%s is empty: leave it out or give a value".formatted(option(field)));
    }
    return text;
  }
}

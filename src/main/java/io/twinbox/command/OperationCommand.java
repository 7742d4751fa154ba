package io.twinbox.command;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.RecordedName;
import io.twinbox.command.cli.Selector;
import io.twinbox.command.cli.Shell;
import io.twinbox.command.cli.Target;
import io.twinbox.command.cli.Target.Side;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.SqlState;
import io.twinbox.operate.Listing;
import io.twinbox.operate.Repair;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.operate.SqlOperations.Result;
import io.twinbox.operate.StateName;
import io.twinbox.operate.Trait;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** A file in {@code sql/operations} as a command whose options are the statement's parameters. */
final class OperationCommand implements Callable<Integer> {

  private static final int NOT_FINAL = 4;

  /** How many ids outcome.sql follows from {@code page_start} on. */
  private static final int PAGE = 1000;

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
    spec.addOption(
        flag(
            "--yes", "Commit the changes. Without --yes, this is a dry run, which is rolled back"));
    spec.addOption(flag("--json", "Print JSON instead of a table"));
    if (!file.hasField("database")) {
      spec.addOption(
          OptionSpec.builder("--database")
              .type(Side.class)
              .paramLabel("outbox|inbox")
              .description(
                  "Which database to use, if the consumer has its own at TWINBOX_RECONCILE_INBOX_URL")
              .build());
    }
    if (isAwaitable()) {
      spec.addOption(
          OptionSpec.builder("--wait")
              .type(Integer.class)
              .arity("0..1")
              .fallbackValue(isRequest() ? String.valueOf(Integer.MAX_VALUE) : "60")
              .paramLabel("SECONDS")
              .description(
                  isRequest()
                      ? "With --yes: wait for a run that begins after the request (default: until it ends). Exits with 1 if the run has failed, has found something to repair, was interrupted or did not happen, and with 4 if it is pending or its result is not final"
                      : isPause()
                          ? "With --yes: wait until all processes have paused (default 60 seconds). Exits with 4 if a process is still working"
                          : "With --yes: wait for the outcome (default 60 seconds). Exits with 1 if something has failed again, is held back or was skipped, and with 4 if something is still pending")
              .build());
    }
  }

  /** A topic's file may replace ours. */
  private boolean isAwaitable() {
    return Trait.AWAITABLE.appliesTo(file.name()) && !file.hasField("wait");
  }

  private boolean isPause() {
    return file.name().equals("pause");
  }

  private boolean isRequest() {
    return file.name().equals("request-run");
  }

  private boolean isErase() {
    return file.name().equals("erase");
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
  public Integer call() throws InterruptedException, SQLException {
    if (!file.isBuiltIn() && Selector.isRecorded(environment)) {
      throw new IllegalArgumentException(
          "%s is this folder's own operation, so it cannot run with %s."
              .formatted(file.name(), Selector.options(environment)));
    }
    ParseResult given = spec.commandLine().getParseResult();
    Map<String, String> arguments = new HashMap<>();
    for (SqlFile.Field field : file.fields()) {
      arguments.put(field.name(), argument(given, field));
    }
    boolean commit = given.hasMatchedOption("--yes");
    Databases databases = new Databases(environment).distinct();
    Side chosen = !file.hasField("database") ? given.matchedOptionValue("--database", null) : null;
    Target target = Target.of(file.name(), arguments, chosen, environment);
    Side side = chosen == null ? target.side() : chosen;
    DataSource database = side == null ? databases.primary() : side.in(databases);
    boolean neverRan = target.hasNeverRunIn(database);
    if (databases.hasSeparateInbox() && chosen == null) {
      requireClearChoice(target, neverRan, databases);
    }
    boolean json = given.hasMatchedOption("--json");
    if (!json) {
      arguments.put(SqlOperations.FOR_PEOPLE, "");
    }
    SqlOperations operations = new SqlOperations(database, environment);
    Scope scope = new Scope(file, environment);
    Result result =
        scope.run(
            databases,
            settings ->
                side == null && databases.hasSeparateInbox()
                    ? lookInBoth(databases, arguments, settings)
                    : new SqlOperations(database, settings)
                        .runAsCommand(file, arguments, WHO, commit));
    boolean underWay = commit && isAwaitable() && !isPause() && result.repair() != null;
    Integer seconds = isAwaitable() ? given.matchedOptionValue("--wait", null) : null;
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    PauseWait pause = isPause() && commit && seconds != null ? new PauseWait(result, err) : null;
    if (pause != null) {
      pause.await(() -> pauses(operations), seconds);
    }
    if (!json && file.isBuiltIn() && file.name().equals("status") && result.rows().isEmpty()) {
      OperationReport.printAllWell(RecordedName.in(databases), out);
    } else if (!json) {
      if (file.isBuiltIn()) {
        result.rows().forEach(row -> row.remove(SqlOperations.REPORT));
      }
      new OperationReport(environment, file).print(result, commit, out, err);
    }
    List<Map<String, Object>> outcome = List.of();
    if (underWay && seconds != null) {
      if (isRequest()) {
        err.printf(
            "Waiting for the run. It goes on if this command stops, and outcome --repair=%d shows how it has ended.%n",
            result.repair().number());
      }
      outcome = await(operations, result.repair(), seconds);
      if (json) {
        result.rows().get(0).put("outcome", outcome);
      } else if (isRequest()) {
        for (Map<String, Object> row : outcome) {
          Map<String, Object> shown = new HashMap<>(row);
          StateName.NEEDS_REPAIR.applyTo(shown);
          out.printf("%s: %s%n", shown.get("outcome"), shown.get("run"));
        }
      } else {
        out.println();
        outcome.forEach(row -> row.remove("run"));
        Table.print(out, outcome);
      }
    }
    if (json) {
      out.println(result.json());
      if (result.rows().isEmpty() && result.missed()) {
        result.notes().forEach(err::println);
      }
    }
    if (result.total() != null && result.total() > result.rows().size()) {
      long limit = Math.min(result.total(), Listing.COMMAND.maxRows());
      err.printf(
          "Showing %,d of %,d. --limit=%d shows %s.%n",
          result.rows().size(),
          result.total(),
          limit,
          limit == result.total() ? "all" : "as many as fit into the heap");
    }
    Optional.ofNullable(scope.note(result, arguments)).ifPresent(err::println);
    if (result.changed() && !commit) {
      err.println("This was a dry run. Add --yes to commit.");
    }
    if (underWay && (seconds == null || has(outcome, "pending"))) {
      err.printf(
          "To see the outcome of this %s, run: %s outcome --repair=%d%s%n",
          isRequest() ? "request" : "repair",
          Shell.program(environment),
          result.repair().number(),
          databases.hasSeparateInbox() ? " --database=" + side : "");
    }

    if (neverRan) {
      err.printf(
          "Warning: the %s has never run in this database. If it runs elsewhere or under another name, %s. Check the name and the database (docs/restore-special-cases.md#two-databases).%n",
          target.describe(), isPause() ? "it is NOT paused" : "this command has not reached it");
    }
    // A consumer may be paused before its first start. An erase is recorded even if it is repeated.
    boolean mustChange = (neverRan && file.isRepair() && !isPause()) || isErase();
    if (result.missed() || (mustChange && !result.changed())) {
      return 1;
    }
    if (!commit || seconds == null) {
      return 0;
    }
    if (pause != null) {
      return pause.report() ? 0 : NOT_FINAL;
    }
    if (has(outcome, "failed again", "failed", "expired", "cancelled", "interrupted")
        || result.skipped()) {
      return 1;
    }
    if (has(outcome, "pending", "not final")) {
      return NOT_FINAL;
    }
    return has(outcome, "held back") ? 1 : 0;
  }

  private void requireClearChoice(Target target, boolean neverRan, Databases databases)
      throws SQLException {
    // An id can name different events in the two.
    if (isErase() && target.side() == Side.inbox) {
      throw new IllegalArgumentException(
          "Two databases are set. Run erase with --database=inbox, and then with --database=outbox.");
    }
    if (neverRan && !target.hasNeverRunIn(target.side().other().in(databases))) {
      throw new IllegalArgumentException(
          "The %1$s has run in the database of the %2$s, but never in the database of the %3$s, so nothing was done. Check SPRING_DATASOURCE_URL and TWINBOX_RECONCILE_INBOX_URL, or add --database=%2$s."
              .formatted(target.describe(), target.side().other(), target.side()));
    }
  }

  /** Returns the rows of both databases, each with the name of its own. */
  private Result lookInBoth(
      Databases databases, Map<String, String> arguments, Environment environment)
      throws SQLException {
    List<Map<String, Object>> rows = new ArrayList<>();
    List<String> hints = new ArrayList<>();
    long total = 0;
    boolean isList = false;
    for (Side side : Side.values()) {
      // The outbox's database would say that the consumer is not running, and has received nothing.
      Environment settings =
          side == Side.outbox && Trait.FOLLOWS_EVENTS.appliesTo(file.name())
              ? TopicSettings.with(environment, Map.of("twinbox.consumer", ""))
              : environment;
      Result part =
          new SqlOperations(side.in(databases), settings).run(file, arguments, WHO, false);
      part.rows().forEach(row -> row.put("database", side.name()));
      rows.addAll(part.rows());
      hints.addAll(part.notes());
      isList |= part.total() != null;
      total += part.total() == null ? 0 : part.total();
    }
    return new Result(
        rows, rows.isEmpty() ? hints : List.of(), false, false, false, isList ? total : null, null);
  }

  private List<Map<String, Object>> pauses(SqlOperations operations) {
    SqlFile pauses = SqlFile.named("pauses", SqlFile.readAll("operation", environment));
    return operations.run(pauses, Map.of(), WHO, false).rows();
  }

  /** Returns the outcome of a repair when nothing is pending any more, or the time is up. */
  private List<Map<String, Object>> await(SqlOperations operations, Repair repair, int seconds)
      throws InterruptedException {
    SqlFile outcome = SqlFile.named("outcome", SqlFile.readAll("operation", environment));
    Instant end = Instant.now().plusSeconds(seconds);
    Instant readAt = Instant.now();
    int start = 0;
    while (true) {
      try {
        // Watch one page of a large repair at a time, and count all of it only at the end.
        boolean isLast = !Instant.now().isBefore(end);
        boolean isWhole = isLast || repair.count() <= PAGE || start >= repair.count();
        Map<String, String> arguments =
            Map.of("repair", "" + repair.number(), "page_start", isWhole ? "" : "" + start);
        List<Map<String, Object>> rows = operations.run(outcome, arguments, WHO, false).rows();
        readAt = Instant.now();
        if (isWhole && (isLast || !has(rows, "pending"))) {
          return rows;
        } else if (isWhole) {
          start = 0;
        } else if (!has(rows, "pending")) {
          start += PAGE;
          continue;
        }
      } catch (RuntimeException e) {
        // The work goes on after a brief outage of the database, so keep waiting for it.
        Instant now = Instant.now();
        if (!SqlState.isTransient(e) || now.isAfter(end) || now.isAfter(readAt.plusSeconds(300))) {
          throw e;
        }
      }
      Thread.sleep(500);
    }
  }

  private static boolean has(List<Map<String, Object>> outcome, String... names) {
    return outcome.stream().anyMatch(row -> Arrays.asList(names).contains(row.get("outcome")));
  }

  private String argument(ParseResult given, SqlFile.Field field) {
    Object value = given.matchedOptionValue(option(field), null);
    String text =
        value instanceof List<?> parts
            ? StringUtils.collectionToDelimitedString(parts, "\n")
            : (String) value;
    if (text != null && text.isBlank()) {
      // A variable that is empty by mistake must not select everything.
      throw new ParameterException(
          spec.commandLine(),
          "%s is empty: %sgive a value"
              .formatted(option(field), field.required() ? "" : "leave it out or "));
    }
    return text;
  }
}

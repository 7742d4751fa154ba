package io.twinbox.command.recover;

import io.twinbox.command.cli.Databases;
import io.twinbox.command.cli.Heartbeat;
import io.twinbox.command.cli.Lines;
import io.twinbox.command.cli.Selection;
import io.twinbox.command.cli.Shell;
import io.twinbox.command.cli.Target;
import io.twinbox.database.SqlResources;
import io.twinbox.operate.SqlOperations;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "call-settle",
    description =
        "Settles the consumer's calls that are in doubt after a restore. It reads an export, which is a file that lists the calls that were made according to the external service. Exits with 1 if some calls cannot be settled without further steps.")
public final class CallSettleCommand implements Callable<Integer> {

  private static final List<String> CHOICES = List.of("keep", "make", "make-all", "waive");
  private static final int BATCH_SIZE = 200;
  private static final int BATCH_CHARACTERS = 5_000_000;
  private static final String MAY_BE_FIRST_PAGE =
      "The file has no call from after the hold, so it may be only the first page of an export. Look up how many calls the external service reports for the same time, and pass that number as --count. Do not count the file's rows instead.";

  /**
   * The most idempotency keys from the CSV file to look up in the outbox, to limit memory use. The
   * limit is safe, because further keys stay unknown, and then no call is made.
   */
  private static final int MAX_UNKNOWN_KEYS = 200_000;

  private final Environment environment;

  @Spec private CommandSpec spec;

  @Option(
      names = "--made",
      required = true,
      paramLabel = "FILE",
      description =
          "The export: a CSV file with a row for each call that was made. A row has the call's idempotency key, and the response that the handler expects. Pass - to read standard input")
  private String file;

  @Option(
      names = "--others",
      paramLabel = "CHOICE",
      description =
          "What to do with the calls that are not in the export.%nkeep: leave them in doubt (default).%nmake: make a call if the export proves that it was not made.%nmake-all: make the calls even without that proof.%nwaive: apply their messages without making the calls")
  private String others = "keep";

  @Option(
      names = "--suffix",
      split = ",",
      paramLabel = "SUFFIX",
      description =
          "The idempotency key suffix that shows that a call is complete. If the call has several requests, pass the suffix of the last request. Write none for keys without a suffix. A * at the end matches any text")
  private String[] suffixes = {};

  @Option(
      names = "--foreign",
      split = ",",
      paramLabel = "SUFFIX",
      description =
          "Ignore rows whose idempotency key has this suffix, because they belong to another consumer")
  private String[] foreign = {};

  @Option(
      names = "--complete-since",
      paramLabel = "TIME",
      description =
          "Confirms that the export has every call since this time. --others=make needs this if the export has no call that is older than the calls in doubt, or if the call's settings have changed")
  private Instant completeSince;

  @Option(
      names = "--count",
      paramLabel = "NUMBER",
      description =
          "The number of calls that the external service itself reports for the time of the export. It is needed to make calls if the export may be only a first page")
  private Long expectedCount;

  @Option(
      names = "--ids",
      paramLabel = "VALUE",
      description =
          "Settle only the calls of these messages. Pass event ids, message keys, ids of stored messages or groups of failures, separated by commas")
  private String ids;

  @Mixin private CommitOptions commit;

  public CallSettleCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, IOException {
    String consumer = environment.getRequiredProperty("twinbox.consumer");
    if (!CHOICES.contains(others)) {
      throw new ParameterException(
          spec.commandLine(), "--others must be one of " + String.join(", ", CHOICES));
    }
    if (List.of(foreign).contains("")) {
      throw new ParameterException(
          spec.commandLine(), "--foreign is empty. For keys without a suffix, write none");
    }
    String reason = commit.requireReason();
    Databases databases = new Databases(environment);
    if (consumer.isEmpty()
        || new Target("call-settle", Target.Side.inbox, consumer)
            .hasNeverRunIn(databases.inbox())) {
      throw new IllegalArgumentException(
          "No consumer '%s' has run in this database. Select one with --consumer."
              .formatted(consumer));
    }
    MapSqlParameterSource parameters =
        SqlOperations.settings(environment)
            .addValue("others", others)
            .addValue("ids", ids, Types.VARCHAR)
            .addValue("suffixes", suffixes)
            .addValue("foreign", foreign)
            .addValue("since", completeSince, Types.OTHER)
            .addValue("commits", commit.isConfirmed())
            .addValue("reason", reason);
    try (Heartbeat _ = new Heartbeat(spec.commandLine().getErr());
        Connection inbox = databases.connectToInbox()) {
      NamedParameterJdbcTemplate jdbc = InboxCopy.inTransaction(inbox);
      InboxCopy.recordOperator(jdbc);
      SqlOperations.chooseSources(jdbc, environment);
      jdbc.getJdbcOperations().execute(statement("create-tables"));
      load(jdbc.getJdbcOperations());
      requireExpectedCount(jdbc.getJdbcOperations());
      if (jdbc.update(statement("match"), parameters) == 0
          && file.equals("-")
          && completeSince != null) {
        throw new IllegalArgumentException(
            "Standard input has no rows. kubectl exec forwards standard input only with -i. If the export really is empty, use --made=/dev/null.");
      }
      markEventsStillToCome(jdbc, databases, parameters);
      List<Map<String, Object>> rows = jdbc.queryForList(statement("rows"), parameters);
      jdbc.update(statement("plan"), parameters);
      boolean needsCount =
          expectedCount == null
              && jdbc.queryForObject(statement("first-page"), parameters, Boolean.class);
      if (needsCount && commit.isConfirmed()) {
        throw new IllegalArgumentException("Nothing was changed. " + MAY_BE_FIRST_PAGE);
      }
      List<Map<String, Object>> outcomes = jdbc.queryForList(statement("settle"), parameters);
      if (commit.isConfirmed()) {
        inbox.commit();
      }
      print("Rows of the file:", rows, "The file has no rows.");
      print(
          "Calls in doubt:",
          outcomes,
          (ids == null ? "No call is in doubt." : "None of these calls is in doubt.")
              + " This covers only the consumer %s. The command doubts covers all consumers."
                  .formatted(consumer));
      if (!commit.isConfirmed() && !outcomes.isEmpty()) {
        printNextStep(consumer, outcomes, needsCount);
      }
      return outcomes.stream().anyMatch(row -> (Boolean) row.get("needs_more")) ? 1 : 0;
    }
  }

  /**
   * Marks the CSV rows whose event is still on its way to the consumer, so that they are not
   * reported as belonging to no event.
   */
  private static void markEventsStillToCome(
      NamedParameterJdbcTemplate inbox, Databases databases, MapSqlParameterSource parameters) {
    List<String> unknown =
        inbox.queryForList(
            "SELECT sent_key FROM made WHERE kind = 'unknown' LIMIT :most",
            Map.of("most", MAX_UNKNOWN_KEYS),
            String.class);
    if (unknown.isEmpty()) {
      return;
    }
    parameters.addValue("unknown", unknown.toArray(String[]::new));
    for (NamedParameterJdbcTemplate outbox :
        databases.hasSeparateInbox()
            ? List.of(inbox, new NamedParameterJdbcTemplate(databases.primary()))
            : List.of(inbox)) {
      List<String> keys = outbox.queryForList(statement("still-to-come"), parameters, String.class);
      inbox.update(
          "UPDATE made SET kind = 'later' WHERE sent_key IN (SELECT unnest(:keys))",
          Map.of("keys", keys.toArray(String[]::new)));
    }
  }

  private void load(JdbcOperations jdbc) {
    String insert = "INSERT INTO export VALUES (?, ?, ?)";
    List<Object[]> batch = new ArrayList<>();
    AtomicLong characters = new AtomicLong();
    try (InputStream bytes = file.equals("-") ? System.in : new FileInputStream(file)) {
      ExportFile.read(
          bytes,
          call -> {
            batch.add(new Object[] {call.line(), call.key(), call.response()});
            characters.addAndGet(call.key().length() + call.response().length());
            if (batch.size() == BATCH_SIZE || characters.get() > BATCH_CHARACTERS) {
              jdbc.batchUpdate(insert, batch);
              characters.set(0);
              batch.clear();
            }
          });
      jdbc.batchUpdate(insert, batch);
    } catch (IOException e) {
      throw new IllegalArgumentException("Cannot read the export: " + e.getMessage());
    }
  }

  /** A repeated row may be a retry, which the service counts, or come from overlapping pages. */
  private void requireExpectedCount(JdbcOperations jdbc) {
    if (expectedCount == null) {
      return;
    }
    long rows = jdbc.queryForObject("SELECT count(*) FROM export", Long.class);
    long different =
        jdbc.queryForObject("SELECT count(DISTINCT (sent_key, response)) FROM export", Long.class);
    if (expectedCount != rows && expectedCount != different) {
      throw new IllegalArgumentException(
          "Nothing was changed. --count says %,d calls, but the file has %,d rows. Export all pages, and count the same time range. Allow for any rows that you have added or removed by hand."
              .formatted(expectedCount, rows));
    }
  }

  private void print(String heading, List<Map<String, Object>> counts, String ifEmpty) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(counts.isEmpty() ? ifEmpty : heading);
    for (Map<String, Object> row : counts) {
      String count = "%,12d  ".formatted(((Number) row.get("count")).longValue());
      Lines.wrap(out, count, (String) row.get("text"), count.length());
    }
  }

  private void printNextStep(
      String consumer, List<Map<String, Object>> outcomes, boolean needsCount) {
    PrintWriter err = spec.commandLine().getErr();
    if (outcomes.stream().noneMatch(row -> (Boolean) row.get("is_change"))) {
      err.println("This was a dry run. With --yes, it would change nothing either.");
      return;
    }
    List<String> words = new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
    if (Selection.of(spec).consumer() == null) {
      words.add(0, "--consumer=" + consumer);
    }
    if (!commit.hasReason()) {
      words.add("--reason=" + commit.requireReason());
    }
    if (needsCount) {
      err.println(MAY_BE_FIRST_PAGE);
      words.add("--count=NUMBER");
    }
    err.printf(
        "This was a dry run. Twinbox cannot tell if the file lacks its newest calls, or a whole list such as refunds.%nIf the numbers are what you expect, run:%n  %s %s --yes%n",
        Shell.inSameFolder(
            environment,
            RestoreAdvice.variables("".equals(System.getenv("TWINBOX_RECONCILE_INBOX_URL")))),
        words.stream().map(Shell::quote).collect(Collectors.joining(" ")));
  }

  private static String statement(String name) {
    return SqlResources.read("sql/commands/settle/" + name + ".sql");
  }
}

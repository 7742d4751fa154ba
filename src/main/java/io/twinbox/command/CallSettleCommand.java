package io.twinbox.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.twinbox.database.SqlResources;
import io.twinbox.operate.Argument;
import io.twinbox.operate.SqlOperations;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.postgresql.PGConnection;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Settles the calls that a restore has put in doubt, from the service's records. */
@Command(
    name = "call-settle",
    description =
        "Settles the consumer's calls that are in doubt after a restore, from a file of those that the"
            + " service has carried out. Exits with 1 if some need more than that.")
final class CallSettleCommand implements Callable<Integer> {

  private static final List<String> CHOICES = List.of("keep", "make", "make-all", "waive");
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private final Environment environment;

  @Spec private CommandSpec spec;

  @Option(
      names = "--made",
      required = true,
      paramLabel = "FILE",
      description =
          "CSV with a row for each call that was carried out: its idempotency key, and the response that the handler expects. - reads standard input")
  private String file;

  @Option(
      names = "--others",
      paramLabel = "CHOICE",
      description =
          "For the calls that are not in the file. keep: leave them in doubt (default). make: make those for which the file is proof enough. make-all: make all of them. waive: apply their messages without a call")
  private String others = "keep";

  @Option(
      names = "--ids",
      paramLabel = "VALUE",
      description =
          "Only these: event ids, message keys, ids of stored messages or groups of failures, separated by commas")
  private String ids;

  @Option(
      names = "--reason",
      required = true,
      paramLabel = "VALUE",
      description = "Why, for example an incident number; kept in the audit trail")
  private String reason;

  @Option(names = "--yes", description = "Commit. Without it, changes are rolled back")
  private boolean commit;

  CallSettleCommand(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws SQLException, IOException {
    String consumer = environment.getRequiredProperty("twinbox.consumer");
    if (!CHOICES.contains(others)) {
      throw new ParameterException(
          spec.commandLine(), "--others must be one of " + String.join(", ", CHOICES));
    }
    Databases databases = new Databases(environment);
    if (consumer.isEmpty()
        || new Target("call-settle", Target.Side.inbox, consumer)
            .hasNeverRunIn(databases.inbox())) {
      throw new IllegalArgumentException(
          "No consumer '%s' has run in this database. Run this in the consumer's folder, or set TWINBOX_CONSUMER."
              .formatted(consumer));
    }
    MapSqlParameterSource parameters =
        SqlOperations.settings(environment)
            .addValue("others", others)
            .addValue("ids", Argument.clean("ids", ids), Types.VARCHAR)
            .addValue("reason", reason);
    try (Heartbeat ignored = new Heartbeat(spec.commandLine().getErr());
        Connection inbox = databases.connectToInbox()) {
      NamedParameterJdbcTemplate jdbc = InboxCopy.inTransaction(inbox);
      InboxCopy.recordOperator(jdbc);
      jdbc.getJdbcOperations().execute(statement("create-tables"));
      load(inbox);
      jdbc.update(statement("match"), parameters);
      jdbc.update(statement("plan"), parameters);
      List<Map<String, Object>> outcomes = jdbc.queryForList(statement("settle"), parameters);
      if (commit) {
        inbox.commit();
      }
      print(outcomes);
      return outcomes.stream().anyMatch(row -> (Boolean) row.get("needs_more")) ? 1 : 0;
    }
  }

  private void load(Connection inbox) throws SQLException {
    try (BufferedReader rows =
        file.equals("-")
            ? new BufferedReader(new InputStreamReader(System.in, UTF_8.newDecoder()))
            : Files.newBufferedReader(Path.of(file))) {
      rows.mark(1);
      if (rows.read() != BYTE_ORDER_MARK) {
        rows.reset();
      }
      inbox
          .unwrap(PGConnection.class)
          .getCopyAPI()
          .copyIn(
              "COPY made (sent_key, response) FROM STDIN (FORMAT csv, FORCE_NOT_NULL (sent_key, response))",
              rows);
    } catch (IOException | SQLException e) {
      throw new IllegalArgumentException(
          "Cannot read %s: %s. It must be a file in UTF-8, with a key, a comma and a response in each row, and no empty rows."
              .formatted(
                  file,
                  e instanceof SQLException
                      ? SqlOperations.message(e)
                      : e.getClass().getSimpleName()));
    }
  }

  private void print(List<Map<String, Object>> outcomes) {
    PrintWriter out = spec.commandLine().getOut();
    outcomes.forEach(
        row ->
            Table.wrap(
                out,
                "%,12d  ".formatted(((Number) row.get("calls")).longValue()),
                (String) row.get("outcome"),
                14));
    if (outcomes.isEmpty()) {
      out.println(ids == null ? "No call is in doubt." : "None of these calls is in doubt.");
    } else if (!commit) {
      spec.commandLine().getErr().println("This was a dry run. Add --yes to commit.");
    }
  }

  private static String statement(String name) {
    return SqlResources.read("sql/settle/" + name + ".sql");
  }
}

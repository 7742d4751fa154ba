package io.twinbox.local;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.TopicFile;
import io.twinbox.project.Folder;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import picocli.CommandLine;

/**
 * Twinbox on one machine: {@code mvn -q spring-boot:test-run}. It is the command {@code run} with
 * sample invoices, which move through all route sets, and at the end everything is added up.
 * Without {@code produce} among the route sets, a service emits the invoices instead of BigQuery.
 *
 * <p>{@code -Dspring-boot.run.arguments="--once --rows=10000"} ends after that, with exit code 0 if
 * the sums are right. Any setting of Twinbox can be given there too.
 */
public final class LocalRun implements ProjectRun.Guide {
  private static final String TRY_NEXT =
      """

      Try next:
      1. Open the console: %1$s
      2. Emit an event. If the handler cannot read it, it becomes a dead letter:
         %2$s -c "SELECT outbox_put('%3$s', 'a payload')"
      """;
  private static final String BREAK_AND_REPAIR =
      """

      Try next:
      1. Open the console: %1$s
      2. Break the ledger, issue five new invoices, and watch them become dead letters:
         %2$s -c "ALTER TABLE ledger_entry ADD CONSTRAINT oops CHECK (false) NOT VALID" \\
           -c "SELECT outbox_put('%3$s', json_build_object('event_id', id, 'invoice_id', id, 'event_type', 'issued',
               'customer_id', 'C-1', 'total', 119, 'updated_at', now())) FROM generate_series(1, 5) AS n, concat('NEW-', n) AS id"
      3. Repair the ledger. Then replay the events in the console, under Failures:
         %2$s -c "ALTER TABLE ledger_entry DROP CONSTRAINT oops"
      """;

  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Path dir;
  private final boolean once;
  private final int wantedRows;
  private int rows;

  private LocalRun(String[] arguments) {
    settings.put("twinbox.topic-dir", "topics/invoices");
    settings.put("rows", "2000");
    for (String argument : arguments) {
      String[] setting = argument.replaceFirst("^--", "").split("=", 2);
      settings.put(setting[0], setting.length == 1 ? "" : setting[1]);
    }
    dir = Path.of(settings.remove("twinbox.topic-dir"));
    wantedRows = Integer.parseInt(settings.remove("rows"));
    once = settings.remove("once") != null;
  }

  public static void main(String[] arguments) throws Exception {
    LocalRun sample = new LocalRun(arguments);
    PrintWriter out = new PrintWriter(System.out, true);
    System.exit(
        new ProjectRun(List.of(sample.dir), sample.settings, ProjectRun.PORT, sample, out)
            .run(sample.once));
  }

  @Override
  public void fill(Backends backends) {
    Path query = dir.resolve("query.sql");
    rows = 0;
    if (!Files.exists(query) || !TopicFile.read(query).matches("(?s).*billing`?\\.`?invoices.*")) {
      return;
    }
    if (backends.bigQuery != null) {
      rows = wantedRows;
      InvoicesSample.addTo(backends.bigQuery, rows);
    } else if (dir.endsWith("invoices")) {
      // For another topic, nobody knows what a service would emit.
      rows = wantedRows;
      System.out.println("A service emits the events instead of BigQuery.");
      backends.jdbc.queryForList(
          "SELECT outbox_put(?, CAST(invoice AS text)) FROM unnest(?) AS invoice",
          Folder.read(dir, settings).topic(),
          InvoicesSample.rows(rows).toArray(String[]::new));
    }
  }

  @Override
  public boolean atRest(Backends backends, String console) {
    boolean right = rows == 0 || reconcile(backends);
    if (!once) {
      String topic = Folder.read(dir, settings).topic();
      System.out.printf(
          (rows > 0 && hasLedger(backends.jdbc) ? BREAK_AND_REPAIR : TRY_NEXT)
              + "Ctrl-C stops everything.%n",
          console,
          backends.psql(),
          topic.isEmpty() ? "TOPIC" : topic);
    }
    return right;
  }

  /** A topic of your own may have other tables. */
  private static boolean hasLedger(JdbcTemplate jdbc) {
    return jdbc.queryForObject("SELECT to_regclass('ledger_entry') IS NOT NULL", Boolean.class);
  }

  private boolean reconcile(Backends backends) {
    JdbcTemplate jdbc = backends.jdbc;
    long deliveries = backends.deliveries.sum();
    long applied = jdbc.queryForObject("SELECT count(*) FROM transactional_inbox", Long.class);
    System.out.printf(
        "%n%,d of %,d deliveries were duplicates, made on purpose.%n",
        deliveries - applied, deliveries);
    if (backends.bigQuery == null) {
      System.out.println("Without BigQuery, there is nothing to compare the ledger with.");
      return true;
    }
    String[] command = {"reconcile", dir.toString(), "--from=2026-01-01"};
    System.out.printf("%n$ twinbox %s%n", String.join(" ", command));
    Environment local = TopicSettings.read(dir, new HashMap<>(backends.settings()));
    CommandLine line = Commands.line(local, TwinboxApplication::run, null);
    line.setOut(new PrintWriter(System.out, true));
    boolean right = line.execute(command) == 0;
    System.out.println();
    return right;
  }
}

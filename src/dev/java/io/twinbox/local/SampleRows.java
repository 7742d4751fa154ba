package io.twinbox.local;

import io.twinbox.command.cli.NamedFolders;
import io.twinbox.command.cli.Shell;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Causes;
import io.twinbox.errors.StartupException;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.local.rows.SourceTables;
import io.twinbox.produce.RangeQuery;
import io.twinbox.produce.Tally;
import io.twinbox.project.Folder;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Loads saved sample rows into the running BigQuery, and prints what each query makes of them. */
final class SampleRows {

  private static final String RUN = SqlResources.read("io/twinbox/local/run-after-save.sql");
  private static final String LATE = SqlResources.read("io/twinbox/local/late-rows.sql");

  private final Backends backends;
  private final List<Path> queries;
  private final Map<String, String> arguments;
  private final PrintWriter out;

  /** The queries whose next run is yet to be reported, each with the time from which to count. */
  private final Map<Path, Timestamp> unreported = new LinkedHashMap<>();

  private Timestamp savedAt;

  SampleRows(
      Backends backends, List<Folder> folders, Map<String, String> arguments, PrintWriter out) {
    this.backends = backends;
    this.queries = folders.stream().filter(it -> it.has("query.sql")).map(Folder::dir).toList();
    this.arguments = arguments;
    this.out = out;
  }

  /** Replaces the tables, unless a file cannot be read. */
  void reload() {
    out.println();
    try (LocalBigQuery saved = LocalBigQuery.start(Backends.PROJECT)) {
      SourceTables.load(queries, saved, note -> out.println("note: " + note));
      backends.bigQuery.replaceTables(saved);
    } catch (RuntimeException e) {
      out.println(e instanceof StartupException ? e.getMessage() : Causes.describe(e));
      out.println("BigQuery keeps the old rows.");
      return;
    }
    savedAt = Timestamp.from(Instant.now());
    queries.forEach(folder -> unreported.putIfAbsent(folder, savedAt));
    out.println("BigQuery now has " + String.join(", ", backends.bigQuery.tables()) + ".");
  }

  /** Reports each query's first successful run after a reload. Returns whether it has printed. */
  boolean report() {
    return unreported.keySet().removeIf(this::report);
  }

  private boolean report(Path folder) {
    try (Connection database = backends.jdbc.getDataSource().getConnection()) {
      Environment settings = LocalQuery.settings(folder, arguments, backends.bigQuery);
      JdbcClient jdbc = JdbcClient.create(new SingleConnectionDataSource(database, true));
      List<Map<String, Object>> runs =
          jdbc.sql(RUN)
              .param("topic", settings.getProperty("topic.name"))
              .param("source", settings.getProperty("twinbox.source"))
              .param("saved_at", savedAt)
              .param("first_saved_at", unreported.get(folder))
              .query()
              .listOfRows();
      if (runs.isEmpty()) {
        return false;
      }
      Map<String, Object> run = runs.get(0);
      out.println(run.get("summary"));
      Path query = folder.resolve("query.sql");
      try (Tally tally = new Tally(database, settings, List.of(), false)) {
        new RangeQuery(query, settings)
            .run(run, cost -> {}, progress -> {}, warning -> {})
            .forEachRemaining(tally::add);
        jdbc.sql(LATE)
            .params(run)
            .param(
                "program",
                Shell.program(new StandardEnvironment(), folder, new NamedFolders(folder)))
            .query(String.class)
            .list()
            .forEach(out::println);
      }
    } catch (SQLException | RuntimeException e) {
      out.printf("Could not look for late rows of %s: %s%n", folder, Causes.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return true;
  }
}

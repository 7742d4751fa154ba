package io.twinbox.local;

import io.twinbox.database.SqlResources;
import io.twinbox.project.Folder;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Prints a local run's event counts when they change, and any problems once the run is idle. */
final class Progress {

  private record Counts(List<Long> columns, long unfinished) {}

  private static final String COUNTS = SqlResources.read("io/twinbox/local/counts.sql");
  private static final String PROBLEMS = SqlResources.read("io/twinbox/local/problems.sql");

  private final long started = System.nanoTime();
  private final List<String> headings = new ArrayList<>(List.of("emitted", "published"));
  private final Backends backends;
  private final List<Folder> consumers;
  private final Map<String, Object> parameters;
  private final PrintWriter out;
  private List<Long> printed;
  private List<String> notes = List.of();
  private boolean needsHeadings = true;
  private boolean hasProblems;

  Progress(Backends backends, Map<Folder, List<String>> routes, PrintWriter out) {
    this.backends = backends;
    this.out = out;
    consumers = running("consume", routes);
    consumers.forEach(folder -> headings.add(folder.consumer()));
    parameters =
        Map.of(
            "consumers", consumers.stream().map(Folder::consumer).toArray(String[]::new),
            "topics",
                running("dispatch", routes).stream().map(Folder::topic).toArray(String[]::new),
            "queries", running("produce", routes).size());
  }

  private static List<Folder> running(String set, Map<Folder, List<String>> routes) {
    return routes.keySet().stream().filter(folder -> routes.get(folder).contains(set)).toList();
  }

  /** Prints the counts if they have changed, and returns whether no events are in flight. */
  boolean update() {
    // Count the rows before and after checking Pub/Sub, so as not to miss an event in transit.
    Counts before = counts();
    boolean acknowledged = consumers.stream().allMatch(folder -> backends.backlog(folder) == 0);
    boolean delivered = backends.provider.webhooks.isIdle();
    Counts counts = counts();
    if (!counts.columns.equals(printed)) {
      print(counts.columns);
    }
    if (!acknowledged || !delivered || counts.unfinished > 0 || !counts.equals(before)) {
      return false;
    }
    List<String> now = new ArrayList<>(sql(PROBLEMS).query(String.class).list());
    hasProblems = !now.isEmpty();
    backends.provider.summary().ifPresent(now::add);
    for (String note : now) {
      if (!notes.contains(note)) {
        out.println(note);
        needsHeadings = true;
      }
    }
    notes = now;
    return true;
  }

  /** Returns whether any events were stuck when {@code twinbox run} last ran out of work. */
  boolean hasProblems() {
    return hasProblems;
  }

  /** Makes the next progress line repeat the column headings, because other text was printed. */
  void interrupt() {
    needsHeadings = true;
  }

  private void print(List<Long> columns) {
    if (needsHeadings) {
      out.println();
      print("seconds", headings);
      needsHeadings = false;
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - started);
    print(
        String.format(Locale.ROOT, "%,d", seconds),
        columns.stream().map(count -> String.format(Locale.ROOT, "%,d", count)).toList());
    printed = columns;
  }

  private void print(String seconds, List<String> cells) {
    StringBuilder line = new StringBuilder("%7s".formatted(seconds));
    for (int i = 0; i < cells.size(); i++) {
      int width = Math.max(9, headings.get(i).length()) + 3;
      line.append(" ".repeat(Math.max(1, width - cells.get(i).length()))).append(cells.get(i));
    }
    out.println(line);
  }

  private Counts counts() {
    return sql(COUNTS)
        .query((row, number) -> {
          List<Long> columns = new ArrayList<>();
          columns.add(row.getLong("emitted"));
          columns.add(row.getLong("published"));
          columns.addAll(List.of((Long[]) row.getArray("applied").getArray()));
          return new Counts(columns, row.getLong("unfinished"));
        })
        .single();
  }

  private JdbcClient.StatementSpec sql(String statement) {
    return JdbcClient.create(backends.jdbc).sql(statement).params(parameters);
  }
}

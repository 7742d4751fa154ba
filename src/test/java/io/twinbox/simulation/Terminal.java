package io.twinbox.simulation;

import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.withSettings;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.command.Commands;
import io.twinbox.config.TopicSettings;
import io.twinbox.simulation.Model.Violation;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.mockito.MockedStatic;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import picocli.CommandLine;

/** Runs Twinbox's real commands in a pod's folder, connected as docs/restore.md describes. */
final class Terminal {

  record Result(int exitCode, String out, String err) {
    JsonNode json() {
      try {
        return JSON.readValue(out, JsonNode.class);
      } catch (JsonProcessingException e) {
        throw new IllegalStateException(out + err, e);
      }
    }
  }

  private record Shell(
      Path folder,
      Map<String, String> variables,
      boolean twoDatabases,
      Map<String, Object> topic) {}

  static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern WORD = Pattern.compile("(?:[^\\s']|'[^']*')+");

  private final Machines machines;
  private final String outboxUrl;
  private final String inboxUrl;
  private final Map<Shell, Environment> environments = new HashMap<>();
  private final Map<Shell, CommandLine> lines = new HashMap<>();

  Terminal(Machines machines) {
    this.machines = machines;
    outboxUrl = Switchboard.add("outbox", () -> machines.outbox.connect(null));
    inboxUrl = Switchboard.add("inbox", () -> machines.inbox.connect(null));
  }

  Result run(Pod where, String command, Instant now) {
    if (command.startsWith("SELECT")) {
      new JdbcTemplate(new DriverManagerDataSource(inboxUrl)).execute(command);
      return new Result(0, "", "");
    }
    List<String> words = new ArrayList<>();
    WORD.matcher(command)
        .results()
        .map(MatchResult::group)
        .forEach(word -> words.add(word.replace("'", "")));
    words.remove("env");
    Map<String, String> variables = new HashMap<>();
    while (words.get(0).contains("=")) {
      String[] variable = words.remove(0).split("=", 2);
      variables.put(variable[0].toLowerCase(Locale.ROOT).replace('_', '.'), variable[1]);
    }
    variables.putIfAbsent("twinbox.topic.dir", where.folder.toString());
    if (words.get(0).equals("java")) {
      words.subList(0, 3).clear();
    }
    CommandLine line = line(variables, words.get(words.get(0).startsWith("--") ? 1 : 0));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    long start = System.nanoTime();
    // Commands also read Java's clock, so make Instant.now() return the simulated time.
    try (MockedStatic<Instant> _ =
        mockStatic(
            Instant.class,
            withSettings()
                .stubOnly()
                .defaultAnswer(call ->
                    call.getMethod().getName().equals("now")
                        ? unlessStuck(now, start)
                        : call.callRealMethod()))) {
      Result result =
          new Result(line.execute(words.toArray(String[]::new)), out.toString(), err.toString());
      if (result.exitCode == 2
          || result.exitCode == 3
          || result.err.contains("permission denied")) {
        throw new Violation("Invalid command", command + "\n" + result.err);
      }
      return result;
    }
  }

  /**
   * Returns the simulated time, which stands still during a command. Throws after two real minutes,
   * because a command that waits for this clock would never end.
   */
  private static Instant unlessStuck(Instant now, long start) {
    if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(2)) {
      throw new Violation("Endless wait", "a command waits for the clock, which stands still");
    }
    return now;
  }

  /** Reuses the parsers of stateless SQL commands, because building a parser is slow. */
  private CommandLine line(Map<String, String> variables, String command) {
    Path folder = Path.of(variables.remove("twinbox.topic.dir"));
    if (lines.size() > 100) {
      lines.clear();
      environments.clear();
    }
    boolean isTopic = folder.equals(machines.orders.folder);
    Shell shell =
        new Shell(
            folder,
            variables,
            machines.hasTwoDatabases(),
            isTopic ? Map.copyOf(machines.orders.settings) : Map.of());
    Environment environment = environments.computeIfAbsent(shell, this::environment);
    CommandLine line =
        lines.computeIfAbsent(shell, key -> Commands.line(environment, this::backfill, null));
    Object handler = line.getSubcommands().get(command).getCommand();
    return handler.getClass().isAnnotationPresent(CommandLine.Command.class)
        ? Commands.line(environment, this::backfill, null)
        : line;
  }

  private Environment environment(Shell shell) {
    Map<String, Object> settings = new HashMap<>(machines.environment);
    boolean ofReceipts = shell.folder.equals(machines.mail.folder);
    settings.put("spring.datasource.url", ofReceipts ? inboxUrl : outboxUrl);
    if (shell.twoDatabases && !ofReceipts && !shell.folder.equals(machines.orders.folder)) {
      settings.put("twinbox.reconcile.inbox.url", inboxUrl);
    }
    settings.putAll(shell.variables);
    return TopicSettings.read(shell.folder, settings);
  }

  /** Runs a backfill in the topic's pod, instead of starting a new process for it. */
  private void backfill(String[] arguments) {
    Pod pod = machines.orders;
    Map<String, Object> before = Map.copyOf(pod.settings);
    for (String argument : arguments) {
      String[] setting = argument.substring(2).split("=", 2);
      pod.settings.put(setting[0], setting[1]);
    }
    try {
      pod.produce("produce-backfill");
    } finally {
      pod.settings.clear();
      pod.settings.putAll(before);
    }
  }
}

package io.twinbox.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares how long a developer waits for two unpacked archives, in turns. The arguments are OLD
 * NEW SCENARIO ROUNDS [CONSUMERS], and README.md lists the scenarios. The processor time is that of
 * the whole Linux machine, so that it includes PostgreSQL.
 */
public final class WaitsBenchmark {

  private static final String READY = "(?m)^Console ";
  private static final String CALL =
      "- from: {uri: 'direct:call', steps: [filter: {constant: true, steps: [to: '{{provider.url}}/emails']}]}\n";
  private static final String CALL_SETTINGS =
      "twinbox.consume.repeat-call=23h\nprovider.url=https://api.example.com\n";

  private final Path work = Files.createTempDirectory("waits");
  private final Path project = Files.createDirectory(work.resolve("project"));
  private final List<Path> archives;
  private int edits;

  private WaitsBenchmark(List<Path> archives) throws IOException {
    this.archives = archives;
  }

  public static void main(String[] arguments) throws Exception {
    List<Path> archives = Stream.of(arguments).limit(2).map(Path::of).toList();
    WaitsBenchmark benchmark = new WaitsBenchmark(archives);
    benchmark.writeProject(arguments.length > 4 ? Integer.parseInt(arguments[4]) : 4);
    int rounds = Integer.parseInt(arguments[3]);
    for (String scenario : arguments[2].split(",")) {
      if (scenario.equals("memory")) {
        benchmark.measureMemory(archives.get(1), rounds);
        continue;
      }
      List<Times> old = new ArrayList<>();
      List<Times> now = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        old.add(benchmark.measure(archives.get(0), scenario));
        now.add(benchmark.measure(archives.get(1), scenario));
      }
      print(scenario + ", wall", old.stream().map(Times::wall), now.stream().map(Times::wall));
      print(scenario + ", processor", old.stream().map(Times::cpu), now.stream().map(Times::cpu));
    }
  }

  /** Writes a topic with a query, and its consumers. There is a call, and two copied routes. */
  private void writeProject(int consumers) throws Exception {
    for (String command :
        List.of(
            "init --query",
            "add orders mail",
            "edit-route publish topics/orders",
            "edit-route consume topics/orders/ledger")) {
      new Twinbox(archives.get(0), command, Map.of()).awaitEnd();
    }
    for (int n = 3; n <= consumers; n++) {
      new Twinbox(archives.get(0), "add orders audit" + n, Map.of()).awaitEnd();
    }
    Path topic = project.resolve("topics/orders");
    replace(
        topic.resolve("topic.properties"),
        "#(twinbox.produce.from=)",
        "$1" + LocalDate.now(ZoneOffset.UTC) + "T00:00:00Z");
    replace(topic.resolve("mail/topic.properties"), "\\z", CALL_SETTINGS);
    Files.writeString(topic.resolve("mail/call.camel.yaml"), CALL);
    new Twinbox(archives.get(1), "check --fix", Map.of()).awaitEnd();
    for (Path archive : archives) {
      new Twinbox(archive, "run --help", Map.of()).awaitEnd();
    }
    // These commands have begun to write their caches in the background.
    while (ProcessHandle.allProcesses()
        .anyMatch(it -> it.info().toString().matches(".*(:dump|write-aot-cache).*"))) {
      TimeUnit.SECONDS.sleep(1);
    }
  }

  private Times measure(Path archive, String scenario) throws Exception {
    Times start = Times.now();
    if (scenario.matches("check|test")) {
      new Twinbox(archive, scenario, Map.of()).awaitEnd();
      return start.elapsed();
    }
    boolean isServe = scenario.equals("serve");
    // Only the new archive may be able to start the stand-ins alone.
    String command = isServe ? "run --only-stand-ins" : "run";
    try (Twinbox run = new Twinbox(isServe ? archives.get(1) : archive, command, Map.of())) {
      run.await(isServe ? "Log in to" : READY);
      if (isServe) {
        Map<String, String> variables = new HashMap<>(Map.of("SERVER_PORT", "0"));
        run.find("(?m)^  (\\w+)='?(.*?)'? \\\\$")
            .results()
            .forEach(line -> variables.put(line.group(1), line.group(2)));
        start = Times.now();
        try (Twinbox serve = new Twinbox(archive, "serve --connections=190", variables)) {
          serve.await("The console is at");
          Times times = start.elapsed();
          System.out.printf("%s: %s%n", archive, memoryOf(serve));
          return times;
        }
      }
      if (scenario.equals("edit")) {
        run.await("Edit any file");
        start = Times.now();
        edit(run);
      }
      return start.elapsed();
    }
  }

  /** Changes what the copy of publish logs at each poll, and waits for that text. */
  private void edit(Twinbox run) throws Exception {
    String text = "Edit %d.".formatted(++edits);
    replace(
        project.resolve("topics/orders/publish.camel.yaml"),
        "(?m)^      steps:\n(        - log: .*\n)?",
        "      steps:\n        - log: %s\n".formatted(text));
    run.await(Pattern.quote(text));
  }

  private void measureMemory(Path archive, int rounds) throws Exception {
    try (Twinbox run = new Twinbox(archive, "run", Map.of())) {
      run.await("Edit any file");
      printMemory("At the start", run);
      for (int round = 0; round < rounds; round++) {
        edit(run);
      }
      printMemory("After %d edits".formatted(rounds), run);
    }
  }

  private static void printMemory(String when, Twinbox run) throws Exception {
    TimeUnit.SECONDS.sleep(5);
    String pid = String.valueOf(run.process.pid());
    List<String> status = memoryOf(run);
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";
    Process histogram = new ProcessBuilder(jcmd, pid, "GC.class_histogram").start();
    String total = histogram.inputReader().lines().reduce("", (before, line) -> line);
    long heap = Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
    System.out.printf("%s: live heap %d MiB, %s%n", when, heap >> 20, status);
  }

  private static List<String> memoryOf(Twinbox twinbox) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + twinbox.process.pid(), "status")).stream()
        .filter(line -> line.matches("(VmHWM|VmRSS|Threads):.*"))
        .map(line -> line.replaceAll("\\s+", " "))
        .toList();
  }

  private static void replace(Path file, String pattern, String text) throws IOException {
    Files.writeString(file, Files.readString(file).replaceFirst(pattern, text));
  }

  private static void print(String name, Stream<Double> ofOld, Stream<Double> ofNew) {
    List<Double> old = ofOld.toList();
    List<Double> now = ofNew.toList();
    Stream<Double> ratios = IntStream.range(0, old.size()).mapToObj(i -> now.get(i) / old.get(i));
    System.out.printf(
        "%-17s old %s s, new %s s, ratio %s%n",
        name, median(old.stream()), median(now.stream()), median(ratios));
  }

  private static String median(Stream<Double> values) {
    List<Double> all = values.sorted().toList();
    int last = all.size() - 1;
    return "%.2f (%.2f to %.2f)"
        .formatted((all.get(last / 2) + all.get(last - last / 2)) / 2, all.get(0), all.get(last));
  }

  private record Times(double wall, double cpu) {
    static Times now() throws IOException {
      String[] ticks = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", 5);
      double busy = Stream.of(ticks).skip(1).limit(3).mapToLong(Long::parseLong).sum();
      return new Times(System.nanoTime() / 1e9, busy / 100);
    }

    Times elapsed() throws IOException {
      Times end = now();
      return new Times(end.wall - wall, end.cpu - cpu);
    }
  }

  private final class Twinbox implements AutoCloseable {
    private final Path output = Files.createTempFile(work, "output", ".txt");
    private final Process process;

    Twinbox(Path archive, String command, Map<String, String> variables) throws IOException {
      ProcessBuilder builder = new ProcessBuilder(archive.toAbsolutePath() + "/bin/twinbox");
      builder.command().addAll(List.of(command.split(" ")));
      builder.environment().putAll(variables);
      builder.directory(project.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
      process = builder.start();
    }

    Matcher find(String pattern) throws IOException {
      return Pattern.compile(pattern).matcher(Files.readString(output));
    }

    void await(String pattern) throws IOException, InterruptedException {
      while (!find(pattern).find()) {
        if (process.waitFor(50, TimeUnit.MILLISECONDS) || find("Waiting for your fix").find()) {
          throw new IllegalStateException(Files.readString(output));
        }
      }
    }

    void awaitEnd() throws IOException, InterruptedException {
      if (process.waitFor() != 0) {
        throw new IllegalStateException(Files.readString(output));
      }
    }

    @Override
    public void close() {
      process.destroy();
      process.onExit().join();
    }
  }
}

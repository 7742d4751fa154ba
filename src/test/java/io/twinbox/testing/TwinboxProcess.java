package io.twinbox.testing;

import io.twinbox.local.FreePort;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Twinbox in a JVM of its own, configured by environment variables. Its output is in {@code
 * target/processes}.
 */
public final class TwinboxProcess implements AutoCloseable {

  private static final Path JAR = Path.of("target/twinbox.jar");
  private static final Path RUNTIME_CLASSPATH = Path.of("target/runtime-classpath.txt");
  private static final Path OUTPUT = Path.of("target/processes").toAbsolutePath();
  private static final AtomicInteger COUNT = new AtomicInteger();

  /** These tests do not measure speed, and leave more of the machine to others this way. */
  private static final String[] QUICK_START = {
    "-XX:TieredStopAtLevel=1",
    "-XX:+UseSerialGC",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote"
  };

  private final Process process;
  private final Path output;
  private final int port;

  private TwinboxProcess(Process process, Path output, int port) {
    this.process = process;
    this.output = output;
    this.port = port;
  }

  /** The executable jar. {@code *IT} tests run after it is built. */
  public static Launch jar(String name) {
    return new Launch(
        name, List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", JAR.toString()));
  }

  /** A command of twinbox-dev.jar. */
  public static Launch devJar(String... arguments) {
    List<String> program = new ArrayList<>(List.of(QUICK_START));
    program.addAll(List.of("-jar", Path.of("target/twinbox-dev.jar").toAbsolutePath().toString()));
    program.addAll(List.of(arguments));
    return new Launch(arguments[0], program);
  }

  /** A JVM with these arguments. */
  public static Launch java(String name, String... arguments) {
    return new Launch(name, List.of(arguments));
  }

  /** The compiled classes and their dependencies, without the tests. */
  public static Launch classes(String name) {
    return classes(name, QUICK_START);
  }

  /** The same, with a command and its arguments. */
  public static Launch command(String... arguments) {
    Launch launch = classes(arguments[0]);
    launch.program.addAll(List.of(arguments));
    return launch;
  }

  private static Launch classes(String name, String... jvmOptions) {
    String dependencies;
    try {
      dependencies = Files.readString(RUNTIME_CLASSPATH).strip();
    } catch (IOException e) {
      throw new IllegalStateException(
          RUNTIME_CLASSPATH + " is missing. Run `mvn process-test-classes`.", e);
    }
    List<String> program = new ArrayList<>(List.of(jvmOptions));
    program.addAll(
        List.of(
            "-cp",
            "target/classes" + File.pathSeparator + dependencies,
            "io.twinbox.TwinboxApplication"));
    return new Launch(name, program);
  }

  /** The command line and environment of a process. */
  public static final class Launch {
    private final String name;
    private final List<String> program;
    private final Map<String, String> environment = new HashMap<>();
    private File folder;
    private List<String> wrapper = List.of();

    private Launch(String name, List<String> program) {
      this.name = name;
      this.program = program;
    }

    /** Sets environment variables: name, value, name, value … */
    public Launch with(String... namesAndValues) {
      for (int i = 0; i < namesAndValues.length; i += 2) {
        environment.put(namesAndValues[i], namesAndValues[i + 1]);
      }
      return this;
    }

    public Launch with(Map<String, String> variables) {
      environment.putAll(variables);
      return this;
    }

    /** Starts Java through another program, which gets Java's command as its last arguments. */
    public Launch through(String... command) {
      wrapper = List.of(command);
      return this;
    }

    /** Sets the working directory. */
    public Launch in(Path folder) {
      this.folder = folder.toFile();
      return this;
    }

    public TwinboxProcess start() {
      int port = FreePort.next();
      List<String> command =
          new ArrayList<>(
              List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-Xmx256m"));
      command.addAll(0, wrapper);
      command.addAll(program);
      Path output =
          OUTPUT.resolve(
              "%d-%03d-%s.log"
                  .formatted(ProcessHandle.current().pid(), COUNT.incrementAndGet(), name));
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
      builder.directory(folder).environment().clear();
      builder.environment().put("PATH", System.getenv("PATH"));
      // Keeps the developer's own Google credentials out.
      builder.environment().put("CLOUDSDK_CONFIG", OUTPUT.toString());
      builder.environment().put("SERVER_PORT", String.valueOf(port));
      builder.environment().putAll(environment);
      try {
        Files.createDirectories(OUTPUT);
        return new TwinboxProcess(builder.start(), output, port);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Waits for the readiness probe. Fails if the process exits first. */
  public TwinboxProcess ready() {
    HttpClient client = HttpClient.newHttpClient();
    HttpRequest probe =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d/actuator/health/readiness".formatted(port)))
            .timeout(Patience.LIMIT)
            .build();
    Patience.whileAProcessStarts()
        .ignoreExceptionsInstanceOf(IOException.class)
        .failFast(() -> {
          if (!process.isAlive()) {
            throw new AssertionError("The process exited before it was ready:\n" + output());
          }
        })
        .until(
            () -> client.send(probe, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
    return this;
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public int port() {
    return port;
  }

  public long pid() {
    return process.pid();
  }

  /** What it has written so far to standard output and standard error. */
  public String output() {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** {@code kill -9}: no shutdown hook runs. */
  public void kill9() {
    process.destroyForcibly();
    exitCode(Patience.LIMIT);
  }

  /** Sends a signal, such as {@code STOP} to freeze the process and {@code CONT} to resume it. */
  public void signal(String name) {
    try {
      new ProcessBuilder("kill", "-" + name, String.valueOf(pid())).start().waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Asks the process to stop, as Kubernetes does. Does not wait. */
  public void sigterm() {
    process.destroy();
  }

  /** Waits for the process to exit, which may include its start. */
  public int exitCode() {
    return exitCode(Patience.FOR_A_START);
  }

  /** For long work, and for tests of a deadline. */
  public int exitCode(Duration timeout) {
    try {
      if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError(
            "Still running after %d s:%n%s".formatted(timeout.toSeconds(), output()));
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    kill9();
  }
}

package io.twinbox.bench;

import io.twinbox.TwinboxApplication;
import io.twinbox.files.TopicFile;
import io.twinbox.testing.TwinboxProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Starts processes with the JVM options of their pods in {@code k8s/}, and measures them. */
final class Pod {

  private Pod() {}

  static TwinboxProcess.Launch twinbox(String routes) {
    return java(routes, "target/classes", TwinboxApplication.class);
  }

  static TwinboxProcess.Launch ofJar(String routes, String jar, String... arguments) {
    List<String> command = jvmOptions(routes);
    command.addAll(List.of("-jar", jar));
    command.addAll(List.of(arguments));
    return TwinboxProcess.java(routes, command.toArray(String[]::new));
  }

  private static List<String> jvmOptions(String name) {
    List<String> command = new ArrayList<>(List.of("-XX:+UseSerialGC", "-Xmx384m"));
    Pattern.compile("-XX:Tier4\\w+=\\d+")
        .matcher(TopicFile.read(Path.of("Dockerfile")))
        .results()
        .forEach(threshold -> command.add(threshold.group()));
    if (name.equals("serve")) {
      command.add("-Xmx614m");
    } else if (!name.equals("consume")) {
      command.add("-XX:TieredStopAtLevel=1");
    }
    // POD_OPTION adds a JVM option, for example -XX:StartFlightRecording=filename=pod.jfr
    Optional.ofNullable(System.getenv("POD_OPTION")).ifPresent(command::add);
    return command;
  }

  static TwinboxProcess.Launch java(String name, String classes, Class<?> main, String... options) {
    List<String> command = jvmOptions(name);
    try {
      String libraries = Files.readString(Path.of("target/runtime-classpath.txt")).strip();
      command.addAll(List.of("-cp", classes + File.pathSeparator + libraries, main.getName()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    command.addAll(List.of(options));
    return TwinboxProcess.java(name, command.toArray(String[]::new));
  }

  static double processorSeconds(long pid) {
    return ProcessHandle.of(pid)
            .flatMap(process -> process.info().totalCpuDuration())
            .orElse(Duration.ZERO)
            .toMillis()
        / 1e3;
  }

  /** Returns a process's peak memory in MiB, or 0 if it has exited or the system is not Linux. */
  static long peakMemory(long pid) {
    try {
      return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
          .filter(line -> line.startsWith("VmHWM:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
          .sum();
    } catch (IOException e) {
      return 0;
    }
  }

  static double machineLoad() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }
}

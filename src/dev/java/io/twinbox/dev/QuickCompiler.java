package io.twinbox.dev;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Turns off the JVM's C2 compiler, which uses a third of a short command's CPU time without
 * speeding it up. This is done at run time, because a jar cannot set -XX:TieredStopAtLevel.
 */
final class QuickCompiler {

  private QuickCompiler() {}

  static void use() {
    try {
      Path directive = Files.createTempFile("twinbox-compiler", ".json");
      try {
        Files.writeString(directive, "[{match: \"*.*\", c2: {Exclude: true}}]");
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "compilerDirectivesAdd",
                new Object[] {new String[] {directive.toString()}},
                new String[] {String[].class.getName()});
      } finally {
        Files.delete(directive);
      }
    } catch (IOException | JMException | RuntimeException e) {
      // Ignore a JVM that rejects the compiler directive. The command only runs slower.
    }
  }
}

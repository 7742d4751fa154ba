package io.twinbox.errors;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.camel.LineNumberAware;

/** Twinbox cannot start as it is configured. Printed without a stack trace. */
public class StartupException extends RuntimeException {

  private final transient List<Finding> findings;

  public StartupException(List<Finding> findings) {
    super(findings.stream().map(Finding::toString).collect(Collectors.joining("\n")));
    this.findings = List.copyOf(findings);
  }

  public StartupException(Finding finding) {
    this(List.of(finding));
  }

  /**
   * @param problem what is wrong, without a full stop
   * @param remedy what to do, as a sentence
   */
  public StartupException(String problem, String remedy) {
    this(new Finding(problem, remedy));
  }

  /** For a mistake in a file, which is a path or its name. */
  public StartupException(Object file, int line, String problem, String remedy) {
    this(new Finding(file.toString(), line, problem, remedy));
  }

  public List<Finding> findings() {
    return findings;
  }

  public static void require(boolean isRight, LineNumberAware step, String problem, String remedy) {
    if (!isRight) {
      throw new StartupException(Finding.at(step, problem, remedy));
    }
  }

  public static void throwIfAny(Collection<Finding> findings) {
    if (!findings.isEmpty()) {
      throw new StartupException(findings.stream().distinct().toList());
    }
  }
}

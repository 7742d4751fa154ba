package io.twinbox.testing;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.logging.LoggingSystemProperty;

/**
 * Spring Boot keeps the first log pattern that is set, such as that of a local run, for the whole
 * JVM. This lets each class begin without it. JUnit finds this class by itself.
 */
public final class ResetLogPattern implements BeforeAllCallback {

  @Override
  public void beforeAll(ExtensionContext context) {
    System.clearProperty(LoggingSystemProperty.CONSOLE_PATTERN.getEnvironmentVariableName());
  }
}

package io.twinbox.testing;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.logging.LoggingSystemProperty;

/**
 * Clears the log pattern before each test class, because Spring Boot keeps the first pattern, such
 * as a local run's, for the whole JVM. JUnit registers this extension automatically.
 */
public final class ResetLogPattern implements BeforeAllCallback {

  @Override
  public void beforeAll(ExtensionContext context) {
    System.clearProperty(LoggingSystemProperty.CONSOLE_PATTERN.getEnvironmentVariableName());
  }
}

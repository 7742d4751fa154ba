package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.logging.logback.StructuredLogEncoder;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

class StructuredLogTest {

  /** Cloud Logging makes an entry of each line, so an error must be one line with a severity. */
  @Test
  void inKubernetesAnErrorIsLoggedAsOneEntryWithItsSeverityAndStackTrace() throws Exception {
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource("test", Map.of("spring.main.cloud-platform", "kubernetes")));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    LoggerContext logback = new LoggerContext();
    logback.setMDCAdapter(new LogbackMDCAdapter());
    logback.putObject(Environment.class.getName(), environment);
    StructuredLogEncoder encoder = new StructuredLogEncoder();
    encoder.setContext(logback);
    encoder.setFormat(environment.getProperty("logging.structured.format.console"));
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.start();

    byte[] line =
        encoder.encode(
            new LoggingEvent(
                "caller",
                logback.getLogger("io.twinbox"),
                Level.ERROR,
                "two\nlines",
                new IllegalStateException("the cause"),
                null));

    assertThat(new String(line, StandardCharsets.UTF_8)).hasLineCount(1);
    JsonNode entry = new ObjectMapper().readTree(line);
    assertThat(entry.path("severity").asText()).isEqualTo("ERROR");
    assertThat(entry.path("message").asText()).isEqualTo("two\nlines");
    assertThat(entry.path("stack_trace").asText()).contains("the cause", "\tat ");
  }
}

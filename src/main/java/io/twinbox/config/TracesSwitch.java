package io.twinbox.config;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Enables OpenTelemetry tracing only if the process runs a consumer and has an OTLP endpoint. Logs
 * are never exported, and neither are the spans of health probes.
 */
public class TracesSwitch implements Condition, AutoConfigurationImportFilter, EnvironmentAware {

  private static final Pattern TELEMETRY =
      Pattern.compile("\\.boot\\.(opentelemetry|micrometer\\.tracing)\\.");
  private static final Pattern LOGS_AND_OBSERVATIONS =
      Pattern.compile("\\.(autoconfigure\\.logging|tracing\\.autoconfigure)\\.");

  private boolean on;

  /** Returns whether to trace. Spring Boot maps the OTEL_* variables to the settings read here. */
  private static boolean isOn(Environment settings) {
    return TwinboxProperties.routeSets(settings).contains("consume")
        && settings.getProperty("management.opentelemetry.enabled", Boolean.class, true)
        && Stream.of("otlp.endpoint", "tracing.export.otlp.endpoint")
            .anyMatch(
                name -> !settings.getProperty("management.opentelemetry." + name, "").isBlank());
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return isOn(context.getEnvironment());
  }

  @Override
  public void setEnvironment(Environment environment) {
    on = isOn(environment);
  }

  @Override
  public boolean[] match(String[] configurations, AutoConfigurationMetadata metadata) {
    boolean[] wanted = new boolean[configurations.length];
    for (int i = 0; i < configurations.length; i++) {
      // The class name is null if another filter has already excluded the auto-configuration.
      String name = String.valueOf(configurations[i]);
      wanted[i] =
          !TELEMETRY.matcher(name).find() || on && !LOGS_AND_OBSERVATIONS.matcher(name).find();
    }
    return wanted;
  }
}

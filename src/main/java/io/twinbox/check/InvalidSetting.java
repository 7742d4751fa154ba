package io.twinbox.check;

import com.google.common.base.Suppliers;
import com.zaxxer.hikari.HikariConfig;
import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.SettingsCheck;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import jakarta.validation.Validation;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.util.ClassUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.Validator;
import org.springframework.validation.beanvalidation.SpringValidatorAdapter;

/**
 * A setting has a value that cannot work.
 *
 * <pre>{@code
 * refused ledger/topic.properties: twinbox.consume.concurrency=many
 * accepted ledger/topic.properties: twinbox.consume.concurrency=4
 * }</pre>
 */
public final class InvalidSetting implements Rule {

  private static final Map<Class<?>, String> TYPE_DESCRIPTIONS =
      Map.of(
          int.class,
          "a whole number",
          long.class,
          "a whole number",
          Long.class,
          "a whole number",
          Double.class,
          "a number",
          boolean.class,
          "true or false",
          Duration.class,
          "a duration with a unit, such as 30s",
          Instant.class,
          "a time such as 2026-01-01T00:00:00Z");

  /** Checks the ranges of Twinbox's settings. It is slow to create, so all folders share it. */
  public static final Supplier<Validator> VALIDATOR =
      Suppliers.memoize(() ->
          new SpringValidatorAdapter(Validation.buildDefaultValidatorFactory().getValidator()) {
            @Override
            public boolean supports(Class<?> settings) {
              return settings.getName().startsWith("io.twinbox.");
            }
          });

  private static final Supplier<Map<Class<?>, String>> SETTINGS_CLASSES =
      Suppliers.memoize(InvalidSetting::findSettingsClasses);

  private static Map<Class<?>, String> findSettingsClasses() {
    Map<Class<?>, String> holders = new LinkedHashMap<>();
    // Also check the connection pool's settings, because the manual tells users about some.
    holders.put(HikariConfig.class, "spring.datasource.hikari");
    var scanner = new ClassPathScanningCandidateComponentProvider(false);
    scanner.addIncludeFilter(new AnnotationTypeFilter(ConfigurationProperties.class));
    for (BeanDefinition found : scanner.findCandidateComponents("io.twinbox")) {
      Class<?> holder = ClassUtils.resolveClassName(found.getBeanClassName(), null);
      holders.put(holder, holder.getAnnotation(ConfigurationProperties.class).value());
    }
    return holders;
  }

  @Override
  public void folder(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    report.addAll(check(settings));
    Map.of("dispatch", "twinbox.dispatch.topic", "consume", "subscription.name")
        .forEach((set, name) ->
            SettingsCheck.checkPubSubName(settings, name)
                .filter(it -> routeSets.contains(set))
                .ifPresent(report::add));
  }

  public static List<Finding> check(Environment environment) {
    List<Finding> findings = new ArrayList<>();
    SETTINGS_CLASSES
        .get()
        .forEach((holder, prefix) -> check(prefix, holder, environment, findings));
    return findings;
  }

  private static void check(
      String prefix, Class<?> type, Environment environment, List<Finding> findings) {
    String topicDir = environment.getProperty("twinbox.topic-dir", ".");
    try {
      Binder.get(environment, new ValidationBindHandler(VALIDATOR.get()))
          .bind(prefix, Bindable.of(type));
    } catch (BindException e) {
      if (e.getCause() instanceof BindValidationException invalid) {
        String name = invalid.getValidationErrors().getName().toString();
        invalid
            .getValidationErrors()
            .forEach(error -> findings.add(invalid(topicDir, name, (FieldError) error)));
      } else if (!e.getProperty().getValue().toString().contains("${")) {
        // Report only values without ${...}, because a variable may be set only in production.
        findings.add(unreadable(topicDir, e));
      }
    }
  }

  private static Finding unreadable(String topicDir, BindException failure) {
    String expected =
        failure.getCause() instanceof ConversionFailedException conversion
            ? TYPE_DESCRIPTIONS.get(conversion.getTargetType().getType())
            : null;
    return at(
        topicDir,
        Origin.from(failure.getProperty()),
        "%s cannot be `%s`".formatted(failure.getName(), failure.getProperty().getValue()),
        expected == null ? Causes.describe(failure) + "." : "Write %s.".formatted(expected));
  }

  private static Finding invalid(String topicDir, String name, FieldError error) {
    // A rule that involves several settings is written as a boolean method. Its error message
    // already names those settings, so do not add a field name to it.
    boolean several = error.getRejectedValue() instanceof Boolean;
    return at(
        topicDir,
        Origin.from(error),
        several
            ? "%s: %s".formatted(name, error.getDefaultMessage())
            : "%s.%s %s"
                .formatted(
                    name,
                    DataObjectPropertyName.toDashedForm(error.getField()),
                    error.getDefaultMessage()),
        several ? "Correct them." : "It is `%s`.".formatted(error.getRejectedValue()));
  }

  private static Finding at(String topicDir, Origin origin, String problem, String remedy) {
    Origin written = origin instanceof PropertySourceOrigin source ? source.getOrigin() : origin;
    return written instanceof TextResourceOrigin text
        ? new Finding(
            Path.of(topicDir, text.getResource().getFilename()).toString(),
            text.getLocation().getLine() + 1,
            problem,
            remedy)
        // Use line 1, as Spring gives no line for an empty value or a rule about several settings.
        : written == null
            ? new Finding(
                Path.of(topicDir, PropertiesFileCheck.FILE).toString(), 1, problem, remedy)
            : new Finding(problem, remedy);
  }
}

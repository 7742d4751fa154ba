package io.twinbox.config;

import com.google.common.base.CharMatcher;
import io.twinbox.errors.StartupException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.component.properties.DefaultPropertiesParser;
import org.apache.camel.component.properties.EnvPropertiesFunction;
import org.apache.camel.component.properties.PropertiesComponent;
import org.apache.camel.component.properties.PropertiesLookup;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Resolves property placeholders in routes. Values from outside the properties files may be
 * secrets, so they are used literally, except that a trailing line break is removed.
 */
public final class Secrets extends DefaultPropertiesParser {

  /**
   * The prefix of a reference to a password. The URI of an HTTP step contains
   * "twinbox-setting-NAME" in place of the password, and the HTTP client later looks up the setting
   * NAME.
   */
  public static final String STAND_IN = "twinbox-setting-";

  /** Matches a value that is already URL-encoded. */
  public static final Pattern ENCODED =
      Pattern.compile("(?=.*%)([\\w.~*=/-]|%(2[0-46-9A-CF]|3[A-F]|40|5[B-E]|60|7[B-E]))++");

  /**
   * Matches the names of Twinbox's own settings. A trailing line break is not trimmed from their
   * values, because trimming could change the event ids that are computed from them.
   */
  private static final Pattern OWN_NAME =
      Pattern.compile("twinbox\\..*|(topic|subscription)\\.name");

  static final Pattern REFERENCE = Pattern.compile("[${]\\{(?:\\??([\\w.-]{2,})(?=[:($].*}|}))?");
  private static final Pattern USUAL_NAME =
      Pattern.compile("env|sys|[a-z-]{2,}\\.[\\w.-]+|[A-Z][A-Z\\d_]{2,}");

  private static final PropertyPlaceholderHelper SPRING =
      new PropertyPlaceholderHelper("${", "}", ":", '\\', false);

  // These Unicode noncharacters replace a secret's braces and backslashes during parsing.
  private static final char OPEN = 0xFDD0;
  private static final char CLOSE = 0xFDD1;
  private static final char BACKSLASH = 0xFDD2;

  public final SecretValues values = new SecretValues();
  private final ConfigurableEnvironment settings;
  private final Set<String> unchanged = ConcurrentHashMap.newKeySet();

  private Secrets(PropertiesComponent properties, Environment settings) {
    super(properties);
    this.settings = (ConfigurableEnvironment) settings;
  }

  public static void addTo(CamelContext camel, Environment settings) {
    PropertiesComponent properties = (PropertiesComponent) camel.getPropertiesComponent();
    Secrets secrets = new Secrets(properties, settings);
    properties.setPropertiesParser(secrets);
    properties.addPropertiesFunction(
        new EnvPropertiesFunction() {
          @Override
          public String apply(String use) {
            String name = use.split(":", 2)[0];
            String value = super.apply(name);
            return value == null ? super.apply(use) : secrets.mask(name, name, value);
          }
        });
  }

  public static Secrets of(CamelContext camel) {
    return (Secrets) ((PropertiesComponent) camel.getPropertiesComponent()).getPropertiesParser();
  }

  public static String withoutLineBreak(String value) {
    return CharMatcher.anyOf("\r\n").trimTrailingFrom(value);
  }

  /**
   * Returns an Environment that resolves settings as routes do. Spring's own resolver would quote a
   * secret in its error if the secret looked like a placeholder.
   */
  public Environment asEnvironment() {
    return new AbstractEnvironment(settings.getPropertySources()) {
      @Override
      public String getProperty(String name, String otherwise) {
        try {
          return unmask(Objects.toString(customLookup(name), otherwise));
        } catch (IllegalArgumentException e) {
          throw new StartupException(
              e.getMessage(), "Correct the reference, or write the value itself.");
        }
      }
    };
  }

  /**
   * Keeps trailing line breaks in the settings that an idempotency key is built from, because
   * trimming them would change the key.
   */
  public void keepLineBreaks(String expression) {
    SettingUse.in(expression).stream()
        .filter(SettingUse::mayBeSecret)
        .forEach(use -> unchanged.add(use.name()));
  }

  @Override
  public String parseUri(
      String text, PropertiesLookup lookup, boolean defaults, boolean optionals, boolean nested) {
    try {
      String masked = super.parseUri(text, lookup, defaults, optionals, nested);
      if (masked != null && masked.indexOf(BACKSLASH) >= 0) {
        // Double the backslashes that Camel would otherwise strip from the secret.
        masked =
            masked
                .replaceAll("%c(?=[{%c]{2}|[}%c]{2})".formatted(BACKSLASH, OPEN, CLOSE), "$0$0")
                .replaceFirst(BACKSLASH + "(?=(?s).?\\z)", "$0$0");
      }
      return masked == null ? null : unmask(masked);
    } catch (IllegalArgumentException e) {
      // Camel's error quotes partly resolved text, with secrets, so quote the original instead.
      String problem = String.valueOf(e.getMessage());
      throw new IllegalArgumentException(
          values.hide(
              problem.replaceFirst("(?s)(?<=text: |input: ).*", Matcher.quoteReplacement(text))));
    }
  }

  @Override
  public String customLookup(String name) {
    if (OWN_NAME.matcher(name).matches()) {
      return settings.getProperty(name);
    }
    try {
      String value = find(name, name);
      return value == null ? null : SPRING.replacePlaceholders(value, other -> find(name, other));
    } catch (PlaceholderResolutionException e) {
      throw new IllegalArgumentException(
          "The value of %s refers to a setting that is missing, or to itself".formatted(name));
    }
  }

  /**
   * Returns the value of the property {@code name}. If it may be a secret, its braces and
   * backslashes are masked, so that they are not parsed as placeholders.
   */
  private String find(String setting, String name) {
    Object value = null;
    // Do not treat a value as a secret if it comes from a properties file. Look past the first
    // source that has it, because that may be Spring Boot's combined view of all sources.
    for (PropertySource<?> source : settings.getPropertySources()) {
      Object own = source.getProperty(name);
      value = value == null ? own : value;
      if (own != null && own.equals(value) && source instanceof OriginTrackedMapPropertySource) {
        return own.toString();
      }
    }
    return value == null ? null : mask(setting, name, value.toString());
  }

  private String mask(String setting, String name, String value) {
    String text = unchanged.contains(setting) ? value : withoutLineBreak(value);
    values.add(setting, name, text);
    return refersToSettings(text)
        ? text
        : text.replace('{', OPEN).replace('}', CLOSE).replace('\\', BACKSLASH);
  }

  /** Returns whether the braces in a value are placeholders, rather than part of a secret. */
  private boolean refersToSettings(String value) {
    List<String> names = REFERENCE.matcher(value).results().map(use -> use.group(1)).toList();
    return !names.isEmpty()
        && names.stream()
            .allMatch(name ->
                name != null
                    && (USUAL_NAME.matcher(name).matches() || settings.containsProperty(name)));
  }

  private static String unmask(String text) {
    return text.replace(OPEN, '{').replace(CLOSE, '}').replace(BACKSLASH, '\\');
  }
}

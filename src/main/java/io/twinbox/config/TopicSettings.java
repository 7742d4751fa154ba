package io.twinbox.config;

import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.PlaceholderResolutionException;

/** Reads the settings of a topic's or consumer's folder. */
public final class TopicSettings {

  private static final String SELECTED = "selected";

  private TopicSettings() {}

  /**
   * Loads the settings of a topic's or consumer's folder, as Twinbox does at startup. The entries
   * of {@code others} take precedence.
   */
  public static ConfigurableEnvironment read(Path topicDir, Map<String, Object> others) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("others", others));
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("topic", Map.of("twinbox.topic-dir", topicDir.toString())));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return environment;
  }

  /**
   * Reloads the settings with the properties files of another folder.
   *
   * @param others the overriding settings, including the new twinbox.topic-dir
   * @param without the names of the previous folder's property sources, which are dropped
   */
  public static Environment readAgain(
      Environment settings, Map<String, Object> others, Set<String> without) {
    MutablePropertySources sources = new MutablePropertySources();
    sources.addFirst(new MapPropertySource(SELECTED, others));
    ((ConfigurableEnvironment) settings)
        .getPropertySources().stream()
            .filter(source -> !isFile(source) && !without.contains(source.getName()))
            .filter(source ->
                !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
            .forEach(sources::addLast);
    ConfigurableEnvironment environment = new AbstractEnvironment(sources) {};
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    ConfigurationPropertySources.attach(environment);
    return environment;
  }

  public static boolean isFile(PropertySource<?> source) {
    return source.getName().startsWith("Config ");
  }

  public static Optional<String> inFiles(Environment settings, String name) {
    return find(settings, name, TopicSettings::isFile)
        .map(settings::resolvePlaceholders)
        .filter(value -> !value.isEmpty());
  }

  /** Returns whether the setting has a value besides its default in application.properties. */
  public static boolean isSet(Environment settings, String setting) {
    List<String> values = values(settings, setting);
    return values.size() > (SettingNames.hasDefault(setting) ? 1 : 0) && !values.get(0).isBlank();
  }

  /** Returns the setting's value in each source that has one, beginning with the one in effect. */
  static List<String> values(Environment settings, String setting) {
    ConfigurationPropertyName name = ConfigurationPropertyName.of(setting);
    return StreamSupport.stream(ConfigurationPropertySources.get(settings).spliterator(), false)
        .flatMap(source -> Stream.ofNullable(source.getConfigurationProperty(name)))
        .map(property -> settings.resolvePlaceholders(property.getValue().toString()))
        .toList();
  }

  /** Returns whether a setting has no value here, for example because its variable is not set. */
  public static boolean lacks(Environment settings, String setting) {
    try {
      return settings.getProperty(setting, "").isBlank();
    } catch (PlaceholderResolutionException e) {
      return true;
    }
  }

  /** Returns whether a variable or an argument gives this setting a value. */
  public static boolean isSetOutsideFiles(Environment settings, String name) {
    Set<String> derived = Set.of(SELECTED, "configurationProperties");
    return !find(settings, name, it -> !isFile(it) && !derived.contains(it.getName()))
        .orElse("")
        .isEmpty();
  }

  public static ConfigurableEnvironment with(Environment settings, Map<String, Object> others) {
    MutablePropertySources sources =
        new MutablePropertySources(((ConfigurableEnvironment) settings).getPropertySources());
    sources.addFirst(new MapPropertySource("overrides " + sources.size(), others));
    return new AbstractEnvironment(sources) {};
  }

  public static Environment withoutConsumer(Environment settings) {
    return with(settings, Map.of("twinbox.consumer", ""));
  }

  public static Path folder(Environment settings) {
    return Path.of(settings.getProperty("twinbox.topic-dir", "."));
  }

  public static String reconciledAs(Environment settings) {
    String consumer = settings.getProperty("twinbox.consumer", "");
    return consumer.isEmpty() && Folders.hasQuery(folder(settings))
        ? settings.getProperty("topic.name") + "/" + settings.getProperty("twinbox.source")
        : consumer;
  }

  /** Returns a value of topic.properties, even if the environment overrides it. */
  public static Optional<String> inFile(Environment settings, String name) {
    return find(settings, name, source -> source.getName().contains(PropertiesFileCheck.FILE));
  }

  private static Optional<String> find(
      Environment settings, String name, Predicate<PropertySource<?>> where) {
    return ((ConfigurableEnvironment) settings)
        .getPropertySources().stream()
            .filter(where)
            .flatMap(source -> Stream.ofNullable(source.getProperty(name)))
            .map(Object::toString)
            .findFirst();
  }
}

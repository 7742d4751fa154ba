package io.twinbox.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.camel.spi.PropertiesSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/** A folder's settings, as a source for the placeholders of routes that are checked or tested. */
public record TopicSettings(Environment environment) implements PropertiesSource {

  /**
   * Reads the settings that a process would have in this folder.
   *
   * @param others override the folder's settings and the environment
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

  /** Returns these settings, with some that override them. */
  public static Environment with(Environment settings, Map<String, Object> others) {
    MutablePropertySources sources =
        new MutablePropertySources(((ConfigurableEnvironment) settings).getPropertySources());
    sources.addFirst(new MapPropertySource("overrides " + sources.size(), others));
    return new AbstractEnvironment(sources) {};
  }

  /** Returns the folder of the topic or consumer that these settings are for. */
  public static Path folder(Environment settings) {
    return Path.of(settings.getProperty("twinbox.topic-dir", "."));
  }

  /** Returns a value of topic.properties, even if the environment overrides it. */
  public static Optional<String> inFile(Environment settings, String name) {
    return ((ConfigurableEnvironment) settings)
        .getPropertySources().stream()
            .filter(source -> source.getName().contains(PropertiesFileCheck.FILE))
            .flatMap(source -> Stream.ofNullable(source.getProperty(name)))
            .map(Object::toString)
            .findFirst();
  }

  @Override
  public String getName() {
    return "settings";
  }

  @Override
  public String getProperty(String name) {
    return environment.getProperty(name);
  }
}

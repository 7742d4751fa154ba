package io.twinbox.database;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.files.Folders;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Defines the beans with which consuming, dispatching and producing can each be paused. */
@Configuration(proxyBeanMethods = false)
class Pauses {

  private final JdbcClient jdbc;
  private final LogAndRetry failures;
  private final RestoreCheck check;
  private final RestoreProperties restores;

  Pauses(
      JdbcClient jdbc,
      LogAndRetry failures,
      RestoreCheck check,
      RestoreProperties restores,
      Environment settings) {
    this.check = check;
    this.restores =
        new RestoreProperties(
            restores.hold(), restores.instance(), settings.getProperty(DatabaseAddress.SETTING));
    this.jdbc = jdbc;
    this.failures = failures;
  }

  @Bean
  @ConditionalOnRouteSet("consume")
  Pause consumePause(@Value("${twinbox.consumer}") String consumer, TwinboxProperties properties) {
    if (Folders.hasCall(properties.topicDir())) {
      DatabaseAddress.requireNameBehindProxy(jdbc, restores);
    }
    return follow("consume", consumer, new Hold(jdbc, check, restores, consumer));
  }

  @Bean
  @ConditionalOnRouteSet("dispatch")
  Pause dispatchPause(@Value("${topic.name}") String topic) {
    return follow("dispatch", topic, new Hold(jdbc, check, restores, ""));
  }

  @Bean
  @ConditionalOnRouteSet("produce")
  Pause producePause(@Value("${topic.name}") String topic) {
    return follow("produce", topic, Hold.ignored(jdbc));
  }

  private Pause follow(String part, String name, Hold hold) {
    return new Pause(jdbc, part, name, hold, System::nanoTime).follow(failures);
  }
}

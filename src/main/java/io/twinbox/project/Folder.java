package io.twinbox.project;

import io.twinbox.config.SettingNames;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.Snapshot;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.springframework.core.env.Environment;
import org.springframework.util.PlaceholderResolutionException;

/** A topic's or consumer's folder, with the names from its settings. Unset names are empty. */
public record Folder(
    Path dir, String topic, String subscription, String consumer, boolean receives) {

  public static Folder read(Path dir, Map<String, String> arguments) {
    try {
      Environment settings = TopicSettings.read(dir, new HashMap<>(arguments));
      return new Folder(
          dir,
          settings.getRequiredProperty("topic.name"),
          settings.getRequiredProperty("subscription.name"),
          settings.getRequiredProperty("twinbox.consumer"),
          receives(settings));
    } catch (PlaceholderResolutionException e) {
      throw new StartupException(dir + ": " + e.getMessage(), "Set that variable.");
    }
  }

  public static Folder of(Environment settings) {
    return new Folder(
        TopicSettings.folder(settings),
        settings.resolvePlaceholders("${topic.name:}"),
        settings.resolvePlaceholders("${subscription.name:}"),
        settings.resolvePlaceholders("${twinbox.consumer:}"),
        receives(settings));
  }

  /** Any of these settings counts, so that a folder which lacks the others is refused. */
  private static boolean receives(Environment settings) {
    return !settings
        .resolvePlaceholders(
            "${twinbox.receive.signature:}${twinbox.receive.source:}${twinbox.receive.key:}")
        .isEmpty();
  }

  public boolean has(String file) {
    return Snapshot.exists(dir.resolve(file));
  }

  public boolean isConsumer() {
    return has("handle.camel.yaml");
  }

  /** Falls back to the subscription, as a consumer of external events need not name a topic. */
  public String pubSubTopic() {
    return topic.isEmpty() ? subscription : topic;
  }

  public String name() {
    return consumer.isEmpty() ? Folders.name(dir) : consumer;
  }

  /** Returns the prefix of the environment variables for this folder only, such as MAIL_. */
  public String prefix() {
    return SettingNames.variable(name() + ".");
  }
}

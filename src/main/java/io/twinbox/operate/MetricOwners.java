package io.twinbox.operate;

import static java.util.Comparator.comparing;

import io.twinbox.config.TopicSettings;
import io.twinbox.config.TwinboxProperties;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.springframework.core.env.Environment;

/**
 * Chooses the one folder of a process that exports a built-in number. Most files read the whole
 * database, so that a topic or consumer is still watched when its own process is gone.
 */
public final class MetricOwners {

  private record Folder(Path dir, String topic, String consumer) {}

  private final Map<Path, Folder> folders = new ConcurrentSkipListMap<>();

  public void add(Environment settings) {
    if (TwinboxProperties.routeSets(settings).contains("maintain")) {
      Path dir = TopicSettings.folder(settings);
      String topic = settings.getProperty("topic.name", "");
      folders.put(dir, new Folder(dir, topic, settings.getProperty("twinbox.consumer", "")));
    }
  }

  /** The owner is the folder of the number's consumer, or else of its topic, or else the first. */
  boolean isOwner(Path dir, Sample sample) {
    String consumer = sample.consumer();
    // Such a row is about the folder's own topic, and the folders of other consumers lack it.
    boolean isLocal = !consumer.isEmpty() && !sample.labels().containsKey("topic");
    String topic = isLocal ? folders.get(dir).topic : sample.labels().get("topic");
    return folders.values().stream()
        .filter(it -> !isLocal || it.consumer.isEmpty() || it.dir.equals(dir))
        .min(
            comparing((Folder it) -> consumer.isEmpty() || !it.consumer.equals(consumer))
                .thenComparing(it -> !it.topic.equals(topic))
                .thenComparing(it -> !it.consumer.isEmpty()))
        .orElseThrow()
        .dir
        .equals(dir);
  }
}

package io.twinbox.route;

import com.google.common.base.Ascii;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import java.util.Comparator;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the series of the meters in a folder's routes. A tag with too many values, such as a
 * customer, loses all of them, so that no personal data stays behind. The meter then starts anew.
 */
final class SeriesLimit implements MeterFilter {

  private static final Logger log = LoggerFactory.getLogger(SeriesLimit.class);

  private static final int MAX_SERIES = 1_000;
  private static final int MAX_VALUE_LENGTH = 200;

  private final CompositeMeterRegistry meters = new CompositeMeterRegistry();
  private final SetMultimap<String, Meter.Id> series = HashMultimap.create();
  private final SetMultimap<String, String> droppedTags = HashMultimap.create();

  private SeriesLimit() {}

  static MeterRegistry around(MeterRegistry registry) {
    SeriesLimit limit = new SeriesLimit();
    limit.meters.config().meterFilter(limit);
    return limit.meters.add(registry);
  }

  @Override
  public synchronized Meter.Id map(Meter.Id id) {
    String name = id.getName();
    Meter.Id limited = id.replaceTags(id.getTags().stream().map(tag -> limit(name, tag)).toList());
    series.put(name, limited);
    if (series.get(name).size() <= MAX_SERIES) {
      return limited;
    }
    Set<Meter.Id> old = series.removeAll(name);
    old.forEach(meters::remove);
    String widest =
        id.getTags().stream()
            .map(Tag::getKey)
            .max(
                Comparator.comparingLong(
                    key -> old.stream().map(it -> it.getTag(key)).distinct().count()))
            .orElse("");
    droppedTags.put(name, widest);
    log.warn(
        "The meter {} has more than {} series, so it starts anew without the values of its tag {}. Remove that tag from the step.",
        name,
        MAX_SERIES,
        widest);
    return map(id);
  }

  private Tag limit(String meter, Tag tag) {
    return Tag.of(
        tag.getKey(),
        droppedTags.containsEntry(meter, tag.getKey())
            ? "too many"
            : Ascii.truncate(tag.getValue(), MAX_VALUE_LENGTH, "..."));
  }
}

package io.twinbox.operate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;

/**
 * Shows the samples of {@link SqlMetrics} as attributes of an MBean for the folder's topic, and one
 * for its consumer. An attribute is named after its metric, followed by the values of its other
 * labels, as in {@code outbox_events.dead}.
 */
class JmxMetrics implements InitializingBean, DisposableBean {

  /**
   * An attribute's name is built from a metric's labels. These labels are left out if they only
   * repeat the topic or consumer after which the MBean is named.
   */
  private static final Set<String> NAMES = Set.of("topic", "consumer", "name");

  private final SqlMetrics metrics;
  private final MBeanServer server;
  private final boolean hasConsumer;
  private final List<Subject> subjects = new ArrayList<>();

  JmxMetrics(SqlMetrics metrics, Environment environment, ObjectProvider<MBeanServer> server) {
    this.metrics = metrics;
    this.server = server.getIfAvailable();
    String consumer = environment.getProperty("twinbox.consumer", "");
    hasConsumer = !consumer.isEmpty();
    subjects.add(new Subject(false, environment.getProperty("topic.name", "")));
    subjects.add(new Subject(true, consumer));
    subjects.removeIf(subject -> subject.name.isEmpty() || this.server == null);
  }

  @Override
  public void afterPropertiesSet() throws JMException {
    for (Subject subject : subjects) {
      SharedNumbers.add(server, subject.objectName(), subject);
    }
  }

  @Override
  public void destroy() throws JMException {
    for (Subject subject : subjects) {
      SharedNumbers.remove(server, subject.objectName(), subject);
    }
  }

  /** A topic or a consumer. */
  private final class Subject implements SharedNumbers.Source {
    private final boolean isConsumer;
    private final String name;

    Subject(boolean isConsumer, String name) {
      this.isConsumer = isConsumer;
      this.name = name;
    }

    ObjectName objectName() throws JMException {
      return new ObjectName(
          "io.twinbox:type=%s,name=%s"
              .formatted(isConsumer ? "Consumer" : "Topic", FolderNaming.quoteIfNeeded(name)));
    }

    @Override
    public Map<String, Double> read() {
      Map<String, Double> numbers = new HashMap<>();
      // The metric has no row for what is not paused. That means 0 only if its statement has run.
      for (String part : isConsumer ? List.of("consume") : List.of("dispatch", "produce")) {
        numbers.put("pause_age_seconds." + part, metrics.isCurrent("pause") ? 0.0 : null);
      }
      metrics
          .samples()
          .forEach((file, samples) ->
              samples.stream()
                  .filter(sample -> owns(file, sample))
                  .forEach(sample -> numbers.put(attribute(file, sample), sample.value())));
      return numbers;
    }

    private boolean owns(String file, Sample sample) {
      if (!metrics.isBuiltIn(file)) {
        return isConsumer == hasConsumer;
      }
      String consumer = sample.consumer();
      if (consumer.isEmpty()) {
        return !isConsumer && name.equals(sample.labels().get("topic"));
      }
      return isConsumer ? consumer.equals(name) : file.equals("reconcile") && isSource(consumer);
    }

    /** Returns whether a label names one of this topic's sources, as in orders/shop. */
    private boolean isSource(String label) {
      return !isConsumer && label.startsWith(name + "/");
    }

    private String attribute(String file, Sample sample) {
      StringJoiner attribute = new StringJoiner(".").add(file + "_" + sample.column());
      for (Map.Entry<String, String> label : sample.labels().entrySet()) {
        // A consumer's built-in numbers also name its topic.
        String value =
            label.getKey().equals("topic") && metrics.isBuiltIn(file) ? "" : label.getValue();
        if (NAMES.contains(label.getKey()) && (value.equals(name) || isSource(value))) {
          value = value.substring(name.length()).replaceFirst("/", "");
        }
        // An empty label of a folder's own metric keeps its place, or two series could merge.
        if (!value.isEmpty() || (label.getValue().isEmpty() && !metrics.isBuiltIn(file))) {
          attribute.add(value);
        }
      }
      return attribute.toString();
    }
  }
}

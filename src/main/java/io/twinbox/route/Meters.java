package io.twinbox.route;

import static io.twinbox.errors.StartupException.require;

import io.micrometer.core.instrument.Meter;
import io.twinbox.route.camel.Steps;
import java.util.Map;
import org.apache.camel.Endpoint;
import org.apache.camel.component.micrometer.MicrometerComponent;
import org.apache.camel.component.micrometer.MicrometerEndpoint;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.spi.annotations.Component;

/** Checks and configures the `micrometer` steps of handlers, calls and added steps. */
@Component("micrometer")
final class Meters extends MicrometerComponent {

  /** Matches the headers that give a meter its value. */
  static final String HEADERS =
      "CamelMetrics(CounterIncrement|CounterDecrement|HistogramValue|TimerAction)";

  /**
   * Camel fails the message if a tag's expression is null. Appending this empty string makes the
   * expression a concatenation, in which null is an empty text.
   */
  private static final String AS_TEXT = "${empty(string)}";

  @Override
  protected void doInit() throws Exception {
    super.doInit();
    setMetricsRegistry(SeriesLimit.around(getMetricsRegistry()));
  }

  @Override
  protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters)
      throws Exception {
    MicrometerEndpoint meter =
        (MicrometerEndpoint) super.createEndpoint(uri, remaining, parameters);
    if (meter.getTags() != null) {
      meter.getTags().replaceAll((name, tag) -> tag.endsWith("}") ? tag + AS_TEXT : tag);
    }
    return meter;
  }

  static void check(ProcessorDefinition<?> step, MicrometerEndpoint meter) {
    require(
        meter.getMetricsName().matches("[\\w.-]+"),
        step,
        "a meter needs a fixed name of letters, digits, dots, - and _",
        "Put what has a few values, such as a type, into a tag: `micrometer:counter:shop.orders?tags.type=${header.type}`.");
    require(
        !meter.getMetricsName().matches("(twinbox|camel|jvm|process|hikaricp)[._-].*"),
        step,
        "a meter needs a name that Twinbox does not use",
        "Write, for example, `micrometer:counter:shop.orders`.");
    require(
        hasValue(meter)
            || Steps.sequence(step).stream()
                .flatMap(other -> Steps.headers(other).stream())
                .anyMatch(header -> header.getName().matches(HEADERS)),
        step,
        "this meter would record nothing",
        "Use a counter, a timer with `action=start` or `action=stop`, or a summary with a `value`.");
  }

  private static boolean hasValue(MicrometerEndpoint meter) {
    return meter.getMetricsType() == Meter.Type.COUNTER
        || (meter.getMetricsType() == Meter.Type.TIMER
            ? String.valueOf(meter.getAction()).matches("(?i)start|stop")
            : meter.getValue() != null);
  }
}

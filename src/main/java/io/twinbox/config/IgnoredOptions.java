package io.twinbox.config;

import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/** Warns about options of Camel's Pub/Sub and BigQuery endpoints that Twinbox ignores. */
public final class IgnoredOptions {

  /** The endpoint options that Twinbox honours: Camel's generic ones, and the destination. */
  private static final Set<String> EFFECTIVE =
      Set.of(
          "bridgeErrorHandler",
          "destinationName",
          "exceptionHandler",
          "exchangePattern",
          "lazyStartProducer",
          "projectId");

  private IgnoredOptions() {}

  /** Logs the name of each ignored option. Values are left out, because they may be secrets. */
  public static void warn(String component, Set<String> options) {
    Set<String> ignored = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    ignored.addAll(options);
    EFFECTIVE.forEach(ignored::remove);
    for (String option : ignored) {
      LoggerFactory.getLogger("io.twinbox.startup")
          .warn(
              "The option {} of the endpoint {} has no effect in Twinbox. Remove it, and see docs/edit-built-in-routes.md#options-of-googles-endpoints for the settings that apply.",
              option,
              component);
    }
  }
}

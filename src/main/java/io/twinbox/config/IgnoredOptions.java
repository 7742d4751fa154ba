package io.twinbox.config;

import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/** Warns of endpoint options that only Camel's own clients for Google's services would read. */
public final class IgnoredOptions {

  /** Camel's core applies these, or they say where the endpoint leads. */
  private static final Set<String> EFFECTIVE =
      Set.of(
          "bridgeErrorHandler",
          "destinationName",
          "exceptionHandler",
          "exchangePattern",
          "lazyStartProducer",
          "projectId");

  private IgnoredOptions() {}

  /** Logs only the names, because a value may be a secret. */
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

package io.twinbox.config;

import jakarta.validation.constraints.Pattern;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.env.Environment;

/**
 * What the Pub/Sub subscription receives and keeps. The user has to configure this, because a
 * subscriber cannot read it from Pub/Sub.
 *
 * @param receivesAll null if it is not set
 */
@ConfigurationProperties("twinbox.subscription")
public record SubscriptionProperties(
    @Pattern(regexp = DAYS, message = RULE) String retention, Boolean receivesAll) {

  private static final String DAYS = "([1-9]|[12]\\d|3[01])d";
  private static final String RULE = "must be a number of days from 1d to 31d";

  public static SubscriptionProperties of(Environment settings) {
    return new SubscriptionProperties(
        settings.getProperty("twinbox.subscription.retention", "7d"),
        settings.getProperty("twinbox.subscription.receives-all", Boolean.class));
  }

  /** Returns whether an event that does not arrive counts as trouble in the overview. */
  public boolean isWatched(Environment settings) {
    String nightly = "twinbox.reconcile.scheduled";
    return receivesAll != null
        ? receivesAll
        : !TopicSettings.isSet(settings, nightly)
            || settings.getRequiredProperty(nightly, Boolean.class);
  }

  public int days() {
    if (!retention.matches(DAYS)) {
      throw new IllegalArgumentException("twinbox.subscription.retention " + RULE);
    }
    return Integer.parseInt(retention.replace("d", ""));
  }
}

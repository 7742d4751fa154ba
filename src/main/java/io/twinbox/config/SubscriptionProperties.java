package io.twinbox.config;

import jakarta.validation.constraints.Pattern;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.env.Environment;
import org.springframework.validation.annotation.Validated;

/**
 * How long the Pub/Sub subscription keeps messages. The user has to configure this, because a
 * subscriber cannot read it from Pub/Sub.
 */
@Validated
@ConfigurationProperties("twinbox.subscription")
public record SubscriptionProperties(@Pattern(regexp = DAYS, message = RULE) String retention) {

  private static final String DAYS = "([1-9]|[12]\\d|3[01])d";
  private static final String RULE = "must be a number of days from 1d to 31d";

  public static SubscriptionProperties of(Environment settings) {
    return new SubscriptionProperties(settings.getProperty("twinbox.subscription.retention", "7d"));
  }

  public int days() {
    if (!retention.matches(DAYS)) {
      throw new IllegalArgumentException("twinbox.subscription.retention " + RULE);
    }
    return Integer.parseInt(retention.replace("d", ""));
  }
}

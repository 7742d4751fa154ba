package io.twinbox.call;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.route.ConsumerFolder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * The hash of the {@link CallSettings}. They include secrets, so the hash is slow and salted.
 * Databases keep it, so its calculation must not change.
 */
@Component
@ConditionalOnRouteSet("consume")
public class SettingsVersion {
  private static final String READ_SALT = SqlResources.read("sql/call/settings-salt.sql");
  private static final String RECORD = SqlResources.read("sql/call/record-settings.sql");
  private static final int ITERATIONS = 100_000;
  private static final int BITS = 128;

  private final JdbcClient jdbc;
  private final ConfigurableEnvironment environment;
  private final String consumer;

  /** The settings that the call reads, or null if the consumer makes no calls. */
  private volatile Map<String, String> values;

  private volatile String hash;
  private String salt;

  SettingsVersion(
      JdbcClient jdbc,
      ConfigurableEnvironment environment,
      @Value("${twinbox.consumer}") String consumer) {
    this.jdbc = jdbc;
    this.environment = environment;
    this.consumer = consumer;
  }

  @EventListener
  synchronized void use(ConsumerFolder folder) {
    values = folder.callRoutes().isEmpty() ? null : CallSettings.of(folder, environment);
    hash = null;
  }

  String names() {
    return String.join(", ", values.keySet());
  }

  String hash() {
    String known = hash;
    return known == null ? record() : known;
  }

  /**
   * Saves the hash of the call's settings in the database, and returns it. The salt is read from
   * the database each time, because a restore may have changed it.
   */
  public synchronized String record() {
    if (values != null) {
      String stored = jdbc.sql(READ_SALT).param(consumer).query(String.class).single();
      String current = hash != null && stored.equals(salt) ? hash : of(values, stored);
      jdbc.sql(RECORD).param("consumer", consumer).param("hash", current).update();
      salt = stored;
      hash = current;
    }
    return hash;
  }

  static String of(Map<String, String> sortedValues, String salt) {
    if (sortedValues.isEmpty()) {
      return "none";
    }
    PBEKeySpec input =
        new PBEKeySpec(
            sortedValues.toString().toCharArray(),
            salt.getBytes(StandardCharsets.UTF_8),
            ITERATIONS,
            BITS);
    try {
      return HexFormat.of()
          .formatHex(
              SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                  .generateSecret(input)
                  .getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}

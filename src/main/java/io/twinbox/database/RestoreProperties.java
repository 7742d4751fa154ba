package io.twinbox.database;

import jakarta.validation.constraints.NotNull;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Settings for detecting a database restore. {@code application.properties} documents them.
 *
 * @param address is no setting. {@link Pauses} adds it under {@code serve}
 */
@ConfigurationProperties("twinbox.restore")
record RestoreProperties(boolean hold, @NotNull String instance, String address) {}

package io.twinbox.database;

import jakarta.validation.constraints.NotNull;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.validation.annotation.Validated;

/**
 * Settings for detecting a database restore. {@code application.properties} documents them.
 *
 * @param address is set by {@code serve} alone, and is otherwise null
 */
@Validated
@ConfigurationProperties("twinbox.restore")
record RestoreProperties(boolean hold, @NotNull String instance, String address) {}

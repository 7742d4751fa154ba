package io.twinbox.call;

import java.time.Instant;

/**
 * What Twinbox needs to know about a message in order to call the external service for it.
 *
 * @param key the message key, or null if the message has none
 * @param waitsFor the ordering key to check for earlier stored messages, or null to skip the check
 * @param failedAt when the message's last attempt failed, or null
 */
public record MessageInfo(
    String key, String waitsFor, boolean stored, Instant failedAt, String orderingKey) {}

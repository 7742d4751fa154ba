package io.twinbox.handler.call;

import java.time.Instant;

/**
 * The facts about a message that are needed to make its call.
 *
 * @param key the message key, or null if the message has none
 * @param waitsFor the ordering key whose stored messages must be applied first, or null
 * @param failedAt when the message's last attempt failed, or null
 * @param orderingKey the message's ordering key, or null if it has none
 */
public record MessageInfo(
    String key, String waitsFor, boolean stored, Instant failedAt, String orderingKey) {}

package io.twinbox.handler.call;

import java.time.Instant;

/**
 * What a call needs to know of its message.
 *
 * @param key null if it has none
 * @param waitsFor the ordering key whose stored messages come first, or null
 * @param failedAt when its last attempt failed, or null
 * @param orderingKey null if it has none
 */
public record Event(
    String key, String waitsFor, boolean stored, Instant failedAt, String orderingKey) {}

-- Claims the stored messages that are due, and increments their attempt counts. The function is in sql/functions/inbox.sql.
SELECT id, idempotency_key, message_id, payload, CAST(attributes AS text) AS attributes, ordering_key,
       coalesce(published_at, last_dead_at) AS published_at,
       CASE WHEN failures > 0 THEN CAST(1000 * extract(EPOCH FROM now() - last_dead_at) AS bigint) END AS millis_since_failure,
       -- This attempt has been counted already.
       attempts > failures + 1 AS has_lost_attempt
FROM inbox_take(:#${properties:twinbox.consumer}, CAST(:#${properties:twinbox.consume.max-attempts} AS int),
                CAST(:#${bean:storedMessages.room} AS int))
WHERE due_at IS NOT NULL

-- Reads a stored message or an outbox event by its id or key. The attributes, ordering key and message id are returned as JSON.
WITH named AS (
  SELECT * FROM twinbox_resolve(:topic, :source, coalesce(:consumer, ''), :key_parts, ARRAY[CAST(:id AS text)])
)
(SELECT payload,
        -- Leave out reserved attributes, which a test may not set. Add the message key as an attribute if an operator has assigned it.
        (SELECT CAST(jsonb_object_agg(key, value) AS text)
         FROM (SELECT * FROM json_each_text(attributes)
               UNION ALL
               SELECT substring(CAST(:key_parts AS text) FROM '^attributes[.]([^,]+)$'), idempotency_key WHERE key_assigned) AS attribute
         WHERE key NOT IN ('outbox_id', 'CamelTwinboxAnswer') AND key NOT ILIKE 'goog%') AS attributes,
        CAST(to_json(ordering_key) AS text) AS ordering_key,
        CAST(to_json(message_id) AS text) AS message_id,
        coalesce(answer, attributes ->> 'CamelTwinboxAnswer') AS response,
        reason
 FROM transactional_inbox_dead_letter
 LEFT JOIN transactional_inbox_call USING (consumer, idempotency_key)
 WHERE id IN (SELECT stored FROM named)
    -- If this consumer has no stored message for the event, use that of another consumer.
    OR idempotency_key IN (SELECT key FROM named WHERE NOT is_known OR key = CAST(event AS text))
 ORDER BY id NOT IN (SELECT stored FROM named WHERE stored IS NOT NULL), id)
UNION ALL
SELECT payload, CAST(nullif(attributes, '{}') AS text), CAST(to_json(ordering_key) AS text), CAST(to_json(message_id) AS text), NULL, NULL
FROM pubsub_outbox
LEFT JOIN pubsub_outbox_done USING (id)
WHERE id = ANY (ARRAY(SELECT event FROM named))
LIMIT 1

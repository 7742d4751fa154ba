-- Reads the newest events of a topic, and the newest stored messages of its consumer with the responses to their calls.
(SELECT CAST(id AS text) AS id,
        NULL AS key,
        coalesce((SELECT message_id FROM pubsub_outbox_done AS done WHERE done.id = pubsub_outbox.id), CAST(seq AS text)) AS message_id,
        ordering_key,
        payload,
        CAST(attributes || jsonb_build_object('outbox_id', id) AS text) AS attributes,
        NULL AS response
 FROM pubsub_outbox
 WHERE topic_name = :topic AND NOT is_cancelled
 ORDER BY created_at DESC, seq DESC
 LIMIT :last)
UNION ALL
(SELECT coalesce(idempotency_key, message_id),
        idempotency_key,
        message_id,
        ordering_key,
        payload,
        CAST(attributes AS text),
        coalesce(answer, attributes ->> 'CamelTwinboxAnswer')
 FROM transactional_inbox_dead_letter
 LEFT JOIN transactional_inbox_call USING (consumer, idempotency_key)
 WHERE consumer = :consumer
   AND discarded_at IS NULL
 ORDER BY id DESC
 LIMIT :last)

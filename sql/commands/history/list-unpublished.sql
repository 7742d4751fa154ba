-- Lists the events that the consumer will get from its subscription: unpublished events, due scheduled events, and unread BigQuery rows.
WITH event AS (
  SELECT o.id, o.created_at, o.seq, CAST(NULL AS bigint) AS line, o.source, o.payload, o.attributes
  FROM pubsub_outbox_queue AS q
  JOIN pubsub_outbox AS o USING (seq)
  WHERE q.topic_name = :topic
    AND NOT EXISTS (SELECT FROM history WHERE id = o.id)
  UNION ALL
  SELECT id, greatest(due_at, scheduled_at), NULL, NULL, source, payload, attributes
  FROM pubsub_outbox_scheduled AS s
  WHERE topic_name = :topic AND due_at <= now()
    AND (SELECT state FROM pubsub_outbox_status WHERE id = s.id) = 'scheduled'
  UNION ALL
  (SELECT DISTINCT ON (id) id, NULL, NULL, line, NULL, payload,
          CASE WHEN produce_invalid_json(attributes) IS NULL THEN outbox_attributes(CAST(attributes AS jsonb)) END
   FROM source_row AS r
   WHERE (watermark >= CAST(:unread_from AS timestamptz)) IS NOT FALSE
     AND NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = r.id)
     AND NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = r.id)
   ORDER BY id, payload IS NULL, line)
)
INSERT INTO history (id, emitted_at, seq, line, source, payload_hash, is_waived, key)
SELECT id, created_at, seq, line, source, substr(sha256(payload), 1, 16),
       -- Skip the external calls of events older than --calls-from. Without that option, this is NULL, which means "leave unchanged".
       created_at < nullif(CAST(:calls_from AS timestamptz), 'infinity'),
       CASE
         WHEN :key_parts = 'attributes.outbox_id' THEN CAST(id AS text)
         ELSE inbox_message_key(:key_parts, payload, CAST(coalesce(attributes, '{}') || jsonb_build_object('outbox_id', id) AS json), NULL)
       END
FROM event
-- Include rows with invalid attributes, because they may still be corrected and emitted.
WHERE (attributes @> CAST(:attributes AS jsonb)) IS NOT FALSE

-- Finds calls that the external service has already received, but whose events will be published again after a database restore.
-- Returns their idempotency keys. Only events marked as possible duplicates count, because the consumer will not repeat their calls.
WITH event AS (
  SELECT id, topic_name, payload, doubt || attributes AS attributes
  FROM pubsub_outbox_scheduled, outbox_scheduled_doubt(scheduled_at, due_at)
  UNION ALL
  SELECT id, topic_name, payload, outbox_add_doubt(attributes, created_at)
  FROM pubsub_outbox
  WHERE seq IN (SELECT seq FROM pubsub_outbox_queue)
),
message AS MATERIALIZED (
  SELECT inbox_message_key(:key_parts, payload, CAST(attributes || jsonb_build_object('outbox_id', id) AS json), NULL)
  FROM event
  WHERE attributes ->> 'outbox_doubt' IS NOT NULL
    AND (topic_name = :topic OR topic_name IN (SELECT value FROM twinbox_name WHERE setting = 'topic.name' AND used_by = :consumer))
)
SELECT sent_key
FROM unnest(CAST(:unknown AS text[])) AS sent_key, generate_series(1, length(sent_key)) AS n
WHERE substr(sent_key, n + 1, 1) !~ '[[:alnum:]]' AND left(sent_key, n) IN (TABLE message)

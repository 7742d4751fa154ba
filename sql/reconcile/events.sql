-- Lists the events of a time span that BigQuery, the outbox or the consumer has. The temporary table source_event holds BigQuery's.
WITH source AS (
  SELECT event_key, outbox_event_id(:topic, :source, event_key) AS id, count(*) AS copies, min(watermark) AS watermark
  FROM source_event
  GROUP BY event_key
),
received AS (
  -- Keys of another form are from other publishers.
  SELECT CASE WHEN key ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN CAST(key AS uuid) END AS id
  FROM (SELECT consumer, idempotency_key, created_at FROM transactional_inbox
        UNION ALL
        SELECT consumer, key, last_failed_at FROM inbox_message) AS message (consumer, key, at)
  WHERE consumer = :consumer AND at >= :from AND at < :until
),
-- Events that services put into the outbox are not in BigQuery.
others AS (
  SELECT id FROM pubsub_outbox WHERE topic_name = :topic AND created_at >= :from AND created_at < :until
  UNION
  SELECT id
  FROM pubsub_outbox_done AS d
  WHERE topic_name = :topic AND done_at >= :from AND done_at < :until
    AND NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = d.id)
  UNION
  SELECT id
  FROM produce_changed
  WHERE topic_name = :topic AND accepted_hash IS DISTINCT FROM payload_hash AND last_seen_at >= :from AND last_seen_at < :until
  UNION
  SELECT id
  FROM received AS r
  WHERE id IS NOT NULL
    AND NOT EXISTS (SELECT FROM pubsub_outbox_done WHERE id = r.id)
    AND NOT EXISTS (SELECT FROM pubsub_outbox WHERE id = r.id)
)
SELECT id, s.event_key, s.copies, s.watermark
FROM source AS s
FULL JOIN others USING (id)

-- Decides whether events that have not arrived 15 minutes after publishing are lost or just delayed. They are lost if they have expired in Pub/Sub,
-- or if the running consumer no longer receives old events. Newer arrivals prove nothing, because Pub/Sub can deliver them first.
WITH sight AS (
  SELECT :has_outbox AND :consumer <> '' AND NOT (:is_separate AND :key_parts <> 'attributes.outbox_id') AS sees_events
),
-- Most events are applied promptly. Exclude them by comparing outbox and inbox a few hours at a time, to avoid an index lookup per event.
not_applied_at_once AS (
  SELECT CAST(key AS uuid) AS id
  FROM generate_series(greatest(now() - make_interval(days => :retention_days), CAST(:from AS timestamptz) - interval '1 hour'), now(), interval '3 hours') AS start,
       LATERAL (SELECT CAST(id AS text) COLLATE "C"
                FROM pubsub_outbox_done
                WHERE topic_name = :topic AND discard_reason IS NULL AND done_at >= start AND done_at < least(start + interval '3 hours', now() - interval '15 minutes')
                EXCEPT
                SELECT idempotency_key
                FROM transactional_inbox
                WHERE :key_parts = 'attributes.outbox_id' AND consumer = :consumer AND created_at >= start AND created_at < start + interval '4 hours') AS event (key)
  WHERE (TABLE sight)
),
missing AS (
  SELECT done_at < :consumer_start AS is_early, count(*), min(created_at) AS created_at, max(done_at) AS done_at
  FROM (SELECT e.id
        FROM not_applied_at_once AS e
        LEFT JOIN inbox_message AS l ON l.consumer = :consumer AND l.key = CAST(e.id AS text)
        WHERE CASE WHEN :key_parts <> 'attributes.outbox_id' THEN reconcile_arrival(:consumer, :key_parts, e.id)
                   ELSE coalesce(l.last_failed_at, (SELECT created_at FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = CAST(e.id AS text)))
              END IS NULL
        OFFSET 0) AS event,
       LATERAL (SELECT done_at FROM pubsub_outbox_done WHERE id = event.id OFFSET 0) AS done,
       coalesce((SELECT created_at FROM pubsub_outbox WHERE id = event.id), done_at) AS created_at
  WHERE created_at >= :from
  GROUP BY 1
),
arrival (done_at, arrived_at) AS (
  SELECT (SELECT done_at FROM pubsub_outbox_done WHERE id = twinbox_uuid(key) AND topic_name = :topic AND discard_reason IS NULL), at
  FROM (SELECT idempotency_key, created_at FROM transactional_inbox WHERE consumer = :consumer
        UNION ALL SELECT key, last_failed_at FROM inbox_message WHERE consumer = :consumer) AS message (key, at)
  WHERE :key_parts = 'attributes.outbox_id' AND (TABLE sight) AND at > now() - interval '15 minutes'
  UNION ALL
  -- With a custom twinbox.consume.key, the inbox cannot be joined to the outbox by event id. Looking up each recent event instead is slow, so do
  -- it only if events are missing.
  SELECT done_at, reconcile_arrival(:consumer, :key_parts, id)
  FROM pubsub_outbox_done
  WHERE :key_parts <> 'attributes.outbox_id' AND EXISTS (TABLE missing)
    AND topic_name = :topic AND discard_reason IS NULL AND done_at >= now() - make_interval(days => :retention_days)
  OFFSET 0
),
verdict AS (
  SELECT CASE WHEN count(*) > 0 THEN now() - make_interval(days => :retention_days)
              WHEN CAST(:is_reading AS boolean) THEN now() - interval '15 minutes'
              ELSE greatest(now() - make_interval(days => :retention_days), :consumer_start) END AS lost_before
  FROM arrival
  WHERE done_at BETWEEN now() - make_interval(days => :retention_days) AND now() - interval '15 minutes'
    AND arrived_at > greatest(now() - interval '15 minutes', done_at + interval '5 minutes')
)
SELECT lost_before, coalesce(sum(count) FILTER (WHERE done_at >= lost_before), 0) AS waiting, 0 AS moving, 0 AS stuck, NULL AS cause, NULL AS republish_from, '' AS scheduled_topics,
       -- If the waiting events cannot be identified, assume that the backlog began shortly before the consumer was stopped or paused.
       CASE WHEN (TABLE sight) THEN min(created_at) FILTER (WHERE done_at >= lost_before)
            ELSE least(CAST(:paused_at AS timestamptz), :stopped_at) - interval '15 minutes' END AS waiting_since,
       coalesce(sum(count) FILTER (WHERE done_at < lost_before AND is_early IS NOT TRUE), 0) AS lost
FROM verdict
LEFT JOIN missing ON true
GROUP BY lost_before

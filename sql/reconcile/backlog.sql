-- Decides whether events that have not arrived after 15 minutes are lost, or may be waiting in Pub/Sub, which keeps them for the subscription's retention.
-- Pub/Sub has no order across keys, so they are lost only if the consumer is reading, and no longer gets old events.
WITH sight AS (
  SELECT :has_outbox AND :consumer <> '' AND NOT (:is_separate AND :key_parts <> 'attributes.outbox_id') AS sees_events
),
event AS (
  SELECT d.id, d.done_at,
         CASE WHEN :key_parts <> 'attributes.outbox_id' THEN reconcile_arrival(:consumer, :key_parts, d.id)
              ELSE coalesce((SELECT created_at FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = CAST(d.id AS text)), l.last_failed_at)
         END AS arrived_at
  FROM pubsub_outbox_done AS d
  LEFT JOIN inbox_message AS l ON l.consumer = :consumer AND l.key = CAST(d.id AS text)
  WHERE (TABLE sight) AND topic_name = :topic AND discard_reason IS NULL AND done_at BETWEEN now() - make_interval(days => :retention_days) AND now() - interval '15 minutes'
  OFFSET 0
),
counted AS (
  SELECT arrived_at IS NOT NULL AS is_late, done_at < :consumer_start AS is_early, count(*), min(created_at) AS created_at, max(done_at) AS done_at
  FROM event, coalesce((SELECT created_at FROM pubsub_outbox WHERE id = event.id), done_at) AS created_at
  WHERE CASE WHEN arrived_at IS NULL THEN created_at >= :from ELSE arrived_at > greatest(now() - interval '15 minutes', done_at + interval '5 minutes') END
  GROUP BY 1, 2
),
verdict AS (
  SELECT CASE WHEN bool_or(is_late) THEN now() - make_interval(days => :retention_days)
              WHEN CAST(:is_reading AS boolean) THEN now() - interval '15 minutes'
              ELSE greatest(now() - make_interval(days => :retention_days), :consumer_start) END AS lost_before
  FROM counted
)
SELECT lost_before, coalesce(sum(count) FILTER (WHERE done_at >= lost_before), 0) AS waiting, 0 AS moving, 0 AS stuck, NULL AS cause, NULL AS republish_from, '' AS scheduled_topics,
       -- Without the events, assume that what was in Pub/Sub when the consumer stopped is still there.
       CASE WHEN (TABLE sight) THEN min(created_at) FILTER (WHERE done_at >= lost_before)
            ELSE least(CAST(:paused_at AS timestamptz), :stopped_at) - interval '15 minutes' END AS waiting_since,
       coalesce(sum(count) FILTER (WHERE done_at < lost_before AND is_early IS NOT TRUE), 0) AS lost
FROM verdict
LEFT JOIN counted ON NOT is_late
GROUP BY lost_before
